import { allRows, quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import type { Policies } from '../../iceberg/policy-schema.ts';
import { planFiles, type ScanPlan } from '../../iceberg/scan/scan.ts';
import { loadTable } from '../../iceberg/tables.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { pseudonymPattern, pseudonymSuffix, pseudonymsOf } from '../../policies/pseudonyms.ts';
import { scanPlan } from '../../scan.ts';
import { inGroups } from '../../scan-groups.ts';
import { type ErasureDeps, isInEarlierSnapshots, pinsOf } from './erase-table.ts';
import { anyOf } from './mentions.ts';

/** Returns the areas whose pseudonyms these text columns have. */
const areasIn = async (deps: ErasureDeps, plan: ScanPlan, columns: readonly string[]): Promise<string[]> => {
  if (columns.length === 0) return [];

  const areas = columns.map(
    (column) => `regexp_extract(${quoteName(column)}, ${quoteText(pseudonymPattern)}, 1)`,
  );
  const found = new Set<string>();
  for (const files of inGroups(deps, plan.files)) {
    using rows = await scanPlan(deps, { ...plan, files });
    const sql = `SELECT DISTINCT unnest([${areas.join(', ')}]) AS area FROM ${rows.relation}`;
    for (const { area } of await allRows(deps.session.connection, sql)) if (area) found.add(String(area));
  }
  return [...found];
};

/**
 * Searches for a person's opaque ids and pseudonyms, in the text columns that are hidden or named as pseudonyms. They
 * occur in credit scores computed in batch, in query results that were saved or loaded, and in SQL models of those.
 */
export const findPersonIds = async (
  deps: ErasureDeps & { readonly policies: Policies },
  { name, policy, table: { metadata } }: GovernedTable,
  { cpf, personIds = [] }: { readonly cpf: string; readonly personIds?: readonly string[] },
): Promise<{ rows: number; pins: { ref: string; rows: number }[]; isInSnapshots: boolean }> => {
  const isSearched = (column: string): boolean =>
    policy.personal.get(column)?.shown === 'hidden' || column.includes(pseudonymSuffix);
  const columnsOf = ({ fields }: ScanPlan['schema']): string[] =>
    fields
      .filter((field) => field.type === 'string' && isSearched(field.name.toLowerCase()))
      .map((field) => field.name);
  const nothing = { rows: 0, pins: [], isInSnapshots: false };
  if (metadata.schemas.flatMap(columnsOf).length === 0) return nothing;

  const table = await loadTable(deps.lake, name);
  const plan = await planFiles(deps.lake, table);
  const areas = await areasIn(deps, plan, columnsOf(plan.schema));
  const ids = [...personIds, ...areas.flatMap((area) => pseudonymsOf(deps.policies, area, cpf))];
  if (ids.length === 0) return nothing;

  const condition = ({ schema }: ScanPlan): string =>
    anyOf(columnsOf(schema).map((column) => `${quoteName(column)} IN (${ids.map(quoteText)})`));
  const [rows = 0] = await countRows(deps, plan, [condition(plan)]);
  return {
    rows,
    pins: await pinsOf(deps, table, condition),
    isInSnapshots: rows === 0 && (await isInEarlierSnapshots(deps, table, condition)),
  };
};
