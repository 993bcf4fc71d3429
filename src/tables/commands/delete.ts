import type { TextRow } from '../../lake/lake.ts';
import { periodText } from '../../lake/lake.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { printable, table as textTable } from '../../platform/cli/table.ts';
import { requireReconciled } from '../../platform/journal/command-check.ts';
import { publishOrWarn } from '../../platform/journal/watch.ts';
import { followerLines } from '../../publish/publish.ts';
import { counted } from '../../shared/wording/counted.ts';
import { type Deleted, type DeleteRequest, deleteWhere } from '../delete.ts';
import { readTablePeriods } from '../retention/periods.ts';
import { undelete } from '../undelete.ts';
import { withDeps } from './dependencies.ts';

export type DeleteFlags = Pick<DeleteRequest, 'where' | 'dryRun' | 'force'> & { readonly json?: boolean };

const shortened = (row: TextRow): Record<string, string> =>
  Object.fromEntries(Object.entries(row).map(([name, value]) => [name, printable(value ?? '').slice(0, 40)]));

const retainedLines = ({ retained }: Deleted): string[] =>
  retained > 0
    ? [`That includes ${counted(retained, 'row')} within a \`retain\` period, which an erasure would keep.`]
    : [];

const deletedLines = (deleted: Deleted): string[] => {
  const { runId, table, rows, rowsBefore, preview, notices } = deleted;
  if (rows === 0) return [`No row of ${table} meets the condition; nothing was deleted.`];

  const share = `${rows.toLocaleString('en-US')} of ${counted(rowsBefore, 'row')} from ${table}`;
  if (preview)
    return [
      `Dry run: would delete ${share}${rows === rowsBefore ? ', which needs --force' : ''}.`,
      ...retainedLines(deleted),
      ...followerLines(deleted),
      '',
      textTable(preview.map(shortened)),
    ];

  return [
    `Deleted ${share}.`,
    ...retainedLines(deleted),
    ...notices,
    ...followerLines(deleted),
    `To undo this within five days: lastro table undelete ${runId}`,
  ];
};

/** `lastro table delete` */
export const deleteCommand = async (
  context: CliContext,
  table: string,
  { json, ...flags }: DeleteFlags,
): Promise<void> => {
  await requireReconciled(context, 'legal holds');

  const deleted = await withDeps(context, (deps) =>
    deleteWhere(deps, { table, ...flags, signal: context.signal }),
  );
  if (deleted.runId !== null) await publishOrWarn(context);
  await writeOutput(context, json, deleted, deletedLines(deleted).join('\n'));
};

/** `lastro table undelete` */
export const undeleteCommand = async (
  context: CliContext,
  runId: string,
  { json }: { json?: boolean },
): Promise<void> => {
  await requireReconciled(context, 'erasures');

  const { undone, periods } = await withDeps(context, async (deps) => {
    const undone = await undelete(deps, runId, context.signal);
    return { undone, periods: await readTablePeriods(deps, undone.table) };
  });
  await publishOrWarn(context);

  const lines = [
    `Brought back ${counted(undone.rows, 'row')} of ${undone.table}.`,
    ...periods.map(
      (period) => `Workers still delete its rows ${periodText(period)}; see lastro retention ${period.table}`,
    ),
  ];
  await writeOutput(context, json, undone, lines.join('\n'));
};
