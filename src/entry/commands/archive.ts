import { registerWith } from '../../archive/cli.ts';
import type { RegisterCommands } from '../../platform/cli/context.ts';
import { registerAreaHold } from '../../privacy/privacy.ts';

/** The reports module, which finds the issued reports that may contain given orders, is loaded on first use. */
const registerArchive = registerWith({
  issuedReports: async (db, orders) =>
    (await import('../../reports/reports.ts')).reportsThatMayContain(db, orders),
});

/** Registers `lastro archive`, with the privacy module's `hold`. */
export const register: RegisterCommands = (program, context) => {
  registerArchive(program, context);

  const archive = program.commands.find((command) => command.name() === 'archive');
  if (archive) registerAreaHold(archive, context);
};
