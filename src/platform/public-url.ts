import type { Config } from './config.ts';

/** Returns the API's public base URL, without a trailing slash. */
export const publicUrl = (config: Pick<Config, 'PUBLIC_URL' | 'LASTRO_HOST' | 'LASTRO_PORT'>): string =>
  config.PUBLIC_URL ?? `http://${config.LASTRO_HOST}:${config.LASTRO_PORT}`;
