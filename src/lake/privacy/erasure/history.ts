import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { defaultSortOrder } from '../../iceberg/metadata.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import type { Table } from '../../iceberg/table.ts';
import { filesWith, queryInGroups } from '../../maintenance/matching-files.ts';
import type { ErasureDeps } from './erase-table.ts';
import type { RowRule } from './rules.ts';

/**
 * Returns a SQL condition that matches, in a silver table's history, the earlier versions of the rows that
 * `rule` erases. An earlier version lacks a date that was set later, such as a contract's end, so the current
 * row decides its retention. Versions are matched by the silver table's key, which is also its sort order.
 */
export const erasedVersionsSql = async (deps: ErasureDeps, table: Table, rule: RowRule): Promise<string> => {
  const plan = await planFiles(deps.lake, table);
  const ids = defaultSortOrder(table.metadata).fields.map((field) => field['source-id']);
  const columns = plan.schema.fields.filter(({ id }) => ids.includes(id));
  const files = columns.length === 0 ? [] : await filesWith(deps, plan, rule.erasable);
  if (files.length === 0) return 'false';
  const key = `to_json([${columns.map(({ name }) => `${quoteName(name)}::VARCHAR`).join(', ')}])::VARCHAR`;
  const found = await queryInGroups(
    deps,
    { ...plan, files },
    (rows) => `SELECT ${key} AS key FROM ${rows} WHERE ${rule.erasable}`,
  );
  return found.length === 0 ? 'false' : `(${key} IN (${found.map((row) => quoteText(String(row['key'])))}))`;
};
