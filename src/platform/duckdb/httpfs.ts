/** DuckDB's `httpfs` extension, which Lastro loads only to read byte ranges from its own loopback server. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type DuckDBConnection, version } from '@duckdb/node-api';
import { messageOf } from '../../shared/errors.ts';
import type { Config } from '../config.ts';
import { ExpectedError } from '../errors.ts';
import { allRows, quoteText } from './session.ts';

/** The extension's file, and the only server that it may reach, as `http://127.0.0.1:PORT`. */
export type HttpAccess = { readonly extension: string; readonly origin: string };

export const extensionFolder = (config: Pick<Config, 'DUCKDB_EXTENSIONS' | 'LASTRO_HOME'>): string =>
  resolve(config.DUCKDB_EXTENSIONS ?? join(config.LASTRO_HOME, 'extensions'));

/** Returns the extension's path within an extension directory or repository. A build fits one version and platform. */
export const httpfsPath = async (connection: DuckDBConnection): Promise<string> => {
  const [row] = await allRows(connection, 'PRAGMA platform');
  return `${version()}/${row?.['platform']}/httpfs.duckdb_extension`;
};

/** Returns the extension's file, if `folder` has one for this DuckDB. */
export const findHttpfs = async (
  connection: DuckDBConnection,
  folder: string,
): Promise<string | undefined> => {
  const file = join(folder, await httpfsPath(connection));
  return existsSync(file) ? file : undefined;
};

/**
 * Loads the extension, whose signature DuckDB checks. The server is also made DuckDB's proxy, so a request for any
 * other address ends there. Unlike curl, the httplib client ignores the environment's proxy variables.
 * @throws ExpectedError if DuckDB refuses the file
 */
export const loadHttpfs = async (
  connection: DuckDBConnection,
  { extension, origin }: HttpAccess,
): Promise<void> => {
  try {
    await connection.run(`LOAD ${quoteText(extension)}`);
  } catch (cause) {
    const advice = 'DuckDB cannot load its httpfs extension; run `lastro extension install` again';
    throw new ExpectedError(`${advice}. ${messageOf(cause)}`, 1, { cause });
  }

  // The object store's client has its own timeouts and retries, which DuckDB's must not cut short or multiply.
  await connection.run(`
    SET GLOBAL httpfs_client_implementation = 'httplib';
    SET GLOBAL http_proxy = ${quoteText(new URL(origin).host)};
    SET GLOBAL http_timeout = 3600;
    SET GLOBAL http_retries = 1;
    SET GLOBAL auto_fallback_to_full_download = false`);
};

/** Lets DuckDB open only local files and those of the server, for the rest of its session. */
export const confineToMachine = async (
  connection: DuckDBConnection,
  { origin }: HttpAccess,
): Promise<void> => {
  await connection.run(`SET allowed_directories = ['/', ${quoteText(`${origin}/`)}]`);
  await connection.run('SET enable_external_access = false');
};
