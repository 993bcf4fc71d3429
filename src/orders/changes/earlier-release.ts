import { isOnlyFromMandates } from '../../mandates/mandates.ts';
import { version } from '../../platform/version.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { decideOrder } from '../assembly/decision.ts';
import { gatherFacts, recordedEvidence } from '../assembly/facts.ts';
import { readUses } from '../assembly/period-limits.ts';
import { type SignatureQuestion, type SigningRow, upgradeFactPrefix } from '../lifecycle/signing-state.ts';
import { decidingParty, type OrderDecision } from '../model.ts';
import type { CheckDeps } from '../signing/check-signatures.ts';
import { type HistoryDeps, readEvidence } from '../signing/source-history.ts';
import type { LoadedOrder } from '../store.ts';

/**
 * How this release would have decided an order that an earlier one decided with a quorum. `unknown`: a partner that
 * only this release asks is down.
 */
export type Replay = 'same' | 'other_signers' | 'other_verdict' | 'unknown';

/** Whether the upgrade, rather than a change of powers, could be why an open order loses or has lost its quorum. */
export const needsReplay = ({ state, release }: SigningRow): boolean =>
  state === 'awaiting_signatures' && release !== version;

const combinationsKey = (combinations: readonly (readonly string[])[]): string =>
  canonicalJson(combinations.map((people) => people.toSorted().join()).sort());

/**
 * Repeats an order's last decision with a quorum: at the same instant, from the same partner responses and from the
 * mandates as stored then. Any difference is therefore due to the release. It stores nothing.
 */
export const replayDecision = async (
  { db, partners, decisions, idOf }: HistoryDeps & CheckDeps,
  { order, settlements }: LoadedOrder,
  requestId: string,
): Promise<Replay> => {
  const { orderKey, areaId } = order;
  const { rows: stored } = await db.query<{ at: Date | null; combinations: string[][] }>(
    `SELECT (entrada::json->>'at')::timestamptz AS at, saida::json->'coalitions'->'minimal' AS combinations
     FROM partes WHERE envelope_id = $1 ORDER BY parte`,
    [orderKey],
  );
  const at = stored[0]?.at ?? order.createdAt;

  const responses = (await readEvidence(db, orderKey)).filter(
    (item) => !isOnlyFromMandates(item) && new Date(item.receivedAt) <= at,
  );
  const facts = await gatherFacts(
    { partners: partners.asStoredAt?.(at) ?? partners, evidenceStore: recordedEvidence(responses) },
    order,
    { requestId, account: { areaId, flow: 'assembly' } },
  );
  if (facts.missing.length > 0) return 'unknown';

  const uses = await readUses(db, facts, { at, idOf, orderKey, signedAt: at });
  const { verdict, parties } = await decideOrder(
    { decisions, client: areaId },
    { ...order, facts, settlements, uses, at, idOf },
  );
  if (verdict !== 'quorum') return 'other_verdict';

  const isSame = parties.every(
    ({ output: { coalitions } }, index) =>
      combinationsKey(coalitions.minimal) === combinationsKey(stored[index]?.combinations ?? []),
  );
  return isSame ? 'same' : 'other_signers';
};

type UpgradeReview = {
  /** The release took the order's quorum away and no reviewer has confirmed that, so Lastro must not end the order. */
  isFromUpgrade: boolean;
  questions: SignatureQuestion[];
};

/** Returns what a reviewer must confirm before a new release's verdict may end an order. No answer gives a quorum. */
export const upgradeReviewOf = (
  { order, settlements }: LoadedOrder,
  decision: OrderDecision,
  replay: Replay,
): UpgradeReview => {
  if (decision.verdict === 'quorum' || replay === 'same' || replay === 'other_signers')
    return { isFromUpgrade: false, questions: [] };

  const fact = `${upgradeFactPrefix}${order.orderKey}:${version}`;
  const answer = settlements.filter((one) => one.kind === 'fact').find((one) => one.fact === fact);
  const party = decidingParty(decision.parties.map(({ verdict }) => verdict));
  const text = 'falta de quórum comprovada pelos documentos';

  // An undetermined verdict comes with the engine's own questions.
  const asks = decision.verdict === 'no_quorum' && !answer;
  return { isFromUpgrade: answer?.outcome !== 'holds', questions: asks ? [{ party, fact, text }] : [] };
};
