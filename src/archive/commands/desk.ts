import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { OpenedArchive } from '../dependencies.ts';
import { loadCopies } from '../desk/read.ts';
import { restoreDeskOrders } from '../desk/restore.ts';
import { parseMonth } from '../eligibility.ts';
import { changedText, findChangedOrder } from '../erasure/changed-orders.ts';
import type { OrderStore } from '../writing/dependencies.ts';

type DeskRestoreOptions = {
  order?: string[];
  area?: string;
  month?: string;
  keepDays: number;
  dryRun?: boolean;
  json?: boolean;
  by: string;
};

/** Implements `lastro archive restore --desk`. */
export const restoreDesk = async (
  context: CliContext,
  { pool, lake, clock, orderStore }: OpenedArchive & { orderStore: OrderStore },
  { order, area, month, json, ...options }: DeskRestoreOptions,
): Promise<void> => {
  const request = { ...options, orderIds: order, areaId: area, signal: context.signal };
  const restored = restoreDeskOrders(
    { db: pool, store: lake.store, clock, orderStore },
    { ...request, month: month === undefined ? undefined : parseMonth(month) },
  );

  const missing = new Set(order);
  let count = 0;
  for await (const orderKey of restored) {
    missing.delete(orderKey);
    count++;
  }

  for (const orderKey of missing) context.stderr.write(`${orderKey}: not archived\n`);
  const outcome = options.dryRun ? 'would be restored' : 'restored';
  await writeOutput(context, json, { [outcome]: count }, `${count} ${outcome}`);
  if (missing.size > 0) context.setExitCode(1);
};

/** Says why an order cannot be restored to DynamoDB. */
export const notArchivedText = async (
  { pool: db, lake }: OpenedArchive,
  orderKey: string,
): Promise<string> => {
  const { rowCount } = await db.query('SELECT FROM archived_orders WHERE envelope_id = $1', [orderKey]);
  if (rowCount) return 'a desk order, which never goes to DynamoDB; add --desk to restore it';

  return (await findChangedOrder({ db, lake }, orderKey))
    ? `cannot be restored, because ${changedText}; \`lastro archive show\` prints it`
    : 'not archived';
};

/** Prints a desk order's copy exactly, so that its SHA-256 is the hash in its receipt. */
export const showDeskOrder = async (
  { stdout }: CliContext,
  { pool, lake }: OpenedArchive,
  orderKey: string,
  unmasked: string | undefined,
): Promise<void> => {
  const [loaded] = await loadCopies(pool, lake.store, [orderKey]);
  if (!loaded) throw new ExpectedError(`order ${orderKey} is not in the archive`, 1);
  if (unmasked === undefined)
    throw new ExpectedError(
      `the evidence of a desk order cannot be masked; read the order with GET /v1/orders/${orderKey}, or add --unmasked REASON`,
    );

  await write(stdout, loaded.copy);
};
