import type { Pool } from 'pg';
import { type ArchivedOrderDeps, readWholeOrders } from '../../archive/archive.ts';
import type { Condition, Predicate } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import { type DeskOrderRow, rowColumns } from './row.ts';

type Field = keyof DeskOrderRow;

/** Adds a parameter to a statement, and returns its placeholder. */
type Add = (value: unknown) => string;

/** The orders to read. All conditions must hold. */
export type RowSelection = {
  /** Conditions on the order's id, area, contract, requester and creation time, by their names in the row. */
  readonly predicate: Predicate;
  /** For each entry, one of `ids` must be a participant or, if `part` is `any`, the requester. */
  readonly clients: readonly { readonly part: 'participant' | 'any'; readonly ids: readonly string[] }[];
};

export const isRowField = (name: string): name is Field => Object.hasOwn(rowColumns, name);

const conditionSql = (condition: Condition, add: Add): string => {
  if (!isRowField(condition.column)) throw new Error(`unknown order column: ${condition.column}`);
  const { sql } = rowColumns[condition.column];
  if (condition.op === 'in') return `${sql} = ANY (${add(condition.values)})`;
  if (!('value' in condition)) throw new Error(`unsupported comparison in a report: ${condition.op}`);
  return `${sql} ${condition.op} ${add(condition.value)}`;
};

const clientSql = ({ part, ids }: RowSelection['clients'][number], add: Add): string => {
  const wanted = add(ids);
  // A client's own reports (`any`) lose an order with the power to sign it. The area's reports keep them.
  const further =
    part === 'any'
      ? `envelopes WHERE requisitante_id = ANY (${wanted})`
      : `former_signers WHERE documento = ANY (${wanted})`;

  return `e.envelope_id IN (
    SELECT envelope_id FROM partes WHERE documento = ANY (${wanted}) AND papel = 'garantidor'
    UNION ALL SELECT envelope_id FROM participantes WHERE documento = ANY (${wanted}) AND habilitado
    UNION ALL SELECT envelope_id FROM ${further})`;
};

/** Reads some fields of the rows that follow `FROM order_states e` and `rest`, in one statement. */
const selectRows = async <Name extends Field>(
  db: Db,
  fields: readonly Name[],
  rest: string,
  values: unknown[],
): Promise<Pick<DeskOrderRow, Name>[]> => {
  const list = fields.map((name) => `${rowColumns[name].sql} AS ${name}`);
  const { rows } = await db.query(`SELECT ${list.join(', ')} FROM order_states e ${rest}`, values);

  return rows.map(
    (row) =>
      Object.fromEntries(fields.map((name) => [name, rowColumns[name].convert(row[name])])) as Pick<
        DeskOrderRow,
        Name
      >,
  );
};

/** The fields that read an order's decisions or notifications, which leave the database when it is archived. */
const bodyFields: readonly Field[] = ['regras_ordem', 'notificacoes_ordem', 'logs_eventos_participante'];

const pageRows = 2_000;

/** Fewer, because the statement gets the whole body of each archived order. */
const pageRowsWithBodies = 200;

async function* readWholeRows<Name extends Field>(
  deps: ArchivedOrderDeps,
  fields: readonly Name[],
  orders: readonly Pick<DeskOrderRow, 'ordem_id'>[],
): AsyncGenerator<Pick<DeskOrderRow, Name>> {
  for (let at = 0; at < orders.length; at += pageRowsWithBodies) {
    const keys = orders.slice(at, at + pageRowsWithBodies).map(({ ordem_id }) => ordem_id);
    yield* await readWholeOrders(deps, keys, (db) =>
      selectRows(db, fields, 'WHERE e.envelope_id = ANY ($1) ORDER BY e.envelope_id', [keys]),
    );
  }
}

/**
 * Streams the selected orders' rows by id. Each order appears once, as of when its page was read. Without a store,
 * the rows of archived orders lack what is in their bodies.
 */
export async function* readOrderRows<Name extends Field>(
  { db, store }: { db: Pool; store: Store | null },
  { predicate, clients }: RowSelection,
  { fields, signal }: { fields: readonly Name[]; signal: AbortSignal },
): AsyncGenerator<Pick<DeskOrderRow, Name | 'ordem_id'>> {
  const values: unknown[] = [''];
  const add: Add = (value) => `$${values.push(value)}`;
  const conditions = [
    'e.envelope_id > $1',
    ...predicate.map((condition) => conditionSql(condition, add)),
    ...clients.map((client) => clientSql(client, add)),
  ];
  const rest = `WHERE ${conditions.join(' AND ')} ORDER BY e.envelope_id LIMIT ${pageRows}`;
  const names = [...new Set<Name | 'ordem_id'>(['ordem_id', ...fields])];
  const needsBodies = store !== null && names.some((name) => bodyFields.includes(name));

  for (let after = ''; ; ) {
    signal.throwIfAborted();
    const page = values.with(0, after);
    const rows = await selectRows(db, needsBodies ? ['ordem_id'] : names, rest, page);
    yield* needsBodies ? readWholeRows({ db, store }, names, rows) : rows;

    const last = rows.at(-1);
    if (!last || rows.length < pageRows) return;
    after = last.ordem_id;
  }
}
