/**
 * The reference model of the mandate at a past instant, written from "When a signature counts" in
 * docs/reference/signing-rules.md.
 */
import { isDeepStrictEqual } from 'node:util';
import { distinct } from './model-party.ts';
import { instrumentsFrom, termsOf } from './model-terms.ts';
import { type Company, type Entry, type Grant, type Instrument, sections, type World } from './story.ts';

export type Version = { at: number; world: World };

type Form = Entry & Partial<Grant>;

/**
 * Whether the nth version of a company's record gave a representative, rule or approval a start date: either
 * its own `from`, or that of a legal instrument added together with it.
 */
const isBackdated = (history: Company[], forms: (Form | undefined)[], n: number): boolean => {
  const [form, record, before] = [forms[n], history[n], history[n - 1]];
  if (!form || !record || !before) return false;
  if (form.from !== undefined) return form.from !== forms[n - 1]?.from;
  const isNew = ({ key }: Instrument) => !before.instruments.some((one) => one.key === key);
  return (
    !forms[n - 1] &&
    instrumentsFrom(record, form.instrument).some((one) => isNew(one) && one.from !== undefined)
  );
};

const hasFirstDay = (record: Company | undefined, form: Form | undefined): boolean =>
  !!record &&
  !!form &&
  [form, ...instrumentsFrom(record, form.instrument)].some(({ from }) => from !== undefined);

/**
 * Returns a representative, rule or approval as it was in the first of the given versions of a company's
 * record, with the date corrections made in later versions.
 */
const corrected = (history: Company[], forms: (Form | undefined)[]): object[] => {
  const [first, last] = [forms[0], forms.findLast(Boolean)];
  const backdated = forms.findLast((_, n) => isBackdated(history, forms, n));
  const written = (hasFirstDay(history.at(-1), forms.at(-1)) && backdated) || first;
  if (!written || !last) return [];
  const { from, until, afterTerm, afterTermUntil } = last;
  const revokedAt = Math.min(first?.revokedAt ?? Infinity, last.revokedAt ?? Infinity);
  const instrument = written.instrument ?? last.instrument;
  return [{ ...written, from, until, afterTerm, afterTermUntil, revokedAt, instrument }];
};

const correctedInstrument = (forms: (Instrument | undefined)[]): object[] => {
  const last = forms.findLast(Boolean);
  const revokedAt = Math.min(forms[0]?.revokedAt ?? Infinity, last?.revokedAt ?? Infinity);
  return [{ ...forms.find(Boolean), from: last?.from, until: last?.until, revokedAt }];
};

/**
 * If a later record version moved a representative to another legal instrument or gave them a delegator,
 * applies the revocation that they inherit in the last version that lists them.
 */
const withInheritedRevocation = (history: Company[], forms: (Form | undefined)[], entry: Form): Form => {
  const record = history[forms.findLastIndex(Boolean)];
  const last = record && termsOf(record, 0).find(({ key }) => key === entry.key);
  if (!last) return entry;
  const isMoved = last.instrument !== undefined && last.instrument !== entry.instrument;
  const gotDelegator = !!last.delegatedBy && !isDeepStrictEqual(last.delegatedBy, entry.delegatedBy);
  if (!isMoved && !gotDelegator) return entry;
  return { ...entry, revokedAt: Math.min(entry.revokedAt ?? Infinity, last.revokedAt) };
};

/**
 * For a representative who was removed from a company's record, narrows their dates to the validity period of
 * their legal instruments in the last record version that listed them.
 */
const asWhenRemoved = (history: Company[], forms: (Form | undefined)[], entry: Form): object => {
  const record = history[forms.findLastIndex(Boolean)];
  if (forms.at(-1) || !record) return entry;
  const chain = instrumentsFrom(record, entry.instrument);
  const end = Math.min(...chain.map(({ until = Infinity }) => until));
  const within = (day = Infinity) => (Math.min(day, end) === Infinity ? undefined : Math.min(day, end));
  const from = Math.max(...[entry, ...chain].map((one) => one.from ?? -Infinity));
  return {
    ...entry,
    from: from === -Infinity ? undefined : from,
    until: within(entry.until),
    afterTermUntil: within(entry.afterTermUntil),
  };
};

/**
 * Returns the company records in force at a scenario step, including the date corrections that later versions
 * made and the representatives, rules and approvals that they backdated.
 */
export const worldAt = (versions: Version[], at: number): World => {
  const later = versions.slice(versions.findLastIndex((version) => version.at <= at));
  const world = structuredClone(later[0]?.world ?? {});
  for (const [company, record] of Object.entries(world)) {
    const history = later.flatMap((version) => version.world[company] ?? []);
    for (const section of sections) {
      const lists = history.map((one): Entry[] => one[section]);
      const entries = distinct(lists.flat().map(({ key }) => key))
        .sort((a, b) => a - b)
        .map((key) => lists.map((list) => list.find((entry) => entry.key === key)))
        .flatMap((forms) => {
          if (section === 'instruments') return correctedInstrument(forms);
          const found = corrected(history, forms);
          return section === 'people'
            ? found.map((one) =>
                asWhenRemoved(history, forms, withInheritedRevocation(history, forms, one as Form)),
              )
            : found;
        });
      Object.assign(record, { [section]: entries });
    }
  }
  return world;
};
