/**
 * Compares what a list's responses say about its size with what arrived, in the fields that the definition does not
 * declare. A shortfall fails the window.
 */
import { counted } from '../../shared/wording/counted.ts';
import type { Pagination } from '../definition/declaration.ts';
import {
  isLastFlag,
  isMoreFlag,
  isNamed,
  type Member,
  membersOf,
  pageCountNames,
  recordCountNames,
  sizeNames,
} from './envelope.ts';
import type { Page } from './more-pages.ts';
import type { ParsedResponse } from './response.ts';

/** The counts that a list's pages have stated, by path. Null for one that changed between pages, and so proves nothing. */
export type StatedCounts = Readonly<Record<string, number | null>>;

const envelopeOf = ({ json, records }: ParsedResponse) =>
  records.length === 0 || records[0] === json ? [] : membersOf(json);

const wholeNumber = (value: unknown): number | undefined =>
  typeof value !== 'object' && /^\d+$/.test(String(value)) ? Number(value) : undefined;

/** Adds a page's counts to those of the earlier pages. */
export const statedCounts = (earlier: StatedCounts | undefined, page: ParsedResponse): StatedCounts => {
  const counts = { ...earlier };
  for (const { path, name, value } of envelopeOf(page)) {
    const count = wholeNumber(value);
    if (count === undefined || !(isNamed(name, recordCountNames) || isNamed(name, pageCountNames))) continue;
    counts[path] = path in counts && counts[path] !== count ? null : count;
  }
  return counts;
};

/** Whether a number is the sum of one field of the records, in the same unit or as cents. */
const isSumOf = (records: readonly unknown[], total: number): boolean => {
  const sums = new Map<string, number>();
  for (const { path, value } of records.flatMap((record) => membersOf(record))) {
    sums.set(path, (sums.get(path) ?? 0) + (typeof value === 'object' ? 0 : Number(value)));
  }
  return [...sums.values()].some((sum) =>
    [sum, sum * 100, sum / 100].some((each) => Math.abs(each - total) < 1),
  );
};

/** Whether a number of records could be the size of an API's default page. Laravel's has 15. */
const isRoundCount = (count: number): boolean => count % 10 === 0 || count % 25 === 0 || count === 15;

/**
 * A plain `total` may be an amount. It counts records if it stands beside a page size that the only page has filled.
 * Without a declared pagination, it also does if the page has a round number of records, as an API's default page has,
 * and they do not add up to it.
 */
const plainTotal = (page: ParsedResponse, pagination: Pagination | undefined): [string, number][] => {
  const { records } = page;
  const members = envelopeOf(page);
  const isFull = members.some(
    ({ name, value }) => isNamed(name, sizeNames) && wholeNumber(value) === records.length,
  );
  const isRound = !pagination && isRoundCount(records.length);

  return members
    .filter(({ name }) => isNamed(name, /^(total|count)$/))
    .map(({ path, value }): [string, number] => [path, wholeNumber(value) ?? 0])
    .filter(([, total]) => isFull || (isRound && total > records.length && !isSumOf(records, total)));
};

/** Whether a page may be an API's default one: its size is round, and nothing in the response says that it is the only page. */
export const mayBeDefaultPage = (page: Page): boolean => {
  const count = page.records.length;
  const showsEnd = ({ name, value }: Member): boolean => {
    const stated = wholeNumber(value) ?? 0;
    if (isNamed(name, pageCountNames)) {
      return stated === 1;
    }
    const isTotal = isNamed(name, recordCountNames) || isNamed(name, /^total$/);
    return isTotal ? stated === count : isNamed(name, sizeNames) && stated > count;
  };

  const inHeaders = Object.entries(page.headers).map(([path, value]) => ({
    path,
    name: path.replace(/^x-/, ''),
    value,
  }));
  const members = [...envelopeOf(page), ...inHeaders];
  return isRoundCount(count) && !members.some(showsEnd) && !members.some(isLastFlag);
};

export type ListRead = {
  readonly stated: StatedCounts;
  readonly records: number;
  /** Pages that had new records. */
  readonly pages: number;
  readonly lastPage: ParsedResponse;
};

/** At the end of a list, returns what shows that it is incomplete and which setting to add, if anything does. */
export const shortfallOf = (
  pagination: Pagination | undefined,
  { stated, records, pages, lastPage }: ListRead,
): string | undefined => {
  const paged = pagination?.kind === 'none' ? undefined : pagination;
  const declaresCount =
    paged?.total !== undefined && !isNamed(paged.total.split('.').at(-1) ?? '', pageCountNames);
  if (declaresCount || pagination?.ignoreCounts) return undefined;

  const counts = Object.entries(stated).flatMap(([path, count]): [string, number][] =>
    count === null ? [] : [[path, count]],
  );
  const isOfPages = ([path]: [string, number]): boolean =>
    isNamed(path.split('.').at(-1) ?? '', pageCountNames);
  const remedy = (setting: string): string =>
    paged
      ? `check the pagination, and add ${setting} to it, or ignoreCounts: true if nothing is missing`
      : `declare the pagination, with ${setting}, or { kind: 'none', ignoreCounts: true } if nothing is missing`;

  // `kind: 'none'` is the declared way to say that a higher total is not this list's.
  const totals = [
    ...counts.filter((count) => !isOfPages(count)),
    ...(pages === 1 ? plainTotal(lastPage, pagination) : []),
  ];
  const [totalPath, total] =
    (pagination?.kind !== 'none' && totals.find(([, count]) => count > records)) || [];
  if (totalPath)
    return `${counted(records, 'record')} arrived, but "${totalPath}" is ${total}: ${remedy(`total: '${totalPath}'`)}`;
  if (totals.some(([, count]) => count === records)) return undefined;

  const [pagesPath, pageCount] = counts.filter(isOfPages).find(([, count]) => count > pages) ?? [];
  if (pagesPath)
    return `${counted(pages, 'page')} arrived, but "${pagesPath}" is ${pageCount}: ${remedy("kind: 'page' and {page} in the request")}`;

  const flag = paged?.hasMore === undefined ? envelopeOf(lastPage).find(isMoreFlag) : undefined;
  return (
    flag &&
    `"${flag.path}" is ${flag.value} on the last page: ${remedy("kind: 'page', 'offset' or 'cursor' and its parameter")}`
  );
};
