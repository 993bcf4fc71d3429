import { type RegisterCommands, writeOutput } from '../../platform/cli/context.ts';
import { type Diagnosis, diagnose, groups } from './diagnose.ts';

/** Formats the findings for a terminal, by group, with advice under each warning and failure. */
const report = (diagnoses: Diagnosis[]): string =>
  groups
    .map((group) => {
      const lines = diagnoses
        .filter((diagnosis) => diagnosis.group === group)
        .flatMap(({ status, name, found, advice }) => [
          `  ${status.padEnd(4)}  ${name.padEnd(18)} ${found}`,
          ...(advice ? [`        ${' '.repeat(18)} → ${advice}`] : []),
        ]);
      return [group, ...lines].join('\n');
    })
    .join('\n\n');

export const register: RegisterCommands = (program, context) => {
  program
    .command('doctor')
    .description('check the installation and its connections, and suggest fixes')
    .option('--json', 'print a JSON array of { group, name, status, found, advice? }')
    .addHelpText(
      'after',
      `
Exits with 1 if a check fails; warnings do not change the exit code. A stopped embedded database is started briefly to
compare it with the object store.

Examples:
  lastro doctor
  lastro doctor --json | jq '.[] | select(.status != "ok")'`,
    )
    .action(async ({ json }: { json?: boolean }) => {
      const diagnoses = await diagnose(context.config());
      await writeOutput(context, json, diagnoses, report(diagnoses));
      if (diagnoses.some(({ status }) => status === 'fail')) process.exitCode = 1;
    });
};
