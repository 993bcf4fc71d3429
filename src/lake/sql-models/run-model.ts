/** Runs a model in the ways planned for it, until one succeeds. */

import { quoteName } from '../../platform/duckdb/session.ts';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { CacheLimitError } from '../cache/whole-files.ts';
import { ModelError, type SqlModel } from '../model-registry/model.ts';
import { parseStatement } from '../query/duckdb-statement.ts';
import { QueryError } from '../query/engine.ts';
import { describeAsWritten } from './as-written.ts';
import { type Choice, chooseEngine, describePlacement, type Preparation } from './choose-engine.ts';
import {
  athenaLiteralNotice,
  engineChosenNotice,
  evaluatedOnDuckdbNotice,
  ranUntranslatedNotice,
} from './notices.ts';
import { modelSql, runOnCluster } from './on-cluster.ts';
import { describeOnDuckDb, runOnDuckDb } from './on-duckdb.ts';
import { decimalRuleOf, type OtherEngine } from './other-engine.ts';
import { hasDecimalLiteral } from './pitfalls.ts';
import type { ModelColumn, ModelDeps, ModelResult, Part } from './result.ts';
import { sqlTokens } from './sql-file/tokens.ts';
import { translateModel } from './translate-model.ts';
import { firedGuard } from './translation/constructs/value.ts';
import { type Failure, isOpen, type Way } from './ways.ts';
import { modelUsesZone } from './zone-use.ts';

/** The other engine failed on a translated model, at any step of its build. */
class TranslationFailure extends QueryError {
  readonly kind: Failure;

  constructor(engine: string, cause: unknown) {
    const text = cause instanceof ModelError ? cause.detail : messageOf(cause);
    const guard = firedGuard(text);
    // An engine's message may quote a value.
    super(guard ?? `${engine} failed (${maskText(text.replace(/'.*'/s, '…')).slice(0, 300)})`, {
      fault: 'engine',
    });
    this.kind = guard === undefined ? 'engine-error' : 'guard';
  }
}

const runElsewhere = async (
  deps: ModelDeps,
  model: SqlModel,
  { columns, translated }: Preparation,
  part?: Part,
): Promise<ModelResult> => {
  const { cluster } = deps.lake;
  if (!cluster) {
    const sql = translated ? modelSql(translated, columns) : model.sql;
    return runOnDuckDb(deps, { ...model, sql }, part, await deps.queryEngine?.());
  }

  const sent = translated ?? model;
  await cluster.publish(sent.reads);
  // A translated input is already limited to the partitions, and its result must not be filtered again.
  const result = await runOnCluster(deps, cluster, sent, {
    part: translated && part?.groups ? undefined : part,
    columns,
  });
  return { ...result, tests: sent.tests };
};

const failingOn =
  ({ signal }: ModelDeps, { name }: OtherEngine) =>
  (cause: unknown): never => {
    signal?.throwIfAborted();
    throw new TranslationFailure(name, cause);
  };

type Remote = Preparation & { readonly other: OtherEngine };

/** A model's input is part of its translation, so a build that limits the input needs a translation of its own. */
const limitedTo = async (
  deps: ModelDeps,
  model: SqlModel,
  remote: Remote,
  part?: Part,
): Promise<Preparation> => {
  const { other, columns } = remote;
  if (!part?.groups || !columns) return remote;

  const decimalRule = await decimalRuleOf(other, deps.signal);
  const { translated, reason } = await translateModel(deps, model, {
    engine: other.name,
    columns,
    decimalRule,
    groups: part.groups,
  });
  if (!translated) throw new TranslationFailure(other.name, reason);
  return { columns, translated };
};

const runTranslated = async (
  deps: ModelDeps,
  model: SqlModel,
  remote: Remote,
  part?: Part,
): Promise<ModelResult> => {
  const failed = failingOn(deps, remote.other);
  if (remote.probeFailure) return failed(remote.probeFailure);

  const prepared = await limitedTo(deps, model, remote, part);
  const result = await runElsewhere(deps, model, prepared, part).catch(failed);
  return {
    ...result,
    rows: (sql, reads) => result.rows(sql, reads).catch(failed),
    previous: (table, filter) => result.previous(table, filter).catch(failed),
    write: (table, only) => result.write(table, only).catch(failed),
  };
};

