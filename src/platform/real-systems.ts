import type { Config } from './config.ts';
import { connectionsOf } from './connections/connections.ts';
import { ExpectedError } from './errors.ts';

const realSystems = ['DATABASE_URL', 'OBJECT_STORE', 'OIDC_ISSUER', 'PARTNERS_URL'] as const;

export const hasOwnPartners = (config: Pick<Config, 'PARTNERS_URL' | 'LASTRO_CONNECTIONS'>): boolean =>
  config.PARTNERS_URL !== undefined || Object.keys(connectionsOf(config).partners).length > 0;

/**
 * Whether the sandbox stands in for the OIDC issuer and the partner services. It does so only if no real
 * system is configured, since the sandbox's users and partner data are made up.
 */
export const usesSandbox = (
  config: Pick<Config, (typeof realSystems)[number] | 'LASTRO_CONNECTIONS'>,
): boolean => realSystems.every((name) => config[name] === undefined) && !hasOwnPartners(config);

/** Returns a setting that has no default outside the sandbox. @throws ExpectedError if it is not set */
export const requireSetting = (config: Config, name: 'PARTNERS_URL' | 'OIDC_ISSUER'): string => {
  const value = config[name];
  if (value !== undefined) return value;
  const real = realSystems.filter((other) => config[other] !== undefined);
  throw new ExpectedError(
    `${name} is not set, and the sandbox is not used as a ` +
      `default${real.length > 0 ? ` together with ${real.join(' and ')}` : ''}. Set it, or run \`lastro up --sandbox\` ` +
      'for a trial without real data.',
  );
};
