import type { QuorumInput } from '../../quorum/contract.ts';
import { factsInPlay, openSignerCheck } from '../../quorum/quorum.ts';
import type { Reduced } from './reduce.ts';

type Lists = { gained: string[][]; lost: string[][] };

/** Returns a function that words the facts which a set of signers needs. All facts of `input` must hold. */
const openNeeds = (input: QuorumInput): ((signers: string[]) => string[]) => {
  const ids = factsInPlay(input);
  const all = (input.facts ?? []).filter(({ id }) => ids.includes(id));
  const checks = new Map<string, ReturnType<typeof openSignerCheck>>();

  const checkWith = (held: typeof all) => {
    const key = JSON.stringify(held.map(({ id }) => id));
    const facts = input.facts?.map((fact) => ({ ...fact, holds: held.includes(fact) }));
    const check = checks.get(key) ?? openSignerCheck({ ...input, facts });
    checks.set(key, check);
    return check;
  };

  return (signers) => {
    let needed = all;
    for (const fact of all) {
      const others = needed.filter((other) => other !== fact);
      if (others.length > 0 && checkWith(others)(signers)) {
        needed = others;
      }
    }

    return needed.map(({ id, text = id }) => text);
  };
};

/** Divides the gained and lost combinations of one act by the approvals that each needs. */
export const byNeeds = (lists: Lists, { cases, standIns }: Reduced): (Lists & { needs: string[] })[] => {
  const [before, after] = cases as [QuorumInput, QuorumInput];
  const needsOf = { gained: openNeeds(after), lost: openNeeds(before) };
  const parts = new Map<string, Lists & { needs: string[] }>();

  for (const side of ['gained', 'lost'] as const) {
    for (const set of lists[side]) {
      const needs = needsOf[side](set.map((person) => standIns.get(person) ?? person));
      const part = parts.get(needs.join()) ?? { needs, gained: [], lost: [] };
      part[side].push(set);
      parts.set(needs.join(), part);
    }
  }

  return [...parts.values()];
};
