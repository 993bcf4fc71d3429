import type { Restriction, Rule } from '../../../quorum/contract.ts';
import { isOfHeadOffice } from '../branches.ts';
import { readGrantorCeilings } from '../clauses/grantor-ceilings.ts';
import { readClause } from '../clauses/read-clause.ts';
import { paperIdOf } from '../papers/attorneys.ts';
import { type Company, type Instrument, isExplicit } from '../schema.ts';
import { type Context, type Reading, type ReadingOptions, reachOf, restrict, targetsOf } from './context.ts';
import { readExceptedActs } from './inference/excepted-acts.ts';
import { inferPermissions, inferRestrictions } from './inference/inference.ts';
import { overlaps, type Stated } from './wording.ts';

/**
 * The one place where the spellings of a record's rules get their meaning ("How a record is read" in
 * `docs/reference/decision-rules.md`). The result depends on the wording alone, apart from who granted a power of
 * attorney. No rule's alternatives are changed by another rule: the engine checks each against the same signers.
 */

const readProhibition = (context: Context, stated: Stated): void => {
  const { company, prefix, reading } = context;
  const { written, rule, path } = stated;
  const under =
    written.binds === 'holders' ? `${prefix}${paperIdOf(company, written.instrument)}` : undefined;
  const ways = rule.unless ? [{ needs: rule.unless }] : [];

  for (const target of targetsOf(context, stated, reachOf(rule))) {
    if (rule.coverage === 'complete') {
      restrict(context, stated, target, { id: rule.id, kind: 'prohibition', under, ways });
      continue;
    }

    const { exceptPowers: _, ...unread } = rule;
    const id = `${rule.id}${target.suffix}`;
    reading.prohibitions.push({ ...unread, ...target.reach, id });
    reading.paths.set(id, path);
  }
};

const readClauseInWords = (context: Context, stated: Stated): void => {
  const id = `${stated.rule.id}/texto`;
  for (const target of targetsOf(context, stated, reachOf(stated.rule))) {
    restrict(context, stated, target, {
      id,
      kind: 'clause_in_words',
      ways: context.waysOf(stated, target.as),
    });
  }
};

/** The holders of a power of attorney sign only its `powers` and, if it has rules, only as one of them says. */
const readInstrument = (
  context: Context,
  instrument: Instrument,
  index: number,
  rules: readonly Stated[],
): void => {
  const { company, prefix, version, reading } = context;
  const under = `${prefix}${paperIdOf(company, instrument.id)}`;

  const addLimit = (name: string, fields: Partial<Restriction>): void => {
    const id = `${under}/${name}`;
    reading.limits.push({ id, version, kind: 'granted_acts', under, power: '*', ...fields });
    reading.paths.set(id, ['instruments', index]);
  };

  if (instrument.powers) addLimit('poderes', { exceptPowers: instrument.powers });
  if (rules.length > 0) addLimit('regras', { metBy: rules.flatMap((stated) => context.waysOf(stated)) });
};

/** Reads a record's rules and powers of attorney into permissions, restrictions of the company and limits of grants. */
export const readRules = (company: Company, rules: readonly Stated[], options: ReadingOptions): Reading => {
  const explicit = rules.filter(({ written }) => isExplicit(written));
  const all = rules.filter(({ written }) => !isExplicit(written));
  const reading: Reading = {
    permissions: [],
    prohibitions: [],
    restrictions: [],
    limits: [],
    questions: new Map(),
    paths: new Map(),
  };

  const familyKey = ({ written, rule }: Stated): string =>
    `${rule.for} ${rule.under ?? isOfHeadOffice(written)}`;
  const families = Map.groupBy(all, familyKey);

  const permissions = new Map<Stated, Rule[]>();
  const context: Context = {
    ...options,
    company,
    reading,
    all,
    isAllowed: (reach) => explicit.some(({ written, rule }) => written.allow && overlaps(rule, reach)),
    familyOf: (stated) => families.get(familyKey(stated)) ?? [],
    waysOf: (stated, as) =>
      (permissions.get(stated) ?? []).map(({ id }) => ({ rule: id, ...(as && { as }) })),
  };

  for (const stated of all) {
    if (stated.rule.effect === 'forbid') continue;

    const inferred = inferPermissions(context, stated);
    permissions.set(stated, inferred);
    reading.permissions.push(...inferred);
    for (const { id } of inferred) reading.paths.set(id, stated.path);
  }

  for (const stated of all) {
    const { written, rule } = stated;
    if (rule.effect === 'forbid') {
      readProhibition(context, stated);
    } else if (written.review && !written.addsSigners) {
      readClauseInWords(context, stated);
    } else if (rule.alternatives) {
      inferRestrictions(context, stated);
    }
  }

  for (const clause of explicit) readClause(context, clause);

  const granted = Map.groupBy(all, ({ written, rule }) => rule.under && written.instrument);
  for (const [index, instrument] of (company.instruments ?? []).entries()) {
    readInstrument(context, instrument, index, granted.get(instrument.id) ?? []);
    readGrantorCeilings(context, instrument, index);
    readExceptedActs(context, instrument, granted.get(instrument.id) ?? []);
  }

  return reading;
};
