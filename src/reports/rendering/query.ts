import { randomBytes } from 'node:crypto';
import type { DuckDBConnection } from '@duckdb/node-api';
import { type IdKinds, isCurrentSql } from '../../archive/archive.ts';
import { openMasking, suspectSql } from '../../platform/duckdb/mask-sql.ts';
import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { OutputColumn } from '../../platform/io/writers/report-file.ts';
import type { ReportRequest, ReportViewer } from '../contract.ts';
import type { Each, KindColumn, ReportKind } from '../kinds/kind.ts';
import { listFilterSql } from '../kinds/list-filter.ts';
import { derivedFields, statusFields } from '../kinds/outcome.ts';
import type { OrderConditions } from './conditions.ts';
import { preparedJson, registerExactJson, unmarkedJson, unmarkedText } from './exact-json.ts';
import { type FlatColumn, flatColumns, flatSql } from './flatten.ts';
import { orderSchema } from './order-schema.ts';
import { hasShortIdSql, paddedSql, registerShortCpfs, withoutShortCpfsSql } from './short-ids.ts';

type RowsInput = {
  readonly kind: ReportKind;
  readonly request: ReportRequest;
  readonly viewer: ReportViewer;
  readonly conditions: OrderConditions;
  readonly idKinds: IdKinds;
  /** A SQL FROM item with the report's orders, of which some may be repeated; see `openOrderSource`. */
  readonly relation: string;
};

/**
 * Creates the view `report_rows`, with personal data masked as required, and computes how many rows it should
 * have.
 * That count is a separate query over the matching orders and the lengths of their lists (events,
 * participants, rules), whereas the view unnests those lists. The number of rows written is later checked
 * against the count.
 */
export const makeRows = async (connection: DuckDBConnection, input: RowsInput) => {
  const { kind, request, viewer, conditions, idKinds } = input;
  const each = eachOf(kind, request);
  // A report that filters by an id in the archive's lookup index matches few orders, so they are read once
  // into a temporary table, with only the columns that the report kind uses. The columns that tell an order's
  // versions apart (a third of that size) are added only if an order has several versions. For other reports
  // a table would be costly, so a view reads the orders twice: to count them and to write the file.
  const isLittle = conditions.keys.length > 0;
  const named = namedFields(kind, request);
  const read = async (fields: readonly string[]): Promise<void> => {
    await connection.run(
      `CREATE OR REPLACE TEMP ${isLittle ? 'TABLE' : 'VIEW'} orders AS SELECT ${fields.join(', ')} FROM ${input.relation}`,
    );
  };
  await read(named);
  const masked = !viewer.unmasked;
  const mayShowIds = masked && showsIds(kind, named);
  const { chosen, expectedRows, hasShortIds } = await chooseOrders(connection, {
    hasShortId: mayShowIds ? hasShortIdSql(idKinds, { inJson: named.some(isJson) }) : 'false',
    rowsWhere: rowsWhere(kind, each),
    wanted: wantedSql(conditions.status, request),
    addVersions: () => read(neededFields(kind, request)),
  });

  // The prefix that marks numbers turned into strings is made of letters, so that masking cannot mistake part
  // of it for a number.
  const marker = `${[...randomBytes(20)].map((byte) => String.fromCharCode(97 + (byte % 26))).join('')}:`;
  registerExactJson(connection, { masked, marker });
  if (hasShortIds) registerShortCpfs(connection);

  const prepared = named.map((name) =>
    isJson(name)
      ? `${preparedJson(name, masked, isLittle && !kind.isTotals ? expectedRows : undefined)} AS ${name}`
      : name,
  );
  const withoutShortCpfs = hasShortIds
    ? named.filter(isJson).map((name) => `${withoutShortCpfsSql(name, idKinds)} AS ${name}`)
    : [];
  const parts = `(SELECT *${each ? `, unnest(${each.list}) AS e` : ''} FROM (SELECT ${prepared.join(', ')} FROM ${replaced(chosen, withoutShortCpfs)}) o) o`;
  const columns = await outputColumns(connection, parts, kind.columns, request.options.json === 'flat');
  const keys = kind.isTotals ? columns.flatMap(({ from }, at) => (from.isKey ? [at + 1] : [])) : [];
  const values = `SELECT ${columns.map(({ column, sql }) => `${sql} AS ${quoteName(column.name)}`).join(', ')} FROM ${parts}${keys.length > 0 ? ` GROUP BY ${keys.join(', ')}` : ''}`;
  const padded = columns.flatMap(({ column, from }) => {
    const sql = hasShortIds && paddedSql(quoteName(column.name), from, idKinds);
    return sql ? [`${sql} AS ${quoteName(column.name)}`] : [];
  });

  const mask = masked ? openMasking(connection, expectedRows) : undefined;

  // Build the report's rows as a single view rather than a chain of views, because DuckDB would replan all
  // earlier views for each new one.
  await connection.run(
    `CREATE TEMP VIEW report_rows AS SELECT ${columns.map((each) => `${finished(each, mask, marker)} AS ${quoteName(each.column.name)}`).join(', ')} FROM (SELECT *, ${suspectRow(columns)} AS ${suspect} FROM ${replaced(`(${values})`, padded)})`,
  );
  const order = kind.isTotals
    ? kind.columns.flatMap(({ name, isKey }) => (isKey ? [name] : []))
    : ['data_criacao', 'ordem_id', 'posicao', 'evento_n'];
  return {
    columns: columns.map(({ column }) => column),
    expectedRows,
    /** Columns to sort the rows by, if the file is sorted. */
    order: order.filter((name) => columns.some(({ column }) => column.name === name)),
  };
};

