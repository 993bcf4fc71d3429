import { centsOf } from '../fields.ts';
import type { Company, Instrument, MandateRule } from '../schema.ts';
import { isPermitting } from './attorneys.ts';

/** Something that a power of attorney grants and its rules do not allow. Without `power`, it concerns the acts that no rule names. */
type Uncovered = { code: 'grant_act_uncovered' | 'grant_amount_uncovered'; power?: string };

const covers = ({ power, exceptPowers = [] }: MandateRule, act: string): boolean =>
  power === '*' ? !exceptPowers.includes(act) : [power].flat().includes(act);

const ceilingOf = ({ upTo }: Pick<Instrument, 'upTo'>): number =>
  upTo === undefined ? Infinity : centsOf(upTo);

/**
 * Returns the acts and amounts of a power of attorney that none of its own rules covers. A paper that states no acts
 * or no ceiling leaves them to its rules, unless its `earlier` version stated them.
 */
export const uncoveredIn = (company: Company, paper: Instrument, earlier?: Instrument): Uncovered[] => {
  const rules = (company.rules ?? []).filter((rule) => rule.instrument === paper.id && isPermitting(rule));
  if (rules.length === 0) return [];

  const statesCeiling = (paper.upTo ?? earlier?.upTo) !== undefined;
  const acts = paper.powers ?? [...new Set(rules.flatMap(({ power }) => power))];
  const gaps = acts.flatMap((act): Uncovered[] => {
    const ceilings = rules.filter((rule) => covers(rule, act)).map(ceilingOf);
    const named = act === '*' ? {} : { power: act };
    if (ceilings.length === 0) return [{ code: 'grant_act_uncovered', ...named }];

    const isShort = statesCeiling && Math.max(...ceilings) < ceilingOf(paper);
    return isShort ? [{ code: 'grant_amount_uncovered', ...named }] : [];
  });

  const isWidenedInVain = earlier?.powers && !paper.powers && !acts.includes('*');
  return isWidenedInVain ? [{ code: 'grant_act_uncovered' }, ...gaps] : gaps;
};
