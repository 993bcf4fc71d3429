import type { RegisterCommands } from '../../platform/cli/context.ts';
import { registerSubjectReports } from '../../privacy/privacy.ts';
import { register as registerReports } from '../../reports/cli.ts';

/** Registers `lastro report`, with the privacy module's `subject` and `erasure`. */
export const register: RegisterCommands = (program, context) => {
  registerReports(program, context);

  const report = program.commands.find((command) => command.name() === 'report');
  if (report) registerSubjectReports(report, context);
};
