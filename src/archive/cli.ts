import type { Command } from 'commander';
import type { CliContext, RegisterCommands } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { alwaysJsonOption, jsonOption } from '../platform/cli/json-option.ts';
import { integerOption, nonNegativeOption, positiveOption } from '../platform/cli/numbers.ts';
import { parseConfig } from '../platform/config.ts';
import type { ArchivePorts } from './commands/erasure.ts';
import { defaultStoragePrices } from './saving.ts';

// Command implementations are imported on demand.
const load = () => import('./commands/run.ts');
const admin = () => import('./commands/admin.ts');
const erasure = () => import('./commands/erasure.ts');

const addAdopt = (archive: Command, context: CliContext): void => {
  effect(archive.command('adopt'), 'writes-files', { createsDatabase: true })
    .description(
      'propose a mapping for a table with a different schema, and preview a run without changing anything',
    )
    .argument('<table>', 'name of the DynamoDB table')
    .option('--sample <items>', 'number of items to sample', integerOption(), 2_000)
    .option('--mapping <file>', 'try this mapping instead of proposing one')
    .option('--index <name>', 'put this secondary index in the mapping, so that runs need no scan')
    .option('--out <file>', 'write the mapping to this file, for LASTRO_ORDERS_MAPPING')
    .option(...jsonOption)
    .action(async (table, options) =>
      (await import('./commands/adopt.ts')).adoptCommand(context, table, options),
    );
};

/** Registers the `lastro archive` commands. */
export const registerWith =
  (ports: ArchivePorts): RegisterCommands =>
  (program, given) => {
    const archive = program
      .command('archive')
      .description('archive the old orders of the desk and of DynamoDB, with signed receipts')
      .option('--table <name>', 'the DynamoDB table of orders (default: LASTRO_ORDERS_TABLE)')
      .addHelpText(
        'after',
        `
Examples:
  lastro archive adopt pedidos --out pedidos.json
  lastro archive plan
  lastro archive run --older-than 6mo
  lastro archive run --area CRD01 --json
  lastro archive status --json
  lastro archive receipt ord_01K… --out receipt.json
  lastro archive keys > keys.json
  lastro archive verify receipt.json --keys keys.json
  lastro archive show ord_01K…
  lastro archive restore --area CRD01 --month 2025-03 --dry-run
  lastro archive compact --dry-run
  lastro archive area CRD01 --older-than 1y
  lastro archive expired --area CRD01
  lastro archive lifecycle
  lastro archive erase --client cli_… --reference LGPD-118 --dry-run
Exit codes: 0 success, 1 the run failed, a batch failed verification or another run has locked the table, 2 invalid usage.`,
      );
    const context: CliContext = {
      ...given,
      config: () => {
        const { table } = archive.opts<{ table?: string }>();
        return table === undefined
          ? given.config()
          : parseConfig({ ...given.env, LASTRO_ORDERS_TABLE: table });
      },
    };
    addAdopt(archive, context);
    addRun(archive, context, ports);
    addProofs(archive, context);
    addMaintenance(archive, context, ports);
  };

const withStoragePrices = (command: Command): Command => {
  const { dynamodbStoragePrice, s3StoragePrice } = defaultStoragePrices;
  const help = (service: string): string =>
    `price of a GB-month in ${service}; by default, AWS's list price in us-east-1 as of November 2024`;

  return command
    .option('--dynamodb-storage-price <dollars>', help('DynamoDB'), nonNegativeOption, dynamodbStoragePrice)
    .option('--s3-storage-price <dollars>', help('S3'), nonNegativeOption, s3StoragePrice);
};

const addRun = (archive: Command, context: CliContext, ports: ArchivePorts): void => {
  const selecting = (command: Command): Command =>
    command
      .option('--older-than <age>', 'age since the last update: 6mo, 1y, 90d (default: ARCHIVE_OLDER_THAN)')
      .option('--area <id>', 'only this area')
      .option('--scan', 'scan the whole table, even if it has an index')
      .option(...jsonOption);
  withStoragePrices(selecting(effect(archive.command('plan'), 'reads', { createsDatabase: true })))
    .description('preview a run: orders, bytes, objects, capacity units, cost and monthly saving')
    .option('--read-price <dollars>', 'price of a million on-demand read units', nonNegativeOption)
    .option('--write-price <dollars>', 'price of a million on-demand write units', nonNegativeOption)
    .action(async (options) => (await load()).planCommand(context, options));
  selecting(effect(archive.command('run'), 'writes', { printsOutcome: true, createsDatabase: true }))
    .description(
      'archive due orders: write, verify, sign, then delete them from DynamoDB, or their evidence from PostgreSQL',
    )
    .option('--dry-run', 'preview the run, like `plan`')
    .option(
      '--remove-after <hours>',
      'keep verified orders in DynamoDB or PostgreSQL for this long (default: ARCHIVE_REMOVE_DELAY_HOURS)',
      nonNegativeOption,
    )
    .option('--compact', 'then compact the partitions that have many small files')
    .option('--check', 'exit with 1 if the ledger still has holes')
    .action(async (options) => (await load()).runCommand(context, options, ports.orderStore));
};

const days = integerOption(1, 99_999);

const repeated = (value: string, before: string[] = []): string[] => [...before, value];

