import type { z } from 'zod';
import type { SigningState, StoredHold } from '../lifecycle/signing-state.ts';
import type { OrderState } from '../lifecycle/states.ts';
import { type FailureReason, fromStatusEnvelope, type WaitReason } from '../model.ts';
import type { OrderRequest, Party } from '../request/request.ts';
import { type ProgressRow, progressOf, progressSql } from './progress.ts';
import type { orderSummarySchema, requestedFieldsSchema } from './schema.ts';

/** An order in a list. */
export type OrderSummary = z.output<typeof orderSummarySchema>;

/** A party with its name, which is null if not known yet. */
export type NamedParty = OrderSummary['requester'];

export type SummaryRow = {
  envelope_id: string;
  area_id: string;
  state: OrderState;
  first_status: string;
  signing_state: SigningState | null;
  is_outdated: boolean;
  hold: StoredHold | null;
  contradicted_at: Date | null;
  verdict: OrderSummary['verdict'];
  failure_reason: FailureReason | null;
  wait_reason: WaitReason | null;
  data_atualizacao: Date;
  parceiro_esperado: string | null;
  pedido: OrderRequest;
  criado_por: string;
  data_criacao: Date;
  prazo_decisao: Date;
  decidido_em: Date | null;
  archived_at: Date | null;
  nomes: Record<string, string | null>;
  autor: string | null;
  combinacoes: number | null;
  progress: ProgressRow | null;
};

/**
 * SQL select list for the summary of `order_states e`. A party's name is the one stored with the decision, or else
 * the latest from the partners. Names use subqueries, because with a join PostgreSQL reads all companies for
 * each order.
 */
export const summaryColumns = `e.envelope_id, e.area_id, e.state, e.first_status, e.verdict, e.failure_reason,
  e.wait_reason, e.parceiro_esperado, e.criado_por, e.data_criacao, e.data_atualizacao, e.prazo_decisao, e.decidido_em,
  e.signing_state, e.hold, e.contradicted_at, e.recorded_state = 'outdated' AS is_outdated,
  (SELECT json_object_agg(d.documento, coalesce(
     (SELECT nome FROM partes p WHERE p.envelope_id = e.envelope_id AND p.documento = d.documento LIMIT 1),
     (SELECT nome FROM empresas c WHERE c.cnpj = d.documento)))
   FROM (SELECT e.requisitante_id UNION SELECT g->>'document' FROM jsonb_array_elements(e.pedido->'guarantors') g) AS d (documento)) AS nomes,
  (SELECT archived_at FROM archived_copies c WHERE c.envelope_id = e.envelope_id) AS archived_at,
  (SELECT nome FROM usuarios_portal u WHERE u.usuario_id = e.criado_por) AS autor,
  (SELECT to_json(combinacoes) FROM partes p WHERE p.envelope_id = e.envelope_id AND p.parte = 0) AS combinacoes,
  ${progressSql} AS progress`;

export const requestedFields = (request: OrderRequest): z.output<typeof requestedFieldsSchema> => {
  const { platform, signatureMethod, power, amountCents, requester, guarantors } = request;
  const { furtherActs = [], securesOwnDebt } = request;

  return {
    platform,
    signatureMethod,
    power,
    amountCents,
    requester,
    guarantors,
    ...(furtherActs.length > 0 && {
      furtherActs: furtherActs.map((act) => ({ power: act.power, party: act.party ?? requester.document })),
    }),
    ...(securesOwnDebt !== undefined && { securesOwnDebt }),
  };
};

export const summaryOf = (row: SummaryRow): OrderSummary => {
  const named = (party: Party): NamedParty => ({ ...party, name: row.nomes[party.document] ?? null });
  const { hold } = row;

  return {
    orderKey: row.envelope_id,
    areaId: row.area_id,
    contractId: row.pedido.contractId ?? null,
    state: row.state,
    status: fromStatusEnvelope(row.first_status),
    signingState: row.signing_state,
    outdated: row.is_outdated,
    hold: hold?.reason ?? null,
    contradicted: row.contradicted_at !== null,
    verdict: row.verdict,
    failureReason: row.failure_reason,
    waiting: row.wait_reason && { reason: row.wait_reason, partner: row.parceiro_esperado },
    ...requestedFields(row.pedido),
    requester: named(row.pedido.requester),
    guarantors: row.pedido.guarantors.map(named),
    combinations: hold && hold.verdict !== 'quorum' ? null : row.combinacoes,
    progress: row.progress && progressOf(row.progress, row.state === 'signed'),
    createdBy: { id: row.criado_por, name: row.autor },
    createdAt: row.data_criacao.toISOString(),
    updatedAt: row.data_atualizacao.toISOString(),
    decideBy: row.prazo_decisao.toISOString(),
    decidedAt: row.decidido_em?.toISOString() ?? null,
    archivedAt: row.archived_at?.toISOString() ?? null,
  };
};
