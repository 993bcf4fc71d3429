import type { z } from 'zod';
import type { Person, QuorumInput, Violation } from '../contract.ts';
import { decideUnhashed } from '../engine/engine.ts';
import { isAbout } from '../engine/rule-scope.ts';
import type { Decision } from '../engine/verdict.ts';
import { namesIn } from '../explain/named-ids.ts';
import { parseInput } from '../input/parse.ts';
import { type Act, actOf, distinctClasses, powersOf } from '../lint/acts.ts';
import { type Parameter, type Template, type TemplateArguments, templates } from './catalogue.ts';
import type { generatedRulesSchema, templatesSchema } from './schema.ts';

/** A clause template, as listed by the API and the portal. */
type TemplateSummary = z.output<typeof templatesSchema>['items'][number];

/** A class of acts that the rules treat identically, and who could sign them. */
export type Signers = z.output<typeof generatedRulesSchema>['signers'][number];

type Made = Pick<QuorumInput, 'facts' | 'groups' | 'rules' | 'people'>;

/** Values of parameters by their names: ids of people, keys of powers, or a number. */
export type TemplateValues = Readonly<Record<string, readonly string[] | number>>;

export type FromTemplate =
  | { ok: true; clause: string; rules: Made & { version: 2 }; signers: Signers[] }
  | { ok: false; violations: Violation[] };

const usualPower = 'sign_credit_contract';

export const listTemplates = (): TemplateSummary[] =>
  Object.entries(templates).map(([id, template]) => ({
    id,
    clause: template.clause,
    declarable: parseRules(makeRules(template, {}, usualPower), usualPower).ok,
    parameters: Object.entries(template.parameters).map(([name, parameter]) => ({ name, ...parameter })),
  }));

/**
 * Generates version 2 rules from a template, with everyone who could sign if all people were eligible.
 * Omitted parameters use their example values. Violations point into `values`; an unknown template has the
 * pointer "".
 * @param power the power that the rules are for; `"*"` is every power.
 */
export const fromTemplate = (id: string, values: TemplateValues, power = usualPower): FromTemplate => {
  const template = Object.hasOwn(templates, id) ? templates[id] : undefined;
  if (!template) return refuse('', `unknown template; expected one of ${Object.keys(templates).join(', ')}`);
  const violations = Object.entries(values).flatMap(([name, value]): Violation[] => {
    const parameter = Object.hasOwn(template.parameters, name) ? template.parameters[name] : undefined;
    const expected = parameter ? misfit(parameter, value) : Object.keys(template.parameters).join(', ');
    return expected === null ? [] : [{ pointer: `/${name}`, message: `expected ${expected}` }];
  });
  if (violations.length > 0) return { ok: false, violations };
  const rules = { version: 2 as const, ...makeRules(template, values, power) };
  const parsed = parseRules(rules, power);
  return parsed.ok
    ? { ok: true, clause: template.clause, rules, signers: signersOf(parsed.input) }
    : { ok: false, violations: parsed.violations.map((one) => inValues(one, rules, values)) };
};

/** A template's parameters by name, or undefined if there is no such template. */
export const templateParameters = (id: string): Template['parameters'] | undefined =>
  Object.hasOwn(templates, id) ? templates[id]?.parameters : undefined;

/** A template's groups, rules and facts for values that the caller has checked. @throws for an unknown template */
export const expandTemplate = (id: string, values: TemplateValues, power: string): Made => {
  const template = Object.hasOwn(templates, id) ? templates[id] : undefined;
  if (!template) throw new Error(`unknown template ${id}`);
  return makeRules(template, values, power);
};

/** Returns a description of the expected value if a parameter's value is invalid, otherwise null. */
const misfit = ({ kind }: Parameter, value: readonly string[] | number): string | null => {
  if (kind === 'people' || kind === 'powers') return typeof value === 'number' ? 'a list of names' : null;
  const min = kind === 'count' ? 1 : 0;
  return Number.isSafeInteger(value) && Number(value) >= min ? null : `an integer of at least ${min}`;
};

