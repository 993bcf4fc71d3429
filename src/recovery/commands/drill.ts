import type { Command } from 'commander';
import type { Pool } from 'pg';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { integerOption } from '../../platform/cli/numbers.ts';
import { printableTable } from '../../platform/cli/table.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { runOrigin, runUnderLease } from '../../platform/jobs/runs.ts';
import { addressOf, type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { installationKeys } from '../../platform/security/installation-secrets.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { readOnlyStore } from '../../platform/store/store.ts';
import { maskText } from '../../shared/mask.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { openBackupStore } from '../backup-store.ts';
import type { Reconcile } from '../contract.ts';
import { ownServerCopies, startEmbeddedCopy } from '../drill/copies.ts';
import { type DrillDeps, drill } from '../drill/drill.ts';
import { type DrillResult, listDrills } from '../drill/results.ts';
import { drillRun } from '../jobs.ts';
import { findServerPrograms } from '../programs.ts';
import { identifyServer } from '../server.ts';
import { jsonOption, parseTime } from './options.ts';

type DrillOptions = { at?: string; json?: boolean };

/** Registers `lastro drill`. */
export const addDrillCommand = (program: Command, context: CliContext, reconcile: Reconcile): void => {
  const command = effect(program.command('drill'), 'operates')
    .description(
      'restore the backups to the present and to an earlier time in an empty folder, and read every table',
    )
    .option('--at <time>', 'the earlier time (default: the start of the recovery window)')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Exit code 1 if something that was acknowledged is missing, or a table cannot be read. The database keeps running, and the
copy needs as much disk space. A drill of your own server needs its PostgreSQL programs on this machine
(LASTRO_POSTGRES_BIN). DRILL_SCHEDULE repeats it.

Examples:
  lastro drill
  lastro drill --json | jq .recoverySeconds
  lastro drill list`,
    )
    .action((options: DrillOptions) => runDrill(context, options, reconcile));
  effect(command.command('list'), 'reads')
    .description('list the results of earlier drills, newest first')
    .option('--limit <number>', 'how many', integerOption(1, 10_000), 60)
    .option(...jsonOption)
    .action(async (_options: unknown, list: Command) => {
      const { json, limit } = list.optsWithGlobals<{ json?: boolean; limit: number }>();
      const results = await listDrills(await context.postgres(), limit);
      await writeOutput(
        context,
        json,
        results,
        results.length > 0 ? printableTable(results.map(rowOf)) : 'No drills yet.',
      );
    });
};

const rowOf = ({
  at,
  passed,
  problem,
  backup,
  recoveryPoint,
  recoverySeconds,
  rows,
  runId,
}: DrillResult) => ({
  started: at,
  run: runId,
  'base backup': backup ?? '-',
  'recovery point': recoveryPoint ?? '-',
  seconds: recoverySeconds?.toFixed(1) ?? '-',
  rows: rows ?? '-',
  result: passed ? 'passed' : `FAILED: ${problem}`,
});

/** Resolves a restore drill's options and dependencies. Errors here are usage errors, not recorded as failed drills. */
const prepare = async (context: CliContext, options: DrillOptions, reconcile: Reconcile) => {
  const config = context.config();
  const at = parseTime(options.at);
  const pool = await context.postgres();
  const server = await identifyServer(pool);
  if (at && at > server.now)
    throw new ExpectedError(`--at: expected a time in the past, found ${at.toISOString()}`, 1);

  const isEmbedded = config.DATABASE_URL === undefined;
  const startCopy = isEmbedded
    ? startEmbeddedCopy
    : ownServerCopies(pool, await findServerPrograms(server.version, config.LASTRO_POSTGRES_BIN));
  const settingsOf = (copy: Pool) => (isEmbedded ? config : { ...config, DATABASE_URL: addressOf(copy) });

  return {
    pool,
    at,
    server,
    startCopy,
    folder: await workFolder(config.LASTRO_HOME),
    keepDays: config.BACKUP_KEEP_DAYS,
    keysOf: async (copy: Pool) => (await installationKeys(config, copy)).jwks,
    reconcile: async (copy: Pool, restoredStore: string | undefined) =>
      (
        await reconcile({
          config: { ...settingsOf(copy), OBJECT_STORE: restoredStore ?? config.OBJECT_STORE },
          pool: copy,
          mode: 'drill',
          by: 'lastro',
          reason: 'drill',
        })
      ).result,
  };
};

/** Runs a drill, and records its result, passed or not, as a run and in the audit trail. */
const drillAndRecord = (deps: Omit<DrillDeps, 'run'>, { signal, env }: CliContext) => {
  const { pool, backups, server } = deps;
  const { trigger, startedBy } = runOrigin(env);
  const audit = (tx: Tx, runId: string, result: object): Promise<void> =>
    recordAudit(tx, {
      at: new Date(),
      by: trigger === 'schedule' ? 'lastro' : startedBy,
      action: 'recovery.drill',
      resource: runId,
      detail: { store: backups.url, system: server.system, ...result },
    });

  return runUnderLease(
    { pool, clock: () => new Date(), signal },
    {
      kind: drillRun.name,
      subject: 'database',
      source: backups.url,
      input: {},
      details: { system: server.system },
      onFailure: (tx, { runId }, error) => audit(tx, runId, { passed: false, problem: maskText(error) }),
    },
    async (run) => {
      const done = await drill({ ...deps, run });
      await transaction(pool, async (tx) => {
        await run.finish(tx, { counts: done });
        await audit(tx, run.runId, { passed: done.lostSeconds === 0, ...done });
      });
      return { ...done, runId: run.runId };
    },
  );
};

const runDrill = async (context: CliContext, options: DrillOptions, reconcile: Reconcile): Promise<void> => {
  const config = context.config();
  const deps = await prepare(context, options, reconcile);
  const drilled = await withOpened(openBackupStore(config), ({ store: backups }) =>
    withOpened(openConfiguredStore(config), ({ store }) => {
      const restoresStore = store.url.startsWith('file:') && store.url !== backups.url;
      return drillAndRecord(
        { ...deps, restoresStore, backups: readOnlyStore(backups), store: readOnlyStore(store) },
        context,
      );
    }),
  );

  const { recoverySeconds, lostSeconds, earlier } = drilled;
  const read = ({ rows, tables, lakeTables }: { rows: number; tables: number; lakeTables: number }): string =>
    `${plainCount(rows, 'row')} in ${plainCount(tables, 'database table')}, ${plainCount(lakeTables, 'lake table')}`;
  const loss = lostSeconds === 0 ? 'nothing is lost' : `the last ${lostSeconds.toFixed(1)} s are lost`;
  const lines = [
    `Restored to the present in ${recoverySeconds.toFixed(1)} s: ${read(drilled)}; ${loss}.`,
    ...(earlier ? [`Restored to ${earlier.at.toISOString()}: ${read(earlier)}.`] : []),
    `Recovery point ${drilled.recoveryPoint.toISOString()}, from base backup ${drilled.backup}. \`lastro drill list\` keeps this result.`,
    ...(lostSeconds > 0
      ? ['To lose nothing after the last base backup, keep `lastro backup` running as a service.']
      : []),
  ];
  await writeOutput(context, options.json, drilled, lines.join('\n'));
  if (lostSeconds > 0) context.setExitCode(1);
};
