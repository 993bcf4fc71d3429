import { hash } from 'node:crypto';
import type { Group, QuorumInput, Restriction, Rule } from '../../../quorum/contract.ts';
import { checkSigners, isInside, namesIn, ruleApplies } from '../../../quorum/quorum.ts';
import { endOfDay } from '../../../shared/local-days.ts';
import type { Seated } from '../groups.ts';
import { citesPowerOfAttorney, grantingAct } from '../papers/attorneys.ts';
import type { Company, Instrument, Representative } from '../schema.ts';
import { contains, type Office, officesOf } from '../terms.ts';
import { isAboutQuotas, questionPrefix } from './implied-acts.ts';
import { minOf, type Stated, signersOfRule } from './wording.ts';

/** Nobody grants more than they have: judges who granted a power of attorney by the company's own rules. */

/** The groups of those who hold an office, without attorneys and without anybody's limits. */
export type Officers = { groups: OfficerGroup[]; people: QuorumInput['people'] };

type OfficerGroup = Pick<Group, 'id' | 'partOf' | 'under'> & { members: Seated[] };

export const officersIn = (company: Company, groups: readonly OfficerGroup[]): Officers => {
  const officers = groups
    .filter(({ under }) => !under)
    .map(({ id, partOf, members }) => ({
      id,
      partOf,
      members: members.filter(({ entry }) => !entry.delegatedBy && !citesPowerOfAttorney(company, entry)),
    }));
  const people = new Map(
    officers.flatMap(({ members }) => members.map(({ person, entry }) => [person, entry])),
  );
  return {
    groups: officers.map((group) => ({
      ...group,
      members: group.members.map(({ reservations: _, ...rest }) => rest),
    })),
    people: [...people].map(([id, { cnpj }]) => ({ id, company: cnpj !== undefined })),
  };
};

/** Returns the officers as if these entries could not sign. They still count towards "all" and "majority". */
export const withSuspended = ({ groups, people }: Officers, entries: readonly Representative[]): Officers => {
  const suspended = (member: Seated): Seated =>
    entries.includes(member.entry) ? { ...member, reservations: [{ kind: 'suspended' }] } : member;
  return { people, groups: groups.map((group) => ({ ...group, members: group.members.map(suspended) })) };
};

const granting: QuorumInput['act'] = { power: grantingAct, amountCents: null, channel: 'any' };

/** By-laws whose rules are all by amount have none for a grant, which needs at least what their lowest band asks for. */
const smallestGrant: QuorumInput['act'] = { ...granting, amountCents: 1 };

export const lastMomentOf = (day: string): string =>
  new Date(Date.parse(endOfDay(day)) - 1_000).toISOString();

/** The instant at which grantors are judged. Without a date, only those whose term has no end can be. */
export const grantedAt = ({ issued, from }: Pick<Instrument, 'issued' | 'from'>): string =>
  lastMomentOf(issued ?? from ?? '9000-01-01');

const officesHeld = (groups: readonly Group[], people: readonly string[]): Office[] =>
  groups.flatMap(({ members }) => officesOf(members.filter(({ person }) => people.includes(person))));

/** Returns the entries under which these people held an office at an instant. */
export const grantorsInOffice = (
  { groups }: Officers,
  grantors: readonly string[],
  at: string,
): Representative[] => {
  const current = officesHeld(groups, grantors).filter((office) => contains(office, Date.parse(at)));
  return [...new Set(current.map(({ member }) => (member as Seated).entry))];
};

/** Whether a term of a grantor had ended by an instant, and no other was running. */
const hadLeft = (groups: readonly Group[], grantor: string, at: number): boolean => {
  const begun = officesHeld(groups, [grantor]).filter(({ start }) => start <= at);
  return begun.length > 0 && begun.every(({ end }) => end <= at);
};

/** A record seldom has the earlier terms of its officers, so only grantors whom it has in office can be counted. */
export const areKnown = ({ groups, people }: Officers, grantors: readonly string[], at: string): boolean => {
  const offices = officesHeld(groups, grantors);
  return grantors.every(
    (grantor) =>
      people.some(({ id, company }) => id === grantor && !company) &&
      offices.some((office) => office.member.person === grantor && contains(office, Date.parse(at))),
  );
};

/**
 * Whether the signatures of `grantors` satisfy the rules.
 * `holds` says whether to assume that the conditions in the rules' `needs`, such as a board's approval, are met.
 * `ignoresDeparted` leaves former partners with unassigned shares out of "all" and "majority".
 */
export const suffice = (
  officers: Officers,
  grantors: readonly string[],
  {
    at,
    act = granting,
    rules,
    restrictions = [],
    holds,
    ignoresDeparted = false,
  }: Pick<QuorumInput, 'at' | 'rules' | 'restrictions'> & {
    act?: QuorumInput['act'] | undefined;
    holds: boolean;
    ignoresDeparted?: boolean;
  },
): boolean => {
  const facts = namesIn([rules, restrictions], ['needs']).map((id) => ({
    id,
    holds: isAboutQuotas(id) ? ignoresDeparted : holds,
  }));
  const input = {
    ...officers,
    version: 3 as const,
    at,
    act,
    requiresChannelAccess: false,
    rules,
    restrictions,
    facts,
  };
  return checkSigners(input, grantors);
};

