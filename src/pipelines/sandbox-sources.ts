import type { Config } from '../platform/config.ts';
import type { Pipeline } from './definition/declaration.ts';

/**
 * Returns a function that gives the name of the URL setting that a pipeline lacks, or undefined if the
 * pipeline can run. The CLI defaults unset public API URLs to the sandbox, so without that setting the
 * pipeline would call a sandbox that is not running.
 * @param env the process's own environment, without those defaults
 * @param hasSandbox by default, true if `OIDC_ISSUER` or `PARTNERS_URL` points to the sandbox
 */
export const missingAddressOf = (
  config: Config,
  env: NodeJS.ProcessEnv,
  hasSandbox?: boolean,
): ((pipeline: Pipeline) => string | undefined) => {
  const origin = `http://127.0.0.1:${config.LASTRO_SANDBOX_PORT}`;
  const isSandbox = (url: unknown): boolean => typeof url === 'string' && URL.parse(url)?.origin === origin;
  if (hasSandbox || isSandbox(config.OIDC_ISSUER) || isSandbox(config.PARTNERS_URL)) return () => undefined;
  return ({ source }) => {
    if (source.kind !== 'http' || env[source.base.env]) return undefined;
    return isSandbox(Reflect.get(config, source.base.env) ?? source.base.default)
      ? source.base.env
      : undefined;
  };
};
