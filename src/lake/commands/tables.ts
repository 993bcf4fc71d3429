import { type Command, Option } from 'commander';
import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import type { LakeView } from '../iceberg/catalog.ts';
import { listLake } from '../listing.ts';
import { configuredPolicies } from '../policies/policies.ts';
import { openCommandLake } from './dependencies.ts';
import { batchOf, writeTable } from './sql-output.ts';

/** `lastro tables`: lists the lake's tables and views. */
export const addTablesCommand = (program: Command, context: CliContext): void => {
  program
    .command('tables')
    .description("list the lake's tables and views, with their sources and readers")
    .argument('[namespace]', 'filter by namespace')
    .option(...jsonOption)
    .addOption(
      new Option('--views <engine>', 'print the CREATE VIEW statements for this engine').choices([
        'trino',
        'athena',
      ]),
    )
    .addHelpText(
      'after',
      '\nExamples:\n  lastro tables\n  lastro tables kconnect --json | jq -r .[].table\n  lastro tables --views athena',
    )
    .action(async (namespace: string | undefined, { json, views }: Options) => {
      await using commandLake = openCommandLake(context);
      const lake = await commandLake.lake();
      if (views !== undefined) {
        const found = (await lake.catalog.views?.()) ?? [];
        const statements = found.map((view) => ({ view: view.name, sql: createViewSql(view, views) }));
        return writeOutput(context, json, statements, statements.map(({ sql }) => `${sql}\n`).join('\n'));
      }
      const policies = await configuredPolicies(context.config(), await context.postgres());
      const rows = await listLake(lake, policies, { namespace });
      if (json) await write(context.stdout, `${JSON.stringify(rows, null, 2)}\n`);
      else if (rows.length === 0) await write(context.stderr, '(no tables)\n');
      else await writeTable([batchOf(rows)], (text) => write(context.stdout, text));
    });
};

type Options = { json?: boolean; views?: 'trino' | 'athena' };

/**
 * Trino needs SECURITY INVOKER, or the view would run with its creator's permissions. Athena always uses the
 * reader's.
 */
const createViewSql = ({ name, sql }: LakeView, engine: 'trino' | 'athena'): string =>
  `CREATE OR REPLACE VIEW ${name}${engine === 'trino' ? ' SECURITY INVOKER' : ''} AS${sql};`;
