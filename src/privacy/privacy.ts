// The public interface of the privacy module.
import type { Command } from 'commander';
import type { CliContext } from '../platform/cli/context.ts';
import { alwaysJsonOption } from '../platform/cli/json-option.ts';

export type { SubjectDeps } from './access/answer.ts';
export { registerRecord } from './record.ts';
export type { ErasuresReplayed } from './replay.ts';

/** Loads the replay of erasures after a restore. It is loaded on demand, because it imports every place. */
export const loadErasureReplay = (): Promise<typeof import('./replay.ts')> => import('./replay.ts');

/** Adds `lastro report subject`. Its implementation is loaded on demand for the same reason. */
export const registerSubject = (report: Command, context: CliContext): void => {
  report
    .command('subject')
    .description('export all data held on one person as JSON (LGPD, art. 18)')
    .argument('<cpf>', 'the CPF, or - to read it from standard input and keep it out of the shell history')
    .requiredOption('--purpose <text>', 'why the data is needed; recorded in the audit trail')
    .option('--out <file>', 'output file, or - for standard output')
    .option('--force', 'overwrite an existing file')
    .option(...alwaysJsonOption)
    .action(async (cpf, options) =>
      (await import('./access/command.ts')).subjectCommand(context, cpf, options),
    );
};
