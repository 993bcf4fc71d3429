/** What decides the content of a pipeline's windows. Each window stores its hash, so that an edit can be noticed. */
import { databaseAddress } from '../../shared/database-url.ts';
import { startOf } from '../../shared/zones.ts';
import { hashDefinition } from './code-hash.ts';
import type { HttpSource, Pipeline, Source } from './declaration.ts';
import { type ParentRequest, requestBody } from './http-requests.ts';
import { hasPlaceholder } from './url-template.ts';
import { isKeyedByRequest, requestSpanOf, returnsChanges } from './windows.ts';

/** Headers that identify the caller or the call. Their values may be credentials, or differ in every process. */
const callerHeader =
  /auth|key|token|secret|passw|cookie|signature|agent|request-id|correlation|trace|nonce|^date$|timestamp/i;

const listRequest = (request: Omit<ParentRequest, 'slice'>): object => ({
  method: request.method ?? (typeof requestBody(request) === 'object' ? 'POST' : 'GET'),
  path: request.path,
  body: requestBody(request),
  pagination:
    request.pagination && request.pagination.kind !== 'none' ? request.pagination : { kind: 'none' },
});

const httpRequest = (source: HttpSource): object => {
  const { parent, headers = {} } = source;
  const selecting = Object.entries(headers).filter(
    ([name, value]) => typeof value === 'string' && !callerHeader.test(name),
  );

  return {
    ...listRequest(source),
    headers: Object.fromEntries(selecting),
    parent: parent && { ...listRequest(parent), records: parent.records, slice: parent.slice },
  };
};

const sourceRequest = (source: Source): unknown => {
  if (source.kind === 'http') {
    return httpRequest(source);
  }
  if (source.kind === 'stream') {
    return { stream: source.name };
  }
  return source.requestSettings ?? { name: source.name, read: source.read };
};

/** Whether the time zone changes what a request asks for. */
const usesZone = (pipeline: Pipeline): boolean => {
  const { source, windows } = pipeline;
  if (source.kind === 'http') {
    return [source, source.parent].some((each) => each && hasPlaceholder(each, 'from', 'to', 'last'));
  }
  return source.kind === 'custom' && !('full' in windows) && !returnsChanges(pipeline);
};

/** The variable that holds or overrides the source's address, if there is one. */
export const addressVariable = ({ source }: Pipeline): string | undefined => {
  if (source.kind === 'http') {
    return source.base.env || undefined;
  }
  return source.kind === 'custom' ? source.databaseUrlFrom : undefined;
};

/** Hashes the address that this process would call, without its credentials. */
export const addressHash = (pipeline: Pipeline, env: NodeJS.ProcessEnv): string => {
  const { source } = pipeline;
  const given = env[addressVariable(pipeline) ?? ''];
  if (source.kind !== 'http') {
    return hashDefinition(given ? databaseAddress(given) : null);
  }

  const { origin = '', pathname = '' } = URL.parse(given || source.base.default) ?? {};
  return hashDefinition(origin + pathname.replace(/\/+$/, ''));
};

/**
 * Hashes a pipeline's requests. Secrets, schedules, limits and retries are left out. So is the range, since a later
 * `from` outdates only the windows before it.
 * @param address from `addressHash`
 */
export const requestHash = (pipeline: Pipeline, address: string): string => {
  const { source, windows, slices = [], zone = 'UTC' } = pipeline;
  const isList = 'full' in windows;
  // Only a key that comes from the request's range makes the rows depend on how that range is cut.
  const spans =
    isList || !isKeyedByRequest(pipeline) ? [] : windows.map((each) => requestSpanOf(pipeline, each));

  return hashDefinition({
    address,
    source: sourceRequest(source),
    slices: slices.map(hashDefinition).sort(),
    isList: isList && !returnsChanges(pipeline),
    zone: usesZone(pipeline) ? zone : undefined,
    spans: [...new Set(spans)].sort(),
  });
};

/** When a pipeline's first window begins. Undefined if its rows do not depend on that. */
export const declaredStart = (pipeline: Pipeline): Date | undefined => {
  const { windows, zone } = pipeline;
  if ('full' in windows || returnsChanges(pipeline)) {
    return undefined;
  }
  return new Date(Math.min(...windows.map(({ from }) => startOf(from, zone).getTime())));
};

/** What a capture set records about the definition that fetched it. */
export type FetchedAs = { readonly requestHash: string; readonly declaredFrom: Date | null };

/** @param requested the range of the set's requests, including their lookback */
export const fetchedAs = (
  pipeline: Pipeline,
  env: NodeJS.ProcessEnv,
  requested: { readonly from: Date; readonly to: Date },
): FetchedAs => {
  const start = declaredStart(pipeline);
  // A backfill of earlier days is the user's own choice, which no later `from` undoes.
  const isDeclared = start !== undefined && requested.from >= start;

  return {
    requestHash: requestHash(pipeline, addressHash(pipeline, env)),
    declaredFrom: isDeclared ? requested.from : null,
  };
};
