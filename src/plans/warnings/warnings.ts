/** The one collection of warnings about definitions. `doctor`, `plan` and a pass all print it. */

import { relative } from 'node:path';
import { declaredConsolidations, scheduledConsolidations } from '../../consolidate/consolidate.ts';
import { loadPipelines } from '../../pipelines/pipelines.ts';
import { locateWarning, unlessInvalid } from '../../platform/cli/definition-warnings.ts';
import { distinctNotices, type Notice } from '../../shared/notice.ts';
import type { WarningContext, WarningDeps, WarningSource } from './context.ts';
import { describedColumns, domainFiles } from './derived-tables.ts';
import { ignoredBesideTransforms, ignoredExports, ignoredScripts } from './files.ts';
import { consolidationOptions, creditModels, pipelineOptions } from './options.ts';
import { policyEntries, routeLabels } from './references.ts';

const sources: readonly WarningSource[] = [
  ignoredScripts,
  ignoredExports,
  pipelineOptions,
  describedColumns,
  consolidationOptions,
  domainFiles,
  ignoredBesideTransforms,
  creditModels,
  routeLabels,
  policyEntries,
];

/**
 * Returns a notice for everything in the definitions that has no effect, with the likely correction.
 * @param others the sources for definitions that are not the lake's
 */
export const definitionWarnings = async (
  deps: WarningDeps,
  others: readonly WarningSource[] = [],
): Promise<Notice[]> => {
  const { config, env, stored } = deps;
  const consolidations = await unlessInvalid(() =>
    stored ? scheduledConsolidations(stored.pool, config) : declaredConsolidations(config),
  );
  const context: WarningContext = {
    ...deps,
    pipelines: await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME),
    consolidations: consolidations ?? [],
  };

  // A configuration folder in S3 has another local path in every process.
  const root = env['LASTRO_CONFIG_ROOT'];
  const shortened = (file: string): string => (root && file.startsWith(root) ? relative(root, file) : file);

  const notices: Notice[] = [];
  for (const source of [...sources, ...others]) {
    for (const warning of (await unlessInvalid(() => source(context))) ?? []) {
      notices.push(locateWarning({ ...warning, file: shortened(warning.file) }));
    }
  }
  return distinctNotices(notices);
};
