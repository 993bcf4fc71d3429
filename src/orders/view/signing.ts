import type { QuorumInput } from '../../quorum/contract.ts';
import { missingSigners } from '../decide/joint-signers.ts';
import { withoutRepeats } from '../judge/repeats.ts';
import type { SigningState, StoredHold } from '../lifecycle/signing-state.ts';
import { type OrderParty, refOf, type StoredParty } from '../model.ts';
import type { Signing } from '../presentation/signing-schema.ts';

/** Whether signature `a` cites a scan that has no digital signature or seal, or cites no file and has only a day. */
const onPaperSql = `CASE WHEN a.papel_sha256 IS NULL THEN a.assinada_no_dia IS NOT NULL ELSE NOT EXISTS (
  SELECT FROM documentos_assinados d WHERE (d.envelope_id, d.hash_sha256) = (a.envelope_id, a.papel_sha256)
    AND d.verificacao->'signatures' <> '[]') END`;

/** The columns that `signingOf` needs, of the order `e`. */
export const signingColumns = `e.prazo_assinatura, e.desfecho_em,
  to_json(ARRAY(SELECT json_build_object('person', a.pessoa_id, 'document', a.documento, 'name', a.nome,
      'signedAt', a.assinada_em, 'reference', a.referencia, 'counts', a.motivo_recusa IS NULL, 'reason', a.motivo_recusa,
      'signedOn', a.assinada_no_dia, 'reportedAt', a.informada_em, 'onPaper', ${onPaperSql},
      'parties', CASE WHEN a.partes IS NOT NULL THEN ARRAY(SELECT p.documento FROM partes p
        WHERE p.envelope_id = a.envelope_id AND p.parte = ANY (a.partes) GROUP BY p.documento ORDER BY min(p.parte)) END)
    FROM assinaturas a WHERE a.envelope_id = e.envelope_id ORDER BY a.assinada_em, a.pessoa_id)) AS assinaturas,
  to_json(ARRAY(SELECT json_build_object('party', d.parte, 'verdict', d.veredito, 'superseded', d.substituida,
      'certificate', d.certificado, 'input', d.entrada::json)
    FROM outras_decisoes d WHERE d.envelope_id = e.envelope_id ORDER BY d.decisao, d.parte)) AS outras_decisoes`;

export type SigningColumns = {
  prazo_assinatura: Date | null;
  desfecho_em: Date | null;
  /**
   * Whether the decision is outdated. Taken from `summaryColumns`, so that an order's page and the order list
   * always agree.
   */
  is_outdated: boolean;
  hold: StoredHold | null;
  contradicted_at: Date | null;
  assinaturas: (Signing['signatures'][number] & { reportedAt: string })[];
  outras_decisoes: (Omit<Signing['otherDecisions'][number], 'decidedAt' | 'input'> & {
    input: QuorumInput;
  })[];
};

type Facts = {
  state: SigningState;
  acts: readonly OrderParty[];
  parties: readonly (Pick<StoredParty, 'output' | 'checked'> & {
    combinations: readonly { people: string[] }[];
  })[];
  timeline: readonly { type: string; detail: Record<string, unknown> }[];
};

const withdrawalOf = ({ state, timeline }: Facts): Signing['withdrawal'] => {
  if (state !== 'withdrawn') return null;
  const event = timeline.find(({ type }) => type === 'withdrawn');
  if (event) return event.detail as Signing['withdrawal'];

  const reason = timeline.find(({ type }) => type === 'not_signed')?.detail['reason'];
  return { cause: 'not_signed', reason: typeof reason === 'string' ? reason : null };
};

/** The signing state of an order with a quorum. */
export const signingOf = (row: SigningColumns, facts: Facts): Signing => {
  const { state, acts, parties } = facts;
  const isAwaiting = state === 'awaiting_signatures';
  const { is_outdated: outdated, hold } = row;
  const withRef = <Item extends { party: number }>(item: Item): Item => ({
    ...item,
    ...refOf(acts, item.party),
  });
  const checks = parties.map(
    ({ checked, combinations }) =>
      checked ?? { sufficient: false, completions: combinations.map(({ people }) => people) },
  );

  return {
    state,
    deadline: row.prazo_assinatura?.toISOString() ?? null,
    endedAt: row.desfecho_em?.toISOString() ?? null,
    withdrawal: withdrawalOf(facts),
    outdated,
    hold: hold && {
      reason: hold.reason,
      ...(hold.cause && { cause: hold.cause }),
      ...(hold.rejectedOperation && { rejectedOperation: hold.rejectedOperation }),
      since: new Date(hold.since).toISOString(),
      questions: hold.questions.map(withRef),
      ...(hold.conditionalSigners && { conditionalSigners: hold.conditionalSigners.map(withRef) }),
    },
    contradictedAt: row.contradicted_at?.toISOString() ?? null,
    sufficient: state === 'signed',
    signatures: withoutRepeats(row.assinaturas).map((one) => ({
      ...one,
      signedAt: new Date(one.signedAt).toISOString(),
      reportedAt: new Date(one.reportedAt).toISOString(),
    })),
    missing: isAwaiting && !outdated && !hold ? missingSigners(acts, checks) : [],
    otherDecisions: row.outras_decisoes.map((one) => ({ ...withRef(one), decidedAt: one.input.at })),
  };
};
