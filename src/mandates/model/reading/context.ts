import type { Restriction, Rule } from '../../../quorum/contract.ts';
import type { Reach } from '../../../quorum/quorum.ts';
import type { Company, MandateRule, Path } from '../schema.ts';
import type { Officers } from './grantors.ts';
import { type ImpliedAct, ownDebt } from './implied-acts.ts';
import { coversAct, type RoleWording, type Stated } from './wording.ts';

/** What the readers of a record's rules share, and how they add a restriction to the result. */

export type Reading = {
  /** The ways to sign and, with `onlyLimits`, the ways to meet a restriction. */
  permissions: Rule[];
  /** What binds the company whoever signs, in the engine's two forms: by facts alone, or also by signers. */
  prohibitions: Rule[];
  restrictions: Restriction[];
  /** What binds the holders of one power of attorney. */
  limits: Restriction[];
  /** The wording of the facts that only a reviewer can confirm, by id. */
  questions: Map<string, string>;
  /** The entry of the record that each of the above comes from, by id. */
  paths: Map<string, Path>;
};

export type ReadingOptions = RoleWording & {
  version: number;
  prefix: string;
  implied: readonly ImpliedAct[];
  officers: () => Officers;
};

export type Context = ReadingOptions & {
  company: Company;
  reading: Reading;
  /** The rules other than `allow` and `require`. */
  all: readonly Stated[];
  /** Whether an `allow`, such as one of a branch beside its head office's `signers`, covers some of these orders. */
  isAllowed: (reach: Reach) => boolean;
  /** The other rules of the same by-laws, or of the same power of attorney, for the same company. */
  familyOf: (stated: Stated) => readonly Stated[];
  waysOf: (stated: Stated, as?: string) => Way[];
};

export type Way = NonNullable<Restriction['metBy']>[number];

/** An act that a restriction binds. With `as`, it binds it only because the act is also that other one. */
export type Target = { reach: Reach; suffix: string; as?: string; isConditional?: boolean };

export const reachOf = ({ power, exceptPowers, channels, products, band, from, to }: Reach): Reach =>
  Object.fromEntries(
    Object.entries({ power, exceptPowers, channels, products, band, from, to }).filter(
      ([, value]) => value !== undefined,
    ),
  ) as Reach;

/** Returns a restriction's own acts, then each act that implies one of them. */
export const targetsOf = (
  { implied }: Pick<Context, 'implied'>,
  { written }: { written: Pick<MandateRule, 'power'> },
  reach: Reach,
): Target[] => {
  const { exceptPowers: _, ...rest } = reach;
  const isNamed = (act: string): boolean => coversAct(reach, act) || [written.power].flat().includes(act);
  const implying = implied.filter(({ act, also }) => coversAct(reach, also) && !isNamed(act));
  return [
    { reach, suffix: '' },
    ...implying.map(({ act, also, isConditional }) => ({
      reach: { ...rest, power: act },
      suffix: `/${act}${reach.power === '*' ? `/${also}` : ''}`,
      as: also,
      isConditional,
    })),
  ];
};

export const ownDebtFact = ({ prefix, reading }: Context): string => {
  reading.questions.set(`${prefix}${ownDebt.id}`, ownDebt.text);
  return `${prefix}${ownDebt.id}`;
};

export type Demand = Pick<Restriction, 'id' | 'kind' | 'under'> & { ways: Way[] };

/** Adds a restriction of the company or, with `under`, a limit of that instrument's holders. */
export const restrict = (
  context: Context,
  stated: Stated,
  target: Target,
  { id: base, kind, under, ways }: Demand,
): void => {
  const { reading } = context;
  const { version, for: company } = stated.rule;
  const id = `${base}${target.suffix}`;
  const metBy = target.isConditional ? [...ways, { needs: [ownDebtFact(context)] }] : ways;
  const scope = { id, version, ...target.reach, ...(company && { for: company }) };
  reading.paths.set(id, stated.path);

  const [way, second] = metBy;
  if (under !== undefined) reading.limits.push({ ...scope, kind, under, metBy });
  else if (second || way?.rule) reading.restrictions.push({ ...scope, kind, metBy });
  else
    reading.prohibitions.push({
      ...scope,
      effect: 'forbid',
      coverage: 'complete',
      ...(way && { unless: way.needs }),
    });
};

/** Excepts further acts from permissions for `*`. A mortgage stays permitted if it secures the company's own debt. */
export const withoutActs = (context: Context, rules: Rule[], excepted: readonly ImpliedAct[]): Rule[] => {
  if (excepted.length === 0) return rules;

  const acts = [...new Set(excepted.map(({ act }) => act))];
  const doubtful = acts.filter((act) => excepted.every((one) => one.act !== act || one.isConditional));
  return rules.flatMap(({ exceptPowers = [], ...rule }) => [
    { ...rule, exceptPowers: [...exceptPowers, ...acts] },
    ...(rule.alternatives ? doubtful : []).map((power) => ({
      ...rule,
      id: `${rule.id}/${power}`,
      power,
      alternatives: rule.alternatives?.map((one) => ({
        ...one,
        needs: [...(one.needs ?? []), ownDebtFact(context)],
      })),
    })),
  ]);
};
