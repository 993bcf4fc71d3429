/** How far the end of a list can be trusted. */

import { defineNotice, type NoticeText, noticeText } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Pagination } from '../definition/declaration.ts';
import { PaginationLostError } from '../errors.ts';
import { flagsMore, type Page, possibleTotal, unfollowedLink, unreachedTotal } from './more-pages.ts';
import {
  cannotAdvance,
  isRepeated,
  mayBePastEnd,
  type PageState,
  type PagingFacts,
  requireNoLink,
} from './pagination.ts';
import { mayBeDefaultPage } from './shortfall.ts';

/** Whether the previous page was shorter than an earlier one, and had no sign of more. */
export const followsShortPage = (pagination: Pagination, state: PageState): boolean => {
  const { count = 0, largest = 0, hinted = false } = state.before ?? {};
  return mayBePastEnd(pagination, state) && count < largest && !hinted;
};

const possibleTotalNotice = defineNotice({
  code: 'pipelines.possible_total',
  harmlessBecause:
    "A response that looks like a full page stops the run. This total is the records' sum, or their number is no usual page size.",
  message: ({ total }: { total: string }) =>
    `${total}: declare the pagination, or { kind: 'none' } if one response is all`,
});

const pageRepeatedNotice = defineNotice({
  code: 'pipelines.page_repeated',
  harmlessBecause:
    'A repeated page that may be a full one stops the run. This one has no usual page size, or is known to be short.',
  message: ({ offset }: { offset: number }) =>
    `page 2 repeats page 1, so only its ${plainCount(offset, 'record was', 'records were')} loaded: if there are more, check the name of the page parameter`,
});

const repeatsFirstPage = (pagination: Pagination, state: PageState, page: Page): boolean =>
  state.page === 1 && isRepeated(pagination, state, page);

/**
 * An API that ignores the page's parameters repeats its default page, just as others repeat the last page of a list.
 * @throws PaginationLostError if the second page repeats the first, and both explanations fit
 */
export const refuseIgnoredPaging = (
  pagination: Pagination,
  state: PageState,
  page: Page,
  { knownSize = 0 }: PagingFacts,
): void => {
  const count = page.records.length;
  const isKnownShort = pagination.ignoreCounts || count < knownSize;
  if (isKnownShort || !repeatsFirstPage(pagination, state, page) || !mayBeDefaultPage(page)) {
    return;
  }

  throw new PaginationLostError(
    `page 2 repeats the ${count} records of page 1, so the API may ignore the page parameter: check its name, or add ignoreCounts: true to the pagination if nothing is missing`,
  );
};

/** Returns a notice if a list that was accepted as ending with this page may have more records. */
export const endNotice = (
  pagination: Pagination | undefined,
  state: PageState,
  page: Page,
): NoticeText | undefined => {
  if (!pagination) {
    const total = possibleTotal(page, page.records.length);
    return total ? noticeText(possibleTotalNotice({ total })) : undefined;
  }
  return repeatsFirstPage(pagination, state, page)
    ? noticeText(pageRepeatedNotice({ offset: state.offset }))
    : undefined;
};

/**
 * Checks that the response to an unpaginated request announces no further pages.
 * @throws PaginationLostError
 */
export const requireOnlyPage = (page: Page, isFullList = false): void => {
  if (flagsMore(page)) throw new PaginationLostError('the API says that it has more: declare its pagination');
  requireNoLink(page);

  // The total of a filtered request may be that of the unfiltered list.
  const missing = isFullList && unreachedTotal(page, page.records.length);
  if (missing)
    throw new PaginationLostError(
      `${missing}: declare the pagination, or { kind: 'none' } if one response is all`,
    );
};

/**
 * Returns the reason why a request's last response may not complete the list, if there is one. The records of
 * such a list are loaded, but rows missing from it are not deleted from silver.
 */
export const whyPartial = (pagination: Pagination, page: Page, facts: PagingFacts): string | undefined => {
  if (cannotAdvance(pagination, facts))
    return `the request has no {${pagination.kind}}: add it, or declare pagination: { kind: 'none' } if one response is all`;
  return pagination.kind === 'none' ? unfollowedLink(page) : undefined;
};
