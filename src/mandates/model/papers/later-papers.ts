import { canonicalJson } from '../../../shared/canonical-json.ts';
import { roleStem, usualOffices } from '../../../shared/wording/roles.ts';
import {
  addDays,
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
import { confirmationOf } from '../warning.ts';
import { citesPowerOfAttorney, isAttorneyRole, isPermitting } from './attorneys.ts';

/** Finds whoever a later instrument seems to replace, and the record keeps. */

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

const seemsToReplace = (company: Company, later: Instrument, entry: Representative, day: string): boolean => {
  const start = startOf(later) ?? '';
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

/** `day` is the first on which the entry seems to be replaced. */
type Kept = { day: string; confirmation: string };

export const keptOfficers = (
  company: Company,
): (Kept & { entry: Representative; isAfterTerm: boolean })[] => {
  const papers = (company.instruments ?? []).filter((paper) => !isPowerOfAttorney(paper) && startOf(paper));

  return (company.people ?? []).flatMap((entry, index) => {
    const isOfficer = !isAttorneyRole(entry.role) && !citesPowerOfAttorney(company, entry);
    const isDated = entry.instrument !== undefined || entry.afterTerm !== undefined;
    if (!isOfficer || !isDated) return [];

    // An officer who stays until a successor takes office is replaced when both the term and the election are past.
    const { until } = termOf(company, entry);
    const daysUnder = (later: Instrument): string[] => {
      const start = startOf(later) ?? '';
      const days = until !== undefined && until >= start ? [start, addDays(until, 1)] : [start];
      return days.filter((day) => lastDayOf(company, { instrument: later.id }) >= day);
    };
    const [found] = papers
      .filter(({ id }) => id !== entry.instrument)
      .flatMap((later) => daysUnder(later).map((day) => ({ later, day })))
      .filter(({ later, day }) => seemsToReplace(company, later, entry, day))
      .sort((one, other) => one.day.localeCompare(other.day));
    if (!found) return [];

    // The code stays in the record after an erasure, so it is not derived from the person.
    const { later, day } = found;
    const confirmation = confirmationOf(
      [entry.instrument, officeOf(entry), index],
      [[later.id, startOf(later)]],
    );
    return { entry, day, confirmation, isAfterTerm: day !== startOf(later) };
  });
};

const wordingOf = (rule: MandateRule): string => {
  const { power, above, upTo, template } = rule;
  return canonicalJson(
    [power, above, upTo, template, rule.with, alternativesOf(rule)].map((field) => field ?? null),
  );
};

type KeptCopy = Kept & { path: ['rules' | 'people', number] };

/** Returns a branch's copies of rules and officers that an instrument of its head office has replaced. */
export const keptCopies = (branch: Company, head: Company): KeptCopy[] => {
  const kept = (path: KeptCopy['path'], copy: Dated, originals: readonly Dated[] = []): KeptCopy[] => {
    const lastDays = originals.map((original) => lastDayOf(head, original));
    const isReplaced = originals.some((original) => replacedAfter(head, original));
    const lastDay = lastDayOf(branch, copy);
    if (!isReplaced || lastDays.some((day) => day >= lastDay)) return [];
    if (
      citesPowerOfAttorney(branch, copy) ||
      lastDays.every((day) => day < (termOf(branch, copy).from ?? ''))
    )
      return [];

    const day = addDays(lastDays.toSorted().at(-1) ?? '', 1);
    return [{ path, day, confirmation: confirmationOf(path, lastDays) }];
  };

  const permissions = head.rules?.filter(isPermitting);
  return [
    ...(branch.rules ?? []).flatMap((rule, index) =>
      isPermitting(rule)
        ? kept(
            ['rules', index],
            rule,
            permissions?.filter((other) => wordingOf(other) === wordingOf(rule)),
          )
        : [],
    ),
    ...(branch.people ?? []).flatMap((entry, index) =>
      kept(
        ['people', index],
        entry,
        head.people?.filter((other) => isSameGrant(entry, other)),
      ),
    ),
  ];
};