const withRemark = (error: ModelError, remark: string): ModelError =>
  new ModelError(error, `${error.problem}. ${remark}`, error.detail);

/** Trino divides a double by zero without an error, where DuckDB and a translation give null. */
const refuseInfinities = async (model: SqlModel, { columns, relation, rows }: ModelResult): Promise<void> => {
  const divides = sqlTokens(model.sql).some((token) => token === '/' || token === '%');
  const floats = divides ? columns.filter(({ type }) => type === 'double' || type === 'float') : [];

  for (const { name } of floats) {
    const isInRange = `abs(${quoteName(name)}) <= ${Number.MAX_VALUE}`;
    const [found] = await rows(`SELECT 1 AS found FROM ${relation} WHERE NOT (${isInRange}) LIMIT 1`);
    if (found) {
      throw new ModelError(
        model,
        `${name} is infinite or NaN in a row; to get null, divide by nullif(DIVISOR, 0)`,
      );
    }
  }
};

const runAsWritten = async (
  deps: ModelDeps,
  model: SqlModel,
  { other, columns, rejection }: Remote,
  part?: Part,
): Promise<ModelResult> => {
  if (other.name === 'athena' && model.dialect === 'portable' && !rejection) {
    const { tree } = await parseStatement(deps.session.connection, model.sql, { localFiles: true });
    if (hasDecimalLiteral(tree)) {
      deps.notice?.(athenaLiteralNotice({ label: model.label }));
    }
  }

  const result = await runElsewhere(deps, model, { columns }, part).catch((error: unknown) => {
    // A typing error in DuckDB's SQL leaves it untranslated, so the other engine may blame a part that is right.
    if (rejection && error instanceof ModelError) {
      throw withRemark(error, `It was not translated, because DuckDB rejects it too: ${rejection.detail}`);
    }
    throw error;
  });
  await refuseInfinities(model, result).catch(async (error: unknown) => {
    await result[Symbol.asyncDispose]();
    throw error;
  });

  if (rejection && model.dialect === undefined) {
    deps.notice?.(ranUntranslatedNotice({ label: model.label, name: other.name }));
  }
  return result;
};

/** Computes a model's rows, or those of some partitions. @throws ModelError */
export type RunModel = (part?: Part) => Promise<ModelResult>;

const runnerOf = (
  deps: ModelDeps,
  model: SqlModel,
  { other, ...prepared }: Choice,
  { way }: Way,
): RunModel => {
  if (way === 'duckdb' || !other) return (part) => runOnDuckDb(deps, model, part);

  const run = way === 'translated' ? runTranslated : runAsWritten;
  return (part) => run(deps, model, { ...prepared, other }, part);
};

/** What the user is told before a way is tried. `previous` is the failure that led to it. */
const placementText = (
  { other, reason }: Choice,
  { way, risk }: Way,
  previous?: Error,
): string | undefined => {
  const cause = previous?.message ?? reason;
  if (way === 'duckdb') return cause && describePlacement({ engine: 'duckdb', reason: cause });
  if (!risk) return undefined;

  return `is sent to ${other?.name} as written. It has ${risk}, which may give other rows than on DuckDB. To get DuckDB's rows, remove the model's dialect`;
};

/** Plans a model's ways, and calls `build` with each that is open, until one succeeds. Throws the last failure. */
export const followWays = async <T>(
  deps: ModelDeps,
  model: SqlModel,
  build: (run: RunModel, way: Way['way']) => Promise<T>,
): Promise<T> => {
  const choice = await chooseEngine(deps, model);
  const { other } = choice;
  let previous: TranslationFailure | undefined;

  for (const way of choice.ways) {
    if (!isOpen(way, previous?.kind)) continue;

    // Whether the engine accepts a fallback is asked only now, which saves a statement in every ordinary build.
    const isWrittenFallback = other && way.way === 'as-written' && way.after;
    if (isWrittenFallback && (await describeAsWritten(deps, model, other)).obstacle) continue;

    const placement = placementText(choice, way, previous);
    if (placement) deps.notice?.(engineChosenNotice({ label: model.label, placement }));

    try {
      return await build(runnerOf(deps, model, choice, way), other ? way.way : 'duckdb');
    } catch (error) {
      if (!(error instanceof TranslationFailure)) throw error;
      previous = error;
    }
  }
  throw previous;
};

