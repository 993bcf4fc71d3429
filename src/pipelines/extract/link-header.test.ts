import { expect, it } from 'vitest';
import { hasNextLink, nextLink } from './link-header.ts';

it('finds the next link in a Link header despite other links, quoting and case', () => {
  const found: [string, string | null][] = [
    ['<http://x/2>; rel="next", <http://x/9>; rel="last"', 'http://x/2'],
    [
      '<http://x/9>;rel=last,<http://x/2?a=1,2;b>; title="a, <b>; rel=next"; REL = "prev NEXT"',
      'http://x/2?a=1,2;b',
    ],
    ['<http://x/2>; rel=next', 'http://x/2'],
    ['<http://x/2>; rel=prev; rel=next', null],
    ['<http://x/2>; title="; rel=next"', null],
    ['<http://x/2>; rel="nextish"', null],
    ['<>; rel="next"', null],
    ['<http://x/2', null],
    ['<http://cdn>; rel=preconnect; crossorigin, <http://x/2>; nopush; rel=next;', 'http://x/2'],
    ['nothing', null],
    ['', null],
  ];
  for (const [header, next] of found) expect(nextLink(header), header).toBe(next);
});

it('a malformed Link header that names a next page is not taken for the last page', () => {
  for (const header of ['http://x/2; rel="next"', '<http://x/2>; title="open; rel="next']) {
    expect(() => nextLink(header)).toThrow('the Link header is malformed');
    expect(hasNextLink(header)).toBe(true);
  }
});

it('parses a malicious Link header in linear time', () => {
  // A regular expression that restarts at each `<` would take very long on these.
  for (const part of ['<', '<a>', '<a>;', '<a>;"', '<a>; rel= ', '<a>; rel="prev ', ' ', '<a>; rel="\\']) {
    expect(nextLink(part.repeat(200_000 / part.length)), part).toBeNull();
  }
  expect(nextLink(`<a>${'; a=b'.repeat(20_000)}; rel="${' '.repeat(20_000)}"`)).toBeNull();
}, 20_000);
