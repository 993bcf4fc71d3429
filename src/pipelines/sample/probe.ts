/** Finds an API's pagination by trying it, with the page reader that runs use. */
import { ExpectedError } from '../../platform/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { HttpSource } from '../definition/declaration.ts';
import { PipelineError } from '../errors.ts';
import { counter, isNamed, sizeNames } from '../extract/envelope.ts';
import type { HttpResponse, Transport } from '../extract/http.ts';
import { type Capture, openPageReader, type PageRead } from '../extract/page-reader.ts';
import { firstPage, type PageState } from '../extract/pagination.ts';
import { valueAt } from '../extract/response.ts';
import { laterPages, type Paging, pagingCandidates, signOfMore, withSize } from './paging.ts';
import { atOffsetOne, parametersOf, type SampleRequest, withQuery } from './request.ts';
import { exactRows, parseSample, type Sample } from './sample.ts';

type Endpoint = Pick<HttpSource, 'path' | 'records' | 'pagination'>;

/** Reads one page. A request that the API refuses gives a capture with the reason, and no `response`. */
type Read = (endpoint: Endpoint, state?: PageState) => Promise<PageRead>;

/** Reads one page of a longer list. Otherwise the reader would refuse it for falling short of the list's total. */
const singlePage = { kind: 'none', ignoreCounts: true } as const;

/** Refusals that say nothing about a request's parameters. */
const outages = ['throttled', 'timeout', 'connection'];

/** Candidates share pages, so each address is fetched once. */
const cached = (send: Transport): Transport => {
  const responses = new Map<string, HttpResponse>();
  return async (request) => {
    const response = responses.get(request.url) ?? (await send(request));
    if (response.status === 200) responses.set(request.url, response);
    return response;
  };
};

const openRead = (
  send: Transport,
  { origin, headers, secrets }: SampleRequest,
  signal: AbortSignal,
): Read => {
  const now = new Date();
  const deps = { send: cached(send), env: secrets, clock: () => now };
  const request = { from: now, to: now, last: now, slice: {}, watermark: null };
  const shared = { kind: 'http', base: { env: '', default: origin }, headers, retry: { tries: 3 } } as const;

  return async (endpoint, state = firstPage) => {
    const refused: Capture[] = [];
    try {
      return await openPageReader({ ...shared, ...endpoint }, deps)(
        request,
        state,
        (each) => refused.push(each),
        signal,
      );
    } catch (error) {
      const capture = refused.at(-1);
      if (!(error instanceof PipelineError) || !capture) throw error;
      if (outages.includes(capture.refused ?? ''))
        throw new ExpectedError(`--from: cannot read ${origin}: ${capture.detail}; nothing was written`, 1);
      return { capture, after: undefined };
    }
  };
};

type Found = {
  readonly paging: Paging;
  readonly rows: readonly unknown[];
  /** The position of the third page, if there may be one. */
  readonly after?: PageState | undefined;
};

const distinctRows = (rows: readonly unknown[]): unknown[] => [
  ...new Map(rows.map((row) => [JSON.stringify(row), row])).values(),
];

/** Returns the records of the first two pages, if this pagination covers the sample and leads to other records. */
const tryPaging = async (
  read: Read,
  path: string,
  sample: Sample,
  paging: Paging,
): Promise<Found | undefined> => {
  const { records, keyPaths } = sample;
  const endpoint = { path: withQuery(path, paging.query), records, pagination: paging.pagination };
  const first = await read(endpoint);
  const second = first.after && (await read(endpoint, first.after));
  if (!first.capture.records || !second?.capture.records) return undefined;

  const identity = (row: unknown): string =>
    JSON.stringify(keyPaths.length > 0 ? keyPaths.map((each) => valueAt(row, each)) : row);
  const one = exactRows(first.capture.body, records);
  const two = exactRows(second.capture.body, records).slice(-second.capture.records);
  const rows = [...one, ...two];

  // A key that is unique on one page, such as a state's code, may repeat on the next, and a field such as a signed
  // URL may differ in every response. So records are compared by their id if they have one, and otherwise whole.
  const seen = new Set(one.map(identity));
  const isId = keyPaths.some((each) => /^_?(id|uuid)$/i.test(each));
  const repeats = two.every((row) => seen.has(identity(row)));
  if (repeats && (isId || JSON.stringify(one) === JSON.stringify(two))) return undefined;

  // Without the parameter, the sample was the first page. With it, it may have been the second.
  const wasGiven = Object.keys(paging.query).some((name) => parametersOf(path).has(name));
  const covered = new Set((wasGiven ? rows : one).map(identity));
  if (!covered.has(identity(sample.rows[0]))) return undefined;

  return { paging, rows: distinctRows(rows), after: second.after };
};

const findPaging = async (read: Read, path: string, sample: Sample): Promise<Found | undefined> => {
  for (const paging of pagingCandidates(sample, parametersOf(path))) {
    const found = await tryPaging(read, path, sample, paging).catch((error: unknown) => {
      // A link to another origin is never followed, but page numbers may still work.
      if (error instanceof PipelineError) return undefined;
      throw error;
    });
    if (found) return found;
  }
  return undefined;
};

