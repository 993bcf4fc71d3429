/** Reads codes from a table's present and past rows. */

import { codeBucketSql } from '../../../platform/privacy/person-codes.ts';
import { ancestry } from '../../iceberg/metadata.ts';
import { planFiles, type ScanPlan } from '../../iceberg/scan/scan.ts';
import type { Lake, Table } from '../../iceberg/table.ts';
import { subjectValueSql } from '../erasure/matching.ts';
import { listSql } from '../erasure/mentions.ts';
import { parseTarget, type TypedColumn } from '../erasure/subjects.ts';
import { heldCopiesOf, isCopyTable, type LinkGraph } from './graph.ts';

/** Plans scans of a table's rows in the current snapshot and all its unexpired ancestors. Each file is read once. */
export const planAllVersions = async (lake: Lake, table: Table): Promise<ScanPlan[]> => {
  const current = await planFiles(lake, table);
  const seen = new Set<string>();
  const unseenIn = (plan: ScanPlan): ScanPlan => {
    const files = plan.files
      .filter(({ file }) => !seen.has(file.path))
      .map(({ file }) => ({ file, deletes: [] }));
    for (const { file } of files) seen.add(file.path);
    return { ...plan, files };
  };

  const plans = [unseenIn(current)];
  const line = ancestry(table.metadata, table.metadata['current-snapshot-id']);
  for (const [at, { 'snapshot-id': snapshotId }] of line.entries()) {
    const hasLostFiles = at > 0 && line[at - 1]?.summary['operation'] !== 'append';
    if (hasLostFiles) plans.push(unseenIn(await planFiles(lake, table, { snapshotId })));
  }
  return plans;
};

/** Plans a scan of the current rows of the table that has the column `target`. */
export const planPresent = async (lake: Lake, { tables }: LinkGraph, target: string): Promise<ScanPlan[]> => {
  const governed = tables.get(parseTarget(target).table);
  return governed ? [await planFiles(lake, governed.table)] : [];
};

/**
 * Plans scans of all current and past rows of the table that has the column `target`, including its history table and
 * its copies under legal holds.
 */
export const planPresentAndPast = async (
  lake: Lake,
  graph: LinkGraph,
  target: string,
): Promise<ScanPlan[]> => {
  const { table: name } = parseTarget(target);
  const history = graph.tables.get(`${name}_historico`);
  const tables = [
    graph.tables.get(name) ?? [],
    history && isCopyTable(history) ? history : [],
    heldCopiesOf(graph, name),
  ].flat();

  const plans: ScanPlan[] = [];
  for (const { table } of tables) plans.push(...(await planAllVersions(lake, table)));
  return plans;
};

/**
 * Returns SQL that reads the column `target`, such as `core.clientes.cod_cliente`, from its table as a normalised code.
 */
export const targetCodeSql = (target: string, fields: readonly TypedColumn[]): string =>
  subjectValueSql(parseTarget(target), fields);

/** Returns a query for the distinct values of the expression `value` whose hash bucket is in `buckets`, as `code`. */
export const candidateCodesSql = (relation: string, value: string, buckets: ReadonlySet<number>): string =>
  `SELECT __code AS code FROM (SELECT DISTINCT ${value} AS __code FROM ${relation})
   WHERE ${codeBucketSql('__code')} IN ${listSql(buckets, 'INTEGER')}`;
