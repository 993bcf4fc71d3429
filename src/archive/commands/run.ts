import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type CommandResult, concludeRun } from '../../platform/jobs/conclude-run.ts';
import { markIncomplete } from '../../platform/jobs/outcomes/outcome.ts';
import { hasPart } from '../../platform/jobs/roles.ts';
import { runOrigin } from '../../platform/jobs/runs.ts';
import { noticeTexts, prefixNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type OpenedArchive, skippedOrdersTable, withArchive } from '../dependencies.ts';
import { parseAge } from '../eligibility.ts';
import { type ArchiveInput, archiveRun } from '../jobs.ts';
import type { Counts } from '../journal/runs.ts';
import { mappingWarnings } from '../mapping/mapping-file.ts';
import { type ArchivePlan, defaultPrices, planArchive } from '../run/plan.ts';
import { openProgress } from '../run/progress.ts';
import { archiveOrders } from '../run/run.ts';
import { archiveStatus } from '../run/status.ts';
import { type StoragePrices, savingText } from '../saving.ts';
import { compactArchive } from '../writing/compact.ts';
import type { ArchiveRequest, OrderStore } from '../writing/dependencies.ts';

type SelectOptions = { olderThan?: string; area?: string; scan?: boolean; json?: boolean };

const requestOf = async (
  context: CliContext,
  archive: OpenedArchive,
  { olderThan, area, scan }: SelectOptions,
): Promise<ArchiveRequest & { readonly isDenied: boolean }> => {
  const skipped = await skippedOrdersTable(context, archive);
  const { config, mapping } = archive;
  for (const warning of mapping ? mappingWarnings(mapping) : []) {
    archive.notice(prefixNotice(`warning: ${config.LASTRO_ORDERS_MAPPING}: `, warning));
  }

  return {
    ...archive.request,
    withoutTable: skipped !== undefined,
    isDenied: skipped?.isDenied === true,
    notices: skipped ? [skipped.notice] : [],
    // `--older-than` replaces only the default minimum age for archiving. Ages configured for individual areas
    // still apply, since they were set deliberately.
    ...(olderThan === undefined ? {} : { olderThan: parseAge(olderThan) }),
    areaId: area,
    scan,
    signal: context.signal,
  };
};

/** Implements `lastro archive plan`. */
export const planCommand = (
  context: CliContext,
  options: SelectOptions & Partial<StoragePrices> & { readPrice?: number; writePrice?: number },
): Promise<void> =>
  withArchive(context, async (archive) => {
    const { config } = archive;
    const { readPrice = defaultPrices.readUnits, writePrice = defaultPrices.writeUnits } = options;
    const request = await requestOf(context, archive, options);
    const plan = await planArchive(archive, request, {
      prices: { readUnits: readPrice, writeUnits: writePrice },
      storagePrices: options,
      pace: { readUnits: config.ARCHIVE_READ_UNITS, writeUnits: config.ARCHIVE_WRITE_UNITS },
    });
    const lines = [
      ...(request.withoutTable ? [] : [planText(plan), `saving: ${savingText(plan.saving)}`]),
      ...(plan.index === null ? [] : [`index: ${plan.index}`]),
      `desk: ${plainCount(plan.deskDue, 'order is', 'orders are')} due`,
    ];
    await writeOutput(context, options.json, plan, lines.join('\n'));
  });

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;

const stayText = (counts: Omit<ArchivePlan['total'], 'due'>): string =>
  `${counts.open} open, ${counts.unknown} in an unknown status, ${counts.young} too recent, ${counts.unfit} invalid (unfit), ${counts.restored} recently restored, ${counts.waiting} waiting for removal${counts.erased > 0 ? `, ${counts.erased} erased from the archive` : ''}${
    counts.unindexed > 0 ? `; about ${counts.unindexed} not read because they are missing from the index` : ''
  }`;

const planText = ({ windows, total, unknownStatuses, bytes, objects, expected }: ArchivePlan): string => {
  const lines = windows.map(
    (each) =>
      `  ${each.areaId.padEnd(12)} ${each.month}  ${String(each.orders).padStart(9)} orders  ${megabytes(each.bytes).padStart(10)} → ${megabytes(each.expectedBytesOut)} in ${each.objects}`,
  );
  const unknown = Object.entries(unknownStatuses).map(
    ([status, count]) => `${count} ${JSON.stringify(status)}`,
  );
  return `${total.due} of ${plainCount(total.read, 'order')} read are due, ${megabytes(bytes)}, in ${plainCount(objects, 'object')}; not due: ${stayText(total)}
${unknown.length > 0 ? `  in a status that is neither final nor open: ${unknown.join(', ')}\n` : ''}${lines.join('\n')}${lines.length > 0 ? '\n' : ''}expected: ${Math.ceil(expected.readUnits)} read and ${expected.writeUnits} write units, US$ ${expected.dollars.toFixed(4)} on demand, at least ${expected.seconds} s at the configured rate`;
};

