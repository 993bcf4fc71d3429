import { plainCount } from '../../shared/wording/counted.ts';
import { counter, endOfStream, membersOf, totalNames } from './envelope.ts';
import { hasNextLink } from './link-header.ts';
import { type ParsedResponse, valueAt } from './response.ts';

// Detects common signs that an API has more pages, such as `has_more` or a next link. They are used even if
// the pipeline does not declare them, but their absence never ends pagination.

export type Page = ParsedResponse & { readonly headers: Readonly<Record<string, string>> };

/**
 * Matches links that select a page by position, such as `?page=2`. Rows can shift between such pages, as they
 * do between numbered pages.
 */
export const numberedLink = /[?&](page|page_?number|page(\[|%5B)number(\]|%5D)|pagina|offset|skip)=\d+(&|$)/i;

export const cursorLink = /[?&][^=&]*(cursor|token|after|scroll)[^=&]*=/i;

const usualLinks = ['next', 'next_page', 'links.next', '_links.next.href', 'paging.next', '@odata.nextLink'];

export const flagsMore = ({ json, records }: ParsedResponse): boolean =>
  records.length > 0 && ['has_more', 'hasMore'].some((name) => valueAt(json, name) === true);

/** If a response states a total above the `count` records read so far, returns a message that says so. */
export const unreachedTotal = (
  { json, records }: ParsedResponse,
  count: number,
  names = totalNames,
): string | undefined => {
  const total =
    records.length === 0 || records[0] === json ? undefined : counter(membersOf(json), names, count + 1);
  return (
    total && `${plainCount(count, 'record was', 'records were')} read, but "${total.path}" is ${total.value}`
  );
};

/** Like `unreachedTotal`, for a field that may also mean something else, such as a sum. */
export const possibleTotal = (page: ParsedResponse, count: number): string | undefined =>
  unreachedTotal(page, count) ?? unreachedTotal(page, count, /^(total|count)$/);

/**
 * Returns the path of the response field that links to a next page. A link to anything else, such as the next
 * day, does not count.
 */
const linkPath = ({ json, records }: ParsedResponse): string | undefined =>
  records.length === 0 || records[0] === json
    ? undefined
    : usualLinks.find((path) => {
        const link = valueAt(json, path);
        return typeof link === 'string' && (numberedLink.test(link) || cursorLink.test(link));
      });

/**
 * If the page links to a next page, returns a message that says where the link is and which pagination to
 * declare.
 */
export const unfollowedLink = (page: Page): string | undefined => {
  if (hasNextLink(page.headers['link'] ?? ''))
    return "the Link header names a next page: declare pagination: { kind: 'link' }";
  const isMidStream = valueAt(page.json, endOfStream) === false && valueAt(page.json, 'after_url');
  const path = isMidStream ? 'after_url' : linkPath(page);
  return path && `"${path}" names a next page: declare pagination: { kind: 'link', at: '${path}' }`;
};
