/** Finds out what speaks against sending a model and its tests to the other engine without a translation. */
import { messageOf } from '../../shared/errors.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { parseStatement } from '../query/duckdb-statement.ts';
import { visit } from '../query/parse-tree/node.ts';
import { isSqlError, modelSql } from './on-cluster.ts';
import type { OtherEngine } from './other-engine.ts';
import { findPitfall } from './pitfalls.ts';
import { engineSpecific } from './portability.ts';
import type { ModelColumn, ModelDeps } from './result.ts';
import { sourceTables } from './sources.ts';
import { modelTables } from './translate-model.ts';
import { findHazards, type Hazard } from './translation/hazards.ts';
import type { Objections } from './ways.ts';

const notAccepted = (error: unknown): { obstacle: string } => {
  if (!isSqlError(error)) throw error;
  return { obstacle: `the other engine does not accept it (${messageOf(error)})` };
};

/** Reads only the SQL and the tables' schemas. */
export const reviewAsWritten = async (
  deps: Pick<ModelDeps, 'lake' | 'session'>,
  model: SqlModel,
  engine: OtherEngine['name'],
): Promise<Omit<Objections, 'hazard'>> => {
  try {
    const statements = await Array.fromAsync([model, ...(model.tests ?? [])], ({ sql }) =>
      parseStatement(deps.session.connection, sql),
    );
    const tree = { statements: statements.map((each) => each.tree) };
    const constructs = new Set(engineSpecific(tree));
    visit(tree, (node) => {
      if (node.aggregate_handling === 'FORCE_AGGREGATES') constructs.add('GROUP BY ALL');
      if (node.qualify) constructs.add('QUALIFY');
    });
    if (constructs.size > 0) {
      return { obstacle: `${[...constructs].join(', ')} may give different values on another engine` };
    }

    const sources = (await sourceTables(deps, model)) ?? [];
    return { pitfall: await findPitfall(deps, { tree, sources, engine }) };
  } catch (error) {
    return notAccepted(error);
  }
};

export const modelHazards = async (
  deps: ModelDeps,
  model: SqlModel,
  columns: readonly ModelColumn[],
): Promise<Hazard[]> => {
  const { connection } = deps.session;
  const { findTable, findTested } = modelTables(deps, model, { columns });

  const own = await findHazards(model.sql, { connection, findTable });
  const tested = await Array.fromAsync(model.tests ?? [], ({ sql }) =>
    findHazards(sql, { connection, findTable: findTested }),
  );
  return [own, ...tested].flatMap((hazards) => [...hazards]);
};

/** Asks the engine for the result's types, or why it refuses the SQL. @throws QueryError if the engine is unavailable */
export const describeAsWritten = async (
  { lake, signal }: ModelDeps,
  model: SqlModel,
  { engine }: OtherEngine,
): Promise<{ obstacle?: string; types?: readonly string[] }> => {
  try {
    await lake.cluster?.publish(model.reads);
    const [batch] = await Array.fromAsync(
      (await engine()).query(`${modelSql(model, undefined)} LIMIT 0`, { signal }),
    );
    const columns = batch?.columns ?? [];

    const hasUnnamed = columns.some(({ name }) => /^_col\d+$/.test(name));
    return hasUnnamed ? { obstacle: 'a column has no name' } : { types: columns.map(({ type }) => type) };
  } catch (error) {
    return notAccepted(error);
  }
};
