import { decodeJwt } from 'jose';
import { isOnlyFromMandates, versionsIn } from '../../mandates/mandates.ts';
import { version } from '../../platform/version.ts';
import type { Certificate } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { gatherFacts } from '../assembly/facts.ts';
import { type EvidenceItem, recordedEvidence } from '../assembly/partner-queries.ts';
import { readUses } from '../assembly/period-limits.ts';
import { decideOrder } from '../decide/decision.ts';
import {
  type SignatureQuestion,
  type SigningRow,
  type UpgradeMark,
  upgradeFactPrefix,
} from '../lifecycle/signing-state.ts';
import { decidingParty, type OrderDecision } from '../model.ts';
import { orderWordings } from '../presentation/wording.ts';
import type { CheckDeps, Checked, SignatureCheck } from '../signing/check-signatures.ts';
import { type HistoryDeps, readEvidence } from '../signing/source-history.ts';
import type { LoadedOrder } from '../store.ts';

type Person = { document: string; name: string | null };

/** How this release would have decided an order that an earlier one decided with a quorum. */
export type Replay = {
  /** `unknown`: a partner that only this release asks is down. */
  outcome: 'same' | 'other_signers' | 'other_verdict' | 'unknown';
  /** The invited signers whom this release would not have invited. */
  uninvited: (Person & { party: number })[];
};

export const sameDecision: Replay = { outcome: 'same', uninvited: [] };

/** Whether the upgrade, rather than a change of powers, could be why an open order loses a signer or its quorum. */
export const needsReplay = ({ state, release }: SigningRow): boolean =>
  state === 'awaiting_signatures' && release !== version;

const combinationsKey = (combinations: readonly (readonly string[])[]): string =>
  canonicalJson(combinations.map((people) => people.toSorted().join()).sort());

const isInvited = ({ parties }: OrderDecision, party: number, { document }: Person): boolean =>
  parties[party]?.participants.some((person) => person.signer && person.document === document) ?? false;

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
  { order, settlements }: LoadedOrder,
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
  const decision = await decideOrder(
    { decisions, client: areaId },
    { ...order, facts, settlements, uses, at, idOf },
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

/**
 * Returns the signers whose signatures an earlier release counted and this one does not. A power that ended after the
 * signature is a change of the mandate, not of the release.
 */
export const uncountedSigners = (
  { signing, signatures }: Checked,
  check: SignatureCheck | null,
): Person[] => {
  if (!check || !needsReplay(signing)) return [];

  // The hold's first check has stored the new result.
  const wasCounted = (rejection: string | null): boolean =>
    rejection === null || signing.hold?.isFromUpgrade === true;
  return signatures
    .filter(
      ({ rejection }, index) =>
        wasCounted(rejection) && ![null, 'power_ended'].includes(check.rejections[index] ?? null),
    )
    .map(({ document, name }) => ({ document, name }));
};

export type UpgradeReview = {
  /** Set while the release has taken something away and no reviewer has confirmed that. The order must not end. */
  mark: UpgradeMark | undefined;
  questions: SignatureQuestion[];
};

const nothingToReview: UpgradeReview = { mark: undefined, questions: [] };

const names = new Intl.ListFormat('pt-BR');

/**
 * Returns what a reviewer must confirm before a new release may take an order's quorum, an invited signer or a counted
 * signature away. No answer gives a power.
 */
export const upgradeReviewOf = (
  checked: Checked,
  replay: Replay,
  check: SignatureCheck | null,
): UpgradeReview => {
  const { loaded, decision } = checked;
  const fact = `${upgradeFactPrefix}${loaded.order.orderKey}:${version}`;
  const answer = loaded.settlements
    .filter((settled) => settled.kind === 'fact')
    .find((settled) => settled.fact === fact);
  if (answer?.outcome === 'holds') return nothingToReview;

  const mark = { isFromUpgrade: true, heldBy: version } as const;
  if (decision.verdict !== 'quorum') {
    if (replay.outcome === 'same' || replay.outcome === 'other_signers') return nothingToReview;

    // An undetermined verdict comes with the engine's own questions.
    const party = decidingParty(decision.parties.map(({ verdict }) => verdict));
    const question = { party, fact, text: 'falta de quórum comprovada pelos documentos' };
    return { mark, questions: decision.verdict === 'no_quorum' && !answer ? [question] : [] };
  }

  // A corrected mandate may have brought some of them back.
  const uninvited = replay.uninvited.filter((person) => !isInvited(decision, person.party, person));
  const people = [...uninvited, ...uncountedSigners(checked, check)];
  if (people.length === 0) return nothingToReview;

  const who = names.format(new Set(people.map(({ name }) => name ?? orderWordings['pt-BR'].unnamed)));
  const text = `falta de poderes de ${who} para assinar esta ordem, comprovada pelos documentos`;
  return { mark, questions: [{ party: uninvited[0]?.party ?? 0, fact, text }] };
};
