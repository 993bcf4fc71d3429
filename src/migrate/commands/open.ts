import type { Pool } from 'pg';
import type { CliContext } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import type { MigrateDeps } from '../copy/deps.ts';
import { type SqlServer, withSqlServer } from '../sqlserver/connection.ts';
import { readLanguage } from '../sqlserver/language.ts';
import type { Language } from '../tsql/language.ts';

/**
 * The source and target database addresses given on the command line, which take precedence over the
 * settings.
 */
export type AddressOptions = { source?: string; target?: string };

export const sourceOf = (config: Config, given: string | undefined): string => {
  const source = given ?? config.MIGRATE_SOURCE;
  if (source !== undefined) return source;
  throw new ExpectedError(
    'No source is specified. Set MIGRATE_SOURCE to sqlserver://user:password@host:1433/database',
  );
};

const nameOfTarget = (address: string): string => {
  const { hostname, port, pathname } = new URL(address);
  return `${hostname}:${port || 5432}${decodeURIComponent(pathname)}`;
};

/** Opens a pool to the given PostgreSQL address, or to Lastro's own database if none is given. */
export const openTargetPool = async (
  context: CliContext,
  address: string | undefined,
): Promise<{ target: Pool; targetName: string; end: () => Promise<void> }> => {
  if (address === undefined)
    return { target: await context.postgres(), targetName: "Lastro's own database", end: async () => {} };
  if (!/^postgres(ql)?:$/.test(URL.parse(address)?.protocol ?? ''))
    throw new ExpectedError(
      'The target must look like postgres://user:password@host:5432/database, with a percent-encoded login',
    );
  const target = openPool({ url: address, name: 'lastro-migrate', keepTimeZone: true });
  return { target, targetName: nameOfTarget(address), end: () => target.end() };
};

type OpenedMigration = MigrateDeps & { readonly config: Config; readonly close: () => Promise<void> };

/** Opens the dependencies of the migration commands. */
export const openMigration = async (
  context: CliContext,
  { source, target: address }: AddressOptions,
): Promise<OpenedMigration> => {
  const config = context.config();
  const from = sourceOf(config, source);
  const pool = await context.postgres();
  const { store, close } = await openConfiguredStore(config);
  const { end, ...target } = await openTargetPool(context, address ?? config.MIGRATE_TARGET);
  const printed = new Set<string>();
  return {
    config,
    pool,
    store,
    source: from,
    clock: () => new Date(),
    home: config.LASTRO_HOME,
    rangeBytes: 16 << 20,
    notify: ({ message }) => {
      // A cutover copies several times.
      if (!printed.has(message)) context.stderr.write(`Warning: ${message}\n`);
      printed.add(message);
    },
    ...target,
    close: async () => {
      await end();
      await close();
    },
  };
};

/** Runs `work` with a session of the source. */
export const withSource = <Result>(
  context: CliContext,
  source: string | undefined,
  work: (server: SqlServer) => Promise<Result>,
  language?: Language,
): Promise<Result> => withSqlServer(sourceOf(context.config(), source), context.signal, work, language);

/** The language of this name in the source, or else the login's. */
export const sourceLanguage = (
  context: CliContext,
  source: string | undefined,
  name: string | undefined,
): Promise<Language> =>
  withSqlServer(
    sourceOf(context.config(), source),
    context.signal,
    (server) => readLanguage(server, name),
    'login',
  );
