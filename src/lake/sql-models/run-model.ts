/** Runs a model on the engine chosen for it, and turns to another way if its translation fails there. */
import { quoteName } from '../../platform/duckdb/session.ts';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { CacheLimitError } from '../cache/whole-files.ts';
import { ModelError, type SqlModel } from '../model-registry/model.ts';
import { parseStatement } from '../query/duckdb-statement.ts';
import { QueryError } from '../query/engine.ts';
import { type Choice, chooseEngine, describePlacement, reviewAsWritten } from './choose-engine.ts';
import { modelSql, runOnCluster } from './on-cluster.ts';
import { describeOnDuckDb, runOnDuckDb } from './on-duckdb.ts';
import { hasDecimalLiteral } from './pitfalls.ts';
import type { ModelColumn, ModelDeps, ModelResult, Part } from './result.ts';
import { translateModel } from './translate-model.ts';
import { firedGuard } from './translation/constructs/value.ts';

/** The other engine failed on a translated model, at any step of its build. */
class TranslationFailure extends QueryError {
  readonly isGuard: boolean;

  constructor(engine: string, cause: unknown) {
    const text = messageOf(cause).replace(/^.*?: its model failed on \w+: /, '');
    const guard = firedGuard(text);
    // An engine's message may quote a value.
    super(guard ?? `${engine} failed (${maskText(text.replace(/'.*'/s, '…')).slice(0, 300)})`, {
      fault: 'engine',
    });
    this.isGuard = guard !== undefined;
  }
}

const runElsewhere = async (
  deps: ModelDeps,
  model: SqlModel,
  { columns, translated }: Choice,
  part: Part | undefined,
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
    part: translated && model.input ? undefined : part,
    columns,
  });
  return { ...result, tests: sent.tests };
};

const runChoice = async (
  deps: ModelDeps,
  model: SqlModel,
  choice: Choice,
  part?: Part,
): Promise<ModelResult> => {
  if (!choice.translated) return runElsewhere(deps, model, choice, part);

  const failed = (cause: unknown): never => {
    deps.signal?.throwIfAborted();
    throw new TranslationFailure(choice.engine, cause);
  };
  const result = await runElsewhere(deps, model, choice, part).catch(failed);
  return {
    ...result,
    rows: (sql, reads) => result.rows(sql, reads).catch(failed),
    previous: (table) => result.previous(table).catch(failed),
    write: (table, only) => result.write(table, only).catch(failed),
  };
};

/** Runs a model. @throws ModelError, or a QueryError that `withFallback` handles if its translation fails */
export const runModel = async (
  deps: ModelDeps,
  model: SqlModel,
  part: Part | undefined,
): Promise<ModelResult> => {
  const choice = await chooseEngine(deps, model, part?.groups);
  if (choice.reason) deps.notice?.(`${model.label} ${describePlacement(choice)}`);
  if (choice.engine === 'duckdb') return runOnDuckDb(deps, model, part);

  const isVouchedFor =
    choice.engine === 'athena' && model.dialect === 'portable' && choice.columns && !choice.translated;
  if (
    isVouchedFor &&
    hasDecimalLiteral((await parseStatement(deps.session.connection, model.sql, { localFiles: true })).tree)
  ) {
    deps.notice?.(
      `${model.label}: Athena reads a literal such as 1.15 as a double; cast it to DECIMAL, or remove the model's dialect`,
    );
  }

  const result = await runChoice(deps, model, choice, part).catch((error: unknown) => {
    // A typing error in DuckDB's SQL leaves it untranslated, so the other engine may blame a part that is right.
    if (choice.rejection && error instanceof ModelError) {
      const reason = choice.rejection.message
        .replace(`${model.label}: `, '')
        .replace(/^its model failed: /, '');
      error.message += `. It was not translated, because DuckDB rejects it too: ${reason}`;
    }
    throw error;
  });
  if (choice.rejection && model.dialect === undefined) {
    deps.notice?.(
      `${model.label} ran untranslated, since only ${choice.engine} accepts it, so 7 / 2 is 3; declare the dialect trino to confirm`,
    );
  }
  return result;
};

