import type { QuorumInput } from '../../quorum/contract.ts';
import { actClassesOf, namesIn } from '../../quorum/quorum.ts';

/**
 * A class of legal acts that a mandate treats alike. A null power, channel or product stands for every one
 * that the mandate does not name.
 */
export type ActKind = {
  power: string | null;
  channel: string | null;
  product: string | null;
  /** The range of amounts in cents, with both bounds inclusive; null for acts without an amount. */
  amount: { from: number; upTo: number | null } | null;
};

/** Processor time, so that a busy machine makes an analysis slower but not shorter. */
const threadCpuMs = (): number => {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
};

/**
 * Creates a time budget for an analysis. If `isSpent` is true, the analysis ran out of time and is
 * incomplete.
 */
export const openBudget = (milliseconds: number) => {
  const end = threadCpuMs() + milliseconds;
  let isSpent = false;
  return {
    hasTime: (): boolean => {
      isSpent ||= threadCpuMs() > end;
      return !isSpent;
    },
    isSpent: (): boolean => isSpent,
  };
};

export type Budget = ReturnType<typeof openBudget>;

/** Returns the powers that are named explicitly in rules, in restrictions or in the limits of signers. */
export const namedPowers = (cases: readonly QuorumInput[]): string[] =>
  namesIn(
    cases.map(({ groups, rules, restrictions, people }) => [groups, rules, restrictions, people]),
    ['power', 'powers', 'exceptPowers'],
  )
    .filter((power) => power !== '*')
    .sort();

/**
 * Divides all possible acts into kinds, so that the rules of every given quorum case treat the acts of one
 * kind alike. Yields each kind with a sample act, ordered by power, channel and product, then amount.
 */
export function* actsOf(
  cases: readonly QuorumInput[],
): Generator<{ kind: ActKind; act: QuorumInput['act'] }> {
  const all = {
    at: '',
    groups: cases.flatMap(({ groups }) => groups),
    // A restriction divides acts as a rule does.
    rules: cases.flatMap(({ rules, restrictions = [] }) => [
      ...rules,
      ...restrictions.map((restriction) => ({ ...restriction, coverage: 'complete' as const })),
    ]),
    people: cases.flatMap(({ people }) => people),
  };
  const [channels, products] = [namesIn(all, ['channels']), namesIn(all, ['products'])];
  for (const power of [...namedPowers(cases), '*'])
    for (const { channel, product, range } of actClassesOf(all, power)) {
      // Skip a product that no rule names: it is decided like an act without a product, since neither matches
      // any rule's product list.
      if (product !== undefined && !products.includes(product)) continue;
      yield {
        kind: {
          power: power === '*' ? null : power,
          channel: channels.includes(channel) ? channel : null,
          product: product ?? null,
          amount: range && {
            from: range.minCents,
            upTo: range.maxCents === null ? null : range.maxCents - 1,
          },
        },
        act: {
          power,
          channel,
          amountCents: range?.minCents ?? null,
          ...(product !== undefined && { product }),
        },
      };
    }
}

const scopeOf = ({ power, channel, product }: ActKind): string => JSON.stringify([power, channel, product]);

/** Merges adjacent amount ranges that have the same power, channel, product and outcome. */
export const mergeAmountRanges = <Outcome>(
  rows: readonly { kind: ActKind; outcome: Outcome }[],
): (ActKind & Outcome)[] => {
  const joined: { kind: ActKind; outcome: Outcome }[] = [];
  for (const { kind, outcome } of rows) {
    const last = joined.at(-1);
    const below = last?.kind.amount;
    const continues = below && kind.amount && below.upTo === kind.amount.from - 1;
    if (
      last &&
      continues &&
      scopeOf(last.kind) === scopeOf(kind) &&
      JSON.stringify(last.outcome) === JSON.stringify(outcome)
    )
      last.kind = { ...kind, amount: { from: below.from, upTo: kind.amount?.upTo ?? null } };
    else joined.push({ kind, outcome });
  }
  return joined.map(({ kind, outcome }) => ({ ...kind, ...outcome }));
};

/**
 * Returns a copy of the quorum input in which every fact that a rule may require, such as a board approval,
 * is true.
 */
export const withAllFacts = (input: QuorumInput): QuorumInput => ({
  ...input,
  facts: input.facts?.map((fact) => ({ ...fact, holds: true })),
});
