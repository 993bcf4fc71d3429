import { ExpectedError } from '../platform/errors.ts';
import { instantOf } from './items/instant.ts';
import { type Item, textOf } from './items/item.ts';

/** The final order statuses. Orders in any other status are never archived, however old. */
export const finalStatuses: ReadonlySet<string> = new Set(['concluida', 'cancelada', 'expirada', 'recusada']);

/** An age in calendar months or days. */
export type Age = { readonly count: number; readonly unit: 'month' | 'day' };

/** Parses an age such as `6mo`, `1y` or `90d`. @throws ExpectedError */
export const parseAge = (text: string): Age => {
  const found = /^([1-9]\d{0,4})(d|mo|y)$/.exec(text);
  if (!found)
    throw new ExpectedError(`expected an age such as 6mo, 1y or 90d, found ${JSON.stringify(text)}`);
  const count = Number(found[1]);
  if (found[2] === 'd') return { count, unit: 'day' };
  return { count: found[2] === 'y' ? count * 12 : count, unit: 'month' };
};

/**
 * Adds or subtracts calendar months, keeping the time of day. The day is clamped to the month's end: 31
 * August minus 6 months is 28 February.
 */
export const addMonths = (at: Date, months: number): Date => {
  const result = new Date(at);
  result.setUTCMonth(result.getUTCMonth() + months);
  // JavaScript overflows into the next month, so step back to the last day of the intended one.
  if (result.getUTCDate() !== at.getUTCDate()) result.setUTCDate(0);
  return result;
};

/** Subtracts an age from a date. */
export const before = (at: Date, { count, unit }: Age): Date =>
  unit === 'month' ? addMonths(at, -count) : new Date(at.getTime() - count * 86_400_000);

/** The statuses of orders that are still in progress. */
const openStatuses: ReadonlySet<string> = new Set(['rascunho', 'em_assinatura', 'pendente']);

export const isKnownStatus = (status: string): boolean =>
  openStatuses.has(status) || finalStatuses.has(status);

/** A name or status without case, accents and separators. */
export const plainName = (name: string): string =>
  name
    .normalize('NFD')
    .replace(/[^\p{L}\p{N}]/gu, '')
    .toLowerCase();

const byPlainName = new Map([...openStatuses, ...finalStatuses].map((status) => [plainName(status), status]));

/** Returns the standard status that a text spells, such as `concluida` for "Concluída". */
export const standardStatus = (text: string): string | undefined =>
  isKnownStatus(text) ? text : byPlainName.get(plainName(text));

export type Eligibility = 'due' | 'open' | 'young' | 'unfit' | 'unknown';

/**
 * Whether an order may be archived: it has a final status and was last updated before the cutoff. `unfit`: a timestamp
 * cannot be parsed. `unknown`: the status is neither final nor open. Such an order stays in place and is reported.
 */
export const eligibilityOf = (item: Item, cutoff: Date): Eligibility => {
  const status = textOf(item.status_ordem);
  if (status === undefined) return 'unfit';
  if (openStatuses.has(status)) return 'open';
  if (!finalStatuses.has(status)) return 'unknown';
  const updated = instantOf(textOf(item.data_atualizacao) ?? '');
  if (updated === undefined) return 'unfit';
  return updated < cutoff ? 'due' : 'young';
};

/** Says why an order is `unfit`, without quoting it. */
export const unfitCause = (item: Item): string => {
  if (textOf(item.status_ordem) === undefined) return 'status_ordem is missing or is not text';
  if (item.data_atualizacao === undefined) return 'data_atualizacao is missing';
  const isDated = instantOf(textOf(item.data_atualizacao) ?? '') !== undefined;
  return isDated ? 'ordem_id cannot be stored' : 'the format of data_atualizacao cannot be read';
};

/**
 * Whether an order must be read, to be archived or reported, judging by those of its attributes that an index projects.
 */
export const isCandidate = (entry: Item, cutoff: Date): boolean => {
  const status = textOf(entry.status_ordem);
  if (status !== undefined && !finalStatuses.has(status)) return !openStatuses.has(status);

  const time = instantOf(textOf(entry.data_atualizacao ?? entry.data_criacao) ?? '');
  return time === undefined || time < cutoff;
};

/** Returns the start of the date's UTC month and the start of the next month. */
export const monthOf = (at: Date): { from: Date; to: Date } => ({
  from: new Date(Date.UTC(at.getUTCFullYear(), at.getUTCMonth(), 1)),
  to: new Date(Date.UTC(at.getUTCFullYear(), at.getUTCMonth() + 1, 1)),
});

/** Formats a month as `2025-03`. */
export const monthText = (month: Date): string => month.toISOString().slice(0, 7);

/** Parses a month such as `2025-03`. @throws ExpectedError */
export const parseMonth = (text: string): Date => {
  if (!/^\d{4}-(?:0[1-9]|1[0-2])$/.test(text)) {
    throw new ExpectedError(`expected a month such as 2025-03, found ${JSON.stringify(text)}`);
  }
  return new Date(`${text}-01T00:00:00.000Z`);
};
