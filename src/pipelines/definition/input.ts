import { isDeepStrictEqual } from 'node:util';
import type {
  BaseUrl,
  ColumnOrigin,
  Gold,
  HttpSource,
  PipelineDeclaration,
  Silver,
  SilverColumn,
  Source,
} from './declaration.ts';
import type { ParentRequest, RequestBody } from './http-requests.ts';

type BodyInput = {
  /** The body of a POST, such as `{ limit: 100, after: '{cursor}' }`. */
  readonly body?: RequestBody;
};

export type HttpSourceInput = Omit<HttpSource, 'body' | 'parent'> &
  BodyInput & {
    /** Requests `path` once for each record of another list: `/orders/{slice.order}/items`. */
    readonly parent?: Omit<ParentRequest, 'body'> & BodyInput;
  };

/** An `HttpSourceInput` whose `base` may be a plain URL. */
export type HttpSourceShorthand = Omit<HttpSourceInput, 'base'> & {
  /** A URL, or `{ env, default }` to let a variable override it. */
  readonly base: BaseUrl | string;
};

export type SilverColumnInput = Omit<SilverColumn, 'from'> & {
  /**
   * The record field or request parameter that fills the column. Default: the field with the column's name.
   * Given a list of fields, the column reads the first one that has a value.
   */
  readonly from?: ColumnOrigin | readonly string[];
};

export type GoldInput = Omit<Gold, 'incremental'> & {
  /** Partitions the table by a column of the result. A refresh computes only the partitions that can have changed. */
  readonly incremental?: { readonly column: string; readonly of?: string };
};

/** A declaration in which `body` may also be an object, and `from` a list. */
export type PipelineInput = Omit<PipelineDeclaration, 'source' | 'silver'> & {
  readonly source: Exclude<Source, HttpSource> | HttpSourceInput;
  readonly silver: Omit<Silver, 'columns'> & {
    readonly columns: Readonly<Record<string, SilverColumnInput>>;
  };
};

/** What `definePipeline` accepts: a `PipelineInput` that may have a plain URL as `base`, and omit `incremental.of`. */
export type PipelineShorthand = Omit<PipelineInput, 'source' | 'gold'> & {
  readonly source: Exclude<Source, HttpSource> | HttpSourceShorthand;
  readonly gold?: readonly GoldInput[];
};

const normalizeRequest = <Request extends BodyInput>({ body, ...request }: Request) => ({
  ...request,
  ...(typeof body === 'string' && { body }),
  ...(typeof body === 'object' && { jsonBody: body }),
});

const hasFullBase = (source: HttpSourceShorthand): source is HttpSourceInput =>
  typeof source.base !== 'string';

/** Pipelines that share a source object share a rate limit, so a source keeps its expanded form until it is changed. */
const expandedSources = new WeakMap<HttpSourceShorthand, HttpSourceInput>();

const expandBase = (source: HttpSourceShorthand): HttpSourceInput => {
  if (hasFullBase(source)) {
    return source;
  }

  const current = { ...source, base: { env: '', default: String(source.base) } };
  const earlier = expandedSources.get(source);
  const expanded = earlier && isDeepStrictEqual(earlier, current) ? earlier : current;

  expandedSources.set(source, expanded);
  return expanded;
};

const hasNoObjectBody = (source: HttpSourceInput): source is HttpSource =>
  typeof source.body !== 'object' && typeof source.parent?.body !== 'object';

const normalizeSource = (source: HttpSourceInput): HttpSource => {
  // Return the same object if possible. Pipelines that share a source object share a rate limit; a copy gets its own.
  if (hasNoObjectBody(source)) return source;

  const { parent, ...request } = source;
  return { ...normalizeRequest(request), ...(parent && { parent: normalizeRequest(parent) }) };
};

const isList = (from: SilverColumnInput['from']): from is readonly string[] => Array.isArray(from);

const normalizeColumn = ({ from, ...column }: SilverColumnInput): SilverColumn => {
  if (from === undefined) return column;
  if (!isList(from)) return { ...column, from };

  const [first, ...others] = from;
  return { ...column, from: first, fallbackFrom: others.length > 0 ? others : undefined };
};

const isFullGold = (model: GoldInput): model is Gold =>
  !model.incremental || model.incremental.of !== undefined;

/**
 * `incremental.of` defaults to the column, and is part of the stored query hash. Any other model is not copied,
 * because it may have getters, or be changed later.
 */
export const normalizeGold = (model: GoldInput): Gold => {
  if (isFullGold(model)) {
    return model;
  }

  const { incremental } = model;
  return { ...model, incremental: incremental && { ...incremental, of: incremental.column } };
};

/**
 * Converts a user's input to the internal form: an object `body` moves to `jsonBody`, and `from: ['a', 'b']` becomes
 * `from: 'a', fallbackFrom: ['b']`. Other values stay as written, so hashes computed from them are unaffected.
 */
export const normalizeInput = (input: PipelineShorthand): PipelineDeclaration => {
  const { source, silver, gold, ...rest } = input;
  const columns = Object.entries(silver.columns).map(
    ([name, column]) => [name, normalizeColumn(column)] as const,
  );

  return {
    ...rest,
    ...(gold && { gold: gold.every(isFullGold) ? gold : gold.map(normalizeGold) }),
    source: source.kind === 'http' ? normalizeSource(expandBase(source)) : source,
    silver: { ...silver, columns: Object.fromEntries(columns) },
  };
};
