import type { QuorumInput, QuorumOutput, Verdict, VerdictReason } from '../contract.ts';
import { decideUnhashed } from '../engine/engine.ts';
import { compareTexts } from '../engine/rule-scope.ts';
import { toVersion2 } from '../engine/upgrade-input.ts';
import type { Decision } from '../engine/verdict.ts';
import { daysAfter } from '../scalars/instant.ts';

/** A change that causes a loss of quorum: something that ends, or a prohibition that begins. */
export type LossCause =
  | { kind: 'membership'; group: string; person: string; code: string }
  | { kind: 'person'; person: string; code: string }
  | { kind: 'rule'; rule: string }
  | { kind: 'prohibition'; rule: string };

/**
 * The outlook of one case within the forecast period. `lost`: it has quorum now and loses it at `at`, until
 * `regainedAt` if that is also within the period. `none`: it has no quorum now. `nearest` is the first set of
 * fixes that restores the quorum.
 */
export type Forecast =
  | { outlook: 'kept'; context?: Record<string, unknown> }
  | {
      outlook: 'lost' | 'none';
      at: string;
      regainedAt: string | null;
      verdict: Verdict;
      reasons: VerdictReason[];
      causes: LossCause[];
      nearest: QuorumOutput['nearest'][number] | null;
      context?: Record<string, unknown>;
    };

/**
 * Forecasts when a case loses quorum, why, and how to restore it, by deciding it at `from` and at each
 * relevant date within `days` 24-hour days. Only the time varies; operator statuses and used amounts stay as
 * given. Pure.
 */
export const forecast = (input: QuorumInput, { from, days }: { from: string; days: number }): Forecast => {
  const { signed: _, ...rest } = toVersion2(input);
  const decideAt = (at: string): Decision => decideUnhashed({ ...rest, at, limit: 1 });
  const about = input.context === undefined ? {} : { context: input.context };
  const horizon = daysAfter(from, days);
  const now = decideAt(from);
  let before = now;
  let lost: { at: string; decision: Decision; causes: LossCause[] } | undefined =
    now.verdict === 'quorum' ? undefined : { at: from, decision: now, causes: [] };
  let regainedAt: string | null = null;
  while (before.stableUntil !== null) {
    const at = before.stableUntil;
    if (compareTexts(at, horizon) > 0) break;
    const decision = decideAt(at);
    if (!lost && decision.verdict !== 'quorum') {
      lost = { at, decision, causes: causesOf(rest, before, decision) };
    } else if (lost && decision.verdict === 'quorum') {
      regainedAt = at;
      break;
    }
    before = decision;
  }
  if (!lost) return { outlook: 'kept', ...about };
  const { verdict, reasons, nearest } = lost.decision;
  return {
    outlook: now.verdict === 'quorum' ? 'lost' : 'none',
    at: lost.at,
    regainedAt,
    verdict,
    reasons,
    causes: lost.causes,
    nearest: nearest[0] ?? null,
    ...about,
  };
};

/** Compares the decisions before and after a date, and returns the changes for the worse. */
const causesOf = (input: QuorumInput, before: Decision, after: Decision): LossCause[] => {
  const heldBefore = new Set(
    before.memberships
      ?.filter(({ status }) => status !== 'eligible')
      .map(({ group, person }) => JSON.stringify([group, person])),
  );
  const memberships = (after.memberships ?? []).flatMap(({ group, person, status, reasons }): LossCause[] =>
    status === 'eligible' || heldBefore.has(JSON.stringify([group, person]))
      ? []
      : [{ kind: 'membership', group, person, code: reasons[0]?.code ?? status }],
  );
  const people = after.people.flatMap(({ id, status, reasons }, index): LossCause[] => {
    const known = new Set(before.people[index]?.reasons.map((reason) => JSON.stringify(reason)));
    const added = reasons.find((reason) => !known.has(JSON.stringify(reason)));
    return status === 'eligible' || !added ? [] : [{ kind: 'person', person: id, code: added.code }];
  });
  const rulesOf = ({ alternatives }: Decision): Set<string> => new Set(alternatives.map(({ rule }) => rule));
  const rulesAfter = rulesOf(after);
  const isBarred = after.reasons.some(
    (reason) =>
      ['forbidden', 'unread_restriction', 'facts_missing'].includes(reason) &&
      !before.reasons.includes(reason),
  );
  const begun = input.rules.filter(
    ({ effect, from }) =>
      effect === 'forbid' && from != null && compareTexts(from, before.stableUntil ?? from) === 0,
  );
  return [
    ...memberships,
    ...people,
    // The decision for a forbidden act lists no alternatives, which does not mean that the permitting rules
    // have ended.
    ...(after.reasons.includes('forbidden')
      ? []
      : [...rulesOf(before)]
          .filter((rule) => !rulesAfter.has(rule))
          .map((rule): LossCause => ({ kind: 'rule', rule }))),
    ...(isBarred ? begun.map(({ id }): LossCause => ({ kind: 'prohibition', rule: id })) : []),
  ];
};
