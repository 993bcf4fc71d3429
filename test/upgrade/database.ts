import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import type { Site } from './driver.ts';

/** Keeps a home's embedded database running, without upgrading it, so that each command need not start and stop it. */
export const holdDatabase = async ({ env }: Site): Promise<AsyncDisposable & { url: string }> => {
  const { url, stop } = await startEmbeddedPostgres({ home: env.LASTRO_HOME });
  return { url, [Symbol.asyncDispose]: stop };
};
