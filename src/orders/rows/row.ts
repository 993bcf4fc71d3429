import type { OrderRow } from '../../archive/archive.ts';
import type { OrderState } from '../lifecycle/states.ts';
import type { OrderTerms } from '../model.ts';
import { orderWordings } from '../presentation/wording.ts';
import { type Column, computed, selected } from './column.ts';
import { events, notifications, participantEvents, participantsSql, rules } from './lists.ts';
import { type OrderOverview, overviewColumns } from './overview.ts';

/** What reports know of a desk order besides the archive's columns. */
export type OrderOutcome = OrderOverview & {
  /** The state in the words that archived orders use, such as `concluida` for a signed order. */
  readonly status_comum: string;
  readonly situacao_assinatura: string | null;
  readonly estado: OrderState;
  /** Whether the order ended at its quorum, for another system to collect the signatures. A withdrawal does not undo that. */
  readonly is_handed_over: boolean;
  readonly contradita_em: Date | null;
  readonly causa_encerramento: string | null;
  readonly resultado: string;
  readonly motivo: string | null;
  /** The role and name of the guarantor whom `motivo` concerns. Null if it concerns the requester. */
  readonly garantidor_sem_quorum: string | null;
  readonly valor_centavos: number | null;
  /** The people who signed or, while the order may be signed or is not tracked, who are asked to. */
  readonly signatarios: readonly string[];
  /** The people whose signatures count so far, in any state. */
  readonly assinaram: readonly string[];
};

/** A desk order with the archive's columns. `status_ordem` is the outcome of its first decision. */
export type DeskOrderRow = OrderRow & OrderOutcome & { readonly arquivado_em: Date | null };

const commonStatuses: Readonly<Record<OrderState, string>> = {
  deciding: 'pendente',
  needs_review: 'pendente',
  awaiting_signatures: 'em_assinatura',
  outdated: 'em_assinatura',
  on_hold: 'em_assinatura',
  signed: 'concluida',
  not_tracked: 'nao_acompanhada',
  withdrawn: 'cancelada',
  cancelled: 'cancelada',
  expired: 'expirada',
  timed_out: 'expirada',
  refused: 'recusada',
};

/** The reason that an area gave for withdrawing an order is internal, so every cause has a fixed text. */
export const reasonWords: Readonly<Record<string, string>> = {
  no_representatives: 'Empresa sem representantes para o ato',
  all_reserved: 'Todos os representantes têm impedimento',
  no_channel_access: 'Representantes sem acesso à conta',
  no_grouping: 'Nenhuma combinação completa o quórum',
  forbidden: 'Ato vedado pela empresa',
  no_rule: 'Nenhuma regra cobre o ato e o valor',
  signers_not_enough: 'Os signatários indicados não bastam',
  person_unknown: 'Pessoa não cadastrada',
  person_deceased: 'Pessoa falecida',
  person_incapable: 'A pessoa não pode assinar por si',
  area_closed: 'A área foi encerrada',
  outside_area_limits: 'Fora dos limites atuais da área',
  undetermined: 'Não foi possível decidir no prazo',
  abandoned: 'O rascunho passou do prazo',
  cancelada: 'Cancelada pela área',
  deadline: 'O prazo para assinar terminou',
  quorum_lost: 'Decidida de novo, já não tinha quórum',
  requested: 'Retirada pela área',
  not_signed: 'Retirada pela área',
};

type RefusedParty = { isGuarantor: boolean; guarantee: OrderTerms['guarantee']; name: string | null };

/** The first party without a quorum, if that is why the order ended. */
const refusedPartySql = `(SELECT json_build_object(
    'isGuarantor', p.papel = 'garantidor', 'guarantee', e.parametros->>'guarantee', 'name', p.nome)
  FROM partes p WHERE e.state = 'refused' AND p.envelope_id = e.envelope_id AND p.veredito = 'no_quorum'
  ORDER BY p.parte LIMIT 1)`;

