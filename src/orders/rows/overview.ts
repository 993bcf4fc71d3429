import type { HoldReason } from '../lifecycle/signing-state.ts';
import type { OrderState } from '../lifecycle/states.ts';
import type { FailureReason, WaitReason } from '../model.ts';
import { orderWordings } from '../presentation/wording.ts';
import { type ProgressRow, progressOf, progressSql } from '../view/progress.ts';
import { type Column, computed, selected } from './column.ts';

/** What the portal's list shows of an order, in its words. */
export type OrderOverview = {
  readonly empresa: string | null;
  readonly ato: string;
  readonly situacao: string;
  /** How many have signed, such as "1 de 3". */
  readonly assinaturas: string | null;
  readonly falta_assinar: string | null;
  /** Only the day, because a signature on paper has no time. */
  readonly dia_assinatura: string | null;
};

type Standing = {
  state: OrderState;
  hold: HoldReason | null;
  waiting: WaitReason | null;
  failure: FailureReason | null;
  isContradicted: boolean;
};

const { label, hold: holdWords } = orderWordings['pt-BR'];

const stateLabel = ({ state, hold, waiting, failure, isContradicted }: Standing): string => {
  switch (state) {
    case 'deciding':
      return label[waiting ?? 'deciding'];
    case 'on_hold':
      return holdWords.label[hold ?? 'changed'];
    case 'signed':
      return isContradicted ? label.contradicted : label.signed;
    case 'refused':
      return label.no_quorum;
    case 'cancelled':
      return label.cancelada;
    case 'timed_out':
      return failure === 'abandoned' ? label.abandoned : label.undetermined;
    default:
      return label[state];
  }
};

const fromProgress = (
  text: (progress: ReturnType<typeof progressOf>) => string | null,
): Column<string | null> =>
  computed(
    `json_build_object('row', ${progressSql}, 'isSigned', e.is_signed)`,
    ({ row, isSigned }: { row: ProgressRow | null; isSigned: boolean }) =>
      row && text(progressOf(row, isSigned)),
  );

export const overviewColumns: { readonly [Name in keyof OrderOverview]: Column<OrderOverview[Name]> } = {
  empresa: selected(`coalesce((SELECT nome FROM partes p WHERE p.envelope_id = e.envelope_id AND p.parte = 0),
    (SELECT nome FROM empresas c WHERE c.cnpj = e.requisitante_id))`),
  ato: selected(`coalesce(e.parametros->>'powerName', e.poder)`),
  situacao: computed(
    `json_build_object('state', e.state, 'hold', e.hold->>'reason', 'waiting', e.wait_reason,
      'failure', e.failure_reason, 'isContradicted', e.contradicted_at IS NOT NULL)`,
    stateLabel,
  ),
  assinaturas: fromProgress(({ signed, needed }) =>
    needed === null ? null : `${signed.length} de ${needed}`,
  ),
  falta_assinar: fromProgress(({ missingText }) => missingText),
  dia_assinatura: selected(
    `CASE WHEN e.is_signed THEN to_char(e.desfecho_em AT TIME ZONE 'America/Sao_Paulo', 'DD/MM/YYYY') END`,
  ),
};
