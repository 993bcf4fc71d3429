import type { Fact, Restriction, Rule } from '../../../../quorum/contract.ts';
import type { Compiled } from '../../compile.ts';
import type { ImpliedAct } from '../../reading/implied-acts.ts';
import type { Stated } from '../../reading/wording.ts';
import type { Company, Path } from '../../schema.ts';

export type WaitedPart = {
  company: Company;
  prefix: string;
  version: number;
  implied: readonly ImpliedAct[];
};

/** What a wait is added with. `id` is unique to the wait, and `question` is the fact that a reviewer is asked. */
export type WaitContext = WaitedPart & { id: string; path: Path; question: Fact & { text: string } };

type Additions = { rules?: Rule[]; restrictions?: Restriction[]; facts: Fact[] };

/** Adds rules and restrictions that come from the entry at `path`. */
export const withAdded = (
  compiled: Compiled,
  { rules = [], restrictions = [], facts }: Additions,
  path: Path,
): Compiled => {
  const paths = new Map(compiled.origins.rules);
  for (const { id } of [...rules, ...restrictions]) paths.set(id, path);

  return {
    ...compiled,
    rules: [...compiled.rules, ...rules],
    restrictions: [...compiled.restrictions, ...restrictions],
    facts: [...new Map([...compiled.facts, ...facts].map((fact) => [fact.id, fact])).values()],
    origins: { ...compiled.origins, rules: paths },
  };
};

/** Returns the engine's rules that a clause became. */
export const rulesOf = ({ rules, origins }: Compiled, clause: Stated | undefined): Rule[] =>
  rules.filter(
    ({ id }) =>
      origins.rules.get(id) === clause?.path &&
      clause?.made.some((made) => id === made.id || id.startsWith(`${made.id}/`)),
  );
