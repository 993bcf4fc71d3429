import { join } from 'node:path';
import type { Command } from 'commander';
import { checkOption } from '../../platform/cli/check-option.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { integerOption } from '../../platform/cli/numbers.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { openOnce } from '../../platform/concurrency.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type CommandResult, concludeRun, type RunFlags } from '../../platform/jobs/conclude-run.ts';
import { markIncomplete } from '../../platform/jobs/outcomes/outcome.ts';
import { runUnderLease } from '../../platform/jobs/runs.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { hiveLocation, hiveStatements, setHiveManifests } from '../catalog/hive-manifests.ts';
import { openLakeCache } from '../file-cache.ts';
import { ownerProperty } from '../iceberg/governance.ts';
import type { Lake } from '../iceberg/table.ts';
import { maintenanceInput, maintenanceRun } from '../jobs.ts';
import { owningPipeline } from '../layouts/owning-pipeline.ts';
import { openSession } from '../limits.ts';
import { compactionObstacle, compactTable, type RewriteDeps } from '../maintenance/compact.ts';
import { expireSnapshots, removeOrphans } from '../maintenance/expire.ts';
import { maintainTables } from '../maintenance/maintain.ts';
import { relocateTable } from '../maintenance/relocate.ts';
import { transformOwner } from '../model-registry/model.ts';
import { refreshReaders } from '../model-registry/stale-readers.ts';
import { screenChangedLinks } from '../privacy/links/screened-links.ts';
import { openCommandLake, withTable } from './dependencies.ts';
import { compactionObstacleNotice, maintenanceSkippedNotice } from './notices.ts';
import { rollBackTable } from './rollback.ts';

const tableArgument = ['<name>', 'table name, as namespace.table'] as const;

/**
 * `lastro table compact|expire|orphans|rollback NAME`: table maintenance commands. All are safe alongside
 * concurrent writers.
 */
