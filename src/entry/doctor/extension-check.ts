import type { Config } from '../../platform/config.ts';
import { type Checks, type Finding, fail, ok, warn } from './finding.ts';

const advice = 'Run `lastro extension install`; see docs/data/sql.md.';

const checkExtension = async (config: Config): Promise<Finding> => {
  const { extensionFolder, findHttpfs } = await import('../../platform/duckdb/httpfs.ts');
  const { openDuckDb, quoteText } = await import('../../platform/duckdb/session.ts');
  await using session = await openDuckDb();

  const file = await findHttpfs(session.connection, extensionFolder(config));
  if (!file) {
    return warn(
      `httpfs is not installed, so a statement downloads whole files, up to ${config.LAKE_CACHE}`,
      advice,
    );
  }

  return await session.connection.run(`LOAD ${quoteText(file)}`).then(
    () => ok('httpfs is installed, so a statement downloads only what it reads'),
    () => fail(`DuckDB cannot load ${file}`, advice),
  );
};

/** A lake in a local folder never loads the extension, so it has no such check. */
export const extensionCheck = (config: Config): Checks =>
  config.OBJECT_STORE?.startsWith('s3://') ? { extension: () => checkExtension(config) } : {};