/** Returns a FROM item with other values, given as `SQL AS name`, in some columns. */
const replaced = (relation: string, columns: readonly string[]): string =>
  columns.length === 0 ? relation : `(SELECT * REPLACE (${columns.join(', ')}) FROM ${relation})`;

/** The filters that apply to an order's latest version, as a condition on `o`. */
const wantedSql = (status: string | undefined, { parameters }: ReportRequest): string =>
  [
    status === undefined
      ? 'true'
      : `${quoteText(status)} IN (${statusFields.map((name) => `o.${name}`).join(', ')})`,
    listFilterSql(parameters) ?? 'true',
  ].join(' AND ');

const showsIds = ({ columns }: ReportKind, fields: readonly string[]): boolean =>
  columns.some(({ ids }) => ids) || fields.some(isJson);

const eachOf = (kind: ReportKind, { parameters }: ReportRequest): Each | undefined =>
  kind.each?.({ participantId: parameters.participantId });

/** Returns the columns of the orders table that a report kind's SQL refers to, plus those in `always`. */
const namedFields = (
  kind: ReportKind,
  request: ReportRequest,
  always: readonly string[] = ['ordem_id', 'status_ordem'],
): string[] => {
  const each = eachOf(kind, request);
  const wanted = wantedSql(request.status, request);
  const sql = [each?.list, each?.count, wanted, ...kind.columns.map((column) => column.sql)].join(' ');
  const fields = [...orderSchema.fields.map(({ name }) => name), ...Object.keys(derivedFields)];
  const named = fields.filter((name) => always.includes(name) || new RegExp(`\\bo\\.${name}\\b`).test(sql));

  // The ids of the order's parties decide what else is masked.
  const parties = showsIds(kind, named) ? ['cliente_requisitante_id', 'cliente_participante_id'] : [];
  return [...new Set([...named, ...parties])];
};

/**
 * Returns the columns that a report kind refers to, those from which its derived fields are computed, and
 * those that distinguish an order's versions.
 */
export const neededFields = (kind: ReportKind, request: ReportRequest): string[] =>
  namedFields(kind, request, [
    'ordem_id',
    'status_ordem',
    'data_criacao',
    'cliente_requisitante_id',
    'atualizada_em',
    'hash_versao',
    'arquivado_em',
    ...namedFields(kind, request).flatMap((name) => derivedFields[name]?.archive?.needs ?? []),
  ]);

/** Returns SQL for the number of report rows that come from the orders `o` matching a condition. */
const rowsWhere =
  ({ isTotals, columns }: ReportKind, each: Each | undefined) =>
  (condition: string): string => {
    if (each) return `coalesce(sum(${each.count}) FILTER (${condition}), 0)`;
    const keys = columns.flatMap(({ isKey, sql }) => (isKey ? [sql] : []));
    return `count(${isTotals ? `DISTINCT (${keys.join(', ')})` : '*'}) FILTER (${condition})`;
  };

const isJson = (name: string): boolean => /^(regras|metadados|notificacoes|logs_eventos)_/.test(name);

