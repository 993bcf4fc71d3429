import { openConfiguredLake } from '../lake/lake.ts';
import { type CliContext, withOpened } from '../platform/cli/context.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import { type Config, parseConfig } from '../platform/config.ts';
import { isBackedUp } from '../platform/journal/backed-up.ts';
import { openJournal } from '../platform/journal/journal.ts';
import { installationKeys } from '../platform/security/installation-secrets.ts';
import { defineNotice, type Notice, type OnNotice, printNotices } from '../shared/notice.ts';
import { type DynamoDbOptions, openDynamoDb } from './dynamodb/client.ts';
import { type OrdersTable, OrdersTableError } from './dynamodb/orders-table.ts';
import { openPacing, type Pacing, type RetryDeps } from './dynamodb/throttling.ts';
import { parseAge } from './eligibility.ts';
import { areaAges } from './journal/area-rules.ts';
import { sourceOf } from './journal/runs.ts';
import { readMapping, type TableMapping } from './mapping/mapping.ts';
import { defaultLimits } from './run/run.ts';

export const configuredPacing = (config: Config, deps: RetryDeps): Pacing =>
  openPacing({ readUnits: config.ARCHIVE_READ_UNITS, writeUnits: config.ARCHIVE_WRITE_UNITS }, deps);

type ConfiguredOrders = {
  readonly table: OrdersTable;
  readonly mapping: TableMapping | undefined;

  readonly close: () => void;
};

/** Opens the configured orders table, with retries and the configured rate limits. */
export const openConfiguredOrders = async (
  config: Config,
  { signal, notice }: { signal?: AbortSignal; notice?: OnNotice } = {},
): Promise<ConfiguredOrders> => {
  const { LASTRO_ORDERS_MAPPING: file } = config;
  const mapping = file === undefined ? undefined : await readMapping(file);
  const pacing = configuredPacing(config, { signal, notice });
  return { ...openDynamoDb({ ...dynamoDbOptions(config), mapping, pacing }), mapping };
};

export const dynamoDbOptions = (config: Config): DynamoDbOptions => {
  const endpoint = config.AWS_ENDPOINT_URL_DYNAMODB ?? config.AWS_ENDPOINT_URL;
  return {
    table: config.LASTRO_ORDERS_TABLE,
    region: config.AWS_REGION,
    endpoint,
    credentials: endpoint !== undefined && isLoopback(endpoint) ? standInCredentials : undefined,
  };
};

const isLoopback = (endpoint: string): boolean =>
  ['127.0.0.1', 'localhost', '[::1]'].includes(new URL(endpoint).hostname);

/** Dummy credentials. A local emulator does not check them, but the SDK requires some. */
const standInCredentials = { accessKeyId: 'local', secretAccessKey: 'local' };

/** Opens the dependencies of the archive commands from the settings. */
export const openArchive = async (context: CliContext) => {
  const { signal, stderr } = context;
  const config = context.config();
  const pool = await context.postgres();
  const { lake, close: closeLake } = await openConfiguredLake({ config, pool });
  const notice = printNotices(stderr);
  const orders = await openConfiguredOrders(config, { signal, notice });
  return {
    config,
    pool,
    lake,
    table: orders.table,
    mapping: orders.mapping,

    notice,
    keys: await installationKeys(config, pool),
    journal: openJournal(config, pool, lake.store),
    clock: () => new Date(),
    stagingFolder: await workFolder(config.LASTRO_HOME),
    limits: defaultLimits,
    removeDelayMs: config.ARCHIVE_REMOVE_DELAY_HOURS * 3_600_000,
    isLogCopied: () => isBackedUp({ db: pool, store: lake.store }),
    segments: 4,
    request: {
      table: config.LASTRO_ORDERS_TABLE,
      olderThan: parseAge(config.ARCHIVE_OLDER_THAN),
      areaAges: await areaAges(pool),
    },
    close: async () => {
      orders.close();
      await closeLake();
    },
  };
};

const tableSkippedNotice = defineNotice({
  code: 'archive.table_skipped',
  harmlessBecause:
    'Nobody named this table and nothing was ever archived from it, and the run leaves it untouched.',
  message: ({ name, reason }: { name: string; reason: string }) =>
    `DynamoDB table ${name} was skipped: ${reason}`,
});

/**
 * Returns a notice if this installation has no DynamoDB table of orders: nobody has named one, nothing was ever archived from the
 * default one, and AWS has no credentials or refuses to describe it. Also prints it.
 */
export const skippedOrdersTable = async (
  { env, stderr }: CliContext,
  { config, pool }: Pick<OpenedArchive, 'config' | 'pool'>,
): Promise<{ notice: Notice; isDenied: boolean } | undefined> => {
  const name = config.LASTRO_ORDERS_TABLE;
  const isNamed = env['LASTRO_ORDERS_TABLE'] || name !== parseConfig({}).LASTRO_ORDERS_TABLE;
  if (isNamed || config.LASTRO_ORDERS_MAPPING !== undefined) return undefined;
  const { rowCount } = await pool.query('SELECT FROM archive_batches WHERE source = $1 LIMIT 1', [
    sourceOf(name),
  ]);
  if (rowCount) return undefined;

  const { table, close } = openDynamoDb(dynamoDbOptions(config));
  const [described] = await Promise.allSettled([table.describe().finally(close)]);
  const error: unknown = described.status === 'rejected' && described.reason;
  const cause = error instanceof OrdersTableError && error.cause instanceof Error ? error.cause.name : '';
  const reason = absentTableReasons[cause];
  if (!reason) return undefined;

  const notice = tableSkippedNotice({ name, reason });
  stderr.write(`${notice.message}\n`);
  return { notice, isDenied: cause === 'AccessDeniedException' };
};

const absentTableReasons: Partial<Record<string, string>> = {
  CredentialsProviderError: 'there are no AWS credentials',
  ResourceNotFoundException: 'it does not exist',
  AccessDeniedException: 'access was denied',
};

export type OpenedArchive = Awaited<ReturnType<typeof openArchive>>;

/** Runs `work` with the dependencies of the archive commands. */
export const withArchive = <Result>(
  context: CliContext,
  work: (archive: OpenedArchive) => Promise<Result>,
): Promise<Result> => withOpened(openArchive(context), work);
