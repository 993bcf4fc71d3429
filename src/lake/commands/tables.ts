import { type Command, Option } from 'commander';
import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { printNotices } from '../../shared/notice.ts';
import { listLake } from '../listing.ts';
import { configuredPolicies } from '../policies/policies.ts';
import { openCommandLake } from './dependencies.ts';
import { batchOf, writeTable } from './sql-output.ts';
import { athenaViewSql, trinoViewSql } from './view-statements.ts';

/** `lastro tables`: lists the lake's tables and views. */
export const addTablesCommand = (program: Command, context: CliContext): void => {
  effect(program.command('tables'), 'reads', { createsDatabase: 'with-glue' })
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
        const engine = views === 'athena' ? await commandLake.engine('duckdb') : undefined;
        const notice = printNotices(context.stderr);

        const statements = [];
        for (const view of found) {
          const sql = engine ? await athenaViewSql({ lake, engine, notice }, view) : trinoViewSql(view);
          statements.push({ view: view.name, sql });
        }
        return writeOutput(context, json, statements, statements.map(({ sql }) => `${sql}\n`).join('\n'));
      }
      const policies = await configuredPolicies(context.config(), await context.postgres());
      await (await import('../maintenance/damaged-tables.ts')).findDamagedTables(lake, namespace);
      const rows = await listLake(lake, policies, { namespace });
      if (json) await write(context.stdout, `${JSON.stringify(rows, null, 2)}\n`);
      else if (rows.length === 0) await write(context.stderr, '(no tables)\n');
      else await writeTable([batchOf(rows)], (text) => write(context.stdout, text));
    });
};

type Options = { json?: boolean; views?: 'trino' | 'athena' };
