import { openConfiguredLake } from '../../lake/lake.ts';
import { definitionWarnings } from '../../plans/plans.ts';
import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import type { Notice } from '../../shared/notice.ts';
import { deskWarnings } from '../desk-warnings.ts';
import { type Finding, ok } from './finding.ts';
import { checkStoredData } from './stored-data.ts';

const asFinding = ({ message }: Notice): Finding => ({ status: 'warn', found: message });

/** Returns a finding for each warning that the files alone show. */
export const warningsInFiles = async (config: Config, env: NodeJS.ProcessEnv): Promise<Finding[]> =>
  (await definitionWarnings({ config, env }, deskWarnings(config))).map(asFinding);

/** Returns a finding for each warning about the definitions. Other checks report a lake that cannot be read. */
export const allWarnings = async (config: Config, env: NodeJS.ProcessEnv): Promise<Finding[]> => {
  let warnings: Notice[] | undefined;
  await checkStoredData(config, async (pool) => {
    warnings = await withOpened(openConfiguredLake({ config, pool }), ({ lake }) =>
      definitionWarnings({ config, env, stored: { lake, pool } }, deskWarnings(config)),
    );
    return ok('checked');
  }).catch(() => {});

  return warnings?.map(asFinding) ?? warningsInFiles(config, env);
};
