import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import type { Absences } from '../2-select/absences.ts';
import { list } from '../workspace.ts';

/**
 * The SQL by which captures become versions. Silver is a function of the set of captures: a key's versions are its
 * rows in the source's order, equal neighbours joined. The incremental merge is the same SQL over the current version
 * and the new rows, which is exact because `orderLines` leaves only rows that follow the current version.
 */

/** The keys that any of these relations has. */
const keysIn = (key: readonly string[], relations: readonly (string | undefined)[]): string =>
  relations
    .flatMap((relation) => (relation ? [`SELECT DISTINCT ${list(key)} FROM ${relation} AS r`] : []))
    .join(' UNION ');

export const sameKey = (key: readonly string[], one: string, other: string): string =>
  key.map((column) => `${one}.${quoteName(column)} = ${other}.${quoteName(column)}`).join(' AND ');

/** A relation of the `_mark` and `_seen_at` of each instant. There must be at least one. */
export const instantsSql = ({ instants }: Absences): string => {
  const rows = instants.map(
    ({ mark, at }) =>
      `(${quoteText(mark)}, CAST('${at.toISOString().replace('T', ' ').replace('Z', ' UTC')}' AS TIMESTAMP WITH TIME ZONE))`,
  );
  return `(SELECT * FROM (VALUES ${rows.join(', ')}) AS v (_mark, _seen_at))`;
};

export type VersionsInput = {
  /** The columns to carry through, the key among them. */
  readonly columns: readonly string[];
  readonly key: readonly string[];
  /** New rows: the columns, `hash_linha`, `_deletes`, and their place as `_since` and `_order`. */
  readonly seen: string;
  /** Silver's present rows of at least these keys, or undefined. */
  readonly current: string | undefined;
  /** `table` holds the rows of `instantsSql`. Without it, the statement lists them. */
  readonly absences: (Absences & { readonly table?: string }) | undefined;
  /** Also carry `hash_linha`, `captura_id` and `posicao`. */
  readonly provenance: boolean;
};

/**
 * The versions that begin or end, in SQL that DuckDB, Trino and Athena read alike: the columns, `valido_desde`, `_stored`
 * (silver has it already), `valido_ate` (null: it holds) and `_removed` (it ended because its key was gone).
 */
export const versionsSql = ({ columns, key, seen, current, absences, provenance }: VersionsInput): string => {
  const carried = provenance ? [...columns, 'hash_linha', 'captura_id', 'posicao'] : columns;
  // `_mark` is what a row says: its hash, or '' if the key is gone.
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

/** The counts that a run reports, as SQL conditions on its versions. */
export const countConditions = {
  added: 'NOT _stored',
  restated: 'valido_ate IS NOT NULL AND NOT _removed',
  removed: 'valido_ate IS NOT NULL AND _removed',
};

const storedList = (columns: readonly string[]): string =>
  `${list(columns)}, valido_desde, captura_id, posicao, hash_linha`;

/** The rows that a merge adds to the current table. */
export const currentSql = (versions: string, columns: readonly string[]): string =>
  `SELECT ${storedList(columns)} FROM ${versions} AS v WHERE valido_ate IS NULL`;

/** The rows that a merge adds to the history. */
export const historySql = (versions: string, columns: readonly string[]): string =>
  `SELECT ${storedList(columns)}, valido_ate, CASE WHEN _removed THEN 'removida' ELSE 'atualizada' END AS motivo
   FROM ${versions} AS v WHERE valido_ate IS NOT NULL`;
