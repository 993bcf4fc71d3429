import { dayInBrazil } from '../../../shared/brazil-time.ts';
import { canonicalJson } from '../../../shared/canonical-json.ts';
import { roleStem, usualOffices } from '../../../shared/wording/roles.ts';
import type { Versioned } from '../holdings.ts';
import {
  chainOf,
  type Dated,
  daysOf,
  isCharter,
  isPowerOfAttorney,
  replacedAfter,
  startOf,
  termOf,
} from '../instruments.ts';
import { isSameGrant } from '../members.ts';
import {
  alternativesOf,
  type Company,
  type Instrument,
  type MandateRule,
  type Representative,
} from '../schema.ts';
import { type Confirmable, confirmationOf } from '../warning.ts';
import { citesPowerOfAttorney, isAttorneyRole, isPermitting } from './attorneys.ts';

/** Names whoever a later instrument seems to replace, and the record keeps. It changes no decision. */

const lastDayOf = (company: Company, entry: Dated): string => {
  const term = termOf(company, entry);
  return daysOf({ ...term, until: term.afterTerm ? term.afterTermUntil : term.until }).until ?? '9';
};

const sharedOffices = [...usualOffices, 'sócio', 'quotista', 'acionista'].map(roleStem);

/** Whether an office, such as the president's, usually has one holder. */
const isSingleOffice = ({ role, title = role }: Representative): boolean =>
  !roleStem(title)
    .split(' ')
    .every((word) => sharedOffices.includes(word));

const officeOf = ({ role, title = role }: Representative): string => roleStem(title);

/** Whether an instrument restates the whole contract, and so lists everybody in office. */
const isConsolidation = (company: Company, paper: Instrument): boolean => {
  const replacesContract = paper.replaces?.some((id) => chainOf(company, id).some(isCharter));
  const hasGeneralRule = company.rules?.some(
    (rule) => rule.instrument === paper.id && rule.power === '*' && isPermitting(rule),
  );
  return isCharter(paper) && Boolean(replacesContract || (hasGeneralRule && !paper.replacesRules));
};

const seemsToReplace = (
  company: Company,
  later: Instrument,
  entry: Representative,
  today: string,
): boolean => {
  const start = startOf(later) ?? '';
  const day = start > today ? start : today;
  const { from = '', until = '9' } = termOf(company, entry);
  if (start <= from || lastDayOf(company, entry) < day) return false;

  const named = (company.people ?? []).filter(
    (other) => other.instrument === later.id && roleStem(other.role) === roleStem(entry.role),
  );
  const isReappointed = company.people?.some(
    (other) => isSameGrant(entry, other) && (termOf(company, other).from ?? '') > from,
  );
  if (named.length === 0 || isReappointed) return false;

  const successors = named.filter(
    (other) => officeOf(other) === officeOf(entry) && lastDayOf(company, other) >= day,
  );
  const awaitedSuccessor = until < day && successors.some((other) => (other.until ?? '9') > until);
  return (
    awaitedSuccessor || (successors.length === 1 && isSingleOffice(entry)) || isConsolidation(company, later)
  );
};

const keptOfficers = (company: Company, today: string): Confirmable[] => {
  const papers = (company.instruments ?? []).filter(
    (paper) =>
      !isPowerOfAttorney(paper) && startOf(paper) && lastDayOf(company, { instrument: paper.id }) >= today,
  );

  return (company.people ?? []).flatMap((entry, index): Confirmable[] => {
    const isOfficer = !isAttorneyRole(entry.role) && !citesPowerOfAttorney(company, entry);
    const isDated = entry.instrument !== undefined || entry.afterTerm !== undefined;
    const later =
      isOfficer &&
      isDated &&
      papers.find((paper) => paper.id !== entry.instrument && seemsToReplace(company, paper, entry, today));
    if (!later) return [];

    const remedy = entry.instrument
      ? `add "${entry.instrument}" to its "replaces", or end this term`
      : 'end this term';
    const message = `"${later.id}" seems to replace ${entry.name} (${entry.role}), whom ${company.name} keeps in office; if it does, ${remedy}`;
    // The code stays in the record after an erasure, so it is not derived from the person.
    const confirmation = confirmationOf(
      [entry.instrument, officeOf(entry), index],
      [[later.id, startOf(later)]],
    );
    return [{ code: 'seems_replaced', path: ['people', index], confirmation, message }];
  });
};

const wordingOf = (rule: MandateRule): string => {
  const { power, above, upTo, template } = rule;
  return canonicalJson(
    [power, above, upTo, template, rule.with, alternativesOf(rule)].map((field) => field ?? null),
  );
};

/** Returns a branch's copies of rules and officers that an instrument of its head office has replaced. */
export const keptCopies = (branch: Company, head: Company, today: string): Confirmable[] => {
  const warn = (
    path: [string, number],
    what: string,
    copy: Dated,
    originals: readonly Dated[] = [],
  ): Confirmable[] => {
    const lastDays = originals.map((original) => lastDayOf(head, original));
    const isReplaced = originals.some((original) => replacedAfter(head, original));
    const lastDay = lastDayOf(branch, copy);
    if (!isReplaced || lastDay < today || lastDays.some((day) => day >= lastDay)) return [];
    if (
      citesPowerOfAttorney(branch, copy) ||
      lastDays.every((day) => day < (termOf(branch, copy).from ?? ''))
    )
      return [];

    const message = `a later instrument of the head office seems to replace ${what}, which the record of ${branch.name} (${branch.cnpj}) keeps; if it does, end it there too`;
    return [{ code: 'seems_replaced', path, confirmation: confirmationOf(path, lastDays), message }];
  };

  const permissions = head.rules?.filter(isPermitting);
  return [
    ...(branch.rules ?? []).flatMap((rule, index) =>
      isPermitting(rule)
        ? warn(
            ['rules', index],
            `rule ${index + 1}`,
            rule,
            permissions?.filter((other) => wordingOf(other) === wordingOf(rule)),
          )
        : [],
    ),
    ...(branch.people ?? []).flatMap((entry, index) =>
      warn(
        ['people', index],
        `the term of ${entry.name}`,
        entry,
        head.people?.filter((other) => isSameGrant(entry, other)),
      ),
    ),
  ];
};

export const seeminglyReplaced = ({ content, headOffice }: Versioned, now: Date): Confirmable[] => [
  ...keptOfficers(content, dayInBrazil(now)),
  ...(headOffice ? keptCopies(content, headOffice.content, dayInBrazil(now)) : []),
];
