import { type Handler, json } from '../scripted-api.ts';

// Stand-ins for the paging of public list endpoints. They serve any records.

type Answer = readonly [body: unknown, status?: number];

const endpoint =
  (answer: (rows: readonly object[], query: URLSearchParams, url: URL) => Answer) =>
  (rows: readonly object[]): Handler =>
  (request, response) => {
    const url = new URL(request.url ?? '', `http://${request.headers.host}`);
    json(response, ...answer(rows, url.searchParams, url));
  };

/** Open Finance Brasil: `page` from 1 and `page-size` (25), with `links.next` on all pages but the last. */
export const openFinance = endpoint((rows, query, url) => {
  const [page, size] = [Number(query.get('page') ?? 1), Number(query.get('page-size') ?? 25)];
  const totalPages = Math.ceil(rows.length / size);
  if (size > 1_000 || page < 1 || page > totalPages)
    return [{ errors: [{ code: 'INVALID_PARAMETER' }] }, 422];

  const link = (to: number): string => `${url.origin}${url.pathname}?page=${to}&page-size=${size}`;
  const links = {
    self: link(page),
    ...(page < totalPages && { next: link(page + 1), last: link(totalPages) }),
  };
  return [
    {
      data: rows.slice((page - 1) * size, page * size),
      links,
      meta: { totalRecords: rows.length, totalPages },
    },
  ];
});

/** Slack: an opaque `cursor` from `response_metadata.next_cursor`, which is empty at the end. Errors have status 200. */
export const slack = endpoint((rows, query) => {
  const [, from] = /^user:(\d+)$/.exec(atob(query.get('cursor') ?? '') || 'user:0') ?? [];
  if (from === undefined) return [{ ok: false, error: 'invalid_cursor' }];

  const to = Number(from) + Number(query.get('limit') ?? 100);
  const next = to < rows.length ? btoa(`user:${to}`) : '';
  return [{ ok: true, members: rows.slice(Number(from), to), response_metadata: { next_cursor: next } }];
});

/** CKAN's `datastore_search`: `limit` and `offset`, with a relative next link even past the end. */
export const ckan = endpoint((rows, query, url) => {
  const isKnown = (name: string): boolean => ['resource_id', 'limit', 'offset'].includes(name);
  if (!query.has('resource_id') || ![...query.keys()].every(isKnown)) return [{ success: false }, 409];

  const [offset, limit] = [Number(query.get('offset') ?? 0), Number(query.get('limit') ?? 100)];
  query.set('offset', String(offset + limit));
  const result = {
    limit,
    fields: [{ id: '_id', type: 'int' }],
    records: rows.slice(offset, offset + limit),
    _links: { next: `${url.pathname}?${query}` },
    total: rows.length,
  };
  return [{ success: true, result }];
});

/** A Spring Data page: `page` from 0, and `size`. It states an offset, but reads none. */
export const spring = endpoint((rows, query) => {
  const [number, size] = [Number(query.get('page') ?? 0), Number(query.get('size') ?? 20)];
  const pageable = { pageNumber: number, pageSize: size, offset: number * size };
  const content = rows.slice(pageable.offset, pageable.offset + size);
  return [{ content, pageable, totalElements: rows.length, size, number }];
});

/** An API with Portuguese names, which reads the page from `parameter` and ignores any other. */
export const portuguese = (parameter: string) =>
  endpoint((rows, query) => {
    const pagina = Math.max(1, Number(query.get(parameter) ?? 1));
    const paginacao = { pagina, tamanhoPagina: 25, totalRegistros: rows.length };
    return [{ dados: rows.slice((pagina - 1) * 25, pagina * 25), paginacao }];
  });

/** An OData service without next links or a count. */
export const odata = endpoint((rows, query) => {
  const value = rows.slice(Number(query.get('$skip'))).slice(0, Number(query.get('$top') ?? Infinity));
  return [{ '@odata.context': '$metadata#rows', value }];
});

/** An API that answers with a pair of paging fields and records. */
export const pair = endpoint((rows, query) => {
  const page = Number(query.get('page') ?? 1);
  return [[{ page, per_page: '50', total: rows.length }, rows.slice((page - 1) * 50, page * 50)]];
});
