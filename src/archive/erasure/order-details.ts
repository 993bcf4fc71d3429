import { findTable, type Lake, planFiles } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { textOf } from '../items/item.ts';
import { itemOf } from '../items/row-codec.ts';
import { currentFirst } from '../table/current-version.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { rowsOfFile } from '../table/reader.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { isClient } from './client-id.ts';
import { updatedAtOf } from './find-subject.ts';
import { retentionEnd, rulesByArea } from './retention.ts';

export type OrderDetails = {
  /** The requester's name, only if that is the person. */
  readonly ownName: string | null;
  /** The day on which the area's retention period ends, or null if it has none. */
  readonly retainedUntil: string | null;
};

/** Returns what reports omit of a person's archived orders, by order id. */
export const readOrderDetails = async (
  { db, lake }: { readonly db: Db; readonly lake: Lake },
  cpf: string,
  orderIds: ReadonlySet<string>,
): Promise<Map<string, OrderDetails>> => {
  // The orders may all be in DynamoDB still.
  const table = orderIds.size > 0 && (await findTable(lake, archivedOrdersTable));
  if (!table) return new Map();

  const { files } = await planFiles(lake, table, {
    filter: [{ column: 'ordem_id', op: 'in', values: [...orderIds] }],
  });
  const found: ArchivedRow[] = [];
  for (const { file } of files)
    for await (const rows of rowsOfFile(lake.store, file))
      found.push(...rows.filter((row) => orderIds.has(row.ordem_id)));

  const rules = await rulesByArea(db);
  const details = new Map<string, OrderDetails>();
  // An order's current version comes last, and so replaces the others.
  const versions = found.map((row) => ({ row, item: itemOf(row), archivedAt: row.arquivado_em }));
  for (const { row, item } of versions.sort(currentFirst).reverse()) {
    const end = retentionEnd(rules.get(row.area_id), updatedAtOf(row, item));
    details.set(row.ordem_id, {
      ownName: isClient(row.cliente_requisitante_id, cpf) ? (textOf(item.nome_requisitante) ?? null) : null,
      retainedUntil: end?.toISOString().slice(0, 10) ?? null,
    });
  }
  return details;
};
