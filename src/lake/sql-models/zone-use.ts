import { expectedError } from '../../platform/errors.ts';
import { type SqlModel, subquery } from '../model-registry/model.ts';
import { queryUsesZone } from '../query/zone-use.ts';
import { isDuckDbError } from './on-duckdb.ts';
import { showInputs, showListedTables, type ViewDeps } from './session-tables.ts';

/** Whether a model's rows, or the outcome of one of `tests`, depend on its time zone. It reads no rows. In doubt, they do. */
export const modelUsesZone = async (
  deps: ViewDeps,
  model: SqlModel,
  tests: SqlModel['tests'] = [],
): Promise<boolean> => {
  await using held = new AsyncDisposableStack();
  const options = { held, empty: true };

  try {
    const sql = await showInputs(deps, model, null, options);
    const queries = [`FROM ${subquery(sql)}`];
    for (const { reads = [], ...test } of tests) {
      const shown = await showListedTables(deps, { sql: test.sql, reads }, options);
      queries.push(`WITH result AS ${subquery(sql)} FROM ${subquery(shown)}`);
    }

    const answers = await Array.fromAsync(queries, (query) => queryUsesZone(deps.session.connection, query));
    return answers.some((answer) => answer !== false);
  } catch (error) {
    // The build reports it.
    if (expectedError(error) || isDuckDbError(error)) return true;
    throw error;
  }
};
