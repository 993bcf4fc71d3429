import type { QuorumInput } from '../../quorum/contract.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { analyse } from '../analysis/analyse.ts';
import { instantsOf } from '../analysis/impact.ts';
import { vacancies } from '../analysis/lint.ts';
import { lookAheadDays } from '../analysis/tasks.ts';
import { fieldOf } from '../file/read.ts';
import { namedPowers } from '../model/acts.ts';
import { holds } from '../model/groups.ts';
import { type Dated, termOf } from '../model/instruments.ts';
import { type Mandate, originAt } from '../model/powers.ts';
import { namedRoles } from '../model/role-spellings.ts';
import { type Company, documentOf, type Path } from '../model/schema.ts';
import { lastDayOf } from '../model/terms.ts';
import { findingKey } from '../model/warnings.ts';
import { endsOf, restrictionStartsOf, statesOf } from '../view/ends.ts';
import { shortStaffedRules } from '../view/short-staffed.ts';
import type { Preview } from './schema.ts';

/** The findings about rules that cannot be met, now or soon, and the acts and day that any finding concerns. */

type Finding = Preview['findings'][number];
type Version = { company: Company; mandate: Mandate; input: QuorumInput };

export type Versions = { before: Version | null; after: Version };

export const notFullyChecked = (what: string): Finding => ({
  severity: 'warning',
  code: 'not_fully_checked',
  field: '',
  message: `the record is too large to check ${what}`,
});

/** Maps a JSON Pointer into the engine's input back to the field of the record that it was compiled from. */
const pathAt = ({ company, mandate }: Version, pointer: string): Path => {
  const [, list, index] = pointer.split('/');
  if (list !== 'people') return originAt(mandate, pointer);

  const document = mandate.representatives[Number(index)]?.document;
  const found = (company.people ?? []).findIndex((entry) => documentOf(entry) === document);
  return found < 0 ? [] : ['people', found];
};

/** Returns the linter's findings that a change introduces. */
export const lintFindings = async (
  { before, after }: Versions,
  caller: string,
  nameOf: (id: string) => string,
): Promise<Finding[]> => {
  const lint = async (version: Version) =>
    (await analyse(caller, 'lint', { input: version.input }))?.map((one) => {
      const path = pathAt(version, one.pointer);
      const key = `${findingKey(version.company, one.code, path)} ${path.length === 0 ? one.message : ''}`;
      return { ...one, path, key };
    });

  const found = await lint(after);
  if (!found) return [notFullyChecked('its rules')];

  const isAboutEntry = ({ code }: { code: string }): boolean => code !== 'not_fully_checked';
  const known = before && found.some(isAboutEntry) ? await lint(before) : [];
  const keys = new Set(known?.filter(isAboutEntry).map(({ key }) => key));
  return found
    .filter(({ key }) => !keys.has(key))
    .map(({ severity, code, path, message }) => ({
      severity,
      code,
      field: fieldOf(path),
      message: message.replace(/\bp\d{3}\b/g, nameOf),
    }));
};

const endingAt = (company: Company, at: string): Path => {
  const end = [...endsOf(company), ...restrictionStartsOf(company)].find(
    (one) => (one.kind === 'term' || one.kind === 'rule') && Date.parse(one.at) === Date.parse(at),
  );
  return end ? [end.kind === 'term' ? 'people' : 'rules', end.index] : [];
};

/**
 * Warns of each day on which acts newly lose their quorum, by the test that the work list uses.
 * @param catalog the keys of the installation's acts
 */
