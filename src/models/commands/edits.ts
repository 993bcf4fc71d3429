import type { CliContext } from '../../platform/cli/context.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import { isUndeclared, loadModels, readDefinition } from '../definition/registry.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { unappliedEdits } from '../versions/unapplied-edits.ts';
import { loadArtefact, type Version } from '../versions/versions.ts';
import { championUndeclaredNotice } from '../warnings.ts';
import { statedCutOff } from './gate.ts';

const warn = ({ stderr }: CliContext, notice: Notice | undefined): void => {
  if (notice) {
    stderr.write(`warning: ${notice.message}\n`);
  }
};

/** Warns if a model's file differs from the definition of the version that a command is about. */
export const warnOfEdits = async (context: CliContext, name: string, number: number): Promise<void> => {
  const current = await readDefinition(context.config(), name);
  warn(context, current && (await unappliedEdits(await context.postgres(), current, number)));
};

/** Warns if no file declares a champion. */
export const warnOfMissingFile = async (
  context: CliContext,
  name: string,
  champion: number,
): Promise<void> => {
  const { LASTRO_MODELS, LASTRO_HOME } = context.config();
  if (isUndeclared(await loadModels(LASTRO_MODELS, LASTRO_HOME), name)) {
    warn(context, championUndeclaredNotice({ model: name, champion }));
  }
};

const manualCutOffKeptNotice = defineNotice({
  code: 'models.manual_cut_off_kept',
  harmlessBecause: 'The cut-off in force is the one that a person last set.',
  message: ({
    number,
    inForce,
    stated,
    model,
  }: {
    number: number;
    inForce: number;
    stated: string;
    model: string;
  }) =>
    `version ${number} keeps a cut-off of ${inForce} points that was set by hand, although its definition states ${stated}; to return to that, run \`lastro model cut-off ${model} ${stated}\` once it is the champion`,
});

/** Warns if a version has, or would inherit, another cut-off than its definition states. */
export const warnOfManualCutOff = async (context: CliContext, { model, number }: Version): Promise<void> => {
  const pool = await context.postgres();
  const { from, maxProbability: probability } = (await loadArtefact(pool, model, number)).approve;
  const inForce = (await loadWithCutOff(pool, model, number)).approve.from;
  if (inForce === from) {
    return;
  }

  const stated = statedCutOff(probability === undefined ? from : { probability });
  warn(context, manualCutOffKeptNotice({ number, inForce, stated, model }));
};
