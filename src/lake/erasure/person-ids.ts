import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { planFiles, type ScanPlan } from '../iceberg/scan/scan.ts';
import { loadTable } from '../iceberg/tables.ts';
import type { GovernedTable } from '../policies/decide.ts';
import { type ErasureDeps, isInEarlierSnapshots, pinsOf } from './erase-table.ts';
import { anyOf, countRows } from './mentions.ts';

/**
 * Searches for a person's pseudonymous ids in the text columns that a table's access policy hides. Such ids
 * occur in tables of credit scores computed in batch, and in SQL models built from them.
 */
export const findPersonIds = async (
  deps: ErasureDeps,
  { name, policy }: GovernedTable,
  personIds: readonly string[],
): Promise<{ rows: number; pins: { ref: string; rows: number }[]; isInSnapshots: boolean }> => {
  const hidden = [...policy.personal].flatMap(([column, { shown }]) => (shown === 'hidden' ? [column] : []));
  if (hidden.length === 0 || personIds.length === 0) return { rows: 0, pins: [], isInSnapshots: false };
  const condition = ({ schema }: ScanPlan): string =>
    anyOf(
      schema.fields
        .filter((field) => field.type === 'string' && hidden.includes(field.name.toLowerCase()))
        .map((field) => `${quoteName(field.name)} IN (${personIds.map(quoteText)})`),
    );
  const table = await loadTable(deps.lake, name);
  const plan = await planFiles(deps.lake, table);
  const [rows = 0] = await countRows(deps, plan, [condition(plan)]);
  return {
    rows,
    pins: await pinsOf(deps, table, condition),
    isInSnapshots: rows === 0 && (await isInEarlierSnapshots(deps, table, condition)),
  };
};
