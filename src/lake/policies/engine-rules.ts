import { ExpectedError } from '../../platform/errors.ts';
import type { TableName } from '../iceberg/catalog.ts';
import { formatTableName } from '../iceberg/catalog.ts';
import type { TableProperties } from '../iceberg/governance.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import type { Field, Schema } from '../iceberg/schema/schema.ts';
import { textLiteral } from '../query/trino-types.ts';
import { columnMaskSql, type RegexDialect } from './column-masks.ts';
import { missingColumnsMessage } from './policies.ts';
import { decideReaderPolicy } from './reader-policy.ts';
import { personalColumns, type TablePolicy } from './table-policy.ts';

/** A table with its columns as they are now. */
export type GovernedTable = {
  readonly name: TableName;
  readonly schema: Schema;
  readonly properties?: TableProperties;
  /** Sequence number of the table's oldest snapshot, which Trino and Athena can also read. */
  readonly sequence?: number | undefined;
  /**
   * The schemas of the table's snapshots. Trino uses their column names in time-travel queries (`FOR VERSION
   * AS OF`).
   */
  readonly snapshotSchemas?: readonly Schema[];
};

const withPolicies = (policies: Policies, tables: readonly GovernedTable[]) => {
  const known = new Map(
    tables.map(({ name, properties = {}, ...facts }) => [formatTableName(name), { ...facts, properties }]),
  );
  return tables.map(({ name, schema, snapshotSchemas = [] }) => {
    const policy = decideReaderPolicy(policies, formatTableName(name), known);
    return {
      name,
      schema,
      snapshotSchemas,
      policy,
      onlyAreas: typeof policy.readers === 'string' ? undefined : policy.readers.areas,
    };
  });
};

/**
 * User groups that the Trino rules refer to. Users who may read the rows of a bank department (area) are in
 * the group `area-<id>`.
 */
const groups = { administrators: 'lastro-admin', readers: 'lastro-lake', allAreas: 'areas-all' };

/**
 * Converts the policies to Trino file-based access control rules. Each table has an exact rule, and anything
 * else is denied: a pattern would also match `envelopes$partitions`, which exposes the bounds of personal
 * columns.
 * Source: https://trino.io/docs/current/security/file-system-access-control.html
 */
export const trinoRules = (policies: Policies, tables: readonly GovernedTable[], catalog: string) => ({
  catalogs: [
    { group: `${groups.administrators}|${groups.readers}`, catalog: exactly(catalog), allow: 'read-only' },
  ],
  tables: [
    { group: groups.administrators, catalog: exactly(catalog), privileges: ['SELECT'] },
    ...withPolicies(policies, tables).flatMap(({ name, schema, snapshotSchemas, policy, onlyAreas }) => {
      if (policy.readers === 'admin') return [];
      requirePersonalColumns(policies, name, schema);
      const { area } = policy;
      const filters = [
        ...(area === undefined ? [] : [areaFilter(area)]),
        ...(onlyAreas ? [memberFilter(onlyAreas)] : []),
      ];
      return {
        group: groups.readers,
        catalog: exactly(catalog),
        schema: exactly(name.namespace),
        table: exactly(name.name),
        privileges: ['SELECT'],
        ...(filters.length === 0 ? {} : { filter: filters.reduce((a, b) => `(${a}) AND (${b})`) }),
        columns: trinoMasks(policy, schema, snapshotSchemas),
      };
    }),
    { privileges: [] },
  ],
});

/** @throws ExpectedError if a rule for the table would leave a personal column unprotected */
const requirePersonalColumns = (policies: Policies, name: TableName, schema: Schema): void => {
  const missing = missingColumnsMessage(policies, formatTableName(name), schema);
  if (missing) throw new ExpectedError(missing);
};

/** Escapes a name, because Trino treats names in rules as regular expressions. */
const exactly = (name: string): string => name.replace(/[.$]/g, '\\$&');

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

