// One contract, one row. An untracked desk order is handed over to the bank's signature system, whose own order names
// it. The bank's order then takes its place. The two may lie in different periods and have different participants, so
// each side is also read beyond the report's conditions. The DuckDB session holds:
//
//   desk_orders  the desk's orders that meet the conditions
//   handed_over  the untracked desk orders that can affect the report
//   bank_orders  the bank's orders that meet the conditions, or may name one of those
//   pairs        each order of the bank, with the desk order that it replaces

import type { Pool } from 'pg';
import { deskKeySql, maxLookupKeys } from '../../archive/archive.ts';
import type { Condition, Predicate } from '../../lake/lake.ts';
import { isRowField, readOrderRows } from '../../orders/orders.ts';
import { allRows, type DuckSession } from '../../platform/duckdb/session.ts';
import { punctuatedSql } from '../kinds/columns.ts';
import { conditionsSql, type OrderConditions, type Selection } from './conditions.ts';
import { type DeskRequest, readDeskRows } from './desk-source.ts';
import type { ArchivedOrders } from './engine-orders.ts';
import { fieldTypes, onePerIdSql } from './order-schema.ts';
import { stageRows } from './stage-rows.ts';

/** A FROM item with orders, and the archive's files that it reads. */
export type OpenOrders = ArchivedOrders & { readonly relation: string };

type MergeDeps = {
  readonly db: Pool;
  readonly session: DuckSession;
  /** Opens at least the selected orders from DynamoDB, archived or not. */
  readonly openBankOrders: (
    selections: readonly Selection[],
    fields: readonly string[],
  ) => Promise<OpenOrders>;
};

type MergeInput = DeskRequest & { readonly conditions: OrderConditions };

const identityFields = ['ordem_id', 'area_id', 'contrato_id', 'cliente_requisitante_id', 'data_criacao'];

/** The fields that the bank's order takes from the desk's, if it lacks them. */
const inheritedFields = ['contrato_id', 'valor_centavos', 'empresa', 'ato'];

const handedFields = [...new Set([...identityFields, ...inheritedFields, 'is_handed_over'])];
const handedTypes = Object.fromEntries(
  Object.entries(fieldTypes).filter(([name]) => handedFields.includes(name)),
);

/** Each value becomes a parameter of a remote engine's query. */
const maxListedValues = 60;

/** The bank's orders are read several times. Up to this many are copied to a table, and more stay behind a view. */
const maxCopiedRows = 1_000_000;

const inheritedOf = ({ fields }: MergeInput): string[] =>
  inheritedFields.filter((name) => fields.includes(name));

const conditionsOn = ({ conditions }: MergeInput, name: string): Predicate =>
  conditions.predicate.filter(({ column }) => column === name);

const inPeriodSql = (input: MergeInput): string =>
  conditionsSql({ predicate: conditionsOn(input, 'data_criacao'), clients: [] });

/**
 * A query for the rows of `handed_over`. The bank may store the requester with punctuation, or as a number.
 * `is_selected`: the request selects the order, apart from its period. `is_traced`: the bank's orders for it are
 * looked for in all periods, and not only in the report's.
 */
const handedSql = (
  table: string,
  { isSelected, isTraced }: { isSelected: string; isTraced: string },
): string =>
  `SELECT ${handedFields.join(', ')}, ${isSelected} AS is_selected, ${isTraced} AS is_traced,
     [cliente_requisitante_id, ${punctuatedSql('cliente_requisitante_id')}, ltrim(cliente_requisitante_id, '0')] AS requesters
   FROM ${table} WHERE is_handed_over`;

/**
 * Creates `handed_over`. A client, contract or search text may match only the desk's order, as a guarantor does. The
 * period, state and amount are those of the bank's order, so the desk is then read again without them.
 */
