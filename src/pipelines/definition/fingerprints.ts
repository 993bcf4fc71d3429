/** The fingerprints of a pipeline. Each has the fields to which the tables in edit-effects.ts give one effect. */
import { createHash } from 'node:crypto';
import { z } from 'zod';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { fieldsWith } from '../../shared/edit-effect.ts';
import type { Check, Gold, HttpSource, Pipeline, Source } from './declaration.ts';
import {
  checkEffects,
  customSourceEffects,
  httpSourceEffects,
  pipelineEffects,
  silverEffects,
  streamSourceEffects,
  windowEffects,
} from './edit-effects.ts';
import { goldEffects } from './gold-effects.ts';
import { type ParentRequest, requestBody } from './http-requests.ts';
import { isSecret } from './secrets.ts';
import { hasPlaceholder } from './url-template.ts';
import { isKeyedByRequest, requestSpanOf, returnsChanges } from './windows.ts';

/** Converts a value to hashable JSON: functions become their source text, zod types their JSON Schema, and secrets null. */
const plain = (value: unknown): unknown => {
  if (isSecret(value)) return null;
  if (typeof value === 'function') return `function ${value.toString()}`;
  if (value instanceof z.ZodType) return z.toJSONSchema(value, { unrepresentable: 'any' });
  if (value instanceof Date) return value.toISOString();
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, member]) => (member === undefined ? [] : [[key, plain(member)]])),
    );
  }
  return value;
};

export const hashDefinition = (value: unknown): string =>
  createHash('sha256')
    .update(canonicalJson(plain(value)))
    .digest('hex')
    .slice(0, 24);

/** A severity changes only the alert of a check. */
const checkFields = (check: Check): object => fieldsWith('metadata', checkEffects, check);

/** If it changes, the check runs once on the stored rows. */
export const checkHash = (check: Check): string => hashDefinition(checkFields(check));

const sourceEffects = { http: httpSourceEffects, custom: customSourceEffects, stream: streamSourceEffects };

/** The fingerprint of the effect `rebuild`: if it changes, silver is computed again from bronze. */
export const silverHash = ({ silver, source, checks = [], zone }: Pipeline): string =>
  hashDefinition({
    model: fieldsWith('rebuild', silverEffects, { ...silver, parentKey: silver.parentKey || undefined }),
    ...fieldsWith('rebuild', sourceEffects[source.kind], { ...source, records: source.records ?? null }),
    quarantining: checks.filter(({ onFail }) => onFail === 'quarantine').map(checkFields),
    zone,
  });

/** The fingerprint of the effect `metadata` on silver's layout. Of `columns`, only the order counts. */
export const layoutHash = ({ silver }: Pipeline): string => {
  const layout = Object.values(
    fieldsWith('metadata', silverEffects, { ...silver, partition: silver.partition ?? null }),
  );
  return [Object.keys(silver.columns), ...layout].map(hashDefinition).join('.');
};

/** The standard headers that identify the caller or the call. They select no data, and may differ in every process. */
const callHeader =
  /^((proxy-)?authorization|user-agent|(x-amz-)?date|(x-)?(request|correlation)-id|traceparent|tracestate|x-amzn-trace-id|b3|x-b3-.+)$/i;

/** A list is the same at any size of page. */
const pagingFields = ({ pagination = { kind: 'none' } }: Pick<HttpSource, 'pagination'>): object => ({
  ...pagination,
  size: undefined,
});

/** Writes the defaults out, so that stating one outdates nothing. */
const listFields = (request: Omit<ParentRequest, 'slice'>): object => ({
  method: request.method ?? (typeof requestBody(request) === 'object' ? 'POST' : 'GET'),
  body: requestBody(request),
  pagination: pagingFields(request),
});

const sourceFields = (source: Source): object => {
  if (source.kind !== 'http') {
    const stated = source.kind === 'custom' && source.requestSettings;
    return (
      stated || fieldsWith('reload', sourceEffects[source.kind], { ...source, databaseUrlFrom: undefined })
    );
  }

  const { parent, headers = {} } = source;
  const selecting = Object.entries(headers).filter(
    ([name, value]) => typeof value === 'string' && !callHeader.test(name),
  );
  return fieldsWith('reload', httpSourceEffects, {
    ...source,
    ...listFields(source),
    base: undefined,
    headers: Object.fromEntries(selecting),
    parent: parent && {
      ...listFields(parent),
      path: parent.path,
      records: parent.records,
      slice: parent.slice,
    },
  });
};

/** Whether the time zone changes what a request asks for. */
const usesZone = (pipeline: Pipeline): boolean => {
  const { source, windows } = pipeline;
  if (source.kind === 'http') {
    return [source, source.parent].some((each) => each && hasPlaceholder(each, 'from', 'to', 'last'));
  }
  return source.kind === 'custom' && !('full' in windows) && !returnsChanges(pipeline);
};

/** `from` is left out, since a later one outdates only the windows before it; see `declaredStart`. */
const windowFields = (pipeline: Pipeline): object => {
  const { windows } = pipeline;
  if ('full' in windows) {
    return fieldsWith('reload', windowEffects, returnsChanges(pipeline) ? {} : windows);
  }

  // Only a key that comes from the request's range makes the rows depend on how that range is cut.
  const spans = isKeyedByRequest(pipeline) ? windows.map((each) => requestSpanOf(pipeline, each)) : [];
  return fieldsWith(
    'reload',
    windowEffects,
    spans.length > 0 ? { requestSpan: [...new Set(spans)].sort() } : {},
  );
};

/**
 * The fingerprint of the effect `reload`, which each window stores. It lacks the pipeline's name, so a rename keeps it.
 * @param address from `addressHash`
 */
export const requestHash = (pipeline: Pipeline, address: string): string => {
  const { slices = [], zone = 'UTC' } = pipeline;
  const own = {
    ...pipeline,
    name: undefined,
    slices: slices.map(hashDefinition).sort(),
    zone: usesZone(pipeline) ? zone : undefined,
  };

  return hashDefinition({
    ...fieldsWith('reload', pipelineEffects, own),
    address,
    source: sourceFields(pipeline.source),
    windows: windowFields(pipeline),
  });
};

/** Changes with any edit that has an effect. */
export const definitionHash = ({ source, ...rest }: Pipeline): string =>
  hashDefinition({
    ...rest,
    source: source.kind === 'http' ? { ...source, headers: Object.keys(source.headers ?? {}) } : source,
  });

/** The fingerprint of the effect `rebuild` on a gold table. The part after a dot is that of its tests. */
export const goldHash = (gold: Gold): string => {
  // Only Trino's dialect gives other rows.
  const dialect = gold.dialect === 'trino' ? gold.dialect : undefined;
  const stated = { ...gold, name: undefined, incremental: gold.incremental ?? null, dialect };
  const { tests, ...query } = fieldsWith('rebuild', goldEffects, stated);

  return [query, ...(gold.tests?.length ? [tests] : [])].map(hashDefinition).join('.');
};