export type RunOptions = SelectOptions & {
  dryRun?: boolean;
  /** Hours that verified orders stay in DynamoDB before they are deleted. */
  removeAfter?: number;
  compact?: boolean;
  check?: boolean;
};

const runArchive = async (
  context: CliContext,
  archive: OpenedArchive,
  options: RunOptions,
  orderStore: OrderStore,
): Promise<CommandResult> => {
  const { olderThan, area, removeAfter, scan, compact, check } = options;
  const { table } = archive.request;
  const input: ArchiveInput = { table, area, olderThan, removeAfter: removeAfter?.toString(), scan };
  const request = await requestOf(context, archive, options);

  const progress = openProgress(context.stderr);
  const delay = removeAfter === undefined ? {} : { removeDelayMs: removeAfter * 3_600_000 };
  const { runId, counts } = await archiveOrders(
    { ...archive, orderStore, report: progress, ...delay },
    { ...request, input },
  ).finally(progress.end);
  const { notices = [] } = request;
  const result = {
    subject: table,
    runId,
    fields: { runId, ...counts },
    forPass: notices.length > 0 ? { notices: noticeTexts(notices) } : {},
  };
  const text = request.withoutTable
    ? `${runId}: ${deskText(counts)}`
    : `${countsText(runId, counts)}\n${deskText(counts)}`;

  try {
    const months = await missingMonths(archive);
    const incomplete = [...months];
    if (request.isDenied && !(await hasDesk(archive))) {
      incomplete.push(
        `nothing was archived: DynamoDB denied access to ${table}, and there is no desk; see docs/reference/aws.md`,
      );
    }
    await markIncomplete(archive.pool, runId, incomplete);
    if (compact && !request.withoutTable) {
      await compactArchive({ ...archive, table }, { which: 'paying', signal: context.signal });
    }

    const failure = check && months.length > 0 ? holesError(months) : undefined;
    return { result: { ...result, incomplete }, text, failure };
  } catch (error) {
    return { result: { ...result, error }, text };
  }
};

/** Implements `lastro archive run`. */
export const runCommand = (
  context: CliContext,
  options: RunOptions,
  orderStore: OrderStore,
): Promise<void> => {
  if (options.dryRun) return planCommand(context, options);

  const blank = { subject: context.config().LASTRO_ORDERS_TABLE };
  // A worker passes --check so that holes fail the run. It judges an incomplete run itself.
  const flags = { ...options, check: options.check && runOrigin(context.env).jobId === undefined };
  return concludeRun(context, { flags, blank, incidents: archiveRun }, () =>
    withArchive(context, (archive) => runArchive(context, archive, options, orderStore)),
  );
};

const hasDesk = async ({ pool }: OpenedArchive): Promise<boolean> =>
  (await hasPart(pool, 'desk')) || (await pool.query('SELECT FROM envelopes LIMIT 1')).rowCount === 1;

/** Names each area and month that the ledger shows as failed or missing. */
const missingMonths = async ({ pool, lake, request: { table } }: OpenedArchive): Promise<string[]> => {
  const { holes } = await archiveStatus({ db: pool, lake }, table);
  return holes.map(({ source, from, error }) => `${source} ${from.slice(0, 7)} (${error})`);
};

const holesError = (months: readonly string[]): ExpectedError =>
  new ExpectedError(
    `the run succeeded, but the ledger still has ${plainCount(months.length, 'hole')}: ${months.join('; ')}; see docs/desk/archive.md`,
    1,
  );

const deskText = ({ deskArchived, deskBytes, deskChanged, deskWaiting }: Counts): string =>
  `${plainCount(deskArchived, 'desk order')} archived and verified (${megabytes(deskBytes)}), ${deskChanged} changed during the run, ${deskWaiting} waiting for removal`;

const countsText = (runId: string, counts: Counts): string =>
  `${runId}: ${plainCount(counts.archived, 'order')} archived and verified in ${plainCount(counts.batches, 'file')} (${megabytes(counts.bytes)}), ${counts.removed} removed, ${counts.changed} changed during the run, ${counts.gone} already deleted, ${counts.unprovable} not safe to delete (unprovable)
${plainCount(counts.read, 'order')} read in ${counts.seconds.toFixed(1)} s; ${stayText(counts)}`;
