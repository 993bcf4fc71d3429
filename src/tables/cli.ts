import type { RegisterCommands } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import type { DeleteFlags } from './commands/delete.ts';
import type { DropFlags } from './commands/drop.ts';
import type { PipelineDropFlags } from './commands/drop-pipeline.ts';
import type { RenameFlags } from './commands/rename.ts';

const tableArgument = ['<name>', 'table name, as namespace.table'] as const;

/** Adds `delete`, `undelete`, `drop` and `keep` to the `lastro table` command, which must already be registered. */
export const registerTableRemovals: RegisterCommands = (program, context) => {
  const table = program.commands.find((command) => command.name() === 'table');
  if (!table) throw new Error('expected the command "table"');

  effect(table.command('delete'), 'writes')
    .description('delete the rows of a loaded or consolidated table that meet a condition')
    .argument(...tableArgument)
    .requiredOption(
      '--where <sql>',
      "a condition on the table's columns; times without an offset are in LASTRO_ZONE",
    )
    .option('--dry-run', 'count the rows and show a few, without changing anything')
    .option('--force', 'allow a condition that matches every row')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `\nExample:\n  lastro table delete credito.posicao --where "dia = '2026-12-28'" --dry-run`,
    )
    .action(async (name: string, flags: DeleteFlags) =>
      (await import('./commands/delete.ts')).deleteCommand(context, name, flags),
    );

  effect(table.command('undelete'), 'writes')
    .description('bring back the rows of a deletion, and keep those that were added since')
    .argument('<run>', 'run id of the deletion, from `lastro runs --kind delete`')
    .option(...jsonOption)
    .addHelpText('after', '\nExample:\n  lastro table undelete run_01KCS0V3M8T5R2QX7N4B6W9YZA')
    .action(async (runId: string, flags: { json?: boolean }) =>
      (await import('./commands/delete.ts')).undeleteCommand(context, runId, flags),
    );

  effect(table.command('drop'), 'writes')
    .description('drop a table and its quarantine')
    .argument(...tableArgument)
    .option('--yes', 'confirm')
    .option('--force', "allow a consolidated table or a SQL model's table")
    .option('--keep-models', 'allow a table that SQL models read; they keep their rows until it is back')
    .option(...jsonOption)
    .addHelpText('after', '\nExample:\n  lastro table drop credito.posicao --yes')
    .action(async (name: string, flags: DropFlags) =>
      (await import('./commands/drop.ts')).dropCommand(context, name, flags),
    );

  effect(table.command('keep'), 'writes')
    .description('record that a table stays on purpose, although its definition was removed')
    .argument(...tableArgument)
    .option(...jsonOption)
    .addHelpText('after', '\nExample:\n  lastro table keep gold.vendas_2025')
    .action(async (name: string, flags: { json?: boolean }) =>
      (await import('./commands/keep.ts')).keepCommand(context, name, flags),
    );
};

/** Adds `drop` to the `lastro pipeline` command, which must already be registered. */
export const registerPipelineDrop: RegisterCommands = (program, context) => {
  const pipeline = program.commands.find((command) => command.name() === 'pipeline');
  if (!pipeline) {
    throw new Error('expected the command "pipeline"');
  }

  effect(pipeline.command('drop'), 'writes')
    .description("drop a pipeline's tables, windows, checks and alerts, also after its file is gone")
    .argument('<name>', 'pipeline name')
    .option('--dry-run', 'list what would be dropped, without changing anything')
    .option('--yes', 'confirm')
    .option(
      '--keep-models',
      'allow tables that other SQL models read; they keep their rows until the tables are back',
    )
    .option(...jsonOption)
    .addHelpText(
      'after',
      '\nExamples:\n  lastro pipeline drop vendas --dry-run\n  lastro pipeline drop vendas --yes',
    )
    .action(async (name: string, flags: PipelineDropFlags) =>
      (await import('./commands/drop-pipeline.ts')).dropPipelineCommand(context, name, flags),
    );
};

/** `lastro rename` */
export const registerRename: RegisterCommands = (program, context) => {
  effect(program.command('rename'), 'writes')
    .description("move a pipeline's or a consolidation's tables, history and records to a new name")
    .argument('<old>', "the pipeline's name, or the consolidation's table")
    .argument('<new>', 'the name that its definition has now')
    .option('--dry-run', 'list the tables, without changing anything')
    .option(...jsonOption)
    .addHelpText(
      'after',
      '\nExamples:\n  lastro rename vendas pedidos\n  lastro rename kconnect.events kconnect.eventos',
    )
    .action(async (from: string, to: string, flags: RenameFlags) =>
      (await import('./commands/rename.ts')).renameCommand(context, from, to, flags),
    );
};
