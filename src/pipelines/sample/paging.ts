/** The ways in which an API may paginate, judged from one response and the names of its request's parameters. */
import type { Pagination } from '../definition/declaration.ts';
import {
  counter,
  cursorHeaders,
  endOfStream,
  hasMoreNames,
  isMoreFlag,
  isNamed,
  type Member,
  pageCountNames,
  recordCountNames,
  sizeNames,
  totalNames,
} from '../extract/envelope.ts';
import { hasNextLink } from '../extract/link-header.ts';
import { isObject } from './columns.ts';
import type { Sample } from './sample.ts';

export type Paging = {
  /** The parameters to set in the request, with their placeholders. */
  readonly query: Readonly<Record<string, string>>;
  readonly pagination: Pagination;
};

export const pageNames =
  /^((current)?page(number|num|no|index)?|(numero|num)?pagina(atual|solicitacao)?|paginacaopaginaatual)$/;
export const offsetNames = /^(offset|resultoffset|skip|startat|deslocamento)$/;
const nextNames =
  /^((odata)?next(page|records)?(url|uri|link|cursor(mark)?|token)?|(end)?cursor|after(url|cursor)?|continuation(token)?|proxim[ao](pagina|cursor)?|paginaseguinte)$/;

const unique = (...names: (string | undefined)[]): string[] => [
  ...new Set(names.filter((name) => name !== undefined)),
];

/** `total` and `count` may also count one page, so they are trusted only if they exceed it. */
const totalOf = ({ envelope, rows }: Sample) =>
  counter(envelope, totalNames, rows.length) ??
  counter(envelope, recordCountNames, rows.length + 1) ??
  counter(envelope, /^(total|count)$/, rows.length + 1);

const hasMoreOf = ({ envelope }: Sample): Member | undefined =>
  envelope.find(({ name, value }) => isNamed(name, hasMoreNames) && typeof value === 'boolean');

const listEnd = (sample: Sample): { total?: string; hasMore?: string } => {
  const [total, hasMore] = [totalOf(sample)?.path, hasMoreOf(sample)?.path];
  return { ...(total && { total }), ...(hasMore && { hasMore }) };
};

const isLink = ({ path, value }: Member): boolean =>
  typeof value === 'string' && value !== ''
    ? /^(https?:|\/|\?)/.test(value)
    : /url$/i.test(path) || !/cursor|token|after/i.test(path);

/** The fields that may hold the next page's link or cursor. On a last page they are null or empty. */
const nextFields = ({ envelope }: Sample): Member[] =>
  envelope.filter((member) => {
    const { path, name, value } = member;
    if (typeof value === 'string' && /next/i.test(path) && isLink(member)) return true;
    if (typeof value === 'number') return isNamed(name, /^nextcursor$/);
    return isNamed(name, nextNames) && (typeof value === 'string' || value === null);
  });

const byLink = (sample: Sample): Paging[] => {
  const places = [
    ...(hasNextLink(sample.headers['link'] ?? '') ? [{}] : []),
    ...nextFields(sample)
      .filter(isLink)
      .map(({ path }) => ({ at: path })),
  ];
  return places.map((place) => ({ query: {}, pagination: { kind: 'link', ...place, ...listEnd(sample) } }));
};

const cursors = (sample: Sample, at: string, names: readonly string[]): Paging[] =>
  names.map((param) => ({ query: {}, pagination: { kind: 'cursor', at, param, ...listEnd(sample) } }));

/** Whether a field holds only the next page's parameters, as in `&page%5Bnumber%5D=2&page%5Bsize%5D=100`. */
const isQuery = ({ value }: Member): boolean => typeof value === 'string' && /^&[^=&]+=/.test(value);

/** Counts pages or rows with the parameter that the next page's query names. */
const byQuery = (sample: Sample): Paging[] =>
  nextFields(sample)
    .filter(isQuery)
    .flatMap(({ value }) => {
      const parameters = [...new URLSearchParams(String(value))];
      const named = (names: RegExp) => parameters.find(([name]) => isNamed(name, names));
      const [page, next] = named(pageNames) ?? [];
      const [offset] = named(offsetNames) ?? [];
      if (!page) return offset ? byOffset(sample, [offset]) : [];

      const pagination = { size: sample.rows.length, ...(next === '1' && { first: 0 }), ...listEnd(sample) };
      return [{ query: { [page]: '{page}' }, pagination: { kind: 'page', ...pagination } }];
    });

