import type { Pool } from 'pg';
import { eraseFromLake, openConfiguredLake, withLakeDeps } from '../src/lake/lake.ts';
import { captureIndex } from '../src/pipelines/pipelines.ts';
import { parseConfig } from '../src/platform/config.ts';
import { startSuppression, suppressionDeps } from '../src/platform/privacy/suppressions.ts';

/** Erases people from an installation's lake in one process, which is much quicker than a command for each. */
export const erasePeople = async (
  env: Record<string, string>,
  pool: Pool,
  cpfs: readonly string[],
): Promise<void> => {
  const config = parseConfig(env);
  const key = env['PERSON_ID_KEY'] ?? '';
  const { lake, close } = await openConfiguredLake({ config, pool });

  await withLakeDeps({ config, pool, lake }, async (deps) => {
    for (const [at, cpf] of cpfs.entries()) {
      const request = { cpf, at: new Date() };
      const reference = `LGPD-${cpfs.length}-${at}`;
      await startSuppression(suppressionDeps(config, pool), { ...request, key, reference });
      await eraseFromLake(deps, { ...request, heldAreas: [], captures: captureIndex(pool), dryRun: false });
    }
  }).finally(close);
};
