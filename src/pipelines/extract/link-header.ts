import LinkHeader from 'http-link-header';
import { PaginationLostError } from '../errors.ts';

/** A link's target, or a parameter with its name. Neither needs its closing character, so the search is linear. */
const targetOrParameter = /<[^>]*>?|;\s*([^\s=;,<]*)\s*(?:=\s*(?:"(?:[^"\\]|\\.)*"?|[^;,]*))?/g;

/**
 * Removes all parameters but `rel`. The library takes one without a value, such as `crossorigin`, for the start of
 * the next link's `rel`, and it copies every parameter for each relation, which takes quadratic time.
 */
const withRelationsOnly = (header: string): string =>
  header.replace(targetOrParameter, (part, name?: string) =>
    name === undefined || name.toLowerCase() === 'rel' ? part : '',
  );

/**
 * Returns the `next` URL of a `Link` header (RFC 8288), or null.
 * @throws PaginationLostError if the header is malformed and may name a next page
 */
export const nextLink = (header: string): string | null => {
  const links = withRelationsOnly(header);
  try {
    return LinkHeader.parse(links).rel('next')[0]?.uri || null;
  } catch {
    if (!/\bnext\b/i.test(links)) return null;
    throw new PaginationLostError('the Link header is malformed; expected <URL>; rel="next" (RFC 8288)');
  }
};

/** Whether a `Link` header names a next page, even if it is too malformed to follow. */
export const hasNextLink = (header: string): boolean => {
  try {
    return nextLink(header) !== null;
  } catch {
    return true;
  }
};
