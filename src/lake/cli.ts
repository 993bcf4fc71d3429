import type { RegisterCommands } from '../platform/cli/context.ts';
import { type CommandLoaders, loadSelected } from '../platform/cli/lazy-commands.ts';

const commands: CommandLoaders = {
  sql: async () => (await import('./commands/sql.ts')).addSqlCommand,
  tables: async () => (await import('./commands/tables.ts')).addTablesCommand,
  table: async () => (await import('./commands/table.ts')).addTableCommand,
  ledger: async () => (await import('./commands/ledger.ts')).addLedgerCommand,
  extension: async () => (await import('./commands/extension.ts')).addExtensionCommand,
  policies: async () => (await import('./commands/policies.ts')).addPoliciesCommand,
};

/** Loads one of the lake's top-level commands, or all of them. */
export const loadCommands = async (name?: string): Promise<{ register: RegisterCommands }> => ({
  register: await loadSelected(commands, name),
});
