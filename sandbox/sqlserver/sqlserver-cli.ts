import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { type Command, Option } from 'commander';
import { describePortError, listenError } from '../../src/entry/ports.ts';
import { type CliContext, writeOutput } from '../../src/platform/cli/context.ts';
import { ExpectedError } from '../../src/platform/cli/errors.ts';
import { jsonOption } from '../../src/platform/cli/json-option.ts';
import { integerOption } from '../../src/platform/cli/numbers.ts';
import { decodeText } from '../../src/platform/files/text-file.ts';
import { addressOf } from '../../src/platform/postgres/pool.ts';
import type { SqlServerStandIn } from './database.ts';
import { type DateFormat, dateFormats } from './scripts/dates.ts';
import { linesText, skippedText } from './scripts/skipped.ts';

const examples = `
Examples:
  $ npx lastro sandbox consorcio > consorcio.sql
  $ npx lastro sandbox sqlserver consorcio.sql`;

/**
 * Emulates SQL Server on 127.0.0.1, backed by a recreated PostgreSQL database, until the command is stopped.
 */
export const emulateSqlServer = async (
  context: CliContext,
  { database, port }: { database: string; port: number },
  start: (url: string) => Promise<SqlServerStandIn>,
  begun: (server: SqlServerStandIn) => Promise<void>,
): Promise<void> => {
  const place = { host: '127.0.0.1', port, what: 'the SQL Server', advice: '--port' };
  // Check the port first, so that a running emulator's database is not dropped.
  const fault = await listenError(place.host, port);
  if (fault) throw describePortError(fault, place);
  const pool = await context.postgres();
  await pool.query(`DROP DATABASE IF EXISTS ${database} WITH (FORCE)`);
  await pool.query(`CREATE DATABASE ${database}`);
  const address = new URL(addressOf(pool));
  address.pathname = `/${database}`;
  const server = await start(address.href);
  try {
    await begun(server);
    if (!context.signal.aborted) await once(context.signal, 'abort');
  } finally {
    await server.close();
  }
};

/** Registers `lastro sandbox sqlserver`. */
export const registerSqlServer = (sandbox: Command, context: CliContext): void => {
  sandbox
    .command('sqlserver')
    .description('run a SQL Server 2017 emulator with the objects of a script, until interrupted')
    .argument('<script>', 'T-SQL file with tables, views and rows')
    .option('--port <number>', 'port to listen on', integerOption(1, 65_535), 1433)
    .addOption(
      new Option(
        '--dateformat <order>',
        'order of dates such as 10/02/1995, until the script sets one (default: what its dates prove, or mdy)',
      ).choices(dateFormats),
    )
    .option(...jsonOption)
    .addHelpText('after', examples)
    .action(
      async (
        script: string,
        { port, dateformat, json }: { port: number; dateformat?: DateFormat; json?: boolean },
      ) => {
        const bytes = await readFile(script).catch((error: NodeJS.ErrnoException) => {
          throw new ExpectedError(`Cannot read ${script}: ${error.message}`);
        });
        const text = decodeText(bytes, script);

        const { startSqlServer } = await import('./database.ts');
        await emulateSqlServer(
          context,
          { database: 'sandbox_sqlserver', port },
          (url) => startSqlServer({ url, port }),
          async (server) => {
            const { skipped, notices, contradictions } = await server.load(text, dateformat);
            if (contradictions.length > 0)
              throw new ExpectedError(
                `${script} has both month-first and day-first dates; the day-first ones are in ${linesText(contradictions)}. Put SET DATEFORMAT before each part, or pass --dateformat dmy or mdy to skip the statements that do not fit.`,
                1,
              );

            if (skipped.length > 0) context.stderr.write(skippedText(script, skipped));
            for (const notice of notices) context.stderr.write(`${notice}\n`);

            await writeOutput(
              context,
              json,
              { url: server.url, skipped, notices },
              `MIGRATE_SOURCE='${server.url}'`,
            );
          },
        );
      },
    );
};