const stageSelected = async ({ db, session }: MergeDeps, input: MergeInput): Promise<void> => {
  const { request, conditions, signal } = input;
  const { state, signingState, minAmountCents, maxAmountCents, ...parameters } = request.parameters;
  const mayMatchOneSide = conditions.keys.length > 0 || parameters.q !== undefined;
  const isNarrowed = [request.from, request.to, state, signingState, minAmountCents, maxAmountCents].some(
    Boolean,
  );

  let table = 'desk_orders';
  if (mayMatchOneSide && isNarrowed) {
    const wider = { ...request, parameters, from: undefined, to: undefined };
    const fields = [...inheritedOf(input), 'is_handed_over'];
    const rows = readDeskRows({ db, store: null }, { ...input, request: wider, fields });
    table = await stageRows(session, { table: 'more_desk_orders', columns: handedTypes }, rows, signal);
  }

  const handed = handedSql(table, { isSelected: 'true', isTraced: inPeriodSql(input) });
  await session.connection.run(`CREATE TEMP TABLE handed_over AS ${handed}`);
};

/** Returns selections that cover the bank's orders for `handed_over`, as narrowly as the archive's indexes allow. */
const counterpartSelections = async ({ session }: MergeDeps, input: MergeInput): Promise<Selection[]> => {
  const groups = await session.connection.runAndReadAll(
    `SELECT is_traced, min(ordem_id), max(ordem_id), min(ordem_id, ${maxLookupKeys + 1}), list(DISTINCT area_id),
       list_distinct(flatten(min(DISTINCT requesters, ${maxListedValues + 1})))
     FROM handed_over GROUP BY is_traced`,
  );
  type Group = [
    isTraced: boolean,
    first: string,
    last: string,
    keys: string[],
    areas: string[],
    requesters: string[],
  ];

  const oneOf = (column: string, values: string[]): Condition[] =>
    values.length > maxListedValues ? [] : [{ column, op: 'in', values }];

  return (groups.getRowsJS() as Group[]).map(([isTraced, first, last, keys, areas, requesters]) => ({
    predicate: [
      ...oneOf('area_id', areas),
      ...oneOf('cliente_requisitante_id', requesters),
      ...(isTraced ? [] : conditionsOn(input, 'data_criacao')),
    ],
    clients: [],
    keys: keys.length > maxLookupKeys ? [] : [keys.map((value) => ({ kind: 'ordem', value }))],
    deskKeys: [first, last],
  }));
};

/** Creates `bank_orders`. */
const stageBankOrders = async (deps: MergeDeps, input: MergeInput): Promise<OpenOrders> => {
  const { conditions, fields } = input;
  const selections = [conditions, ...(await counterpartSelections(deps, input))];
  const opened = await deps.openBankOrders(selections, [...fields, 'metadados_ordem']);

  const candidates = `SELECT ${[...new Set([...identityFields, ...fields])].join(', ')}, ${deskKeySql} AS desk_key,
      ${conditionsSql(conditions)} AS meets_conditions, ${inPeriodSql(input)} AS is_in_period
    FROM ${opened.relation} WHERE ${selections.map(conditionsSql).join(' OR ')}`;

  const { connection } = deps.session;
  const isCopied = conditions.keys.length > 0 || opened.maxRows <= maxCopiedRows;
  if (isCopied) await connection.run(`CREATE OR REPLACE TEMP TABLE copied_orders AS ${candidates}`);
  await connection.run(
    `CREATE OR REPLACE TEMP VIEW bank_orders AS ${isCopied ? 'FROM copied_orders' : candidates}`,
  );
  return opened;
};

async function* readByKey(db: Pool, keys: readonly string[], input: MergeInput): AsyncGenerator<object> {
  const fields = [...identityFields, ...inheritedOf(input), 'is_handed_over'].filter(isRowField);
  const pageKeys = 1_000;

  for (let at = 0; at < keys.length; at += pageKeys) {
    const predicate: Predicate = [{ column: 'ordem_id', op: 'in', values: keys.slice(at, at + pageKeys) }];
    yield* readOrderRows({ db, store: null }, { predicate, clients: [] }, { fields, signal: input.signal });
  }
}

/**
 * Adds to `handed_over` the desk orders from which a row of the report would inherit a field. Returns whether more of
 * them are now traced: an amount is inherited only once, so all of the bank's orders for its key must be known.
 */
