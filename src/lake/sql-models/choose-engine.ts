/**
 * Decides where a model runs. One without a dialect means what it means on DuckDB, and takes the first way that is open:
 *
 * 1. Translated, on the cluster of TRANSFORM_ENGINE.
 * 2. As it is written, if it has only portable constructs. With a pitfall, it is translated even for SQL_ENGINE.
 * 3. On DuckDB.
 */
import { ExpectedError } from '../../platform/errors.ts';
import { messageOf } from '../../shared/errors.ts';
import { alteredColumns } from '../cluster/altered-columns.ts';
import { icebergTypeOfTrino } from '../cluster/trino-sql.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { findTable } from '../iceberg/tables.ts';
import { type Groups, ModelError, type SqlModel } from '../model-registry/model.ts';
import { parseStatement, visit } from '../query/duckdb-statement.ts';
import { isSqlError, modelSql } from './on-cluster.ts';
import { describeOnDuckDb } from './on-duckdb.ts';
import { findPitfall, otherEngine } from './pitfalls.ts';
import { engineSpecific } from './portability.ts';
import type { ModelColumn, ModelDeps } from './result.ts';
import { sourceTables } from './sources.ts';
import { translateModel } from './translate-model.ts';

export type Placement = {
  readonly engine: 'duckdb' | 'trino' | 'athena';
  /** Why the model stays on DuckDB, although another engine is configured. */
  readonly reason?: string | undefined;
};

export type Choice = Placement & {
  /** The types that the result is cast to. Absent if DuckDB rejects the SQL. */
  readonly columns?: readonly ModelColumn[] | undefined;
  /** Absent if the engine gets the SQL as it is written. */
  readonly translated?: SqlModel;
  /** Why DuckDB rejects the SQL. */
  readonly rejection?: ModelError;
};

const checkTrinoModel = (model: SqlModel, hasEngine: boolean): void => {
  if (!hasEngine)
    throw new ModelError(model, "it is written in Trino's dialect; set TRANSFORM_ENGINE to trino or athena");
  if (model.zone === undefined) return;

  throw new ModelError(
    model,
    `only DuckDB runs a model in a time zone; remove its zone, and write AT TIME ZONE '${model.zone}' in its SQL`,
  );
};

/** `groups` are the partitions that the build computes. @throws ModelError */
export const chooseEngine = async (deps: ModelDeps, model: SqlModel, groups?: Groups): Promise<Choice> => {
  const { dialect, zone } = model;
  const { cluster } = deps.lake;
  const engine = dialect === 'duckdb' ? undefined : await otherEngine(deps, model);
  if (dialect === 'trino') checkTrinoModel(model, engine !== undefined);
  if (!engine) return { engine: 'duckdb' };
  if (dialect === 'trino') return { engine };

  const stays = (reason: string): Choice => ({ engine: 'duckdb', reason });
  const columns = await describeOnDuckDb(deps, model).catch(refusedByDuckDb);
  if (columns instanceof ModelError) {
    return zone === undefined ? { engine, rejection: columns } : stays('it has a time zone');
  }

  const altered = engine === 'athena' ? await alteredByAthena(deps, model, columns) : [];
  if (altered.length > 0) return stays(`Athena may change the values of ${altered.join(', ')}`);
  if (dialect === 'portable' && zone === undefined) return { engine, columns };

  const request = { engine, columns, groups };
  const first = cluster && (await translateModel(deps, model, request));
  if (first && 'translated' in first) return { engine, columns, ...first };

  const written = await reviewAsWritten(deps, model);
  if ('obstacle' in written)
    return stays(first?.reason ?? `${written.obstacle}. Models are translated only for TRANSFORM_ENGINE`);
  if (!written.pitfall) return { engine, columns };

  const second = await translateModel(deps, model, { ...request, isEstablished: true });
  if ('reason' in second) return stays(second.reason);

  // With SQL_ENGINE alone, the table has the types that the engine gives for the SQL as it is written.
  const engineColumns = columns.map(({ name, type }, at) => ({
    name,
    type: icebergTypeOfTrino(written.types[at] ?? '') ?? type,
  }));
  return { engine, columns: cluster ? columns : engineColumns, ...second };
};

/** Says where a model would run, without running it. Undefined if DuckDB is the only engine, or a source is missing. */
export const placeModel = async (deps: ModelDeps, model: SqlModel): Promise<Placement | undefined> => {
  try {
    const reads = model.reads.filter((table) => !deps.previews?.has(table));
    if (!(await otherEngine(deps, model)) || !(await sourceTables(deps, { reads }))) return undefined;

    const { engine, reason } = await chooseEngine(deps, model);
    return { engine, reason };
  } catch (error) {
    // A run reports an invalid model or an unavailable engine.
    if (error instanceof ExpectedError) return undefined;
    throw error;
  }
};

export const describePlacement = ({ engine, reason }: Placement): string =>
  `runs on ${{ duckdb: 'DuckDB', trino: 'Trino', athena: 'Athena' }[engine]}${reason ? `: ${reason}` : ''}`;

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

const refusedByDuckDb = (error: unknown): ModelError => {
  if (error instanceof ModelError) return error;
  throw error;
};

/** Finds out whether the other engine can run a model and its tests without a translation, and with which result types. */
export const reviewAsWritten = async (
  deps: ModelDeps,
  model: SqlModel,
): Promise<{ obstacle: string } | { pitfall: string | undefined; types: string[] }> => {
  const { lake, session, signal } = deps;
  if (model.zone !== undefined) return { obstacle: 'it has a time zone' };

  try {
    const statements = await Array.fromAsync([model, ...(model.tests ?? [])], ({ sql }) =>
      parseStatement(session.connection, sql),
    );
    const tree = { statements: statements.map((each) => each.tree) };
    const constructs = new Set(engineSpecific(tree));
    visit(tree, (node) => {
      if (node.aggregate_handling === 'FORCE_AGGREGATES') constructs.add('GROUP BY ALL');
      if (node.qualify) constructs.add('QUALIFY');
    });
    if (constructs.size > 0)
      return { obstacle: `${[...constructs].join(', ')} may give different values on another engine` };

    await lake.cluster?.publish(model.reads);
    const client = await (lake.cluster?.engine ?? deps.queryEngine)?.();
    const [batch] = await Array.fromAsync(
      client?.query(`${modelSql(model, undefined)} LIMIT 0`, { signal }) ?? [],
    );
    const columns = batch?.columns ?? [];
    if (columns.some(({ name }) => /^_col\d+$/.test(name))) return { obstacle: 'a column has no name' };

    const sources = (await sourceTables(deps, model)) ?? [];
    const pitfall = await findPitfall(deps, {
      tree,
      sources,
      engine: (await otherEngine(deps, model)) ?? '',
    });
    return { pitfall, types: columns.map(({ type }) => type) };
  } catch (error) {
    if (isSqlError(error)) return { obstacle: `the other engine does not accept it (${messageOf(error)})` };
    throw error;
  }
};
