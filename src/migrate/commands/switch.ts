import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { writeOutputFile } from '../../platform/io/output-file.ts';
import { installationKeys } from '../../platform/security/installation-secrets.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { forgetFailure } from '../copy/transform/failure.ts';
import { scriptText } from '../switch/batches.ts';
import { cutOver } from '../switch/cutover.ts';
import { confirmReturn, rollBack } from '../switch/rollback.ts';
import { saveTransformed } from '../switch/transformed.ts';
import { leftText, readMigration } from '../view.ts';
import { openMigration } from './open.ts';
import { requireWritable } from './out-file.ts';
import { type RunOptions, requestOf, showConflict } from './run.ts';
import { certificateText, withMismatchReport } from './validate.ts';

type CutoverOptions = RunOptions & {
  freeze: string;
  thaw: string;
  switch?: string;
  rehearse?: boolean;
  acceptTargetChanges?: boolean;
  maxFreeze: string;
  fullProof?: boolean;
  out?: string;
};

/** Rejects empty hook commands: an unset shell variable expands to an empty command, which would succeed. */
const requireCommands = (hooks: Readonly<Record<string, string | undefined>>): void => {
  for (const [name, command] of Object.entries(hooks))
    if (command?.trim() === '')
      throw new ExpectedError(`--${name}: the command is empty. If there is nothing to do, pass \`true\``);
};

/** `lastro migrate cutover` */
export const cutoverCommand = async (
  context: CliContext,
  folder: string,
  options: CutoverOptions,
): Promise<void> => {
  const seconds = Number(options.maxFreeze);
  if (!(seconds > 0)) throw new ExpectedError(`--max-freeze: expected seconds, found ${options.maxFreeze}`);
  if (options.switch === undefined && !options.rehearse)
    throw new ExpectedError(
      'Pass --switch with the command that points the applications at the target, or --rehearse',
    );
  const request = {
    ...(await requestOf(context, folder, options)),
    ...options,
    switch: options.rehearse ? undefined : options.switch,
    maxFreezeMs: seconds * 1_000,
  };
  requireCommands({ freeze: request.freeze, thaw: request.thaw, switch: request.switch });
  await requireWritable(options.out);
  await withOpened(openMigration(context, options), async (deps) => {
    const keys = await installationKeys(deps.config, deps.pool);
    const done = await withMismatchReport(context, options, () =>
      showConflict(context, options, () => cutOver({ ...deps, keys }, request)),
    );
    if (options.out !== undefined) await writeOutputFile(options.out, `${done.jws}\n`);
    if ('certificate' in done) {
      const migration = await readMigration(deps.pool, request.plan.name);
      const { from, to } = migration?.stages.find(({ stage }) => stage === 'freeze') ?? {};
      const downtime = from && to ? { from, to } : undefined;
      const { remarks, ...signed } = done;
      return writeOutput(
        context,
        options.json,
        signed,
        certificateText(done.certificate, { remarks, downtime }),
      );
    }

    const hook = done.isRepeated
      ? 'The --switch command was run again.'
      : 'The target has been written since, so --switch was not run again.';
    await writeOutput(
      context,
      options.json,
      { certificate: null },
      `The migration was already switched. ${hook}`,
    );
  });
};

/** `lastro migrate rollback` */
export const rollbackCommand = async (
  context: CliContext,
  folder: string,
  options: RunOptions & {
    thaw?: string;
    out?: string;
    returned?: boolean;
    discardChanges?: boolean;
    discardTransformed?: boolean;
    dropTransformed?: boolean;
  },
): Promise<void> => {
  if (options.discardChanges && !options.returned)
    throw new ExpectedError('--discard-changes needs --returned');
  if (options.discardTransformed && !options.returned)
    throw new ExpectedError('--discard-transformed needs --returned');
  requireCommands({ thaw: options.thaw });
  const request = {
    ...(await requestOf(context, folder, options)),
    thaw: options.thaw,
    dropTransformed: options.dropTransformed,
    scriptOnly: options.out !== undefined,
  };
  await requireWritable(options.out);
  await withOpened(openMigration(context, options), async (deps) => {
    await forgetFailure(deps.config.LASTRO_HOME, request.plan.name);

    if (options.returned) {
      const { discardChanges, discardTransformed } = options;
      await confirmReturn(deps, { ...request, discardChanges, discardTransformed });
      const text =
        'The migration has returned to the source. The next run or cutover overwrites the target, and rollback removes it.';
      return writeOutput(context, options.json, { phase: 'returned' }, text);
    }
    const done = await rollBack(deps, request);
    if ('removed' in done) {
      const lines = [`Removed from the target: ${done.removed.join(', ') || 'nothing'}`];
      if (done.left) {
        lines.push(leftText(done.left));
      }
      return writeOutput(context, options.json, done, lines.join('\n'));
    }

    const { transformed, ...writeBack } = done;
    const script = scriptText(done.statements);
    if (options.out === undefined) return writeOutput(context, options.json, writeBack, script.trimEnd());

    const saved = await saveTransformed(deps, request.plan.name, transformed, options.out);
    // Without a byte order mark, sqlcmd reads the file in the code page of its machine.
    await writeOutputFile(options.out, `\ufeff${script}`);
    await writeOutput(
      context,
      options.json,
      {
        statements: done.statements.length,
        file: options.out,
        omitted: done.omitted,
        ...(saved.length > 0 && { saved }),
      },
      [
        `${options.out} has the changes made in the target since the switch. Thaw the source, run it there with sqlcmd -b, confirm with rollback --returned, then switch the applications back.`,
        ...done.omitted.map((words) => `Not restored: ${words}`),
        ...saved.map(
          ({ table, rows, file, isWhole }) =>
            `Saved ${isWhole ? 'all ' : ''}${plainCount(rows, isWhole ? 'row' : 'inserted, changed or deleted row')} of ${table} in ${file}. Carry over what the source needs.`,
        ),
      ].join('\n'),
    );
  });
};