const addInherited = async ({ db, session }: MergeDeps, input: MergeInput): Promise<boolean> => {
  const { connection } = session;
  const lacks = inheritedOf(input).map((name) => `b.${name} IS NULL`);
  if (lacks.length === 0) return false;

  const lacksAmount = input.fields.includes('valor_centavos') ? 'b.valor_centavos IS NULL' : 'false';
  const heirs = `SELECT desk_key, d.ordem_id IS NULL AS is_unread, ${lacksAmount} AS lacks_amount
    FROM bank_orders b LEFT JOIN handed_over d ON d.ordem_id = desk_key
    WHERE desk_key IS NOT NULL AND (meets_conditions OR (is_selected AND is_in_period))
      AND is_traced IS NOT TRUE AND (${lacks.join(' OR ')})`;
  const found = await allRows(connection, heirs);

  const unread = new Set(found.flatMap((row) => (row.is_unread ? String(row.desk_key) : [])));
  if (unread.size > 0) {
    const rows = readByKey(db, [...unread], input);
    const table = await stageRows(
      session,
      { table: 'more_desk_orders', columns: handedTypes },
      rows,
      input.signal,
    );
    await connection.run(
      `INSERT INTO handed_over ${handedSql(table, { isSelected: 'false', isTraced: 'false' })}`,
    );
  }
  if (!found.some((row) => row.lacks_amount)) return false;

  const { rowsChanged } = await connection.run(
    `UPDATE handed_over SET is_traced = true WHERE ordem_id IN (SELECT desk_key FROM (${heirs}) WHERE lacks_amount)`,
  );
  return rowsChanged > 0;
};

/**
 * A query for `pairs`. Of several orders that name one key, only one may inherit the amount: a completed one, else one
 * that has its own, else the latest.
 */
const pairsSql = ({ fields }: MergeInput): string => {
  const amount = fields.includes('valor_centavos')
    ? `CASE row_number() OVER (PARTITION BY desk_key
         ORDER BY b.status_ordem <> 'concluida', b.valor_centavos IS NULL, b.data_criacao DESC, b.ordem_id)
       WHEN 1 THEN d.valor_centavos END`
    : 'NULL';

  return `SELECT b.ordem_id, desk_key, is_selected, d.contrato_id, d.empresa, d.ato, ${amount} AS valor_centavos
    FROM (FROM bank_orders WHERE desk_key IN (SELECT ordem_id FROM handed_over) ${onePerIdSql}) b
    JOIN handed_over d ON d.ordem_id = desk_key AND d.area_id = b.area_id
    WHERE list_contains(requesters, b.cliente_requisitante_id)
      AND coalesce(nullif(b.contrato_id, '') = d.contrato_id, true)`;
};

const mergedField = (name: string): string => {
  if (name === 'is_selected_at_desk') return 'p.is_selected';
  return inheritedFields.includes(name) ? `coalesce(b.${name}, p.${name})` : `b.${name}`;
};

/** Returns a report's orders, with the bank's in the place of the desk orders that they name. */
export const mergeHandedOver = async (deps: MergeDeps, input: MergeInput): Promise<OpenOrders> => {
  const { fields, conditions } = input;
  await stageSelected(deps, input);

  let opened = await stageBankOrders(deps, input);
  const tracesMore = await addInherited(deps, input);
  if (tracesMore) opened = await stageBankOrders(deps, input);
  await deps.session.connection.run(`CREATE TEMP TABLE pairs AS ${pairsSql(input)}`);

  const relation = `(
    SELECT ${fields.join(', ')} FROM desk_orders ANTI JOIN (SELECT desk_key FROM pairs) ON desk_key = ordem_id
    WHERE ${conditionsSql(conditions)}
    UNION ALL
    SELECT ${fields.map(mergedField).join(', ')} FROM bank_orders b LEFT JOIN pairs p USING (ordem_id)
    WHERE is_in_period AND (meets_conditions OR is_selected))`;
  return { ...opened, relation };
};
