/** The options of pipelines, consolidations and credit models that have no effect. */
import { consolidationWarnings } from '../../consolidate/consolidate.ts';
import { loadModels, modelWarnings } from '../../models/models.ts';
import { pipelineWarnings } from '../../pipelines/pipelines.ts';
import { isInline } from '../../platform/yaml-file.ts';
import type { WarningSource } from './context.ts';

export const pipelineOptions: WarningSource = ({ pipelines }) =>
  pipelines.listed
    .filter(({ own }) => own)
    .flatMap(({ pipeline, file }) => pipelineWarnings(pipeline).map((notice) => ({ file, notice })));

export const creditModels: WarningSource = async ({ config: { LASTRO_MODELS, LASTRO_HOME }, stored }) =>
  modelWarnings(await loadModels(LASTRO_MODELS, LASTRO_HOME), { db: stored?.pool, folder: LASTRO_MODELS });

export const consolidationOptions: WarningSource = ({ config, consolidations, stored }) => {
  const setting = config.LASTRO_CONSOLIDATIONS;
  const file = setting === undefined || isInline(setting) ? 'LASTRO_CONSOLIDATIONS' : setting;

  return consolidationWarnings(consolidations, { file, db: stored?.pool });
};