export const addMaintenanceCommands = (table: Command, context: CliContext): void => {
  effect(table.command('compact'), 'writes')
    .argument(...tableArgument)
    .description('compact the small files of each partition, and remove delete files')
    .option('--target <size>', 'target file size, for example 256MB (default: 128MB)', parseSize)
    .option(...jsonOption)
    .action((name: string, options: { target?: number; json?: boolean }) => compact(context, name, options));
  effect(table.command('expire'), 'writes')
    .argument(...tableArgument)
    .description('expire old snapshots and delete the files that only they use')
    .requiredOption('--older-than <age>', 'an age such as 7d or 12h, or a time such as 2026-01-31', parseAge)
    .option(
      '--keep-last <n>',
      'min number of snapshots to keep regardless of age (default: 1)',
      integerOption(),
    )
    .option(...jsonOption)
    .action(
      (name: string, { olderThan, keepLast, json }: { olderThan: Age; keepLast?: number; json?: boolean }) =>
        withTable(context, name, async (lake) => {
          const done = await expireSnapshots(lake, name, { olderThan: olderThan(lake.clock()), keepLast });
          const text = `${plainCount(done.snapshots, 'snapshot')} expired, ${plainCount(done.files, 'file')} deleted${retainedText(done)}`;
          await writeOutput(context, json, done, text);
        }),
    );
  effect(table.command('maintain'), 'writes', { printsOutcome: true })
    .argument('[name]', 'table name (default: all tables)')
    .description('run scheduled maintenance on one table or all: expire snapshots, remove orphans, compact')
    .option(
      '--scope <scope>',
      'metadata (the hourly job) or files (the nightly job, which includes data files)',
      'files',
    )
    .option(...checkOption)
    .option(...jsonOption)
    .action((name: string | undefined, flags: RunFlags & { scope: string }) =>
      concludeRun(context, { flags, blank: [{ fields: { table: name ?? null } }] }, () =>
        maintain(context, name, flags.scope),
      ),
    );
  effect(table.command('hive'), 'writes')
    .argument(...tableArgument)
    .description('maintain Hive manifests of the table for engines without Iceberg support')
    .option('--off', 'stop maintaining the manifests and delete them')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Prints the statements that create the Hive table (Athena, Hive, Spark). The manifests are updated when a command that
wrote to the table ends, and within a minute of any commit if a worker is running.`,
    )
    .action((name: string, options: { off?: boolean; json?: boolean }) =>
      withTable(context, name, async (lake, found) => {
        const on = options.off !== true;
        const changed = await setHiveManifests(lake, found, on);
        const location = hiveLocation(lake, changed);
        const statements = hiveStatements(lake, changed);
        const text = on ? statements : `Deleted the manifests in ${location}.`;
        await writeOutput(context, options.json, on ? { location, statements } : { location: null }, text);
      }),
    );
  effect(table.command('orphans'), 'writes')
    .argument(...tableArgument)
    .description('remove unreferenced files left by failed commits and killed processes')
    .option('--dry-run', 'list the files without removing them')
    .option(
      '--older-than <age>',
      'min file age; newer files may belong to a commit in progress (default: 3d)',
      parseAge,
    )
    .option(...jsonOption)
    .action(
      (name: string, { dryRun, olderThan, json }: { dryRun?: boolean; olderThan?: Age; json?: boolean }) =>
        withTable(context, name, async (lake) => {
          const now = lake.clock();
          const guardMs = olderThan && now.getTime() - olderThan(now).getTime();
          if (guardMs !== undefined && guardMs < 3_600_000)
            throw new ExpectedError(
              '--older-than: expected at least 1h: newer files may belong to a commit in progress',
            );
          const done = await removeOrphans(lake, name, { dryRun, guardMs });
          const names = dryRun ? done.keys.map((key) => `${key}\n`).join('') : '';
          const text = `${names}${plainCount(done.files, 'file')} (${plainCount(done.bytes, 'byte')}) ${dryRun ? 'would be removed' : 'removed'}${retainedText(done)}`;
          await writeOutput(context, json, done, text);
        }),
    );
  effect(table.command('relocate'), 'writes')
    .argument(...tableArgument)
    .description(
      "rewrite the table's file paths to the store's current address, for other engines; discards its snapshot history",
    )
    .option(...jsonOption)
    .action((name: string, { json }: { json?: boolean }) =>
      withTable(context, name, async (lake) => {
        const moved = await relocateTable(lake, name);
        const text = moved
          ? `Relocated ${plainCount(moved.files, 'file')} of ${name} to ${moved.to} (was ${moved.from})`
          : `${name} already uses the store's current address`;
        await writeOutput(context, json, moved, text);
      }),
    );
  effect(table.command('rollback'), 'writes')
    .argument(...tableArgument)
    .description('make an earlier snapshot the current one; nothing is deleted')
    .requiredOption('--to <snapshot>', 'snapshot id, from `lastro table NAME`')
    .option(...jsonOption)
    .action((name: string, { to, json }: { to: string; json?: boolean }) =>
      withTable(context, name, async (lake, found) => {
        const pipeline = owningPipeline(found);
        if (pipeline !== undefined) {
          throw new ExpectedError(
            `${name} belongs to a pipeline, whose other tables and windows would no longer match it; use \`lastro pipeline rollback ${pipeline} --before RUN\``,
            1,
          );
        }
        if (found.metadata.properties[ownerProperty] === transformOwner) {
          throw new ExpectedError(
            `${name} is built by a SQL file, which it would no longer match; restore that file or roll back its source, and run \`lastro transform run\``,
            1,
          );
        }
        if (!found.metadata.snapshots.some((snapshot) => snapshot['snapshot-id'] === to)) {
          throw new ExpectedError(
            `snapshot ${to} of ${name} not found; see \`lastro table ${name}\`. If it has expired, \`lastro table delete\` can remove the later rows`,
          );
        }
        const before = found.metadata['current-snapshot-id'] ?? null;
        await rollBackTable(context, lake, { name, table: found, to });
        const text = `${name} is at snapshot ${to} (was ${before ?? 'empty'})`;
        const stale = await refreshReaders(context, { lake, pool: await context.postgres() }, [name]);
        await writeOutput(context, json, { from: before, to, ...stale.fields }, text + stale.text);
      }),
    );
};

/** Opens a DuckDB session and a file cache, which live until `opened` is disposed of. */
const openRewriteDeps = async (
  context: CliContext,
  lake: Lake,
  opened: AsyncDisposableStack,
): Promise<RewriteDeps> => {
  const temporaryParent = await workFolder(context.config().LASTRO_HOME);
  const session = opened.use(await openSession(lake, { temporaryParent }));
  const folder = join(session.folder, 'cache');
  const files = await openLakeCache(lake, folder);
  return { lake, session, files };
};

const maintenanceText = ({
  snapshots,
  removedFiles,
  joinedFiles,
}: Record<'snapshots' | 'removedFiles' | 'joinedFiles', number>): string =>
  `${plainCount(snapshots, 'snapshot')} expired, ${plainCount(removedFiles, 'file')} removed, ${plainCount(joinedFiles, 'small file')} compacted`;