const byCursor = (sample: Sample): Paging[] =>
  nextFields(sample)
    .filter((member) => !isLink(member) && !isQuery(member))
    .flatMap(({ path, name }) => {
      // `nextPageToken` is sent back as `pageToken`, and `next_cursor` as `cursor`.
      const stem = name.replace(/^(next|end)[_-]?/i, '').replace(/^./, (letter) => letter.toLowerCase());
      return cursors(
        sample,
        path,
        unique(stem || 'cursor', name, 'cursor', 'after', 'start_cursor', 'page_token'),
      );
    });

const byHeader = (sample: Sample): Paging[] =>
  Object.keys(sample.headers)
    .filter((name) => cursorHeaders.test(name) && !name.includes('prev'))
    .flatMap((name) => {
      // Guess the cursor's query parameter from the header's name: `x-next-page-token` suggests `page_token`.
      const stem = name.replace(/^.*next-?|^x-/, '').replaceAll('-', '_');
      return unique(stem, 'cursor', 'after', 'pageToken', 'continuationToken').map(
        (param): Paging => ({
          query: {},
          pagination: { kind: 'cursor', at: name, in: 'header', param, ...listEnd(sample) },
        }),
      );
    });

/** Detects Solr-style paging: the first cursor is `*`, and the last page repeats the request's cursor. */
const byFirstCursor = (sample: Sample, parameters: URLSearchParams): Paging[] =>
  [...parameters]
    .filter(([name, value]) => /cursor/i.test(name) && value === '*')
    .flatMap(([name, first]) =>
      nextFields(sample).map(
        ({ path }): Paging => ({
          query: { [name]: '{cursor}' },
          pagination: { kind: 'cursor', at: path, first, endsOnRepeat: true, ...listEnd(sample) },
        }),
      ),
    );

const byLastKey = (sample: Sample): Paging[] =>
  hasMoreOf(sample) && sample.keyPaths.length === 1
    ? cursors(sample, `${sample.records}.-1.${sample.keyPaths[0]}`, ['starting_after', 'after', 'after_id'])
    : [];

const pageOf = (sample: Sample) =>
  counter(sample.envelope, pageNames) ?? (totalOf(sample) && counter(sample.envelope, /^number$/));

const byPage = (sample: Sample, given: string | undefined): Paging[] => {
  const stated = pageOf(sample);
  const isPortuguese = sample.envelope.some(({ name }) => /pagina(?!t)|registros|dados/i.test(name));
  // Pix takes `paginacao.paginaAtual`, as its response nests it. Banco do Brasil answers in another name than it takes.
  const nested = stated?.path.split('.').slice(-2).join('.');
  const requested = stated?.name.startsWith('numeroPagina') ? 'numeroPaginaSolicitacao' : undefined;
  const names = given
    ? [given]
    : unique(isPortuguese ? 'pagina' : 'page', stated?.name, 'page', 'pagina', nested, requested);
  // A request for page 1 may have skipped a page 0.
  const firsts = given || stated?.value === 0 ? [{ first: 0 }, {}] : [{}, { first: 0 }];

  return names.flatMap((name) =>
    firsts.map(
      (first): Paging => ({
        query: { [name]: '{page}' },
        pagination: { kind: 'page', size: sample.rows.length, ...first, ...listEnd(sample) },
      }),
    ),
  );
};

const byOffset = (sample: Sample, names: readonly string[]): Paging[] =>
  [{}, { first: 1 }].flatMap((first) =>
    names.map(
      (name): Paging => ({
        query: { [name]: '{offset}' },
        pagination: { kind: 'offset', size: sample.rows.length, ...first, ...listEnd(sample) },
      }),
    ),
  );

const isOData = ({ envelope }: Sample): boolean => envelope.some(({ name }) => name.startsWith('@odata.'));