export const endingFindings = async (
  { before, after }: Versions,
  caller: string,
  catalog: readonly string[],
): Promise<Finding[]> => {
  const horizon = Date.parse(after.input.at) + lookAheadDays * 86_400_000;
  const ends = instantsOf([after.input], after.input.at)
    .slice(1)
    .filter((at) => Date.parse(at) <= horizon);
  if (ends.length === 0) return [];

  const lossesIn = async ({ input }: Version) => {
    const { losses = [], isWhole = false } = (await analyse(caller, 'lossesByPower', { input, ends })) ?? {};
    const named = namedPowers([input]);
    const others = ['*', ...catalog.filter((power) => !named.includes(power))];
    const byAct = losses.flatMap(({ at, power }) => (power ? [power] : others).map((act) => ({ at, act })));
    return { losses: byAct, isWhole };
  };
  const { losses, isWhole } = await lossesIn(after);
  const known = before && losses.length > 0 ? (await lossesIn(before)).losses : [];
  const added = losses.filter(({ at, act }) => !known.some((one) => one.at === at && one.act === act));

  const findings = [...Map.groupBy(added, ({ at }) => at)].map(([at, same]): Finding => {
    const powers = same.map(({ act }) => act).filter((act) => act !== '*');
    const isAnyAct =
      powers.length === 0 || (powers.length < same.length && catalog.every((one) => powers.includes(one)));
    const day = lastDayOf(at);
    return {
      severity: 'error',
      code: 'quorum_ends',
      field: fieldOf(endingAt(after.company, at)),
      ...(!isAnyAct && { powers }),
      day,
      message: `quorum is lost after ${day} for ${isAnyAct ? 'any act' : powers.join(', ')}; renew what ends then, or appoint other people`,
    };
  });
  return isWhole ? findings : [...findings, notFullyChecked('every expiry')];
};

const isAbout = ({ field }: Finding, entry: string): boolean => field.startsWith(entry);

const isUnmet = ({ code }: Finding): boolean =>
  [...vacancies, 'unsatisfiable_rule', 'require_unmet'].includes(code);

/** Leaves out that a stored rule lacks people after a departure. The record is right, and the work list has the task. */
export const withoutDepartures = (
  { before, after }: Versions,
  findings: readonly Finding[],
  now: Date,
): Finding[] => {
  const { rules = [] } = after.company;
  const stored = new Set(before?.company.rules?.map((rule) => canonicalJson(rule)));
  const fields = shortStaffedRules(after.company, now)
    .filter((position) => stored.has(canonicalJson(rules[position])))
    .map((position) => fieldOf(['rules', position]));

  return findings.filter((one) => !isUnmet(one) || !fields.some((field) => isAbout(one, field)));
};

/** Adds the cause for each rule that nobody can meet because the terms of office on record have ended. */
export const endedTermFindings = (company: Company, findings: readonly Finding[], now: Date): Finding[] => {
  const unmet = findings.filter(isUnmet);
  if (unmet.length === 0) return [];

  const states = statesOf(company, now).people;
  const lastDayIn = (role: string): string[] => {
    const terms = (company.people ?? []).flatMap(
      (entry, index) => (holds(entry, role) && states[index]) || [],
    );
    return terms.every(({ state }) => state === 'expired') ? terms.flatMap(({ until }) => until ?? []) : [];
  };

  return (company.rules ?? []).flatMap((rule, index): Finding[] => {
    const field = fieldOf(['rules', index]);
    if (!unmet.some((one) => isAbout(one, field))) return [];

    const vacant = [...new Set(namedRoles({ ...company, rules: [rule] }))].filter(
      (role) => lastDayIn(role).length > 0,
    );
    const day = vacant.flatMap(lastDayIn).sort().at(-1);
    const message = `nobody is ${vacant.map((role) => `"${role}"`).join(' or ')}: the term of office ended on ${day}; enter the successor or the re-election ("afterTerm" is only for an officer who has not left, and whom the by-laws keep in office)`;
    return day ? [{ severity: 'warning', code: 'term_ended', field, day, message }] : [];
  });
};

/** Gives each finding the acts and the first day of the entry that it is about, unless it names its own. */
export const withActsAndDay = (company: Company, findings: readonly Finding[], now: Date): Finding[] => {
  const { rules = [], people = [], instruments = [] } = company;
  const granted = new Map(instruments.map(({ id, powers }) => [id, powers]));
  const entries = (list: string, items: readonly (Dated & { power?: string | string[] })[]) =>
    items.map((entry, index) => ({ field: fieldOf([list, index]), entry }));
  const all = [
    ...entries('rules', rules),
    ...entries('people', people),
    ...entries(
      'instruments',
      instruments.map(({ id }) => ({ instrument: id })),
    ),
  ];

  const today = dayInBrazil(now);
  return findings.map((finding) => {
    if (finding.severity === 'info' || finding.code === 'quorum_ends') return finding;

    const { entry = {} } = all.find(({ field }) => isAbout(finding, field)) ?? {};
    const named = finding.power ?? entry.power ?? '*';
    const powers = named === '*' ? granted.get(entry.instrument ?? '') : [named].flat();
    const { from = today } = termOf(company, entry);
    return { ...(powers?.length && { powers }), day: [from, today].sort()[1], ...finding };
  });
};