/** Returns the rules by which grantors are judged. */
export const byLawsOf = (reading: {
  permissions: Rule[];
  restrictions: Restriction[];
}): { rules: Rule[]; restrictions: Restriction[] } => {
  const restrictions = reading.restrictions.filter(({ kind }) => kind === 'special_clause');

  // The rule that meets a procuração's `require` may have no `under`, and is still no part of the by-laws.
  const ofClauses = new Set(restrictions.flatMap(({ metBy = [] }) => metBy.map(({ rule }) => rule)));
  const rules = reading.permissions.filter(
    ({ id, under, onlyLimits }) => under === undefined && (!onlyLimits || ofClauses.has(id)),
  );
  return { rules, restrictions };
};

/**
 * Whether the record shows that those who granted a power of attorney could not grant any.
 * @param byLaws the permissions and special clauses of the by-laws
 * @param everybody the groups of officers and attorneys alike
 */
export const wereTooFew = (
  officers: Officers,
  { issued, from, grantedBy, grantorsConfirmed }: Instrument,
  byLaws: { rules: Rule[]; restrictions: Restriction[] },
  everybody: readonly Group[],
): boolean => {
  if (!grantedBy || grantorsConfirmed) return false;

  const at = grantedAt({ issued, from });
  const act = [granting, smallestGrant].find((act) =>
    byLaws.rules.some(
      (rule) => rule.for === undefined && rule.alternatives && ruleApplies(rule, { at, act }),
    ),
  );
  const isFormer = (grantor: string): boolean =>
    [officers.groups, everybody].some((groups) => hadLeft(groups, grantor, Date.parse(at)));
  const known = grantedBy.filter((grantor) => areKnown(officers, [grantor], at));
  const canBeJudged =
    (act !== undefined && known.length === grantedBy.length) ||
    ((issued ?? from) !== undefined && grantedBy.some(isFormer));

  return canBeJudged && !suffice(officers, known, { at, act, ...byLaws, holds: true });
};

/** Whether the by-laws forbade granting any power of attorney, by name and without exception, on this one's date. */
export const wasForbidden = (instrument: Instrument, prohibitions: readonly Rule[]): boolean =>
  !instrument.grantorsConfirmed &&
  prohibitions
    .filter((rule) => rule.power === grantingAct && rule.for === undefined && !rule.unless)
    .some((rule) => ruleApplies(rule, { at: grantedAt(instrument), act: granting }));

/** Whether the grantors of a power of attorney met a special clause on its date; undefined if the record does not say. */
export const metClause = (
  officers: Officers,
  { issued, grantedBy }: Instrument,
  { made }: Stated,
): boolean | undefined => {
  const at = issued && lastMomentOf(issued);
  if (!at || !grantedBy || !areKnown(officers, grantedBy, at)) return undefined;

  // A clause that began later is judged as it first stood.
  const current = made.filter((rule) => isInside(rule, at));
  const parts = current.length > 0 ? current : made.filter(({ from }) => from === made[0]?.from);
  const rules = parts.map(
    (rule): Rule => ({
      id: rule.id,
      version: 0,
      coverage: 'complete',
      power: '*',
      alternatives: signersOfRule(rule),
    }),
  );
  if (suffice(officers, grantedBy, { at, rules, holds: false })) return true;

  const mayHaveMet =
    parts.some(({ coverage }) => coverage === 'unknown') ||
    suffice(officers, grantedBy, { at, rules, holds: true, ignoresDeparted: true });
  return mayHaveMet ? undefined : false;
};

/** Whether a power of attorney's rule states no amount, although the clause that it would replace is by amount. */
export const lacksAmount = ({ upTo }: Instrument, { written, rule }: Stated, clause: Stated): boolean =>
  minOf(clause.rule) > 0 && (upTo ?? rule.band?.maxCents ?? written.with?.['porAto']) === undefined;

type Question = { id: string; text: string };

/**
 * Returns the question whether a procuração was granted `byWhom` it had to be. Its id changes with the procuração and
 * with what it is `about`, so that a reviewer's answer is kept only for those.
 */
export const grantorQuestion = (
  instrument: Instrument,
  about: readonly object[],
  byWhom: string,
): Question => {
  const { id, issued, grantedBy, powers, upTo } = instrument;
  const wording = JSON.stringify([id, issued, grantedBy, powers, upTo, ...about]);
  const dated = issued ? ` de ${issued.split('-').toReversed().join('/')}` : '';
  return {
    id: `${questionPrefix}outorga-${hash('sha256', wording).slice(0, 10)}`,
    text: `confirmação de que a procuração${dated} foi outorgada, para este ato e valor, ${byWhom}`,
  };
};

/** Returns the question whether a power of attorney takes a special clause's place. */
export const grantQuestion = (instrument: Instrument, own: Stated, clause: Stated): Question => {
  const numbered = clause.written.clause ? ` (${clause.written.clause})` : '';
  return grantorQuestion(
    instrument,
    [own.written, clause.written],
    `por quem a cláusula especial${numbered} exige`,
  );
};
