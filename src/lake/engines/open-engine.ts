import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { openOnce } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { defineNotice } from '../../shared/notice.ts';
import type { Lake } from '../iceberg/table.ts';
import type { LakeEngine } from '../query/engine.ts';

const tokenWithheldNotice = defineNotice({
  code: 'lake.token_withheld',
  harmlessBecause: 'The token stays secret, and a Trino that needs it refuses the query.',
  message: () => 'TRINO_TOKEN is not sent, because TRINO_URL does not use https',
});

/** TRINO_TOKEN may be set for another tool, so over HTTP it is left out, and the query still runs. */
const usableToken = (url: string, { TRINO_TOKEN, TRINO_PASSWORD }: Config): string | undefined => {
  if (TRINO_TOKEN === undefined || TRINO_PASSWORD !== undefined || new URL(url).protocol === 'https:') {
    return TRINO_TOKEN;
  }

  process.emitWarning(tokenWithheldNotice().message);
  return undefined;
};

/**
 * Opens Trino or Athena from the settings, loading only that engine's client. It does not connect before the
 * first query.
 * @throws ExpectedError if a required setting is missing
 */
export const openRemoteEngine = async (
  engine: 'trino' | 'athena',
  config: Config,
  { writable = false } = {},
): Promise<LakeEngine> => {
  if (engine === 'trino') {
    if (config.TRINO_URL === undefined)
      throw new ExpectedError('Trino needs TRINO_URL, for example https://trino.example:8443');
    const { openTrinoEngine } = await import('./trino.ts');
    return openTrinoEngine({
      url: config.TRINO_URL,
      user: config.TRINO_USER,
      catalog: config.TRINO_CATALOG,
      password: config.TRINO_PASSWORD,
      token: usableToken(config.TRINO_URL, config),
      writable,
    });
  }
  const { openAthenaEngine } = await import('./athena.ts');
  return openAthenaEngine({
    client: { region: config.AWS_REGION, endpoint: config.AWS_ENDPOINT_URL },
    workGroup: config.ATHENA_WORKGROUP,
    catalog: config.ATHENA_CATALOG,
    outputLocation: config.ATHENA_OUTPUT,
    writable,
  });
};

/** Opens the engine that SQL_ENGINE names. The `lake` callback is called only if that engine is DuckDB. */
export const openEngine = async ({
  lake,
  config,
  isolated = false,
}: {
  lake: () => Promise<Lake>;
  config: Config;
  /** Runs each query in a child process. DuckDB only; see `openDuckDbEngine`. */
  isolated?: boolean;
}): Promise<LakeEngine> => {
  if (config.SQL_ENGINE !== 'duckdb') return openRemoteEngine(config.SQL_ENGINE, config);
  const { openDuckDbEngine } = await import('./duckdb.ts');
  const temporaryParent = await workFolder(config.LASTRO_HOME);
  const closed = new AbortController();
  let folder: string | undefined;
  const engine = openDuckDbEngine({
    isolated,
    open: openOnce(async () => {
      const { openFileCache } = await import('../file-cache.ts');
      const opened = await lake();
      // Each process needs its own cache folder, because opening a cache deletes the files already in it.
      folder = await mkdtemp(join(temporaryParent, 'sql-cache-'));
      const cache = await openFileCache({
        ...opened.cache,
        store: opened.store,
        folder,
        warmsUntil: closed.signal,
      });
      return { lake: opened, cache };
    }),
    limits: { memoryLimit: config.SQL_MEMORY, maxTemporarySize: config.SQL_TEMPORARY, temporaryParent },
  });
  return {
    ...engine,
    close: async () => {
      closed.abort();
      await engine.close();
      if (folder !== undefined) await rm(folder, { recursive: true, force: true, maxRetries: 3 });
    },
  };
};
