import type { Condition, Predicate } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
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
  return `e.envelope_id IN (
    SELECT envelope_id FROM partes WHERE documento = ANY (${wanted}) AND papel = 'garantidor'
    UNION ALL SELECT envelope_id FROM participantes WHERE documento = ANY (${wanted}) AND habilitado
    ${part === 'any' ? `UNION ALL SELECT envelope_id FROM envelopes WHERE requisitante_id = ANY (${wanted})` : ''})`;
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

const pageRows = 2_000;

/** Streams the selected orders' rows by id. Each order appears once, as of when its page was read. */
export async function* readOrderRows<Name extends Field>(
  db: Db,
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

  for (let after = ''; ; ) {
    signal.throwIfAborted();
    const rows = await selectRows(db, names, rest, values.with(0, after));
    yield* rows;

    const last = rows.at(-1);
    if (!last || rows.length < pageRows) return;
    after = last.ordem_id;
  }
}