/** Pages to sample after the second, from a list whose end cannot be requested directly. */
const furtherPages = 8;

/**
 * Adds older records to the sample, because the newest often lack values that come later, such as a date of payment.
 * The proposal does not depend on them, so a failure only ends the sampling.
 */
const sampleFurther = async (read: Read, path: string, sample: Sample, found: Found): Promise<unknown[]> => {
  const { records } = sample;
  const { query, pagination } = found.paging;
  const rows = [...found.rows];
  const add = ({ capture }: PageRead): void => {
    if (capture.records) rows.push(...exactRows(capture.body, records).slice(-capture.records));
  };

  try {
    const jumps = laterPages(sample, found.paging);
    for (const jump of jumps) {
      add(await read({ path: withQuery(path, jump), records, pagination: singlePage }));
    }

    let state = jumps.length > 0 ? undefined : found.after;
    for (let pages = 0; state && pages < furtherPages; pages++) {
      const page = await read({ path: withQuery(path, query), records, pagination }, state);
      add(page);
      state = page.after;
    }
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
  }
  return distinctRows(rows);
};

/** A list that fits one page today may not tomorrow, so its pagination is tried with smaller pages. */
const findWithSmallerPages = async (read: Read, path: string, sample: Sample): Promise<Found | undefined> => {
  const { rows, records, envelope } = sample;
  const given = [...parametersOf(path).keys()].find((name) => isNamed(name, sizeNames));
  const known = given ?? counter(envelope, sizeNames)?.name;

  for (const name of known
    ? [known]
    : ['limit', 'per_page', 'page_size', 'page-size', 'itens', 'tamanhoPagina']) {
    const smaller = withQuery(path, { [name]: String(rows.length - 1) });
    const { capture } = await read({ path: smaller, records, pagination: singlePage });
    if (!capture.records || capture.records >= rows.length) continue;

    const found = await findPaging(read, smaller, parseSample('the response', capture.body, capture.headers));
    return found && { paging: withSize(found.paging, Math.max(100, rows.length + 1)), rows };
  }
  return undefined;
};

const isListBody = (body: Uint8Array): boolean => /^\s*\[/.test(new TextDecoder().decode(body));

/** Reads the start of a list: offset 0, or offset 1 if the API rejects that parameter. */
const readStart = async (read: Read, path: string): Promise<{ path: string; capture: Capture }> => {
  const { capture } = await read({ path });
  const isRejected = capture.status === 400 || capture.status === 422;
  const fromOne = isRejected && atOffsetOne(path);

  return fromOne ? { path: fromOne, capture: (await read({ path: fromOne })).capture } : { path, capture };
};

/**
 * Fetches a list's first two pages, and returns the `path` of the first.
 * `paging` is undefined if there is no sign of a second page.
 * @throws ExpectedError if the first page cannot be read, or shows more records that no request reached
 */
export const probeApi = async (
  send: Transport,
  request: SampleRequest,
  signal: AbortSignal,
): Promise<Pick<Sample, 'records' | 'timeField' | 'rows'> & { path: string; paging: Paging | undefined }> => {
  const { origin } = request;
  const address = `${origin}${request.path.replace(/\?.*/, '')}`;
  const read = openRead(send, request, signal);

  const { path, capture } = await readStart(read, request.path);
  if (capture.refused !== null) {
    const needsLogin = capture.status === 401 || capture.status === 403;
    const advice = needsLogin
      ? "pass its credentials, as in --header 'authorization: Bearer $API_TOKEN'"
      : 'expected the URL of a first page of JSON, with all the parameters that the API requires';
    throw new ExpectedError(`--from: cannot read ${address}: ${capture.detail}; ${advice}`, 1);
  }
  const sample = parseSample(address, capture.body, capture.headers);
  const { records, timeField, rows } = sample;

  const more = signOfMore(sample);
  if (timeField !== undefined && more === undefined)
    return { path, records, timeField, rows, paging: undefined };

  const maySplit = more === undefined && rows.length > 1;

  // A lone object is no page of a list, although a timing or a request id makes each response differ.
  const isLoneRecord = more === undefined && records === undefined && !isListBody(capture.body);
  const found = isLoneRecord ? undefined : await findPaging(read, path, sample);
  if (found)
    return {
      path,
      records,
      timeField,
      paging: found.paging,
      rows: await sampleFurther(read, path, sample, found),
    };

  const split = maySplit ? await findWithSmallerPages(read, path, sample) : undefined;
  if (more === undefined) return { path, records, rows: split?.rows ?? rows, paging: split?.paging };

  throw new ExpectedError(
    `--from: ${address} returned ${plainCount(rows.length, 'record')} and ${more}, but no usual parameter led to a second page; nothing was written. ` +
      'Save the response, use --from FILE, and set the pagination as in docs/reference/http-sources.md',
    1,
  );
};
