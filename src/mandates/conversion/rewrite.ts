import { hasAmount } from '../../partners/partners.ts';
import { compile } from '../model/compile.ts';
import { convertByLaws } from '../model/conversion/by-laws.ts';
import { type Clause, clausesOf, type Derived, type Source } from '../model/conversion/clauses.ts';
import { canSplit } from '../model/conversion/partition.ts';
import { reaisOf } from '../model/fields.ts';
import { holds } from '../model/groups.ts';
import { earliest, replacedAfter } from '../model/instruments.ts';
import { impliedActsOf, isQuestion } from '../model/reading/implied-acts.ts';
import { coversAct } from '../model/reading/wording.ts';
import {
  type Company,
  type Content,
  type Issue,
  isInferred,
  type MandateRule,
  type Representative,
  ruleIdOf,
} from '../model/schema.ts';
import { bindTemplate } from '../model/templates.ts';
import { convertPowerOfAttorney, keepToByLaws } from './attorneys.ts';

/** Rewrites a record by its wording alone. `propose.ts` checks the result with the engine. */

/** A part of a record that `allow` and `require` cannot state exactly. */
export type Unconverted = Issue & {
  code: 'limits_moved' | 'scope_dropped' | 'adds_signers' | 'invalid' | 'too_large';
};

export type Rewritten = { record: Company; unconverted: Unconverted[] };

export const sourceOf = (company: Company, powers: readonly Content<'powers'>[], now: Date): Source => {
  const implied = impliedActsOf(powers);
  return {
    company,
    implied,
    compiled: compile(company, { version: 0, prefix: '', limitsPerson: () => false, implied }),
    acts: powers.map(({ key }) => key),
    actsWithoutAmount: powers.filter((power) => !hasAmount(power)).map(({ key }) => key),
    now: now.getTime(),
  };
};

const hasLimits = ({ template }: MandateRule): boolean => template === 'procurador-com-alcada';

/** Only a person has a limit per period, so those of `procurador-com-alcada` move to its attorneys. */
const withTemplateLimits = (
  { company }: Source,
  clauses: readonly Clause[],
  entry: Representative,
): Representative => {
  const applying = clauses.filter(
    ({ written, rule }) => hasLimits(written) && (!rule.under || written.instrument === entry.instrument),
  );
  const limits = [...new Set(applying.map(({ written }) => written))].flatMap((written) => {
    const { roles, values } = bindTemplate(company, written);
    if (!holds(entry, roles.get('procuradores') ?? '')) return [];

    const { power, channels, products } = written;
    const scope = { ...(power !== '*' && { powers: [power].flat() }), channels, products };
    return [
      { per: 'act' as const, upTo: reaisOf(Number(values['porAto'])), ...scope },
      { per: 'month' as const, upTo: reaisOf(Number(values['porMes'])), ...scope },
    ];
  });
  return limits.length > 0 ? { ...entry, limits: [...(entry.limits ?? []), ...limits] } : entry;
};

const unconvertedIn = (source: Source, { written, rule, path }: Clause): Unconverted[] => {
  if (hasLimits(written)) {
    const message =
      'its limits move to the "limits" of the attorneys on record, and bind them under every rule; give them to each new attorney too';
    return [{ code: 'limits_moved', path, message }];
  }

  const dropped = source.acts.filter((power) => coversAct(rule, power) && !canSplit(source, { power }, rule));
  const message = `a procuração cannot grant an act only for some channels or products, or only if the order has an amount; left out: ${dropped.join(', ')}`;
  return rule.under && dropped.length > 0 ? [{ code: 'scope_dropped', path, message }] : [];
};

/** Joins the rules that differ only in the act that they name. */
const joined = (derived: readonly Derived[]): MandateRule[] => {
  const rules = derived.map(({ rule }) => rule);
  const groups = Map.groupBy(rules, ({ power, ...rest }) => JSON.stringify([power === '*', rest]));

  return [...groups.values()].map((same) => {
    const [first = '*', ...others] = new Set(same.flatMap(({ power }) => power));
    return { ...same[0], power: others.length > 0 ? [first, ...others] : first };
  });
};

/** Puts the new rules in the place of the old. The first keeps its id, which amendments and kept answers refer to. */
const rulesOf = (company: Company, derived: readonly Derived[]): MandateRule[] => {
  const bySource = Map.groupBy(derived, ({ source }) => source);
  const taken = new Set(company.rules?.map(ruleIdOf));
  const reserveId = (base: string, firstSuffix = 2): string => {
    for (let suffix = firstSuffix; ; suffix++) {
      const id = `${base.slice(0, 90)}.${suffix}`;
      if (taken.has(id)) continue;

      taken.add(id);
      return id;
    }
  };

  const replaced = (company.rules ?? []).flatMap((written, index) => {
    const id = ruleIdOf(written, index);
    if (!isInferred(written)) return [{ id, ...written }];

    const isNamedByAmendment = company.instruments?.some(({ replacesRules }) => replacesRules?.includes(id));
    const lastDay = isNamedByAmendment ? replacedAfter(company, written) : undefined;
    return joined(bySource.get(written) ?? []).map((rule, position) =>
      position === 0 ? { id, ...rule } : { id: reserveId(id), ...rule, until: earliest(rule.until, lastDay) },
    );
  });
  const added = joined(bySource.get(undefined) ?? []).map((rule) => ({
    id: reserveId('limite', 1),
    ...rule,
  }));
  return [...replaced, ...added];
};

/** A template words its own facts. */
const factsOf = ({ company, compiled }: Source): Company['facts'] => {
  const worded = compiled.facts.filter(({ id, text = id }) => !isQuestion(id) && text !== id);
  return worded.length > 0
    ? { ...Object.fromEntries(worded.map(({ id, text = id }) => [id, text])), ...company.facts }
    : company.facts;
};

/** @param isDelegable whether attorneys may take the place of the officers who named them */
export const rewrite = (source: Source, isDelegable: boolean): Rewritten => {
  const { company } = source;
  const clauses = clausesOf(source.compiled);
  const byInstrument = Map.groupBy(clauses, ({ written, rule }) => rule.under && written.instrument);
  const ofByLaws = byInstrument.get(undefined) ?? [];

  const byLaws = convertByLaws(source, ofByLaws, isDelegable);
  const papers = company.instruments?.map((instrument) => {
    const own = byInstrument.get(instrument.id);
    if (own) return convertPowerOfAttorney(source, instrument, own);

    const wouldGain = isDelegable && instrument.kind === 'procuracao' && instrument.powers;
    return { instrument, rules: wouldGain ? keepToByLaws(source, instrument, ofByLaws) : [] };
  });

  const rules = rulesOf(company, [...byLaws.rules, ...(papers ?? []).flatMap((paper) => paper.rules)]);
  const instruments = papers?.map(({ instrument }) => {
    const replacesRules = instrument.replacesRules?.filter((id) => rules.some((rule) => rule.id === id));
    return { ...instrument, replacesRules: replacesRules?.length ? replacesRules : undefined };
  });
  const people = company.people?.map((entry) => withTemplateLimits(source, clauses, entry));
  const unconverted = clauses.flatMap((clause) => unconvertedIn(source, clause));

  return {
    record: JSON.parse(JSON.stringify({ ...company, instruments, people, rules, facts: factsOf(source) })),
    unconverted: [...new Map(unconverted.map((one) => [JSON.stringify(one), one])).values()],
  };
};
