import { decodeJwt } from 'jose';
import { isOnlyFromMandates, versionsIn } from '../../mandates/mandates.ts';
import type { Certificate } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { gatherFacts } from '../assembly/facts.ts';
import { recordedEvidence } from '../assembly/partner-queries.ts';
import { approvingCompanies } from '../decide/approval-ceilings.ts';
import type { EvidenceItem } from '../decide/facts.ts';
import { type CheckDeps, decideAgain } from '../judge/check-signatures.ts';
import type { OrderSnapshot } from '../judge/snapshot.ts';
import { isInvited, type Person, type Replay } from '../judge/upgrade-review.ts';
import { readApprovalUses } from '../store/approval-uses.ts';
import { readEvidence } from '../store/evidence.ts';
import { readUses } from '../store/limits.ts';
import type { HistoryDeps } from './source-history.ts';

const combinationsKey = (combinations: readonly (readonly string[])[]): string =>
  canonicalJson(combinations.map((people) => people.toSorted().join()).sort());

type StoredDecision = {
  at: Date | null;
  combinations: string[][];
  total: number;
  certificate: string | null;
  signers: (Person & { id: string })[];
};

/** Release 0.1.0 also invited people who were in no combination. They have no power to lose. */
const usefulSigners = ({ signers, combinations, total }: StoredDecision): Person[] =>
  signers
    .filter(({ id }) => total > combinations.length || combinations.some((people) => people.includes(id)))
    .map(({ document, name }) => ({ document, name }));

const storedDecisionsSql = `
  SELECT (entrada::json->>'at')::timestamptz AS at, saida::json->'coalitions'->'minimal' AS combinations,
    (saida::json->'coalitions'->>'total')::float8 AS total, certificado AS certificate,
    to_json(ARRAY(SELECT json_build_object('id', q.pessoa_id, 'document', q.documento, 'name', q.nome)
      FROM participantes q WHERE (q.envelope_id, q.parte) = (p.envelope_id, p.parte) AND q.signatario
      ORDER BY q.nome)) AS signers
  FROM partes p WHERE envelope_id = $1 ORDER BY parte`;

/** Returns the responses that the certificates cite. No clock is involved, so they are exactly those that were used. */
const certifiedIn = (
  stored: readonly StoredDecision[],
  evidence: readonly EvidenceItem[],
): EvidenceItem[] => {
  const cited = stored.flatMap(({ certificate }) =>
    certificate ? decodeJwt<Certificate>(certificate).evidence : [],
  );
  return evidence.filter(({ sha256 }) => cited.some(({ hash }) => hash === `sha256:${sha256}`));
};

/**
 * Repeats an order's last decision with a quorum: at the same instant, from the same partner responses and from the
 * same versions of the mandates. Any difference is therefore due to the release. It stores nothing.
 */
export const replayDecision = async (
  { db, partners, decisions, idOf }: HistoryDeps & CheckDeps,
  { order, settlements }: OrderSnapshot,
  requestId: string,
): Promise<Replay> => {
  const { orderKey, areaId } = order;
  const { rows: stored } = await db.query<StoredDecision>(storedDecisionsSql, [orderKey]);
  const at = stored[0]?.at ?? order.createdAt;

  const evidence = await readEvidence(db, orderKey);
  const certified = certifiedIn(stored, evidence);
  const responses = [...evidence.filter(({ receivedAt }) => new Date(receivedAt) <= at), ...certified];
  const facts = await gatherFacts(
    {
      partners: partners.asStoredAt?.(at, { seenVersions: versionsIn(certified) }) ?? partners,
      evidenceStore: recordedEvidence(responses.filter((item) => !isOnlyFromMandates(item))),
    },
    order,
    { requestId, account: { areaId, flow: 'assembly' } },
  );
  if (facts.missing.length > 0) return { outcome: 'unknown', uninvited: [] };

  const uses = await readUses(db, facts, { at, idOf, orderKey, signedAt: at });
  const approvalUses = await readApprovalUses(db, approvingCompanies(facts, order.request));
  const decision = await decideAgain(
    { decisions, idOf },
    { order, settlements, facts, uses, approvalUses, at },
  );
  const uninvited = stored.flatMap((earlier, party) =>
    usefulSigners(earlier)
      .filter((person) => !isInvited(decision, party, person))
      .map((person) => ({ ...person, party })),
  );
  if (decision.verdict !== 'quorum') return { outcome: 'other_verdict', uninvited };

  const isSame = decision.parties.every(
    ({ output: { coalitions } }, index) =>
      combinationsKey(coalitions.minimal) === combinationsKey(stored[index]?.combinations ?? []),
  );
  return { outcome: isSame && uninvited.length === 0 ? 'same' : 'other_signers', uninvited };
};