const maintain = async (
  context: CliContext,
  name: string | undefined,
  scope: string,
): Promise<CommandResult> => {
  const parsed = maintenanceInput.safeParse({ scope });
  if (!parsed.success)
    throw new ExpectedError(`--scope: expected metadata or files, found ${JSON.stringify(scope)}`);
  const pool = await context.postgres();
  await using commandLake = openCommandLake(context);
  const lake = await commandLake.lake();
  await using opened = new AsyncDisposableStack();
  const subject = maintenanceRun.subject(parsed.data);
  const { runId, done, errors, erased } = await runUnderLease(
    { ...lake, pool, signal: context.signal },
    { kind: maintenanceRun.name, subject, source: lake.warehouse, input: parsed.data },
    async ({ runId, fence, signal, progress, note }) => {
      const maintained = await maintainTables(lake, {
        signal,
        // The DuckDB session and file cache are opened lazily, for the first table that needs compaction.
        rewriteDeps: openOnce(async () => ({
          ...(await openRewriteDeps(context, lake, opened)),
          pool,
          fence,
        })),
        scope: parsed.data.scope,
        names: name === undefined ? undefined : [name],
        onTable: ({ table, error }, at, total) => {
          progress({ done: at, total, unit: 'tables' });
          if (error !== undefined) note(`${table}: ${error}`);
        },
      });

      const screened = name === undefined ? await screenChangedLinks(lake, pool, signal) : undefined;
      const done = maintained.map((each) => {
        const error = each.error ?? screened?.errors.get(each.table);
        return error === undefined ? each : { ...each, error };
      });

      const errors = done.flatMap(({ table, error }) => (error === undefined ? [] : `${table}: ${error}`));
      await markIncomplete(pool, runId, errors);
      return { runId, done, errors, erased: screened?.notices ?? [] };
    },
  );

  const lines = done.map((each) => each.skipped ?? `${each.table}: ${each.error ?? maintenanceText(each)}`);
  const total = (count: (table: (typeof done)[number]) => number): number =>
    done.reduce((sum, table) => sum + count(table), 0);
  const totals = {
    snapshots: total(({ snapshots }) => snapshots),
    removedFiles: total(({ removedFiles }) => removedFiles),
    joinedFiles: total(({ joinedFiles }) => joinedFiles),
  };

  const skips = done.flatMap(({ skipped }) =>
    skipped === undefined ? [] : maintenanceSkippedNotice({ skipped }),
  );
  const notices = [...skips, ...erased];
  const forPass = notices.length > 0 ? { notices: noticeTexts(notices) } : {};
  const failure = `maintenance failed for ${errors.length} of ${plainCount(done.length, 'table')}: ${errors.join('; ')}`;
  return {
    result: done.map((fields) => ({ runId, fields, error: fields.error, forPass })),
    text: [...lines, ...noticeTexts(erased)].join('\n') || 'no tables',
    summary: Object.values(totals).some((count) => count > 0) ? [maintenanceText(totals)] : [],
    failure: errors.length > 0 ? new ExpectedError(failure, 1) : undefined,
  };
};

const compact = (
  context: CliContext,
  name: string,
  options: { target?: number; json?: boolean },
): Promise<void> =>
  withTable(context, name, async (lake, table) => {
    await using opened = new AsyncDisposableStack();
    const { committed, ...counts } = await compactTable(await openRewriteDeps(context, lake, opened), name, {
      targetFileBytes: options.target,
      signal: context.signal,
      onProgress: ({ partitions, files: count }) =>
        context.stderr.write(
          `${plainCount(partitions, 'partition')}, ${plainCount(count, 'file')} compacted\n`,
        ),
    });

    const obstacle = await compactionObstacle(lake, committed?.table ?? table, {
      targetFileBytes: options.target,
    });
    if (obstacle) context.stderr.write(`warning: ${compactionObstacleNotice({ obstacle }).message}\n`);

    const { filesBefore, bytesBefore, filesAfter, bytesAfter, partitions } = counts;
    const text = committed
      ? `Compacted ${plainCount(filesBefore, 'file')} (${plainCount(bytesBefore, 'byte')}) into ${filesAfter} (${plainCount(bytesAfter, 'byte')}) in ${plainCount(partitions, 'partition')}, snapshot ${committed.snapshotId}`
      : 'Nothing to compact.';
    await writeOutput(context, options.json, { ...counts, snapshotId: committed?.snapshotId ?? null }, text);
  });

/** A parsed `--older-than` value: returns the cutoff time, from either a relative age or an absolute time. */
type Age = (now: Date) => Date;

const units: Record<string, number> = { m: 60_000, h: 3_600_000, d: 86_400_000 };

const parseAge = (text: string): Age => {
  const [, count, unit = ''] = /^(\d+)([mhd])$/.exec(text) ?? [];
  if (count !== undefined) return (now) => new Date(now.getTime() - Number(count) * (units[unit] ?? 0));
  const at = new Date(text);
  if (/^\d{4}-\d\d-\d\d/.test(text) && !Number.isNaN(at.getTime())) return () => at;
  throw new ExpectedError(
    `--older-than: expected an age (7d, 12h) or a time (2026-01-31), found ${JSON.stringify(text)}`,
  );
};

const parseSize = (text: string): number => {
  const [, count, unit] = /^(\d+)(MB|GB)$/i.exec(text) ?? [];
  if (count === undefined || Number(count) === 0)
    throw new ExpectedError(`--target: expected a size such as 256MB, found ${JSON.stringify(text)}`);
  return Number(count) * 1024 ** (unit?.toUpperCase() === 'GB' ? 3 : 2);
};

const retainedText = ({ retained }: { retained?: number }): string =>
  retained ? `, ${retained} kept for the recovery window (BACKUP_KEEP_DAYS)` : '';
