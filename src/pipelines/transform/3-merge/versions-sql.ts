import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import type { Absences } from '../2-select/absences.ts';
import { list } from '../workspace.ts';

/**
 * SQL that turns captures into row versions. Silver is a function of the set of captures: a key's versions
 * are its rows in the source's order, with equal consecutive rows merged. The incremental merge runs the same
 * SQL over the current version and the new rows, which is exact because `orderLines` keeps only rows that
 * follow the current version.
 */

/** Returns SQL for the distinct keys that occur in any of these relations. */
const keysIn = (key: readonly string[], relations: readonly (string | undefined)[]): string =>
  relations
    .flatMap((relation) => (relation ? [`SELECT DISTINCT ${list(key)} FROM ${relation} AS r`] : []))
    .join(' UNION ');

export const sameKey = (key: readonly string[], one: string, other: string): string =>
  key.map((column) => `${one}.${quoteName(column)} = ${other}.${quoteName(column)}`).join(' AND ');

/**
 * Returns a relation with the id (`_mark`) and time (`_seen_at`) of each instant at which missing keys count
 * as deleted. `instants` must not be empty.
 */
export const instantsSql = ({ instants }: Absences): string => {
  const rows = instants.map(
    ({ mark, at }) =>
      `(${quoteText(mark)}, CAST('${at.toISOString().replace('T', ' ').replace('Z', ' UTC')}' AS TIMESTAMP WITH TIME ZONE))`,
  );
  return `(SELECT * FROM (VALUES ${rows.join(', ')}) AS v (_mark, _seen_at))`;
};

export type VersionsInput = {
  /** The columns to copy to the result, including the key columns. */
  readonly columns: readonly string[];
  readonly key: readonly string[];
  /**
   * A relation of the new rows, with `columns`, `hash_linha`, `_deletes`, and the ordering columns `_since`
   * and `_order`.
   */
  readonly seen: string;
  /** A relation of silver's current rows that covers at least the new rows' keys, or undefined. */
  readonly current: string | undefined;
  /**
   * The instants (of full lists or truncates) at which keys missing from the source count as deleted. `table`
   * names a table of those instants (see `instantsSql`); if it is unset, they are inlined in the statement.
   */
  readonly absences: (Absences & { readonly table?: string }) | undefined;
  /**
   * If true, the result also has each row's hash (`hash_linha`), source response (`captura_id`) and position
   * in that response (`posicao`).
   */
  readonly provenance: boolean;
};

/**
 * Returns SQL, valid in DuckDB, Trino and Athena, for the row versions that a merge opens or closes. The
 * result has the given columns, `valido_desde`, `_stored` (already in silver), `valido_ate` (null if still
 * current) and `_removed` (closed because its key was deleted).
 */
export const versionsSql = ({ columns, key, seen, current, absences, provenance }: VersionsInput): string => {
  const carried = provenance ? [...columns, 'hash_linha', 'captura_id', 'posicao'] : columns;
  // `_mark` identifies a row's content: its hash, or '' if the key was deleted.
  const events = [
    `SELECT ${list(carried)}, CASE WHEN _deletes THEN '' ELSE hash_linha END AS _mark, _since AS _seen_at, _order, false AS _stored FROM ${seen} AS s`,
  ];
  if (current !== undefined)
    events.push(`SELECT ${list(carried)}, hash_linha, valido_desde, -1, true FROM ${current} AS c`);
  if (absences && absences.instants.length > 0) {
    const values = carried.map((column) => (key.includes(column) ? `k.${quoteName(column)}` : 'NULL'));
    events.push(
      `SELECT ${values.join(', ')}, '', i._seen_at, -1, false
       FROM (${keysIn(key, [seen, current])}) AS k CROSS JOIN ${absences.table ?? instantsSql(absences)} AS i
       WHERE NOT EXISTS (SELECT 1 FROM ${absences.present} p WHERE p._mark = i._mark AND ${sameKey(key, 'p', 'k')})`,
    );
  }
  const byKey = `OVER (PARTITION BY ${list(key)} ORDER BY _seen_at, _order)`;
  return `SELECT ${list(carried)}, valido_desde, _stored, valido_ate, _removed FROM (
      SELECT ${list(carried)}, _mark, _seen_at AS valido_desde, _stored, lead(_seen_at) ${byKey} AS valido_ate, lead(_mark = '') ${byKey} AS _removed
      FROM (SELECT e.*, lag(_mark) ${byKey} AS _previous FROM (${events.join(' UNION ALL ')}) AS e) AS marked
      WHERE _mark IS DISTINCT FROM _previous) AS versions
    WHERE _mark <> '' AND (NOT _stored OR valido_ate IS NOT NULL)`;
};

/** For each count that a run reports, the SQL condition that selects the row versions to count. */
export const countConditions = {
  added: 'NOT _stored',
  restated: 'valido_ate IS NOT NULL AND NOT _removed',
  removed: 'valido_ate IS NOT NULL AND _removed',
};

const storedList = (columns: readonly string[]): string =>
  `${list(columns)}, valido_desde, captura_id, posicao, hash_linha`;

/** Returns SQL for the row versions that a merge adds to the silver table: those that are still current. */
export const currentSql = (versions: string, columns: readonly string[]): string =>
  `SELECT ${storedList(columns)} FROM ${versions} AS v WHERE valido_ate IS NULL`;

/** The rows that a merge adds to the history. */
export const historySql = (versions: string, columns: readonly string[]): string =>
  `SELECT ${storedList(columns)}, valido_ate, CASE WHEN _removed THEN 'removida' ELSE 'atualizada' END AS motivo
   FROM ${versions} AS v WHERE valido_ate IS NOT NULL`;