const areaFilter = (column: string): string =>
  `contains(current_groups(), '${groups.allAreas}') OR contains(current_groups(), 'area-' || ${quoted(column)})`;

/**
 * Returns a row filter that hides all rows from users outside these bank departments (areas). A filter is
 * needed because a Trino rule can require only one group, which is already the group of all lake readers.
 */
const memberFilter = (areas: readonly string[]): string =>
  [groups.allAreas, ...areas.map((id) => `area-${id}`)]
    .map((group) => `contains(current_groups(), ${textLiteral(group)})`)
    .join(' OR ');

/**
 * Trino finds a mask by the column's name in the snapshot that is read, so the former names of protected columns, and
 * dropped columns, need masks too.
 */
const trinoMasks = (policy: TablePolicy, current: Schema, snapshotSchemas: readonly Schema[]) => {
  const masks = new Map<string, string>();
  // A file load widens a column by replacing it with a new column of the same name. The new column's
  // protection then applies to that name.
  const isReplaced = ({ id, name }: Field): boolean =>
    !current.fields.some((field) => field.id === id) && current.fields.some((field) => field.name === name);
  for (const schema of [current, ...snapshotSchemas]) {
    const personal = personalColumns(policy, schema, current);
    for (const field of schema.fields) {
      const shown = personal.get(field.name);
      if (!shown || isReplaced(field)) continue;
      const mask = trinoMask(policy, field, shown);
      masks.set(field.name, (masks.get(field.name) ?? mask) === mask ? mask : 'NULL');
    }
  }
  return [...masks].map(([name, mask]) => ({ name, mask }));
};

const trino: RegexDialect = {
  matches: (value, pattern) => `regexp_like(${value}, ${textLiteral(pattern)})`,
  replaced: (value, [pattern, stays]) =>
    `regexp_replace(${value}, ${textLiteral(pattern)}, ${textLiteral(stays)})`,
};

const trinoMask = (policy: TablePolicy, { name, type }: Field, shown: 'masked' | 'hidden'): string => {
  if (shown === 'masked' && type === 'string') return columnMaskSql(trino, policy, name, quoted(name));
  if (shown === 'masked' && typeof type !== 'string' && type.type === 'list' && type.element === 'string')
    return `transform(${quoted(name)}, x -> ${columnMaskSql(trino, policy, name, 'x')})`;
  return 'NULL';
};

/**
 * Converts the policies to AWS Lake Formation data cells filters, one for each table and bank department
 * (area), as input for `aws lakeformation create-data-cells-filter --cli-input-json`. Lake Formation cannot
 * mask, so personal columns are left out.
 * Source: https://docs.aws.amazon.com/lake-formation/latest/APIReference/API_CreateDataCellsFilter.html
 */
export const lakeFormationFilters = (
  policies: Policies,
  tables: readonly GovernedTable[],
  { account, areas }: { account: string; areas: readonly string[] },
) =>
  withPolicies(policies, tables).flatMap(({ name, schema, policy, onlyAreas }) => {
    if (policy.readers === 'admin') return [];
    requirePersonalColumns(policies, name, schema);
    const { area } = policy;
    const filter = (filterName: string, rows: object) => ({
      TableData: {
        TableCatalogId: account,
        DatabaseName: name.namespace,
        TableName: name.name,
        Name: filterName,
        RowFilter: rows,
        ColumnWildcard: { ExcludedColumnNames: [...personalColumns(policy, schema, schema).keys()] },
      },
    });
    const all = filter('lastro-all', { AllRowsWildcard: {} });
    if (area === undefined && !onlyAreas) return [all];
    const own = areas
      .filter((id) => onlyAreas?.includes(id) ?? true)
      .map((id) =>
        filter(
          `lastro-area-${id}`,
          area === undefined ? { AllRowsWildcard: {} } : { FilterExpression: `${area} = ${textLiteral(id)}` },
        ),
      );
    return [all, ...own];
  });
