import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Config } from './config.ts';

export type SandboxConfig = Pick<Config, 'LASTRO_SANDBOX_PORT' | 'OIDC_ISSUER' | 'PARTNERS_URL'>;

const originAt = (port: number | string): string => `http://127.0.0.1:${port}`;

export const sandboxOrigin = (config: SandboxConfig): string => originAt(config.LASTRO_SANDBOX_PORT);

export const isSandboxUrl = (config: SandboxConfig, url: unknown): boolean =>
  typeof url === 'string' && URL.parse(url)?.origin === sandboxOrigin(config);

/** Whether the sandbox issues this process's tokens or stands in for its partner systems, as under `lastro up`. */
export const usesSandbox = (config: SandboxConfig): boolean =>
  isSandboxUrl(config, config.OIDC_ISSUER) || isSandboxUrl(config, config.PARTNERS_URL);

/**
 * Returns the environment with every unset public API URL pointing at the sandbox, so that a forgotten
 * variable cannot mix real and simulated data in one lake. If no sandbox is running, those requests fail.
 */
export const withSandbox = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv => {
  const apis = { BCB_SGS_URL: 'sgs', BCB_PTAX_URL: 'ptax', IBGE_URL: 'ibge', BRASILAPI_URL: 'brasilapi' };
  const missing = Object.entries(apis).filter(([name]) => !env[name]);
  const origin = originAt(env['LASTRO_SANDBOX_PORT'] || '8081');

  return {
    ...env,
    ...Object.fromEntries(missing.map(([name, api]) => [name, `${origin}/apis/${api}`])),
  };
};

export const sandboxSecretFile = (home: string): string => join(home, 'sandbox-secret');

/** Returns the secret of a home's sandbox, or undefined if it has none or this user may not read it. */
export const readSandboxSecret = (home: string): Promise<string | undefined> =>
  readFile(sandboxSecretFile(home), 'utf8').then(
    (text) => text.trim(),
    () => undefined,
  );

/** Returns the portal's address. With the sandbox's secret, it also lets the browser that opens it sign in. */
export const portalLink = (api: string, secret: string | undefined): string =>
  `${api}/portal/${secret === undefined ? '' : `?secret=${secret}`}`;