/**
 * Returns a relation with the latest version of each order, filtered by `wanted`, and the report's expected row
 * count.
 *
 * An order may appear more than once: archived, restored and archived again, or archived but not yet removed
 * from the operational store. One pass over the ids' 64-bit hashes detects duplicates, and versions are
 * compared only if there are any. A hash collision costs only a needless comparison.
 */
const chooseOrders = async (
  connection: DuckDBConnection,
  {
    rowsWhere,
    wanted,
    hasShortId,
    addVersions,
  }: {
    rowsWhere: (condition: string) => string;
    wanted: string;
    hasShortId: string;
    addVersions: () => Promise<void>;
  },
): Promise<{ chosen: string; expectedRows: number; hasShortIds: boolean }> => {
  const [counted] = await allRows(
    connection,
    `SELECT count(*) AS versions, count(DISTINCT hash(ordem_id)) AS orders, ${rowsWhere(wanted)} AS rows,
       bool_or(${hasShortId}) AS has_short_ids FROM orders o`,
  );
  const hasShortIds = counted?.has_short_ids === true;
  if (counted?.versions === counted?.orders)
    return {
      chosen: `(SELECT * FROM orders o WHERE ${wanted})`,
      expectedRows: Number(counted?.rows),
      hasShortIds,
    };
  await addVersions();
  await connection.run(
    'CREATE TEMP TABLE repeated AS SELECT ordem_id FROM orders GROUP BY ordem_id HAVING count(*) > 1',
  );
  const chosen = `(SELECT * FROM (${latestVersions}) o WHERE ${wanted})`;
  const [again] = await allRows(connection, `SELECT ${rowsWhere('true')} AS rows FROM ${chosen} o`);
  return { chosen, expectedRows: Number(again?.rows), hasShortIds };
};

/** A row from the desk's database has no hash, and gives way to the bank's order with its id. */
const latestVersions = `
  SELECT * FROM orders WHERE ordem_id NOT IN (SELECT ordem_id FROM repeated)
  UNION ALL
  SELECT * FROM orders WHERE ordem_id IN (SELECT ordem_id FROM repeated) AND hash_versao IS NOT NULL
  QUALIFY ${isCurrentSql}`;

type Output = { readonly column: OutputColumn; readonly from: KindColumn; readonly sql: string };

const outputColumns = async (
  connection: DuckDBConnection,
  relation: string,
  columns: readonly KindColumn[],
  isFlat: boolean,
): Promise<Output[]> => {
  const outputs: Output[] = [];
  for (const from of columns) {
    const { name, title, type, sql } = from;
    if (type !== 'json' || !isFlat) {
      outputs.push({ column: { name, title, type }, from, sql });
      continue;
    }
    const flat = await flatColumns(connection, { relation, column: name, sql });
    outputs.push(
      ...flat.map(
        (member: FlatColumn): Output => ({
          column: { name: member.name, title: member.title, type: 'flat' },
          from,
          sql: flatSql(sql, member),
        }),
      ),
    );
  }
  return outputs;
};

/** Name of the helper column that flags rows that may need masking. */
const suspect = '"__lastro_suspect"';

const isMasked = ({ column, from }: Output, type: 'text' | 'list'): boolean =>
  column.type === type && !from.isKey;

const suspectRow = (columns: readonly Output[]): string => {
  const named = (type: 'text' | 'list'): string[] =>
    columns.filter((each) => isMasked(each, type)).map(({ column }) => quoteName(column.name));
  return suspectSql({ texts: named('text'), lists: named('list') });
};

/**
 * Returns SQL for a column's final value in the file. Values extracted from JSON were already masked with
 * their document.
 */
const finished = (each: Output, mask: ((value: string) => string) | undefined, marker: string): string => {
  const { type, name } = each.column;
  const value = quoteName(name);
  if (type === 'json') return unmarkedJson(`CAST(${value} AS VARCHAR)`, marker);
  if (type === 'flat') return unmarkedText(value, marker);
  if (!mask) return value;
  if (isMasked(each, 'text')) return `CASE WHEN ${suspect} THEN ${mask(value)} ELSE ${value} END`;
  if (isMasked(each, 'list'))
    return `CASE WHEN ${suspect} THEN list_transform(${value}, lambda x: ${mask('x')}) ELSE ${value} END`;
  return value;
};
