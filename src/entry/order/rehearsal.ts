import { openSources } from '../../mandates/mandates.ts';
import type { RehearsalDeps } from '../../orders/orders.ts';
import { type CliContext, withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type PersonIds, personIdsFromKeys } from '../../platform/privacy/person-ids.ts';
import { usesSandbox } from '../../platform/real-systems.ts';
import { knownPersonIdKeys } from '../../platform/security/installation-secrets.ts';
import { openDecisions } from '../../quorum/quorum.ts';

/** An installation that has decided no order may have no key yet, so its absence is an error only when it is needed. */
const personIdsOf = (config: Config): PersonIds => {
  const keys = knownPersonIdKeys(config);
  if (keys[0]) return personIdsFromKeys(keys[0], keys);

  return () => {
    throw new ExpectedError("checking orders needs the installation's PERSON_ID_KEY, or its LASTRO_HOME");
  };
};

/** A local installation's orders were decided with the sandbox's partners, as `lastro up` sets them. */
const asServed = (config: Config): Config =>
  usesSandbox(config)
    ? {
        ...config,
        PARTNERS_URL: `http://127.0.0.1:${config.LASTRO_SANDBOX_PORT}`,
        MANDATES_FIRST: config.MANDATES_FIRST ?? true,
      }
    : config;

/** Runs `work` with what a command needs to decide orders again without storing anything. */
export const withRehearsal = <Result>(
  context: Pick<CliContext, 'config' | 'postgres'>,
  work: (deps: RehearsalDeps) => Promise<Result>,
): Promise<Result> =>
  withOpened(
    openSources({ postgres: context.postgres, config: () => asServed(context.config()) }),
    ({ partners }) =>
      withOpened(Promise.resolve(openDecisions()), async (decisions) => {
        const idOf = personIdsOf(context.config());
        return work({ db: await context.postgres(), partners, decisions, idOf, clock: () => new Date() });
      }),
  );
