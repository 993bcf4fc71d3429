import type { z } from 'zod';
import { type FailureReason, fromStatusEnvelope, type WaitReason } from '../model.ts';
import type { OrderRequest, Party } from '../request/request.ts';
import {
  holdSql,
  isInStateSql,
  type SigningState,
  type StoredHold,
  signingStateSql,
} from '../signing/state.ts';
import type { orderSummarySchema } from './schema.ts';

/** An order in a list. */
export type OrderSummary = z.output<typeof orderSummarySchema>;

/** A party with its name, which is null if not known yet. */
export type NamedParty = OrderSummary['requester'];

export type SummaryRow = {
  envelope_id: string;
  area_id: string;
  status_envelope: string;
  situacao_assinatura: SigningState | null;
  decisao_vencida: boolean;
  suspensao_atual: StoredHold | null;
  contradita_em: Date | null;
  coro_completo: boolean | null;
  motivo_falha: FailureReason | null;
  motivo_espera: WaitReason | null;
  parceiro_esperado: string | null;
  pedido: OrderRequest;
  criado_por: string;
  data_criacao: Date;
  prazo_decisao: Date;
  decidido_em: Date | null;
  nomes: Record<string, string | null>;
  autor: string | null;
  combinacoes: number | null;
};

/**
 * SQL select list for the summary of order `e`. A party's name is the one stored with the decision, or else
 * the latest from the partners. Names use subqueries, because with a join PostgreSQL reads all companies for
 * each order. Likewise, `decisao_vencida` is an aggregate, because an EXISTS is planned as a scan of all
 * parties.
 */
export const summaryColumns = `e.envelope_id, e.area_id, e.status_envelope, e.coro_completo, e.motivo_falha,
  e.motivo_espera, e.parceiro_esperado, e.criado_por, e.data_criacao, e.prazo_decisao, e.decidido_em,
  ${signingStateSql} AS situacao_assinatura, ${holdSql} AS suspensao_atual, e.contradita_em,
  CASE WHEN e.${isInStateSql('awaiting_signatures')} AND e.suspensao IS NULL THEN
    (SELECT coalesce(min((p.saida::json->>'stableUntil')::timestamptz) <= now(), false)
     FROM partes p WHERE p.envelope_id = e.envelope_id)
    ELSE false END AS decisao_vencida,
  (SELECT json_object_agg(d.documento, coalesce(
     (SELECT nome FROM partes p WHERE p.envelope_id = e.envelope_id AND p.documento = d.documento LIMIT 1),
     (SELECT nome FROM empresas c WHERE c.cnpj = d.documento)))
   FROM (SELECT e.requisitante_id UNION SELECT g->>'document' FROM jsonb_array_elements(e.pedido->'guarantors') g) AS d (documento)) AS nomes,
  (SELECT nome FROM usuarios_portal u WHERE u.usuario_id = e.criado_por) AS autor,
  (SELECT to_json(combinacoes) FROM partes p WHERE p.envelope_id = e.envelope_id AND p.parte = 0) AS combinacoes`;

/** Returns the order's verdict, or null if it has not been decided or ended without a decision. */
const verdictOf = ({ coro_completo, motivo_falha, motivo_espera }: SummaryRow): OrderSummary['verdict'] => {
  if (coro_completo !== null) return coro_completo ? 'quorum' : 'no_quorum';
  return motivo_espera !== null || motivo_falha === 'undetermined' ? 'undetermined' : null;
};

export const summaryOf = (row: SummaryRow): OrderSummary => {
  const named = (party: Party): NamedParty => ({ ...party, name: row.nomes[party.document] ?? null });
  const hold = row.suspensao_atual;
  return {
    orderKey: row.envelope_id,
    areaId: row.area_id,
    contractId: row.pedido.contractId ?? null,
    status: fromStatusEnvelope(row.status_envelope),
    signingState: row.situacao_assinatura,
    outdated: row.decisao_vencida,
    hold: hold?.reason ?? null,
    contradicted: row.contradita_em !== null,
    verdict: hold?.verdict ?? verdictOf(row),
    failureReason: hold?.failureReason ?? row.motivo_falha,
    waiting: row.motivo_espera && { reason: row.motivo_espera, partner: row.parceiro_esperado },
    platform: row.pedido.platform,
    signatureMethod: row.pedido.signatureMethod,
    power: row.pedido.power,
    amountCents: row.pedido.amountCents,
    requester: named(row.pedido.requester),
    guarantors: row.pedido.guarantors.map(named),
    combinations: hold && hold.verdict !== 'quorum' ? null : row.combinacoes,
    createdBy: { id: row.criado_por, name: row.autor },
    createdAt: row.data_criacao.toISOString(),
    decideBy: row.prazo_decisao.toISOString(),
    decidedAt: row.decidido_em?.toISOString() ?? null,
  };
};