const guarantorWords = (party: RefusedParty | null): string | null => {
  if (!party?.isGuarantor) {
    return null;
  }

  return [orderWordings['pt-BR'].role[party.guarantee], party.name].filter(Boolean).join(' ');
};

/** The conversion of a desk order to a row. Metadata is read as text, so that its numbers keep all their digits. */
export const rowColumns: { readonly [Name in keyof DeskOrderRow]: Column<DeskOrderRow[Name]> } = {
  ordem_id: selected('e.envelope_id'),
  area_id: selected('e.area_id'),
  contrato_id: selected('e.contrato_id'),
  cliente_requisitante_id: selected('e.requisitante_id'),
  cliente_participante_id: selected(`(SELECT json_agg(documento ORDER BY n) FROM (${participantsSql}) p)`),
  data_criacao: selected('e.data_criacao'),
  status_ordem: selected(`CASE e.first_failure WHEN 'cancelada' THEN 'cancelada' ELSE e.first_status END`),
  regras_ordem: rules,
  metadados_ordem:
    selected(`(coalesce(e.pedido->'metadata', '{}') || jsonb_build_object('_atributos', jsonb_build_object(
    'plataforma_id', e.plataforma_id, 'meio_assinatura_id', e.meio_assinatura_id, 'poder', e.poder,
    'valor_centavos', e.valor_centavos, 'motivo_falha', e.first_failure)))::text`),
  notificacoes_ordem: notifications,
  logs_eventos_ordem: events,
  metadados_participante:
    selected(`(SELECT json_agg(json_build_object('nome', nome, 'email', email, 'telefone', telefone,
      '_atributos', json_build_object('papel', papel)) ORDER BY n)::text FROM (${participantsSql}) p)`),
  logs_eventos_participante: participantEvents,
  versao: selected('NULL'),
  arquivado_em: selected('(SELECT archived_at FROM archived_copies c WHERE c.envelope_id = e.envelope_id)'),

  ...overviewColumns,
  status_comum: computed('e.state', (state: OrderState) => commonStatuses[state]),
  situacao_assinatura: selected('e.situacao_assinatura'),
  estado: selected('e.state'),
  is_handed_over: selected(
    `(e.state = 'not_tracked' OR (e.state = 'withdrawn' AND e.parametros ? 'tracksSignatures'))`,
  ),
  contradita_em: selected('e.contradicted_at'),
  causa_encerramento: selected('e.end_cause'),
  resultado: selected(`coalesce(e.situacao_assinatura, CASE WHEN e.first_failure IS NULL THEN e.first_status
    ELSE CASE e.first_failure WHEN 'cancelada' THEN 'cancelada' WHEN 'undetermined' THEN 'prazo_encerrado'
      WHEN 'abandoned' THEN 'abandonada' ELSE 'sem_quorum' END END)`),
  motivo: computed('e.end_cause', (cause: string | null) => reasonWords[cause ?? ''] ?? null),
  garantidor_sem_quorum: computed(refusedPartySql, guarantorWords),
  valor_centavos: selected('to_json(e.valor_centavos)'),
  signatarios: selected(`ARRAY(SELECT coalesce(nome, documento) FROM (
      SELECT nome, documento FROM assinaturas a
      WHERE a.envelope_id = e.envelope_id AND a.motivo_recusa IS NULL AND e.is_signed
      UNION SELECT nome, documento FROM participantes p
      WHERE p.envelope_id = e.envelope_id AND p.signatario AND e.state IN ('awaiting_signatures', 'not_tracked')
    ) s ORDER BY 1)`),
  assinaram: selected(`ARRAY(SELECT coalesce(max(nome), max(documento)) FROM assinaturas a
    WHERE a.envelope_id = e.envelope_id AND a.motivo_recusa IS NULL GROUP BY pessoa_id ORDER BY 1)`),
};