type Build<T> = (model: SqlModel) => Promise<T>;

/**
 * Builds a model that only a pitfall kept on DuckDB, and whose sources exceed the cache, on the other engine as it is
 * written. Its rows are right unless the data meets the pitfall. Rethrows any other error.
 */
const buildDespitePitfall = async <T>(
  deps: ModelDeps,
  model: SqlModel,
  build: Build<T>,
  error: unknown,
): Promise<T> => {
  if (!(error instanceof CacheLimitError) || model.dialect !== undefined) throw error;

  const portable: SqlModel = { ...model, dialect: 'portable' };
  const { engine } = await chooseEngine(deps, portable);
  if (engine === 'duckdb') throw error;

  const written = await reviewAsWritten(deps, model);
  if ('obstacle' in written || !written.pitfall) throw error;

  deps.notice?.(
    `${model.label} runs untranslated on ${engine} instead, because its sources exceed LAKE_CACHE. It has ${written.pitfall}, which may give other rows than on DuckDB. To build it there, run \`lastro extension install\``,
  );
  return build(portable);
};

/**
 * Calls `build`, and again if the model's translation fails. A portable model is then sent as it is written, because its
 * sources may be too large for this machine. Any other is built on DuckDB.
 */
export const withFallback = async <T>(deps: ModelDeps, model: SqlModel, build: Build<T>): Promise<T> => {
  const asLastResort = (error: unknown): Promise<T> => buildDespitePitfall(deps, model, build, error);

  try {
    return await build(model);
  } catch (error) {
    if (!(error instanceof TranslationFailure)) return asLastResort(error);

    const written = error.isGuard ? undefined : await reviewAsWritten(deps, model);
    const isPortable = written && 'pitfall' in written && !written.pitfall;
    if (isPortable) return build({ ...model, dialect: 'portable' });

    deps.notice?.(`${model.label} ${describePlacement({ engine: 'duckdb', reason: error.message })}`);
    const local = build({ ...model, dialect: 'duckdb' });

    // A guard proves that the engines differ on this data.
    return error.isGuard ? local : local.catch(asLastResort);
  }
};

/**
 * Runs a query over a model's table, which it reads as `result`, on the cluster. Returns a SELECT of its rows, in order, for
 * the DuckDB session. Returns undefined if DuckDB must run the query itself.
 */
export const selectOnCluster = async (
  deps: ModelDeps,
  model: SqlModel,
  { sql, label, held }: { sql: string; label: string; held: AsyncDisposableStack },
): Promise<string | undefined> => {
  const engine = deps.lake.cluster?.name;
  if (!engine || deps.previews || model.dialect === 'duckdb') return undefined;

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
    const translation = await translateModel(deps, query, { engine, columns, isNumbered: true });
    if ('reason' in translation) return undefined;

    const result = held.use(await runChoice(deps, query, { engine, columns, ...translation }));
    const order = quoteName(position.name);
    return `SELECT * EXCLUDE (${order}) FROM ${await result.local()} ORDER BY ${order}`;
  } catch (error) {
    if (error instanceof TranslationFailure)
      deps.notice?.(`${label} is evaluated on DuckDB: ${error.message}`);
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
  const engine = deps.lake.cluster?.name;
  if (!engine || model.dialect === 'duckdb' || model.dialect === 'trino') return undefined;

  const { translated, reason } = await chooseEngine(deps, model);
  if (model.zone !== undefined && !translated) return undefined;

  await using local = await runOnDuckDb(deps, model, undefined).catch((error: unknown) => {
    if (!(error instanceof CacheLimitError)) throw error;
    throw new ModelError(model, 'the engines were not compared, because its sources exceed LAKE_CACHE');
  });
  const { columns } = local;
  await using remote = await runChoice(deps, model, { engine, columns, translated }).catch(
    (error: unknown) => {
      if (reason && error instanceof ModelError)
        error.message += '. This only rules out the dialect portable';
      throw error instanceof TranslationFailure ? new ModelError(model, error.message) : error;
    },
  );
  return await compare({ duckdb: await local.local(), cluster: await remote.local(), columns });
};