const addProofs = (archive: Command, context: CliContext): void => {
  withStoragePrices(effect(archive.command('status'), 'reads'))
    .description(
      'show the last run and scan, pending deletions, holes, the size of the table and the monthly saving',
    )
    .option(
      '--check',
      'exit with 1 if the last run failed, the ledger has holes, or a restore is not reconciled',
    )
    .option(...jsonOption)
    .action(async (options) => (await admin()).statusCommand(context, options));
  effect(archive.command('receipt'), 'reads')
    .description('print the signed proof that an order was archived')
    .argument('<order>', 'order id')
    .option('--out <file>', 'write the receipt to this file instead of standard output')
    .option(...alwaysJsonOption)
    .action(async (order, options) => (await admin()).receiptCommand(context, order, options));
  effect(archive.command('verify'), 'reads')
    .description('verify a receipt with the public keys; needs no database or network')
    .argument('<file>', 'receipt file')
    .option('--keys <file>', 'public keys as a JWK set (default: those of LASTRO_HOME)')
    .option('--item <file>', 'also check that this item, in DynamoDB JSON, is the archived version')
    .option(...jsonOption)
    .action(async (file, options) => (await admin()).verifyCommand(context, file, options));
  effect(archive.command('keys'), 'reads')
    .description('print the public keys that verify receipts')
    .option(...alwaysJsonOption)
    .action(async () => (await admin()).keysCommand(context));
  effect(archive.command('show'), 'reads')
    .description('print an archived order with personal data masked; recorded in the audit trail')
    .argument('<order>', 'order id')
    .option('--unmasked <reason>', 'show personal data; the reason is recorded in the audit trail')
    .option(...alwaysJsonOption)
    .action(async (order, options) => (await admin()).showCommand(context, order, options));
};

const addMaintenance = (archive: Command, context: CliContext, ports: ArchivePorts): void => {
  effect(archive.command('restore'), 'writes')
    .description('restore archived orders to DynamoDB without overwriting other versions')
    .option('--order <id>', 'order id; repeatable', repeated)
    .option('--area <id>', 'restore the orders of this area')
    .option('--month <month>', 'restore orders created in this month, such as 2025-03')
    .option('--from-table <name>', 'restore the orders that were archived from this DynamoDB table')
    .option(
      '--desk',
      "restore the desk's orders to PostgreSQL instead; all of them, unless some are selected",
    )
    .option('--keep-days <days>', 'days before restored orders can be archived again', positiveOption, 90)
    .option('--dry-run', 'show what would be restored')
    .option(...jsonOption)
    .action(async (options) => (await admin()).restoreCommand(context, options, ports.orderStore));
  effect(archive.command('compact'), 'writes')
    .description('compact the small files of each month and area; receipts stay valid')
    .option('--dry-run', 'count the files without compacting them')
    .option(...jsonOption)
    .action(async (options) => (await admin()).compactCommand(context, options));
  effect(archive.command('area'), 'writes', {
    createsDatabase: true,
    onlyWith: ['olderThan', 'retentionMonths'],
  })
    .description("show or change an area's archiving age and retention period")
    .argument('[id]', 'area id')
    .option('--older-than <age>', 'archiving age for this area, or "default"')
    .option(
      '--retention-months <months>',
      'the least time for which its orders are kept, or "none"; see `lastro retention`',
    )
    .option('--dry-run', 'validate the options without changing anything')
    .option(...jsonOption)
    .action(async (id, options) => (await admin()).areaCommand(context, id, options));
  effect(archive.command('expired'), 'writes', { onlyWith: ['remove'] })
    .description("list the archived DynamoDB orders that are past their area's retention period")
    .option('--area <id>', 'only this area')
    .option(
      '--remove <count>',
      'remove those under no legal hold, if they are no more than this',
      integerOption(0),
    )
    .option(...jsonOption)
    .action(async (options) =>
      (await import('./commands/expired.ts')).expiredCommand(context, options, ports.issuedReports),
    );
  effect(archive.command('erase'), 'writes')
    .description('erase or anonymise a person in the archive (LGPD)')
    .option('--client <id>', 'client id of the person, as requester or participant')
    .option('--order <id>', 'order id; repeatable', repeated)
    .option(
      '--mention <text>',
      "a CPF, e-mail or phone of the person, to find in other people's orders; repeatable",
      repeated,
    )
    .option('--anonymise', 'keep the rows and remove the personal data')
    .option('--reference <number>', 'reference of the request in your register of data subject requests')
    .option('--dry-run', 'show what would be erased, and what must be kept')
    .option(...jsonOption)
    .action(async (options) => (await erasure()).eraseCommand(context, options, ports.issuedReports));
  effect(archive.command('lifecycle'), 'writes')
    .description(
      "set the bucket's lifecycle rules for data files, old versions, incomplete uploads and reports",
    )
    .option('--cold-days <days>', 'age at which data files move to the cold storage class', days, 30)
    .option('--cold-class <class>', 'storage class: GLACIER_IR or STANDARD_IA', 'GLACIER_IR')
    .option('--noncurrent-days <days>', 'days to keep noncurrent versions', days, 30)
    .option('--report-days <days>', 'days to keep issued reports', days, 90)
    .option('--dry-run', 'show the rules without applying them')
    .option(...jsonOption)
    .action(async (options) => (await erasure()).lifecycleCommand(context, options));
};
