import { escapeIdentifier, type Pool } from 'pg';
import { type CliContext, type RegisterCommands, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { table } from '../../platform/cli/table.ts';
import { upgradeJobTables } from '../../platform/jobs/upgrade-tables.ts';
import { openLog } from '../../platform/log.ts';
import { schemaStatus } from '../../platform/postgres/migrations.ts';
import { addressOf, transaction } from '../../platform/postgres/pool.ts';
import { checkRightsToInstall } from '../../platform/postgres/requirements.ts';
import { schemaOfTables } from '../../platform/postgres/table-schema.ts';
import { upgradeDatabase } from '../../platform/postgres/upgrade/upgrade.ts';
import { grantWalRights, liftUnsupervisedWait } from '../../recovery/recovery.ts';
import { openCommandPostgres } from '../command-postgres.ts';
import { allQueues } from '../queues.ts';

type UpgradeOptions = { grantTo?: string; copy: boolean; json?: boolean };

/** Registers `lastro schema`, which can run as a separate deployment step with its own database role. */
export const register: RegisterCommands = (program, context) => {
  const schema = program
    .command('schema')
    .description('show and upgrade the database schema')
    .addHelpText(
      'after',
      `
Every process upgrades the schema when it starts, unless MIGRATE_AT_START is false or it reports that the database
needs an upgrade. In those cases, run the upgrade first, with a role that owns the tables. See docs/operations/upgrading.md.

Examples:
  lastro schema status
  lastro schema upgrade --grant-to lastro_desk`,
    );
  effect(schema.command('status'), 'reads')
    .description(
      'list applied and missing migrations; exit code 1 if this version cannot use the database as it is',
    )
    .option(...jsonOption)
    .action((options: { json?: boolean }) => status(context, options));
  effect(schema.command('upgrade'), 'operates')
    .description('upgrade the database to this version')
    .option(
      '--grant-to <role>',
      'let this role use the tables without altering them, and set and lift the wait for lastro backup',
    )
    .option('--no-copy', 'do not back up the embedded database first')
    .option(...jsonOption)
    .action((options: UpgradeOptions) => upgrade(context, options));
};

const status = async (context: CliContext, { json }: { json?: boolean }): Promise<void> => {
  let found: Awaited<ReturnType<typeof schemaStatus>> = [];
  const read = async (pool: Pool): Promise<void> => {
    found = await schemaStatus(pool);
  };
  const postgres = await openCommandPostgres(context.config(), context.stderr, read, {
    mustExist: true,
    onlyReads: true,
  });
  await postgres.close();
  await writeOutput(context, json, found, table(found));
  if (found.some(({ state }) => state !== 'applied')) context.setExitCode(1);
};

const upgrade = async (context: CliContext, { grantTo, copy, json }: UpgradeOptions): Promise<void> => {
  const progress = (line: string): void => void context.stderr.write(`lastro: ${line}\n`);
  let applied: string[] = [];
  const postgres = await openCommandPostgres(context.config(), context.stderr, async (pool) => {
    await checkRightsToInstall(pool);
    // In the embedded database every process is a superuser, and can lift the wait.
    if (context.config().DATABASE_URL && (await liftUnsupervisedWait(addressOf(pool))))
      progress(
        'orders do not wait for lastro backup until an API or worker that can lift the wait is running',
      );
    applied = await upgradeDatabase(pool, { config: context.config(), progress, requested: true, copy });
  });
  try {
    const log = openLog({ level: 'warn', service: 'schema', destination: context.stderr });
    await upgradeJobTables(postgres.pool, allQueues, log);

    if (grantTo !== undefined) {
      const schema = await schemaOfTables(postgres.pool);
      await grant(postgres.pool, schema, grantTo);
      if (schema !== 'public')
        progress(
          `the tables are in the schema ${schema}, which must be first in the search_path of ${grantTo}; see docs/reference/connections.md#postgresql`,
        );

      const missing = await grantWalRights(postgres.pool, grantTo);
      if (missing.length > 0)
        progress(
          `orders will have no second copy in lastro backup until a superuser runs in this database: ${missing.join(' ')}`,
        );
    }
  } finally {
    await postgres.close();
  }
  await writeOutput(
    context,
    json,
    { applied },
    applied.length > 0 ? `Applied ${applied.join(', ')}.` : 'The schema is up to date.',
  );
};

/**
 * Grants a role the rights that Lastro's processes need. It cannot alter tables or modify existing audit
 * rows.
 */
const grant = (pool: Pool, ownSchema: string, name: string): Promise<void> =>
  transaction(pool, async (tx) => {
    const role = escapeIdentifier(name);
    for (const schema of [escapeIdentifier(ownSchema), 'pgboss'])
      for (const sql of [
        `GRANT USAGE ON SCHEMA ${schema} TO ${role}`,
        `GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA ${schema} TO ${role}`,
        `GRANT USAGE, SELECT, UPDATE ON ALL SEQUENCES IN SCHEMA ${schema} TO ${role}`,
        `GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA ${schema} TO ${role}`,
      ])
        await tx.query(sql);
    await tx.query(`REVOKE UPDATE, DELETE ON trilha_auditoria FROM ${role}`);
    await tx.query(`REVOKE INSERT, UPDATE, DELETE ON lastro_migrations FROM ${role}`);
  });
