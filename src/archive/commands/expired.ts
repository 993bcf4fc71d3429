import { findTable, planFiles } from '../../lake/lake.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { requireCurrentDatabase } from '../../platform/journal/state.ts';
import { readHolds } from '../../platform/privacy/holds.ts';
import { counted } from '../../shared/wording/counted.ts';
import { readDocument } from '../../shared/written/document.ts';
import { type OpenedArchive, withArchive } from '../dependencies.ts';
import { addMonths } from '../eligibility.ts';
import { anonymousId } from '../erasure/anonymise.ts';
import { holdsOnRow, updatedAtOf } from '../erasure/find-subject.ts';
import { itemOf } from '../items/row-codec.ts';
import { listAreas } from '../journal/area-rules.ts';
import { liveRowsOfFile } from '../table/deleted-rows.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { type ArchivePorts, eraseArchived } from './erasure.ts';

/** An archived order whose period has ended. It stays if it has `holds` or `possibleHolds`. */
type ExpiredOrder = {
  orderId: string;
  areaId: string;
  endedOn: string;
  holds: string[];
  /** The holds on people and companies, any of whom may be a party that the order names only by a client id. */
  possibleHolds: string[];
};

type Selection = { area?: string | undefined; checkedHolds?: readonly string[] | undefined };

/** Whether a party has an id of the order service's own, which Lastro cannot compare with a CPF or CNPJ. */
const hasClientId = (row: ArchivedRow): boolean =>
  [row.cliente_requisitante_id, ...(row.cliente_participante_id ?? [])].some(
    (id) => id !== anonymousId && readDocument(id) === undefined,
  );

/** Lists the archived DynamoDB orders whose every version is past its area's period. An area without one has none. */
const findExpired = async (
  { pool, lake, clock }: OpenedArchive,
  { area, checkedHolds = [] }: Selection,
): Promise<ExpiredOrder[]> => {
  const table = await findTable(lake, archivedOrdersTable);
  const [holds, now] = [await readHolds(pool), clock()];
  const unchecked = holds
    .filter(({ id, kind }) => (kind === 'person' || kind === 'company') && !checkedHolds.includes(id))
    .map(({ id }) => id);

  const expired = new Map<string, ExpiredOrder>();
  const retained = new Set<string>();

  for (const { areaId, retentionMonths } of await listAreas(pool)) {
    if (!table || retentionMonths === null || (area ?? areaId) !== areaId) continue;

    // No order was updated before it was created. The margin covers months of different lengths.
    const createdBefore = addMonths(now, 1 - retentionMonths).toISOString();
    const { files } = await planFiles(lake, table, {
      filter: [
        { column: 'area_id', op: '=', value: areaId },
        { column: 'data_criacao', op: '<', value: createdBefore },
      ],
    });
    for (const file of files)
      for await (const rows of liveRowsOfFile(lake.store, table, file))
        for (const row of rows) {
          const [orderId, end] = [row.ordem_id, addMonths(updatedAtOf(row, itemOf(row)), retentionMonths)];
          if (end > now) {
            retained.add(orderId);
            continue;
          }
          const ids = [...(expired.get(orderId)?.holds ?? []), ...holdsOnRow(holds, row).map(({ id }) => id)];
          expired.set(orderId, {
            orderId,
            areaId,
            endedOn: end.toISOString().slice(0, 10),
            holds: [...new Set(ids)],
            possibleHolds: hasClientId(row) ? unchecked : (expired.get(orderId)?.possibleHolds ?? []),
          });
        }
  }
  return [...expired.values()].filter(({ orderId }) => !retained.has(orderId));
};

/** Each erasure rewrites the files of its orders once, and records every order. */
const ordersPerErasure = 20_000;
const maxListed = 50;

const orderText = ({ orderId, areaId, endedOn, holds }: ExpiredOrder): string =>
  `${orderId}  ${areaId}  period ended on ${endedOn}${holds.length > 0 ? `, kept by the hold ${holds.join(', ')}` : ''}`;

const doubtText = (orders: readonly ExpiredOrder[]): string[] => {
  const [first] = orders;
  if (!first) {
    return [];
  }

  return [
    `kept ${counted(orders.length, 'order')} with a client id that may be a held person's or company's`,
    `Find their orders with "lastro report new client-orders --param clientId=ID", and hold each with "lastro hold ORDER". Then add --checked-holds ${first.possibleHolds.join(',')}`,
  ];
};

/** Implements `lastro archive expired`. `remove` is the most orders that the operator agrees to remove. */
export const expiredCommand = async (
  context: CliContext,
  { remove, json, ...selection }: Selection & { remove?: number; json?: boolean },
  issuedReports: ArchivePorts['issuedReports'],
): Promise<void> => {
  const orders = await withArchive(context, async (archive) => {
    await requireCurrentDatabase(archive.journal);
    return findExpired(archive, selection);
  });
  const unheld = orders.filter(({ holds }) => holds.length === 0);
  const doubtful = unheld.filter(({ possibleHolds }) => possibleHolds.length > 0);
  const due = unheld.filter(({ possibleHolds }) => possibleHolds.length === 0).map(({ orderId }) => orderId);
  const isAgreed = remove !== undefined && due.length <= remove;

  let removed = 0;
  const stillLive: string[] = [];
  for (let at = 0; isAgreed && at < due.length; at += ordersPerErasure) {
    const order = due.slice(at, at + ordersPerErasure);
    const erased = await eraseArchived(
      context,
      { order, reference: 'retention', isPartial: true },
      issuedReports,
    );
    const retained = new Set(erased?.retained.map(({ orderId }) => orderId));
    removed += order.length - retained.size;
    stillLive.push(...(erased?.live ?? []).filter((orderId) => !retained.has(orderId)));
  }

  const lines = [
    ...orders.slice(0, maxListed).map(orderText),
    ...(orders.length > maxListed ? [`and ${orders.length - maxListed} more; see --json`] : []),
    `${counted(orders.length, 'archived order')} past the period, ${orders.length - unheld.length} under a legal hold`,
    ...doubtText(doubtful),
    ...(isAgreed ? [`removed ${counted(removed, 'order')}`] : []),
    ...(stillLive.length > 0
      ? [`also in DynamoDB, where the order service must erase them: ${stillLive.join(', ')}`]
      : []),
    ...(!isAgreed && due.length > 0
      ? [`Nothing was removed. To remove them for good, add --remove ${due.length}`]
      : []),
  ];
  await writeOutput(context, json, { orders, removed, live: stillLive }, lines.join('\n'));
  if (remove !== undefined && (!isAgreed || doubtful.length > 0)) context.setExitCode(1);
};