const makeRules = (template: Template, values: TemplateValues, power: string): Made => {
  const givenOrExample = (name: string): readonly string[] | number | undefined =>
    values[name] ?? template.parameters[name]?.example;
  const given: TemplateArguments = {
    people: (name) => {
      const value = givenOrExample(name);
      return Array.isArray(value) ? value : [];
    },
    number: (name) => Number(givenOrExample(name)),
  };
  const members = template.members?.(given) ?? {};
  const groups = Object.entries(template.parameters).flatMap(([id, { kind }]) =>
    kind === 'people' ? [{ id, members: members[id] ?? given.people(id).map((person) => ({ person })) }] : [],
  );
  const rules = template.rules(given);
  const companies = template.companies === undefined ? [] : given.people(template.companies);
  const facts = Object.entries(template.facts ?? {}).map(([id, text]) => ({ id, holds: null, text }));
  return {
    ...(facts.length > 0 && { facts }),
    groups,
    rules: rules.map((rule) => ({
      power: rule.exceptPowers || rule.for !== undefined ? '*' : power,
      ...rule,
    })),
    people: namesIn(groups, ['person']).map(
      (id): Person => (companies.includes(id) ? { id, company: true } : { id }),
    ),
  };
};

/** Validates rules by parsing them as a case of their contract version. */
const parseRules = (rules: Made & { version?: 2 }, power: string): ReturnType<typeof parseInput> =>
  parseInput({
    ...rules,
    at: '2000-01-01T00:00:00Z',
    act: { power, amountCents: null, channel: 'any' },
    requiresChannelAccess: false,
  });

/**
 * Redirects a violation in the generated rules to the parameter value that caused it, which the caller can
 * correct.
 */
const inValues = (
  violation: Violation,
  { groups, rules, people }: Made,
  values: TemplateValues,
): Violation => {
  const [, list, index, , member] = violation.pointer.split('/');
  const found: Record<string, string | undefined> = {
    people: people[Number(index)]?.id,
    groups: groups[Number(index)]?.members[Number(member)]?.person,
    rules: rules[Number(index)]?.power,
  };
  const name = found[list ?? ''];
  for (const [parameter, value] of Object.entries(values)) {
    if (typeof value === 'number') continue;
    const at = value.findLastIndex((one) => one === name || one.startsWith(`${name}:`));
    if (at >= 0) return { ...violation, pointer: `/${parameter}/${at}` };
  }
  return violation;
};

const refuse = (pointer: string, message: string): FromTemplate => ({
  ok: false,
  violations: [{ pointer, message }],
});

/**
 * Maximum number of classes of acts (acts that the rules treat identically) to examine; more than any
 * template produces.
 */
const MAX_CLASSES = 1_000;

/**
 * Returns who could sign for each power and amount range that the rules distinguish, assuming that any
 * documents that the rules require are on record.
 */
const signersOf = (input: QuorumInput): Signers[] => {
  const { classes } = distinctClasses(input, powersOf(input), MAX_CLASSES);
  return classes.flatMap((one): Signers[] => {
    const act = actOf(one);
    const asked = input.rules.filter((rule) => rule.for === undefined && isAbout(rule, act));
    if (asked.length === 0) return [];
    const { facts, total, coalitions } = whoSigns(input, act);
    return [{ power: one.power, range: one.range, total, coalitions, facts }];
  });
};

const whoSigns = (input: QuorumInput, act: Act): Pick<Signers, 'total' | 'coalitions' | 'facts'> => {
  const asIs = decideUnhashed({ ...input, act });
  if (asIs.verdict === 'quorum') return { ...listed(asIs), facts: [] };
  const facts = asIs.nearest[0]?.facts ?? [];
  const recorded = (input.facts ?? []).map((fact) =>
    facts.includes(fact.id) ? { ...fact, holds: true } : fact,
  );
  return { ...listed(decideUnhashed({ ...input, facts: recorded, act })), facts };
};

const listed = ({ reasons, coalitions: { total, minimal } }: Decision) => ({
  total: reasons.includes('too_complex') ? null : total,
  coalitions: minimal,
});
