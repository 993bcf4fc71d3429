import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { writeOutputFile } from '../../platform/files/output-file.ts';
import { installationKeys } from '../../platform/security/installation-secrets.ts';
import { cutOver } from '../switch/cutover.ts';
import { rollBack } from '../switch/rollback.ts';
import { readMigration } from '../view.ts';
import { openMigration } from './open.ts';
import { requireWritable } from './out-file.ts';
import { type RunOptions, requestOf, showConflict } from './run.ts';
import { certificateText, withMismatchReport } from './validate.ts';

type CutoverOptions = RunOptions & {
  freeze: string;
  thaw: string;
  switch: string;
  maxFreeze: string;
  fullProof?: boolean;
  out?: string;
};

/** `lastro migrate cutover` */
export const cutoverCommand = async (
  context: CliContext,
  folder: string,
  options: CutoverOptions,
): Promise<void> => {
  const seconds = Number(options.maxFreeze);
  if (!(seconds > 0)) throw new ExpectedError(`--max-freeze: expected seconds, found ${options.maxFreeze}`);
  const request = { ...(await requestOf(context, folder)), ...options, maxFreezeMs: seconds * 1_000 };
  await requireWritable(options.out);
  await withOpened(openMigration(context, options), async (deps) => {
    const keys = await installationKeys(deps.config, deps.pool);
    const proven = await withMismatchReport(context, options, () =>
      showConflict(context, options, () => cutOver({ ...deps, keys }, request)),
    );
    if (options.out !== undefined) {
      // Nothing is signed after the switch, so the latest certificate is that of the cutover.
      const jws = proven?.jws ?? (await readMigration(deps.pool, request.plan.name))?.certificate?.jws;
      if (jws === undefined) throw new Error(`${request.plan.name} was switched without a certificate`);
      await writeOutputFile(options.out, `${jws}\n`);
    }
    const answer = proven ? { certificate: proven.certificate, jws: proven.jws } : { certificate: null };
    const text = proven
      ? certificateText(proven.certificate)
      : 'The migration was already switched. The --switch command was run again.';
    await writeOutput(context, options.json, answer, text);
  });
};

/** `lastro migrate rollback` */
export const rollbackCommand = async (
  context: CliContext,
  folder: string,
  options: RunOptions & { thaw?: string; out?: string },
): Promise<void> => {
  const request = {
    ...(await requestOf(context, folder)),
    thaw: options.thaw,
    scriptOnly: options.out !== undefined,
  };
  await requireWritable(options.out);
  await withOpened(openMigration(context, options), async (deps) => {
    const done = await rollBack(deps, request);
    if ('removed' in done)
      return writeOutput(context, options.json, done, `Removed from the target: ${done.removed.join(', ')}`);
    const script = `${done.statements.join('\n')}\n`;
    if (options.out === undefined) return writeOutput(context, options.json, done, script.trimEnd());
    // Without a byte order mark, sqlcmd reads the file in the code page of its machine.
    await writeOutputFile(options.out, `\ufeff${script}`);
    await writeOutput(
      context,
      options.json,
      { statements: done.statements.length, file: options.out, omitted: done.omitted },
      [
        `${options.out} has the changes made in the target since the switch. Thaw the source, run it there with sqlcmd -b, then switch the applications back.`,
        ...done.omitted.map((words) => `Not restored: ${words}`),
      ].join('\n'),
    );
  });
};
