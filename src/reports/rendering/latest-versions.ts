// Only an order's current version may meet a report's filters and its viewer's rights. The archive is read through those
// filters, so the version that outdates a row is often not among the rows that were read.
import {
  archivedAmong,
  listedOutdated,
  maxLookupKeys,
  outdatedKeysSql,
  planOrders,
  stageRepeatedVersions,
  stageVersions,
  versionColumnsSql,
  versionKeySql,
} from '../../archive/archive.ts';
import type { Table } from '../../lake/lake.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import type { SourceDeps } from './archive-source.ts';
import { conditionsSql, type Selection } from './conditions.ts';

type VersionsInput = {
  readonly table: Table | null;
  /** A FROM item with at least the selected archived rows. */
  readonly archived: string | null;
  /** A table with the orders in DynamoDB. Those of other areas have no area, and only what versions are compared by. */
  readonly current: string | undefined;
  readonly selections: readonly Selection[];
  readonly signal: AbortSignal;
};

const selectedIdsSql = (relation: string, { selections }: VersionsInput): string =>
  `SELECT ordem_id FROM ${relation} WHERE ${selections.map(conditionsSql).join(' OR ')}`;

const without = (relation: string, keys: string): string =>
  keys ? `(FROM ${relation} WHERE ${versionKeySql} NOT IN (${keys}))` : relation;

const plannerOf = (deps: SourceDeps, table: Table) => (orderIds: readonly string[]) =>
  planOrders(deps, table, orderIds);

/** Returns SQL for the keys of the selected rows that another archived row outdates, or '' if there is none. */
const outdatedKeys = async (deps: SourceDeps, input: VersionsInput): Promise<string> => {
  const { table, archived, signal } = input;
  if (!table || !archived) return '';

  const listed = listedOutdated(table);
  if (listed) return listed.map(quoteText).join(', ');

  const { connection } = deps.session;
  await connection.run(`CREATE OR REPLACE TEMP TABLE selected_orders AS ${selectedIdsSql(archived, input)}`);
  const found = await connection.runAndReadAll(`FROM selected_orders LIMIT ${maxLookupKeys + 1}`);
  const plan = await planOrders(deps, table, found.getRows().flat().map(String));

  const where = 'ordem_id IN (FROM selected_orders)';
  await stageRepeatedVersions(deps, plan, { where, planOrders: plannerOf(deps, table), signal });
  await connection.run(
    `CREATE OR REPLACE TEMP TABLE outdated_keys AS ${outdatedKeysSql('archived_versions')}`,
  );
  return 'FROM outdated_keys';
};

/** A query for the selected orders that are both in DynamoDB and in the archive. */
const sharedIdsSql = async (deps: SourceDeps, input: VersionsInput, current: string): Promise<string> => {
  const { archived } = input;
  const parts = archived
    ? [`FROM (${selectedIdsSql(archived, input)}) SEMI JOIN ${current} USING (ordem_id)`]
    : [];
  const selected = selectedIdsSql(`(FROM ${current} WHERE area_id IS NOT NULL)`, input);
  if (!deps.desk) return [selected, ...parts].join(' UNION ');

  const orderIds: string[] = [];
  for await (const rows of (await deps.session.connection.run(selected)).yieldRows()) {
    orderIds.push(...(await archivedAmong(deps.desk, rows.flat().map(String))));
  }
  const listed = `SELECT unnest(from_json(${quoteText(JSON.stringify(orderIds))}, '["VARCHAR"]')) AS ordem_id`;
  return [listed, ...parts].join(' UNION ');
};

/**
 * Compares the orders in DynamoDB with their archived versions, and returns SQL for the keys of the outdated rows of
 * each side. A copy of an archived version adds nothing, so it counts as outdated.
 */
const compareWithCurrent = async (
  deps: SourceDeps,
  input: VersionsInput & { table: Table; current: string },
) => {
  const { table, current, signal } = input;
  const idsSql = await sharedIdsSql(deps, input, current);
  await stageVersions(deps, { idsSql, planOrders: plannerOf(deps, table), signal });

  const copies = `SELECT ${versionKeySql} FROM archived_versions`;
  const versions = `(FROM archived_versions UNION ALL
    SELECT ${versionColumnsSql} FROM ${without(current, copies)} SEMI JOIN archived_versions USING (ordem_id))`;
  await deps.session.connection.run(
    `CREATE OR REPLACE TEMP TABLE compared_keys AS ${outdatedKeysSql(versions)};
     CREATE OR REPLACE TEMP TABLE copied_keys AS ${copies}`,
  );
  return { ofArchived: 'FROM compared_keys', ofCurrent: 'FROM compared_keys UNION ALL FROM copied_keys' };
};

/** Returns FROM items for the archived and the current orders, in which no selected row is outdated. */
export const withoutOutdated = async (deps: SourceDeps, input: VersionsInput): Promise<(string | null)[]> => {
  const { table, archived, current } = input;
  const latest = archived && without(archived, await outdatedKeys(deps, input));
  const whole = current ? `(FROM ${current} WHERE area_id IS NOT NULL)` : null;
  if (!table || !current || !whole) return [latest, whole];

  const { ofArchived, ofCurrent } = await compareWithCurrent(deps, { ...input, table, current });
  return [latest && without(latest, ofArchived), without(whole, ofCurrent)];
};
