import { messageOf } from '../../shared/errors.ts';
import { alteredColumns } from '../cluster/altered-columns.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { findTable } from '../iceberg/tables.ts';
import { ModelError, type SqlModel, transformOwner } from '../model-registry/model.ts';
import { parseStatement } from '../query/duckdb-statement.ts';
import type { LakeEngine } from '../query/engine.ts';
import { isSqlError, modelSql, runOnCluster } from './on-cluster.ts';
import { describeOnDuckDb, runOnDuckDb } from './on-duckdb.ts';
import { findPitfall, otherEngine } from './pitfalls.ts';
import { engineSpecific } from './portability.ts';
import type { ModelColumn, ModelDeps, ModelResult, Part } from './result.ts';

/**
 * Runs a model on an engine that its dialect allows. A model without a dialect runs on DuckDB, unless its SQL
 * is known to be portable or DuckDB rejects it.
 * @throws ModelError
 */
export const runModel = async (
  deps: ModelDeps,
  model: SqlModel,
  part: Part | undefined,
): Promise<ModelResult> => {
  const { cluster } = deps.lake;
  // A model that reads a named `input` relation cannot use the SQL_ENGINE query engine, because that relation
  // cannot be passed to it.
  const queryEngine = model.input ? undefined : deps.queryEngine;
  const { dialect } = model;
  const engine = cluster?.engine ?? queryEngine;
  if (dialect === 'trino' && !engine) {
    throw new ModelError(model, "it is written in Trino's dialect; set TRANSFORM_ENGINE to trino or athena");
  }
  const hasZone = model.zone !== undefined;
  if (dialect === 'trino' && hasZone)
    throw new ModelError(
      model,
      `only DuckDB runs a model in a time zone; remove its zone, and write AT TIME ZONE '${model.zone}' in its SQL`,
    );
  if (hasZone && engine && dialect !== 'duckdb')
    deps.notice?.(`${model.label} runs on DuckDB: it has a time zone`);
  if (dialect === 'duckdb' || hasZone || !engine) return runOnDuckDb(deps, model, part);
  await cluster?.publish(model.reads);
  const columns =
    dialect === 'trino' ? undefined : await describeOnDuckDb(deps, model).catch(refusedByDuckDb);
  const isAthena = (cluster ?? (await queryEngine?.()))?.name === 'athena';
  const altered = isAthena && columns ? await alteredByAthena(deps, model, columns) : [];
  if (altered.length > 0) {
    deps.notice?.(`${model.label} runs on DuckDB: Athena may change the values of ${altered.join(', ')}`);
    return runOnDuckDb(deps, model, part);
  }
  const obstacle =
    dialect === undefined && columns ? await obstacleOf(deps, await engine(), model, columns) : undefined;
  if (obstacle !== undefined) {
    const command = model.owner === transformOwner ? 'transform' : 'pipeline';
    deps.notice?.(
      `${model.label} runs on DuckDB: ${obstacle}. Compare the engines with \`lastro ${command} plan\`, then declare its dialect; see docs/data/${command}s.md`,
    );
    return runOnDuckDb(deps, model, part);
  }
  return cluster
    ? runOnCluster(deps, cluster, model, { part, columns })
    : runOnDuckDb(deps, model, part, await queryEngine?.());
};

/** Returns the result and source columns whose values Athena may not preserve exactly. */
const alteredByAthena = async (
  { lake }: ModelDeps,
  { sql, reads, input }: SqlModel,
  columns: readonly ModelColumn[],
): Promise<string[]> => {
  const tables = await Promise.all(reads.map((name) => findTable(lake, name)));
  const text = sql.toLowerCase();
  const readsAll = input !== undefined || /(select|distinct|[,.])\s*\*/.test(text);
  const read = tables
    .flatMap((table) => (table ? currentSchema(table.metadata).fields : []))
    .filter(({ name }) => readsAll || text.includes(name.toLowerCase()));
  return [...new Set(alteredColumns('athena', [...columns, ...read]))];
};

const refusedByDuckDb = (error: unknown): undefined => {
  if (error instanceof ModelError) return undefined;
  throw error;
};

/** Returns why a model without a declared dialect cannot run on Trino or Athena, or undefined if it can. */
const obstacleOf = async (
  deps: ModelDeps,
  engine: Pick<LakeEngine, 'query'>,
  model: SqlModel,
  columns: readonly ModelColumn[],
): Promise<string | undefined> => {
  const { session, signal } = deps;
  try {
    const constructs = new Set<string>();
    for (const { sql } of [model, ...(model.tests ?? [])]) {
      const { tree } = await parseStatement(session.connection, sql);
      for (const each of engineSpecific(tree)) constructs.add(each);

      const name = (await otherEngine(deps, model)) ?? '';
      const pitfall = await findPitfall(deps, { tree, sources: model.reads, engine: name });
      if (pitfall) constructs.add(pitfall);
    }
    if (constructs.size > 0)
      return `${[...constructs].join(', ')} may give different values on another engine`;
    await Array.fromAsync(engine.query(`${modelSql(model, columns)} LIMIT 0`, { signal }));
    return undefined;
  } catch (error) {
    if (isSqlError(error)) return `the other engine does not accept it (${messageOf(error)})`;
    throw error;
  }
};

/**
 * Runs a model on DuckDB and on the Trino or Athena cluster, and passes both results to `compare` as
 * relations in the DuckDB session. Returns undefined if the lake has no cluster or the model's dialect is
 * tied to one engine.
 * @throws ModelError if either engine rejects the SQL
 */
export const onBothEngines = async <T>(
  deps: ModelDeps,
  model: SqlModel,
  compare: (relations: { duckdb: string; cluster: string; columns: readonly ModelColumn[] }) => Promise<T>,
): Promise<T | undefined> => {
  const { cluster } = deps.lake;
  if (!cluster || model.dialect === 'duckdb' || model.dialect === 'trino' || model.zone) return undefined;
  await cluster.publish(model.reads);
  await using local = await runOnDuckDb(deps, model, undefined);
  await using remote = await runOnCluster(deps, cluster, model, { part: undefined, columns: local.columns });
  return await compare({
    duckdb: await local.local(),
    cluster: await remote.local(),
    columns: local.columns,
  });
};
