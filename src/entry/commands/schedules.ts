import { Argument, Option } from 'commander';
import { CronExpressionParser } from 'cron-parser';
import { loadSchedules } from '../../consolidate/cli.ts';
import { consolidateRun } from '../../consolidate/jobs.ts';
import { loadPipelineSchedules } from '../../pipelines/cli.ts';
import { pipelineRun } from '../../pipelines/jobs.ts';
import { type CliContext, type RegisterCommands, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { printableTable } from '../../platform/cli/table.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { listRuns, runOrigin } from '../../platform/jobs/runs.ts';
import type { Schedule } from '../../platform/jobs/schedule-text.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { loadReportSchedules } from '../../reports/cli.ts';
import { withJobs } from './operations.ts';

/**
 * The kinds of schedule. If `lastro schedules remove` cannot remove a kind, its value tells the user how that
 * kind is configured.
 */
const kinds = {
  consolidate: undefined,
  report: undefined,
  pipeline: "it is defined by `windows` in the pipeline's file",
  archive: 'set ARCHIVE_SCHEDULE=off and restart the workers',
  backup: 'set BACKUP_SCHEDULE=off and restart the workers',
  drill: 'set DRILL_SCHEDULE=off and restart the workers',
  maintenance: 'it is built in',
  internal: 'it is built in',
};

type Kind = keyof typeof kinds;

const help = `
Schedules run only while a worker is running. Workers register the archive, backup, drill, maintenance and internal
schedules when they start. Pipeline schedules are read from LASTRO_PIPELINES, so set it as on the workers.

Examples:
  lastro schedules
  lastro schedules list --kind report --json
  lastro schedules remove consolidate kconnect.events
  lastro schedules remove report prg_01K…`;

/** `lastro schedules`: one view of the job queue's schedules, the pipelines' cadences and the report schedules. */
export const register: RegisterCommands = (program, context) => {
  const schedules = program
    .command('schedules')
    .description('list and remove the schedules of all capabilities')
    .addHelpText('after', help);
  effect(schedules.command('list', { isDefault: true }), 'reads')
    .description('list schedules with their next and last runs')
    .addOption(new Option('--kind <kind>', 'filter by kind').choices(Object.keys(kinds)))
    .option('--all', 'include internal housekeeping jobs')
    .option(...jsonOption)
    .action(async ({ kind, all, json }: { kind?: Kind; all?: boolean; json?: boolean }) => {
      const found = (await allSchedules(context, new Date())).filter((each) =>
        kind === undefined ? all || each.kind !== 'internal' : each.kind === kind,
      );
      await writeOutput(
        context,
        json,
        found,
        found.length > 0 ? printableTable(found.map(rowOf)) : 'No schedules.',
      );
    });
  effect(schedules.command('remove'), 'writes-journal')
    .description('remove a consolidation or report schedule; existing tables and reports are kept')
    .addArgument(new Argument('<kind>', 'kind of schedule').choices(Object.keys(kinds)))
    .argument('<name>', 'table or schedule id, from `lastro schedules`')
    .option(...jsonOption)
    .action(async (kind: Kind, name: string, { json }: { json?: boolean }) => {
      if (kinds[kind])
        throw new ExpectedError(`this command cannot remove the ${kind} schedule: ${kinds[kind]}`);
      if (!(await remove(context, kind, name)))
        throw new ExpectedError(`${kind} schedule ${name} not found; see lastro schedules`, 1);
      await writeOutput(context, json, { kind, name }, `Removed the ${kind} schedule ${name}.`);
    });
};

const loadConsolidations = () => import('../../consolidate/consolidate.ts');

const remove = async (context: CliContext, kind: Kind, name: string): Promise<boolean> => {
  if (kind === 'consolidate') return (await loadSchedules()).removeSchedule(context, name);
  const { removeReportSchedule } = await loadReportSchedules();
  return removeReportSchedule(await context.postgres(), name, runOrigin(context.env).startedBy);
};

type CronSchedule = Pick<
  Schedule,
  'kind' | 'name' | 'cron' | 'timeZone' | 'details' | 'input' | 'isDeclared'
>;

/**
 * Reads the job queue's schedules. A schedule's key names the resource that it processes, such as a table. Schedules
 * without a key, and `table_retention`, are reported as `internal`.
 */
const queueSchedules = async (db: Db): Promise<CronSchedule[]> => {
  const { rows } = await db.query<CronSchedule>(
    `SELECT CASE WHEN is_internal THEN 'internal' ELSE name END AS kind,
       CASE WHEN is_internal THEN name ELSE key END AS name, cron,
       timezone AS "timeZone", coalesce(data->'input'->>'source', '') AS details
     FROM pgboss.schedule, LATERAL (SELECT key = '' OR name = 'table_retention' AS is_internal) housekeeping
     WHERE name <> 'consolidate'`,
  );
  return rows;
};

/**
 * Returns a schedule's next run time, or null if it is not a cron expression (the job queue also accepts
 * recurrence rules).
 */
const nextRun = ({ cron, timeZone }: CronSchedule, now: Date): Date | null => {
  try {
    return CronExpressionParser.parse(cron, { currentDate: now, tz: timeZone }).next().toDate();
  } catch {
    return null;
  }
};

const allSchedules = async (context: CliContext, now: Date): Promise<Schedule[]> => {
  const db = await context.postgres();
  // Opening the job queue creates its tables in a new database.
  const queued = await withJobs(context, () => queueSchedules(db));
  const { scheduledConsolidations, withCurrentFolder } = await loadConsolidations();
  const consolidations = await scheduledConsolidations(db, context.config());
  for (const { cron, input, isDeclared } of consolidations)
    queued.push({
      kind: consolidateRun.name,
      name: input.table,
      cron,
      timeZone: 'UTC',
      details: input.source,
      input: withCurrentFolder(input),
      isDeclared,
    });

  const cadences = (await (await loadPipelineSchedules()).pipelineCadences(context)).map(
    ({ pipeline, cadence, cron, timeZone }) => ({
      kind: pipelineRun.name,
      name: pipeline,
      cron,
      timeZone,
      details: `${cadence} windows`,
    }),
  );
  const found = await (await loadReportSchedules()).reportSchedules(db, now);
  for (const each of [...queued, ...cadences]) {
    const [last] = await listRuns(db, { kinds: [each.kind], subject: each.name, limit: 1 });
    found.push({
      ...each,
      nextRunAt: nextRun(each, now),
      lastRun: last
        ? { runId: last.runId, state: last.state, startedAt: last.startedAt, error: last.error }
        : null,
      error: null,
    });
  }
  return found.sort((a, b) => a.kind.localeCompare(b.kind, 'en') || a.name.localeCompare(b.name, 'en'));
};

const minute = (at: Date): string => at.toISOString().slice(0, 16).replace('T', ' ');

const rowOf = ({ kind, name, cron, timeZone, nextRunAt, lastRun, error, details }: Schedule) => ({
  kind,
  name,
  cron,
  'time zone': timeZone,
  'next run (UTC)': nextRunAt ? minute(nextRunAt) : '-',
  'last run (UTC)': lastRun ? `${minute(lastRun.startedAt)} ${lastRun.state}` : '-',
  details: error === null ? details : `${details}; FAILED: ${error}`,
});
