import { allRows, type DuckSession, quoteName } from '../../platform/duckdb/session.ts';
import { areMostlyCpfs } from '../../shared/cpf-mentions.ts';
import { planFiles } from '../iceberg/scan/scan.ts';
import { type ScanDeps, scanPlan } from '../scan.ts';
import type { GovernedTable } from './decide.ts';
import { builtInTables } from './policies.ts';

const sampleRows = 200;

/** Returns the columns of a relation whose sampled values pass `matches`. By default, most must be valid CPFs. */
export const cpfColumns = async (
  { connection }: DuckSession,
  relation: string,
  columns: readonly { name: string; type: unknown }[],
  matches: (sample: readonly unknown[]) => boolean = areMostlyCpfs,
): Promise<string[]> => {
  const candidates = columns
    .filter(({ type }) => type === 'string' || type === 'long')
    .map(({ name }) => name);
  if (candidates.length === 0) return [];

  const list = candidates.map((name) => `${quoteName(name)}::VARCHAR AS ${quoteName(name)}`);
  const rows = await allRows(connection, `SELECT ${list.join(', ')} FROM ${relation} LIMIT ${sampleRows}`);
  return candidates.filter((name) => matches(rows.map((row) => row[name])));
};

/**
 * Returns a table's columns that look like CPFs. It samples the stored rows, so the
 * answer does not depend on which command, release or engine wrote them.
 */
export const storedCpfColumns = async (
  deps: ScanDeps & { readonly session: DuckSession },
  { name, table, policy }: GovernedTable,
): Promise<string[]> => {
  if (policy.isRaw || (await builtInTables()).has(name)) return [];

  const plan = await planFiles(deps.lake, table);
  const byAge = plan.files.toSorted((one, next) => one.file.sequenceNumber - next.file.sequenceNumber);

  const found = new Set<string>();
  for (const file of new Set([...byAge.slice(0, 1), ...byAge.slice(-1)])) {
    using rows = await scanPlan(deps, { ...plan, files: [file] });
    for (const column of await cpfColumns(deps.session, rows.relation, plan.schema.fields)) found.add(column);
  }
  return [...found];
};
