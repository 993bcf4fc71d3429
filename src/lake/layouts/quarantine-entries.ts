import { allRows, type DuckSession, quoteText } from '../../platform/duckdb/session.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import type { Table } from '../iceberg/table.ts';
import { type ScanDeps, scan } from '../scan.ts';
import { readDismissals } from './quarantine-dismissals.ts';
import type { QuarantineKind } from './quarantine-kinds.ts';

/**
 * The quarantine of one table: `table` names the table that the input was meant for, and `stored` is the lake
 * table that holds the rejected input.
 */
export type Quarantine = { readonly kind: QuarantineKind; readonly table: string; readonly stored: Table };

/** A filter on quarantine entries. Each given field must match exactly. */
export type EntryFilter = Partial<Record<'id' | 'reason' | 'key' | 'run' | 'column', string>> & {
  /** Selects the dismissed entries instead of the others. */
  readonly dismissed?: boolean | undefined;
};

type EntryQuery = {
  /**
   * A SQL select list. It may use the names in `QuarantineKind.fields`, the boolean `replayed`, and `stored`, a struct
   * of all the quarantine table's columns.
   */
  readonly columns: string;
  readonly filter: EntryFilter;
  /** Also selects the entries that were replayed or dismissed. */
  readonly includesReplayed?: boolean | undefined;
  /** SQL to append, such as `ORDER BY e.position`. The entries have the alias `e`. */
  readonly rest?: string;
};

/** Queries the entries of a quarantine of any kind. It applies no access policy. */
export const selectQuarantined = async <Row>(
  deps: ScanDeps & { readonly pool: Db; readonly session: DuckSession },
  { kind, table, stored }: Quarantine,
  {
    columns,
    filter: { id, reason, key, run, column, dismissed = false },
    includesReplayed = false,
    rest = '',
  }: EntryQuery,
): Promise<Row[]> => {
  const replayedIds = (await kind.replayedIds?.(deps.pool, table)) ?? [];
  const dismissedIds = [...(await readDismissals(deps.pool, table)).keys()];
  const isAmong = (ids: readonly string[]): string =>
    `${kind.fields.id} IN (SELECT unnest([${ids.map(quoteText)}]::VARCHAR[]))`;

  const fields: Record<string, string> = {
    runId: 'NULL::VARCHAR',
    column: 'NULL::VARCHAR',
    faultAt: 'NULL::BIGINT',
    ...kind.fields,
    replayed: isAmong(replayedIds),
    dismissed: isAmong(dismissedIds),
    stored: 'struct_pack(*COLUMNS(*))',
  };
  const wanted = Object.entries({ id, reason, key, runId: run, column }).flatMap(([field, value]) =>
    value === undefined ? [] : [{ field, value }],
  );

  // A filter on a stored text column lets the scan skip files.
  const texts = currentSchema(stored.metadata).fields.filter(({ type }) => type === 'string');
  const filter = wanted.flatMap(({ field, value }) =>
    texts
      .filter(({ name }) => name === fields[field])
      .map(({ name }) => ({ column: name, op: '=' as const, value })),
  );
  using rows = await scan(deps, stored, { filter });

  const selected = Object.entries(fields).map(([name, sql]) => `${sql} AS "${name}"`);
  const conditions = [
    includesReplayed ? 'true' : `NOT e.replayed AND e.dismissed = ${dismissed}`,
    ...wanted.map(({ field, value }) => `e."${field}" = ${quoteText(value)}`),
  ];
  const sql = `SELECT ${columns} FROM (SELECT ${selected} FROM ${rows.relation}) e WHERE ${conditions.join(' AND ')} ${rest}`;
  return (await allRows(deps.session.connection, sql)) as Row[];
};
