import type { CliContext } from '../../platform/cli/context.ts';
import { openOnce } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openEngine } from '../engines/open-engine.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import type { LakeEngine } from '../query/engine.ts';

/**
 * The lake and SQL engine of a CLI command. Each is opened on first use, and closed when the `await using`
 * scope ends.
 */
export type CommandLake = AsyncDisposable & {
  readonly lake: () => Promise<Lake>;
  /** Opens the named SQL engine, by default that of the setting SQL_ENGINE. */
  readonly engine: (name?: Config['SQL_ENGINE']) => Promise<LakeEngine>;
};

export const openCommandLake = (context: CliContext): CommandLake => {
  const config = context.config();
  const opened = new AsyncDisposableStack();
  const lake = openOnce(async () => {
    // Import the lake's modules lazily, so that a query that reads only files starts faster.
    const { openConfiguredLake } = await import('../open-lake.ts');
    const found = await openConfiguredLake({ config, pool: await context.postgres() });
    opened.defer(found.close);
    return found.lake;
  });
  return {
    lake,
    engine: async (name = config.SQL_ENGINE) => {
      const engine = await openEngine({ lake, config: { ...config, SQL_ENGINE: name } });
      opened.defer(engine.close);
      return engine;
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
};

/**
 * Opens the lake, runs `work` on the named table, and closes the lake.
 * @throws ExpectedError if the table does not exist or the name is invalid
 */
export const withTable = async (
  context: CliContext,
  name: string,
  work: (lake: Lake, table: Table) => Promise<void>,
): Promise<void> => {
  await using commandLake = openCommandLake(context);
  const lake = await commandLake.lake();
  const { findTable } = await import('../iceberg/tables.ts');
  const table = await findTable(lake, name);
  if (!table) throw new ExpectedError(`table ${name} not found; see \`lastro tables\``, 1);
  await work(lake, table);
};
