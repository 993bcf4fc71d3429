import { findTable, planFiles } from '../../lake/lake.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { requireCurrentDatabase } from '../../platform/journal/state.ts';
import { readHolds } from '../../platform/privacy/holds.ts';
import { counted } from '../../shared/wording/counted.ts';
import { type OpenedArchive, withArchive } from '../dependencies.ts';
import { addMonths } from '../eligibility.ts';
import { holdsOnRow, updatedAtOf } from '../erasure/find-subject.ts';
import { openPossibleHolds } from '../erasure/held-clients.ts';
import { possibleHoldsText } from '../erasure/retention.ts';
import { checkReplicas } from '../erasure/unlisted-replicas.ts';
import { itemOf } from '../items/row-codec.ts';
import { listAreas } from '../journal/area-rules.ts';
import { liveRowsOfFile } from '../table/deleted-rows.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { type ArchivePorts, eraseArchived, purgeReplicas } from './erasure.ts';

/** An archived order whose period has ended. It stays if it has `holds` or `possibleHolds`. */
type ExpiredOrder = {
  orderId: string;
  areaId: string;
  endedOn: string;
  holds: string[];
  /** The holds on people and companies, any of whom may be a party that the order names only by a client id. */
  possibleHolds: string[];
};

/** Lists the archived DynamoDB orders whose every version is past its area's period. An area without one has none. */
const findExpired = async ({ pool, lake, clock }: OpenedArchive, area?: string): Promise<ExpiredOrder[]> => {
  const table = await findTable(lake, archivedOrdersTable);
  const [holds, now] = [await readHolds(pool), clock()];
  const possibleHoldsOn = await openPossibleHolds({ lake, table }, holds);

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
            possibleHolds: [
              ...new Set([...(expired.get(orderId)?.possibleHolds ?? []), ...possibleHoldsOn(row)]),
            ],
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

  return [`kept ${counted(orders.length, 'order')}: ${possibleHoldsText(first.possibleHolds)}`];
};

/** Implements `lastro archive expired`. `remove` is the most orders that the operator agrees to remove. */
export const expiredCommand = async (
  context: CliContext,
  { area, remove, json }: { area?: string; remove?: number; json?: boolean },
  issuedReports: ArchivePorts['issuedReports'],
): Promise<void> => {
  const orders = await withArchive(context, async (archive) => {
    await requireCurrentDatabase(archive.journal);
    return findExpired(archive, area);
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

  if (isAgreed && due.length === 0) {
    await withArchive(context, purgeReplicas);
  }

  const replicas = isAgreed ? await checkReplicas(context.config()) : undefined;
  const lines = [
    ...orders.slice(0, maxListed).map(orderText),
    ...(orders.length > maxListed ? [`and ${orders.length - maxListed} more; see --json`] : []),
    `${counted(orders.length, 'archived order')} past the period, ${orders.length - unheld.length} under a legal hold`,
    ...doubtText(doubtful),
    ...(isAgreed ? [`removed ${counted(removed, 'order')}`] : []),
    ...(replicas ? [`to do: ${replicas}`] : []),
    ...(stillLive.length > 0
      ? [`also in DynamoDB, where the order service must erase them: ${stillLive.join(', ')}`]
      : []),
    ...(!isAgreed && due.length > 0
      ? [`Nothing was removed. To remove them for good, add --remove ${due.length}`]
      : []),
  ];
  await writeOutput(context, json, { orders, removed, live: stillLive, replicas }, lines.join('\n'));
  if (remove !== undefined && (!isAgreed || doubtful.length > 0 || replicas)) context.setExitCode(1);
};
