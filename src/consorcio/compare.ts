import type { ConsorcioDatabase, QuotaKey } from './database/database.ts';
import { yearlyChange } from './plans.ts';
import { quotaView } from './quota.ts';
import { simulate } from './simulate.ts';

/** A query whose JSON results differ between two databases. A side is null if it has no result. */
export type Difference = {
  readonly question: string;
  readonly old: string | null;
  readonly new: string | null;
};

/** The number of simulations and quotas compared, and the differences found. */
export type Comparison = {
  readonly simulations: number;
  readonly quotas: number;
  readonly differences: readonly Difference[];
};

/** Results as JSON, keyed by a description of the query. */
type Answers = ReadonlyMap<string, string>;

/** Simulates every plan, including those of consórcio groups that are full or have ended. */
const simulationsOf = async (base: ConsorcioDatabase): Promise<Answers> => {
  const [plans, months] = [await base.plans(), await base.indexMonths()];
  return new Map(
    plans.map((plan) => {
      const { grupo, bem, prazo, vagas } = plan;
      const lance = prazo > 1 ? { recursosProprios: 100_000n, embutido: 200_000n, mes: 1 } : undefined;
      const answer = prazo > 0 ? simulate(plan, { anual: yearlyChange(months, plan.indice), lance }) : {};
      return [`simulation of ${bem} in group ${grupo}`, JSON.stringify({ vagas, ...answer })];
    }),
  );
};

const quotasOf = async (
  base: ConsorcioDatabase,
  keys: readonly QuotaKey[],
  today: string,
): Promise<Answers> => {
  const answers = new Map<string, string>();
  for (const { grupo, numero } of keys) {
    const quota = await base.quota(grupo, numero);
    if (quota) answers.set(`quota ${numero} of group ${grupo}`, JSON.stringify(quotaView(quota, today)));
  }
  return answers;
};

const countOf = (keys: readonly QuotaKey[]): Answers => new Map([['number of quotas', String(keys.length)]]);

/** Returns an evenly spaced sample of at most `limit` keys. */
const spread = (keys: readonly QuotaKey[], limit: number): QuotaKey[] => {
  const step = Math.max(1, Math.ceil(keys.length / limit));
  return keys.filter((_, at) => at % step === 0);
};

const differencesOf = (old: Answers, current: Answers): Difference[] =>
  [...new Set([...old.keys(), ...current.keys()])]
    .map((question) => ({ question, old: old.get(question) ?? null, new: current.get(question) ?? null }))
    .filter((answer) => answer.old !== answer.new);

/**
 * Runs the same queries on two databases: a simulation of every plan, and the statements of a sample of
 * quotas. Use it just before applications switch to the new database; to prove that all rows are equal, use
 * `lastro migrate validate`. `today` is like `2026-12-18`.
 */
export const compareDatabases = async (
  old: ConsorcioDatabase,
  current: ConsorcioDatabase,
  { quotas, today }: { quotas: number; today: string },
): Promise<Comparison> => {
  const [simulations, newSimulations] = await Promise.all([simulationsOf(old), simulationsOf(current)]);
  const [keys, newKeys] = await Promise.all([old.quotaKeys(), current.quotaKeys()]);
  const chosen = spread(keys, quotas);
  const [shown, newShown] = await Promise.all([
    quotasOf(old, chosen, today),
    quotasOf(current, chosen, today),
  ]);
  return {
    simulations: simulations.size,
    quotas: chosen.length,
    differences: [
      ...differencesOf(countOf(keys), countOf(newKeys)),
      ...differencesOf(simulations, newSimulations),
      ...differencesOf(shown, newShown),
    ],
  };
};