/** Computes a model's rows in the first of its ways that succeeds. @throws ModelError */
export const runModel = (deps: ModelDeps, model: SqlModel, part?: Part): Promise<ModelResult> =>
  followWays(deps, model, (run) => run(part));

/**
 * Runs a query over a model's table, which it reads as `result`, on the cluster. Returns a SELECT of its rows, in order, for
 * the DuckDB session. Returns undefined if DuckDB must run the query itself.
 */
export const selectOnCluster = async (
  deps: ModelDeps,
  model: SqlModel,
  { sql, label, held }: { sql: string; label: string; held: AsyncDisposableStack },
): Promise<string | undefined> => {
  const other = deps.lake.cluster;
  if (!other || model.dialect === 'duckdb') return undefined;

  const input = {
    name: 'result',
    table: model.table,
    otherTables: [...model.reads, model.table],
    filter: () => [],
    select: (rows: string) => `SELECT * FROM ${rows}`,
  };
  const query = { ...model, sql, input, tests: [] };
  try {
    const position = { name: 'lastro position', type: 'long' } as const;
    const columns = [...(await describeOnDuckDb(deps, query)), position];
    const decimalRule = await decimalRuleOf(other, deps.signal).catch(failingOn(deps, other));
    const request = { engine: other.name, columns, decimalRule, isNumbered: true };
    const { translated, isUnchecked } = await translateModel(deps, query, request);
    if (!translated || isUnchecked) return undefined;

    const result = held.use(await runTranslated(deps, query, { other, columns, translated }));
    const order = quoteName(position.name);
    return `SELECT * EXCLUDE (${order}) FROM ${await result.local()} ORDER BY ${order}`;
  } catch (error) {
    if (error instanceof TranslationFailure)
      deps.notice?.(evaluatedOnDuckdbNotice({ label, cause: error.message }));
    else if (!(error instanceof ModelError || error instanceof QueryError)) throw error;
    return undefined;
  }
};

/**
 * Runs a model on DuckDB and on the cluster, and passes both results to `compare` as relations in the DuckDB session. A model
 * without a translation is sent as it is written, which shows whether it could be declared `portable`. Returns undefined
 * if the lake has no cluster or the model is tied to one engine.
 * @throws ModelError if either engine rejects the SQL
 */
export const onBothEngines = async <T>(
  deps: ModelDeps,
  model: SqlModel,
  compare: (relations: { duckdb: string; cluster: string; columns: readonly ModelColumn[] }) => Promise<T>,
): Promise<T | undefined> => {
  const other = deps.lake.cluster;
  if (!other || model.dialect === 'duckdb' || model.dialect === 'trino') return undefined;

  const { ways, reason, ...prepared } = await chooseEngine(deps, model);
  const isTranslated = ways.some(({ way }) => way === 'translated');
  const staysOnDuckDb = ways.every(({ way }) => way === 'duckdb');
  if (model.zone !== undefined && staysOnDuckDb && (await modelUsesZone(deps, model))) return undefined;

  await using local = await runOnDuckDb(deps, model, undefined).catch((error: unknown) => {
    if (!(error instanceof CacheLimitError)) throw error;
    throw new ModelError(model, 'the engines were not compared, because its sources exceed LAKE_CACHE');
  });
  const { columns } = local;
  const running = isTranslated
    ? runTranslated(deps, model, { ...prepared, other, columns })
    : runElsewhere(deps, model, { columns });
  await using remote = await running.catch((error: unknown) => {
    if (reason && error instanceof ModelError) {
      throw withRemark(error, 'This only rules out the dialect portable');
    }
    throw error instanceof TranslationFailure ? new ModelError(model, error.message) : error;
  });
  return await compare({ duckdb: await local.local(), cluster: await remote.local(), columns });
};
