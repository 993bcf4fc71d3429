import type { Command } from 'commander';
import type { Pool } from 'pg';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { runUnderLease } from '../../platform/jobs/runs.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { installationKeys } from '../../platform/security/installation-secrets.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { openBackupStore } from '../backup-store.ts';
import type { Reconcile } from '../contract.ts';
import { drill } from '../drill.ts';
import { drillRun } from '../jobs.ts';
import { jsonOption, parseTime } from './options.ts';

type DrillOptions = { at?: string; json?: boolean };

/** Registers `lastro drill`. */
export const addDrillCommand = (program: Command, context: CliContext, reconcile: Reconcile): void => {
  program
    .command('drill')
    .description(
      'restore the database to the present and to an earlier time in a temporary folder, and read every table',
    )
    .option('--at <time>', 'the earlier time (default: the start of the recovery window)')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Exit code 1 if something that was acknowledged is missing, or a table cannot be read. The database keeps running, and the
copy needs as much disk space. DRILL_SCHEDULE makes workers run it.

Examples:
  lastro drill
  lastro drill --json | jq .recoverySeconds`,
    )
    .action((options: DrillOptions) => runDrill(context, options, reconcile));
};

const runDrill = async (context: CliContext, options: DrillOptions, reconcile: Reconcile): Promise<void> => {
  const config = context.config();
  const at = parseTime(options.at);
  const pool = await context.postgres();
  const { jwks } = await installationKeys(config, pool);
  const deps = {
    pool,
    jwks,
    at,
    folder: await workFolder(config.LASTRO_HOME),
    keepDays: config.BACKUP_KEEP_DAYS,
    reconcile: async (copy: Pool) =>
      (await reconcile({ config, pool: copy, mode: 'drill', by: 'lastro', reason: 'drill' })).result,
  };
  const drilled = await withOpened(openBackupStore(config), ({ store: backups }) =>
    withOpened(openConfiguredStore(config), ({ store }) =>
      runUnderLease(
        { pool, clock: () => new Date(), signal: context.signal },
        { kind: drillRun.name, subject: 'database', source: backups.url, input: {} },
        async (run) => {
          const done = await drill({ ...deps, backups, store, run });
          await transaction(pool, (tx) => run.finish(tx, { counts: done }));
          return done;
        },
      ),
    ),
  );
  const { recoverySeconds, lostSeconds, earlier } = drilled;
  const read = ({ rows, tables, lakeTables }: { rows: number; tables: number; lakeTables: number }): string =>
    `${plainCount(rows, 'row')} in ${plainCount(tables, 'database table')}, ${plainCount(lakeTables, 'lake table')}`;
  const loss = lostSeconds === 0 ? 'nothing is lost' : `the last ${lostSeconds.toFixed(1)} s are lost`;
  const lines = [
    `Restored to the present in ${recoverySeconds.toFixed(1)} s: ${read(drilled)}; ${loss}.`,
    ...(earlier ? [`Restored to ${earlier.at.toISOString()}: ${read(earlier)}.`] : []),
    ...(lostSeconds > 0
      ? ['To lose nothing after the last base backup, keep `lastro backup` running as a service.']
      : []),
  ];
  await writeOutput(context, options.json, drilled, lines.join('\n'));
  if (lostSeconds > 0) context.setExitCode(1);
};
