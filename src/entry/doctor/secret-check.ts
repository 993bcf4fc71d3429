import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { storeSignsLinks } from '../../platform/security/configured-links.ts';
import {
  hasSecret,
  type SecretName,
  secretNames,
  verifySecret,
} from '../../platform/security/installation-secrets.ts';
import { type Finding, fail, ok, warn } from './finding.ts';
import { checkAnySchema } from './stored-data.ts';

/** Checks that an API or worker would accept this machine's secrets. Nothing is written. */
export const checkSecrets = (
  config: Config,
  needed: readonly SecretName[] = secretNames,
): Promise<Finding> => {
  const names = needed.filter((name) => name !== 'LINK_SECRET' || !storeSignsLinks(config));

  const check = async (db?: Db): Promise<Finding> => {
    const refusals: string[] = [];
    const absent: string[] = [];
    for (const name of names)
      await verifySecret(config, db, name).catch((error: unknown) => {
        if (!(error instanceof ExpectedError)) throw error;

        // With an external database, a missing secret is not a failure: this may be an operator's machine or a backup
        // host, which does not need the secrets of the API and workers.
        const mayLack = config.DATABASE_URL !== undefined && !hasSecret(config, name);
        (mayLack ? absent : refusals).push(error.message);
      });

    if (refusals.length > 0) return fail(refusals.join(' '), 'Lastro will not start until this is fixed.');
    if (absent.length > 0) return warn(absent.join(' '), 'No API or worker can start on this machine.');
    return ok(db ? names.join(', ') : 'registered at the first start');
  };

  return checkAnySchema(config, check, check);
};
