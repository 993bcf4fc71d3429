import { resolve } from 'node:path';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { printNotices } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { MigrateRequest } from '../copy/deps.ts';
import { type ChangedTable, ConflictError, runMigration } from '../copy/run.ts';
import { readPlan } from '../plan/plan-file.ts';
import { readPlanFiles } from '../plan/plan-folder.ts';
import { type AddressOptions, openMigration } from './open.ts';
import { openRowProgress } from './progress.ts';

export type RunOptions = AddressOptions &
  Pick<MigrateRequest, 'discard' | 'acceptSource'> & { json?: boolean };

/** Reads the plan in a folder and builds the request for a restartable run. */
export const requestOf = async (
  context: CliContext,
  folder: string,
  { discard, acceptSource }: RunOptions,
): Promise<MigrateRequest> => {
  const plan = await readPlan(folder, printNotices(context.stderr, 'Warning: '));
  return {
    plan,
    files: await readPlanFiles(folder),
    signal: context.signal,
    discard,
    acceptSource,
    input: { name: plan.name, plan: resolve(folder) },
  };
};

/**
 * Runs `work`. If it fails with a constraint conflict, prints the offending key value, which the error
 * message omits, and rethrows.
 */
export const showConflict = async <Result>(
  context: CliContext,
  { json }: { json?: boolean },
  work: () => Promise<Result>,
): Promise<Result> => {
  try {
    return await work();
  } catch (error) {
    if (error instanceof ConflictError)
      await writeOutput(context, json, { conflict: error.conflict }, error.conflict.detail);
    throw error;
  }
};

/** Names the tables that differed from the last copy, on a line of their own. A first copy has nothing to differ from. */
const changesText = (changed: readonly ChangedTable[]): string => {
  const names = changed.flatMap(({ source, rowsBefore, rows }) =>
    rowsBefore === null ? [] : `${source} (${rowsBefore} → ${plainCount(rows, 'row')})`,
  );
  return names.length > 0 ? `\nDiffered from the source, and were updated: ${names.join(', ')}.` : '';
};

/** `lastro migrate run` */
export const runCommand = async (context: CliContext, folder: string, options: RunOptions): Promise<void> => {
  const request = await requestOf(context, folder, options);
  await withOpened(openMigration(context, options), async (deps) => {
    const progress = openRowProgress(context.stderr);
    const copied = await showConflict(context, options, () =>
      runMigration({ ...deps, report: progress.show }, request).finally(progress.end),
    );
    const { runId, tables, rows, bytes, waiting, conflict, changed } = copied;
    const next = conflict
      ? `\n${conflict.message}\n  ${conflict.detail}\nIf the source changed during the copy, the next run resolves this. Not created yet:\n  ${waiting.join('\n  ')}`
      : ` Next: lastro migrate validate ${folder}`;
    await writeOutput(
      context,
      options.json,
      copied,
      `${runId}: ${plainCount(tables, 'table')}, ${plainCount(rows, 'row')}, ${(bytes / 1e6).toFixed(1)} MB are in the target.${next}${changesText(changed)}`,
    );
  });
};