/** The paginations to try against an API, the most likely first. `parameters` are those of the sample's request. */
export const pagingCandidates = (sample: Sample, parameters: URLSearchParams): Paging[] => {
  const given = (names: RegExp): string | undefined => parameters.keys().find((name) => isNamed(name, names));
  const offset = isOData(sample)
    ? '$skip'
    : (given(offsetNames) ?? counter(sample.envelope, offsetNames)?.name);

  const pages = byPage(sample, given(pageNames));
  const offsets = byOffset(
    sample,
    offset ? [offset] : ['offset', 'skip', 'start', '$offset', 'resultOffset'],
  );
  const counted = offset && !pageOf(sample) ? [...offsets, ...pages] : [...pages, ...offsets];
  return [
    ...byLink(sample),
    ...byQuery(sample),
    ...byFirstCursor(sample, parameters),
    ...byCursor(sample),
    ...counted,
    ...byHeader(sample),
    ...byLastKey(sample),
  ];
};

/** The pagination that a saved response suggests, with the names and the page size that it states. */
export const likelyPaging = (sample: Sample): Paging | undefined => {
  const { envelope } = sample;
  if (isOData(sample))
    return { query: { $top: '{limit}', $skip: '{offset}' }, pagination: { kind: 'odata', size: 100 } };

  const [linked] = [...byLink(sample), ...byQuery(sample), ...byCursor(sample)];
  if (linked) return linked;

  const offset = pageOf(sample) ? undefined : counter(envelope, offsetNames);
  const hasPages =
    pageOf(sample) ?? totalOf(sample) ?? counter(envelope, pageCountNames) ?? counter(envelope, nextNames);
  if (!offset && !hasPages)
    return byLastKey(sample).map((paging) => ({ ...paging, query: { limit: '100' } }))[0];

  const [paging] = offset ? byOffset(sample, [offset.name]) : byPage(sample, undefined);
  const size = counter(envelope, sizeNames, 1);
  return paging && size
    ? withSize({ ...paging, query: { ...paging.query, [size.name]: '{limit}' } }, size.value)
    : paging;
};

/** The parameters that request the middle and the last page, if the list is counted and has more than two. */
export const laterPages = (sample: Sample, { query, pagination }: Paging): Record<string, string>[] => {
  if (pagination.kind !== 'page' && pagination.kind !== 'offset') return [];
  const total = totalOf(sample)?.value;
  const pages = total
    ? Math.ceil(total / pagination.size)
    : (counter(sample.envelope, pageCountNames)?.value ?? 0);

  return [...new Set([Math.floor(pages / 2), pages - 1])]
    .filter((index) => index > 1)
    .map((index) => {
      const position =
        pagination.kind === 'page'
          ? index + (pagination.first ?? 1)
          : index * pagination.size + (pagination.first ?? 0);
      return Object.fromEntries(Object.keys(query).map((name) => [name, String(position)]));
    });
};

/** Sets the page size of a pagination that has one. */
export const withSize = ({ query, pagination }: Paging, size: number): Paging => ({
  query,
  pagination: 'size' in pagination ? { ...pagination, size } : pagination,
});

/** Returns what shows that a response is not the whole list, if anything does. */
export const signOfMore = (sample: Sample): string | undefined => {
  const { envelope, rows, headers } = sample;
  const total = totalOf(sample)?.value ?? Number(headers['x-total-count'] ?? headers['x-total']);
  if (total > rows.length) return `it states a total of ${total}`;
  if (hasNextLink(headers['link'] ?? '')) return 'its Link header names a next page';

  const hasMore = hasMoreOf(sample);
  if (hasMore) return hasMore.value ? `"${hasMore.path}" is true` : undefined;

  if (envelope.some(({ path, value }) => path === endOfStream && value === true)) return undefined;

  const isNextLink = (link: unknown): boolean => isObject(link) && link['rel'] === 'next';
  const field =
    envelope.find(isMoreFlag) ??
    counter(envelope, pageCountNames, 2) ??
    nextFields(sample).find(({ value }) => value) ??
    envelope.find(({ value }) => Array.isArray(value) && value.some(isNextLink));
  const isComplete = total === rows.length || counter(envelope, /^total$/)?.value === rows.length;
  return field && !isComplete ? `"${field.path}" shows more pages` : undefined;
};
