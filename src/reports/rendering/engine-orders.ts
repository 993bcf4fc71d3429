import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { archivedOrdersTable, deskKeySql } from '../../archive/archive.ts';
import {
  type Condition,
  columnNamed,
  currentSnapshot,
  duckType,
  type Field,
  type LakeEngine,
  type Literal,
  QueryError,
  type Schema,
  type Scratch,
  type Table,
} from '../../lake/lake.ts';
import { type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { retry } from '../../platform/retry.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { ClientCondition } from '../kinds/parameters.ts';
import type { Selection } from './conditions.ts';

/** A SQL condition with the values for its `?` placeholders, which are never spliced into the text. */
export type Clause = { readonly text: string; readonly parameters: readonly string[] };

/** How long to wait for an engine to see a newly committed snapshot. Glue is updated within a minute. */
const timeoutMs = 120_000;
const longestPauseMs = 2_000;

export type ArchivedOrders = {
  /** A FROM item with the columns of `ordens_arquivadas`; null if no order matches. */
  readonly relation: string | null;
  readonly files: readonly string[];
  /** The rows in those files. */
  readonly maxRows: number;
  readonly snapshotId: string | null;
};

/**
 * Selects the archived orders on a remote engine (Trino, Athena) and saves them to a local file of the DuckDB
 * session. The query pins the snapshot that Lastro's own catalog has, even if the engine's catalog lags, so a
 * newly archived order cannot be missed. The row count is verified with a separate query.
 *
 * Values are transferred as text and converted here, so nothing depends on how an engine encodes lists,
 * timestamps or long numbers, and the later steps (version selection, masking, formatting, counting) are the
 * same for all engines.
 * @throws QueryError or the engine client's error; Error if rows are missing
 */
export const stageEngineOrders = async (
  { engine, session, schema }: { engine: LakeEngine; session: DuckSession; schema: Schema },
  {
    table,
    selections,
    fields,
    scratch,
    signal,
  }: {
    table: Table;
    selections: readonly Selection[];
    /** Names of the order columns that the report needs; the others are returned as null. */
    fields: readonly string[];
    scratch?: Scratch | undefined;
    signal: AbortSignal;
  },
): Promise<ArchivedOrders> => {
  const snapshotId = currentSnapshot(table.metadata)?.['snapshot-id'] ?? null;
  if (snapshotId === null) return { relation: null, files: [], maxRows: 0, snapshotId };
  const clauses = selections.map((selection) => orderClause(schema, selection));
  const text = clauses.map((clause) => clause.text).join(' OR ');
  const parameters = clauses.flatMap((clause) => clause.parameters);
  const from = `${engineTable} FOR VERSION AS OF ${BigInt(snapshotId)} WHERE ${text}`;
  const options = { parameters, signal, scratch };
  const count = (): Promise<number> => countRows(engine, `SELECT count(*) AS n FROM ${from}`, options);
  const expectedRows = await retryUntilSnapshotKnown(count, snapshotId, signal);
  if (expectedRows === 0) return { relation: null, files: [], maxRows: 0, snapshotId };
  const chosen = schema.fields.filter((field) => fields.includes(field.name) || isSmall(field));
  const file = join(session.folder, `engine-orders-${randomUUID()}.parquet`);
  const { rows } = await engine.copyTo(
    `SELECT ${chosen.map((field) => `${asText(field)} AS ${quoteName(field.name)}`).join(', ')} FROM ${from}`,
    { file, format: 'parquet' },
    { ...options, expectedRows },
  );
  if (rows !== expectedRows)
    throw new Error(
      `the query engine counted ${plainCount(expectedRows, 'archived order')} but returned ${rows}`,
    );
  const columns = schema.fields.map((field) => {
    const value = chosen.includes(field) ? fromText(field) : `CAST(NULL AS ${duckType(field.type)})`;
    return `${value} AS ${quoteName(field.name)}`;
  });
  return {
    relation: `(SELECT ${columns.join(', ')} FROM read_parquet(${quoteText(file)}))`,
    files: [file],
    maxRows: rows,
    snapshotId,
  };
};

const engineTable = archivedOrdersTable.split('.').map(quoteName).join('.');

const countRows = async (
  engine: LakeEngine,
  sql: string,
  options: { parameters: readonly string[]; signal: AbortSignal; scratch?: Scratch },
): Promise<number> => {
  const rows = (await Array.fromAsync(engine.query(sql, options))).flatMap((batch) => batch.rows);
  const count = rows[0]?.[0];
  if (rows.length !== 1 || typeof count !== 'number')
    throw new Error(`expected one count from the engine, found ${plainCount(rows.length, 'row')}`);
  return count;
};

/**
 * Retries the query until the engine knows the snapshot. Both engines include an unknown snapshot's id in
 * their error message.
 */
const retryUntilSnapshotKnown = async <T>(
  query: () => Promise<T>,
  snapshotId: string,
  signal: AbortSignal,
): Promise<T> => {
  const until = performance.now() + timeoutMs;
  const isTransient = (error: unknown): boolean =>
    error instanceof QueryError && error.message.includes(snapshotId) && performance.now() <= until;
  const waitMs = (attempt: number): number => Math.min(50 * 2 ** attempt, longestPauseMs);

  return retry({ isTransient, waitMs, signal }, query);
};

/**
 * Whether a column is always fetched. JSON documents are most of an order's bytes; the other columns are
 * small, and conditions and version selection need them.
 */
const isSmall = ({ name }: Field): boolean => !/^(regras|metadados|notificacoes|logs_eventos)_/.test(name);

const asText = ({ name, type }: Field): string => {
  const column = quoteName(name);
  if (type === 'string') return column;
  if (type === 'timestamptz') return `CAST(${column} AT TIME ZONE 'UTC' AS varchar)`;
  return typeof type === 'string' ? `CAST(${column} AS varchar)` : `json_format(CAST(${column} AS JSON))`;
};

const fromText = ({ name, type }: Field): string => {
  const column = quoteName(name);
  if (type === 'string') return column;
  if (type === 'timestamptz') return `CAST(replace(${column}, ' UTC', '') || '+00' AS TIMESTAMPTZ)`;
  return typeof type === 'string'
    ? `CAST(${column} AS ${duckType(type)})`
    : `from_json(${column}, '["VARCHAR"]')`;
};

/**
 * Returns a report's conditions on orders, including the areas and customers that its requester may see, as
 * SQL that both Trino and Athena accept.
 */
const orderClause = (schema: Schema, { predicate, clients, deskKeys }: Selection): Clause => {
  const clauses = [
    ...predicate.map((condition) => conditionClause(schema, condition)),
    ...clients.map(clientClause),
    ...(deskKeys ? [{ text: `${deskKeySql} BETWEEN ? AND ?`, parameters: deskKeys }] : []),
  ];
  return {
    text: clauses.length === 0 ? '1 = 1' : clauses.map(({ text }) => `(${text})`).join(' AND '),
    parameters: clauses.flatMap(({ parameters }) => parameters),
  };
};

const conditionClause = (schema: Schema, condition: Condition): Clause => {
  const { name, type } = columnNamed(schema, condition.column);
  const literals: readonly Literal[] =
    'values' in condition ? condition.values : 'value' in condition ? [condition.value] : [];
  if (!literals.every((literal) => typeof literal === 'string'))
    throw new Error(`report conditions support only text columns, found ${name}`);
  const place = type === 'timestamptz' ? 'from_iso8601_timestamp(?)' : '?';
  const column = quoteName(name);
  switch (condition.op) {
    case 'in': {
      const text = literals.length === 0 ? '1 = 0' : `${column} IN (${literals.map(() => place).join(', ')})`;
      return { text, parameters: literals };
    }
    case '=':
    case '<':
    case '<=':
    case '>':
    case '>=':
      return { text: `${column} ${condition.op} ${place}`, parameters: literals };
    default:
      throw new Error(`unsupported comparison in a report: ${condition.op}`);
  }
};

const clientClause = ({ ids, requesterIds }: ClientCondition): Clause => {
  const each = [
    ...requesterIds.map(() => 'cliente_requisitante_id = ?'),
    // `contains` returns null instead of false if the list has a null element.
    ...ids.map(() => 'coalesce(contains(cliente_participante_id, ?), false)'),
  ];
  return { text: each.join(' OR ') || '1 = 0', parameters: [...requesterIds, ...ids] };
};
