import { parseTableName } from '../../src/lake/iceberg/catalog.ts';
import { lakeFormationFilters } from '../../src/lake/policies/engine-rules.ts';
import { readPolicies } from '../../src/lake/policies/policies.ts';
import { ownPolicy } from '../../src/lake/policies/table-policy.ts';
import { deployment } from './deployment.ts';

/** A data cells filter of Lake Formation. */
export type Filter = ReturnType<typeof lakeFormationFilters>[number]['TableData'];

/**
 * Returns the Lake Formation filters for `laterTables` and for the tables that exist once the first order is
 * placed. Lake Formation rejects a filter on a missing table. Each bank department (area) is granted the
 * filters for its own rows, and those of the tables that belong to no department.
 * @throws Error if the built-in policies do not name one of the tables
 */
export const declaredFilters = async ({
  account,
  areas,
  laterTables,
}: {
  account: string;
  areas: readonly string[];
  laterTables: readonly string[];
}): Promise<{ filters: Filter[]; grantedTo: (area: string) => Filter[] }> => {
  const policies = await readPolicies();
  const tables = [...new Set([...deployment.first_order_tables, ...laterTables])].map((name) => {
    const policy = name.includes('*') ? undefined : policies.tables[name];
    if (!policy)
      throw new Error(`Cannot share ${name}: src/lake/policies/policies.json has no table of that name.`);
    // Describe each table by its personal-data columns only. A Lake Formation filter lists the columns that
    // it excludes, so it needs no others.
    const fields = Object.keys(policy.personal).map((column, id) => ({
      id,
      name: column,
      type: 'string' as const,
      required: false,
    }));
    return { name: parseTableName(name), schema: { type: 'struct' as const, 'schema-id': 0, fields } };
  });
  const filters = lakeFormationFilters(policies, tables, { account, areas }).map(
    ({ TableData }) => TableData,
  );
  const isForEveryone = ({ DatabaseName, TableName }: Filter): boolean => {
    const { area, readers } = ownPolicy(policies, `${DatabaseName}.${TableName}`);
    return area === undefined && readers === 'lake';
  };
  return {
    filters,
    grantedTo: (area) => filters.filter((each) => each.Name === `lastro-area-${area}` || isForEveryone(each)),
  };
};
