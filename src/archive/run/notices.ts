import { defineNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';

export const deletionAwaitsReplicationNotice = defineNotice({
  code: 'archive.deletion_awaits_replication',
  harmlessBecause: 'The orders stay in both DynamoDB and the archive until a later run deletes them.',
  message: ({ which }: { which: string }) =>
    `${which} stay in DynamoDB until a later run, because WAL replication is behind; check lastro backup`,
});

export const ordersNotIndexedNotice = defineNotice({
  code: 'archive.orders_not_indexed',
  harmlessBecause: 'The orders stay in DynamoDB, untouched.',
  message: ({ unindexed, keys }: { unindexed: number; keys: string }) =>
    `about ${unindexed} orders are missing from the index because they have no ${keys}; use \`--scan\` to list them`,
});

export const orderPutBackNotice = defineNotice({
  code: 'archive.order_put_back',
  harmlessBecause:
    'The order is written back to DynamoDB with its new attribute, and the run counts it as changed.',
  message: ({ orderId }: { orderId: string }) =>
    `order ${orderId} gained a new attribute between archiving and deletion; restoring it`,
});

export const deskOrdersSkippedNotice = defineNotice({
  code: 'archive.desk_orders_skipped',
  harmlessBecause: 'The orders stay in PostgreSQL until a run after the reconciliation.',
  message: () => 'desk orders were skipped, because the restored database is not reconciled yet',
});

export const batchUnverifiedNotice = defineNotice({
  code: 'archive.batch_unverified',
  harmlessBecause: "The batch's orders stay in DynamoDB, and the run fails at its end.",
  message: ({ cause }: { cause: string }) => cause,
});

export const deletionsRefusedNotice = defineNotice({
  code: 'archive.deletions_refused',
  harmlessBecause: 'The orders stay in both DynamoDB and the archive.',
  message: () =>
    'every deletion was refused because the order had changed, so these orders are archived but still in DynamoDB. Either a program keeps rewriting closed orders, or the endpoint is an emulator that cannot compare lists and maps, such as dynalite; rehearse on DynamoDB Local or `lastro sandbox orders` instead',
});

export const lookupNotUpdatedNotice = defineNotice({
  code: 'archive.lookup_not_updated',
  harmlessBecause: 'Without the index, a report searches more files and finds the same orders.',
  message: ({ cause }: { cause: string }) => `could not update the report lookup index: ${cause}`,
});

export const orderSkippedNotice = defineNotice({
  code: 'archive.order_skipped',
  harmlessBecause: 'The order stays in DynamoDB, and the run counts it.',
  message: ({ id, fault }: { id: string; fault: string }) => `order ${id} was skipped: ${fault}`,
});

export const orderRewrittenNotice = defineNotice({
  code: 'archive.order_rewritten',
  harmlessBecause:
    'The archive keeps both versions, and reports show the one that the order service wrote last.',
  message: ({ id, items, archivedOrdersTable }: { id: string; items: number; archivedOrdersTable: string }) =>
    `warning: order ${id} was written again without ${plainCount(items, 'related item')} of its archived version, and reports show only the new version. The earlier one stays in ${archivedOrdersTable}. Write all the order's items again, and next time run \`lastro archive restore\` before changing an archived order`,
});

export const statusUnknownNotice = defineNotice({
  code: 'archive.status_unknown',
  harmlessBecause: 'The orders stay in DynamoDB, and the run counts them.',
  message: ({ status }: { status: string }) =>
    `orders in status ${JSON.stringify(status)} were skipped: the status is neither final nor open`,
});

export const mappingMisfitNotice = defineNotice({
  code: 'archive.mapping_misfit',
  harmlessBecause:
    'The archive keeps each item whole, and an item that is not read as an order stays in DynamoDB.',
  message: ({ text }: { text: string }) => `warning: ${text}`,
});

export const ordersSkippedNotice = defineNotice({
  code: 'archive.orders_skipped',
  harmlessBecause: 'The orders stay in DynamoDB, and the run counts them.',
  message: ({ orders, id, fault }: { orders: number; id: string; fault: string }) =>
    `${orders} orders were skipped, such as ${id}: ${fault}`,
});

export const nothingArchivedNotice = defineNotice({
  code: 'archive.nothing_archived',
  harmlessBecause: 'Nothing was archived or deleted.',
  message: ({ adopt }: { adopt: string }) =>
    `no order could be archived. If the table has other names, statuses or dates, run ${adopt} to propose a mapping`,
});
