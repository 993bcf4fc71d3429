/** Decides what a SQL model may send out of the lake, where no mask applies: to Kafka, or in an alert's message. */

import type { Policies } from '../iceberg/policy-schema.ts';
import type { Schema } from '../iceberg/schema/schema.ts';
import { findTable } from '../iceberg/tables.ts';
import { lineageProperty } from '../lineage/lineage.ts';
import { modelLineage } from '../lineage/model-lineage.ts';
import { registeredModels } from '../model-registry/staleness.ts';
import { factsFinder, loadPolicy, policyOfTable } from '../policies/decide.ts';
import { readPolicies } from '../policies/policies.ts';
import { hasMasks, restrictsRows } from '../policies/table-policy.ts';
import type { ModelDeps } from './result.ts';

export const policiesOf = async ({ lake, pool }: Pick<ModelDeps, 'lake' | 'pool'>): Promise<Policies> => ({
  ...(await (lake.erasures?.policies() ?? readPolicies())),
  modelSources: new Map((await registeredModels(pool)).map(({ table, reads }) => [table, reads])),
});

/** Returns the first of these tables that has a mask or a row filter, of its own or inherited. */
export const firstProtected = async (
  deps: Pick<ModelDeps, 'lake' | 'pool'>,
  tables: readonly string[],
): Promise<string | undefined> => {
  const policies = await policiesOf(deps);
  for (const name of tables) {
    const table = await findTable(deps.lake, name);
    const policy = table && (await policyOfTable(deps.lake, policies, table));
    if (policy && (hasMasks(policy) || restrictsRows(policy))) {
      return name;
    }
  }
  return undefined;
};

/**
 * Returns the columns of a query that neither copy a personal column nor are computed from one. If the query cannot
 * be traced, it returns none.
 */
export const impersonalColumns = async (
  deps: ModelDeps,
  sql: string,
  columns: readonly string[],
): Promise<string[]> => {
  const { lake, session } = deps;
  const lineage = await modelLineage(
    { lake, connection: session.connection },
    { sql },
    { columns, sources: [] },
  );
  if (lineage.unknown !== undefined) return [];

  // Describe the query's result as a table, so that `loadPolicy` works out which of its columns inherit personal data
  // from the source tables.
  const schema: Schema = {
    type: 'struct',
    'schema-id': 0,
    fields: columns.map((name, id) => ({ id, name, type: 'string', required: false })),
  };
  const facts = { schema, properties: { [lineageProperty]: JSON.stringify([lineage]) } };
  const { personal } = await loadPolicy(
    await policiesOf(deps),
    ['(query)', facts],
    factsFinder(lake, 'current'),
  );

  return columns.filter((name) => !personal.has(name.toLowerCase()));
};
