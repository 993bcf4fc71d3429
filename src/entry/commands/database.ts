import {
  type CliContext,
  type RegisterCommands,
  withOpened,
  writeOutput,
} from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { currentEpoch, ensureEpoch } from '../../platform/journal/epochs.ts';
import { isBehind } from '../../platform/journal/state.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { loadReconciliationHistory } from '../../recovery/cli.ts';
import { resetRecoverySettings } from '../../recovery/recovery.ts';
import { openCommandPostgres } from '../command-postgres.ts';

type Options = { reason: string; acceptLoss?: boolean; json?: boolean };

/** Registers `lastro database`, which reconciles a restored database or replaces a lost one. */
export const register: RegisterCommands = (program, context) => {
  const database = program
    .command('database')
    .description('reconcile a restored database, or replace a lost one');
  effect(database.command('restored'), 'writes')
    .description('reconcile a restored database with the object store')
    .requiredOption('--reason <text>', 'reason for the restore, recorded in the audit trail')
    .option(
      '--accept-loss',
      'finish even if something cannot be recovered, and drop the tables that cannot be read',
    )
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Run it after any restore that \`lastro restore\` did not finish itself: Aurora, pgBackRest, a snapshot, --into. Stop
everything that uses the old database first. It recovers the archive, takes away again what was taken away after the
restored time, checks every table, and lists for each area what is lost. It also starts a new epoch, so that message
consumers miss no messages.
It is safe to repeat, and \`lastro database reconciliations\` prints its list again.
Exit code 1 if something could not be recovered.

Examples:
  lastro database restored --reason "restored to 02:10, incident 4711"`,
    )
    .action((options: Options) => restored(context, options));
  effect(database.command('reconciliations'), 'reads')
    .description('print the results of recent reconciliations again, with the changes that were lost')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
A result is kept for 36 days, or a day longer than BACKUP_KEEP_DAYS if that is more.

Examples:
  lastro database reconciliations`,
    )
    .action(async ({ json }: Pick<Options, 'json'>) => {
      const { listReconciliations, reconciliationsText } = await loadReconciliationHistory();
      const stored = await listReconciliations(await context.postgres());
      await writeOutput(context, json, stored, reconciliationsText(stored));
    });
  effect(database.command('init'), 'writes')
    .description('create an empty database in a home or store that already had one')
    .requiredOption('--reason <text>', 'reason for not restoring a backup, recorded in the audit trail')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
This command is not needed for a first start. Use it only if the database is lost and has no backup, or if a new installation
shares a BACKUP_STORE with another. It never changes the data of an existing database.

Examples:
  lastro database init --reason "disk lost, no backup, incident 4711"`,
    )
    .action((options: Options) => init(context, options));
  effect(database.command('release-limits'), 'writes-journal')
    .description('release the limits per period that orders lost in a restore still use')
    .argument('<orders...>', 'keys of lost orders that will not be signed')
    .requiredOption('--reason <text>', 'reason, recorded in the audit trail')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro database release-limits ord_01JFD3K8Z5W2Q7R9T4V6X8Y0AB --reason "Not signed; placed again"`,
    )
    .action(async (orders: string[], { reason, json }: Options) => {
      const pool = await context.postgres();
      const { releaseLostUses } = await import('../../orders/orders.ts');
      await releaseLostUses(pool, orders, { by: `local:${localUser()}`, at: new Date(), reason });
      await writeOutput(context, json, { released: orders }, `Released the limits of ${orders.join(', ')}.`);
    });
};

const restored = async (context: CliContext, { reason, acceptLoss, json }: Options): Promise<void> => {
  const pool = await context.postgres();
  const by = `local:${localUser()}`;
  await ensureEpoch(pool, { by, reason });
  const { reconcile } = await import('../recovery/reconcile.ts');
  const request = { config: context.config(), pool, acceptLoss, by, reason };
  const { result, text } = await reconcile({ ...request, mode: 'take over' });

  // Reconciliation may have started a later epoch.
  const epoch = await currentEpoch(pool);
  await writeOutput(
    context,
    json,
    { epoch, reconciliation: result },
    `epoch        ${epoch} started\n${text}`,
  );
  if (!result.finished) context.setExitCode(1);

  const resets = await resetRecoverySettings(pool);
  if (resets.length > 0)
    context.stderr.write(
      `lastro: before you build a standby of this server, run as a superuser:\n${resets.join('\n')}\n`,
    );
};

const init = (context: CliContext, { reason, json }: Options): Promise<void> => {
  const config = context.config();
  return withOpened(
    openCommandPostgres(config, context.stderr, undefined, { mayBeEmpty: true }),
    async ({ pool }) => {
      const by = `local:${localUser()}`;
      await recordAudit(pool, {
        at: new Date(),
        by,
        action: 'database.init',
        resource: 'database',
        detail: { reason },
      });
      const behind = await withOpened(openConfiguredStore(config), ({ store }) =>
        isBehind({ db: pool, store }, 'all'),
      );
      const next = behind ? ' Run `lastro database restored` to recover data from the object store.' : '';
      await writeOutput(context, json, { behind }, `The database is ready.${next}`);
    },
  );
};
