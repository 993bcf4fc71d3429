/** The schema and the domains that a command takes from a table's earlier runs if it names none. */
import { existsSync } from 'node:fs';
import { findTable, type Lake } from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { currentFolder } from './domains/stored-folder.ts';
import { pipeline } from './runs.ts';

/** The path of the table's JSON Schemas, from `storedFolder`. */
export const schemaProperty = 'lastro.schema-path';

const latestInput = async (db: Db, table: string): Promise<{ schema?: string; domains?: string }> => {
  const { rows } = await db.query<{ input: { schema?: string; domains?: string } | null }>(
    'SELECT input FROM runs WHERE kind = $1 AND subject = $2 AND counts IS NOT NULL ORDER BY seq DESC LIMIT 1',
    [pipeline, table],
  );
  return rows[0]?.input ?? {};
};

/**
 * Returns the path of a table's schemas. A table of an earlier release has that of its latest run.
 * @throws ExpectedError if nothing is at that path
 */
export const rememberedSchema = async (
  { lake, pool }: { lake: Lake; pool: Db },
  name: string,
): Promise<string | undefined> => {
  const table = await findTable(lake, name);
  const stored =
    table && (table.metadata.properties[schemaProperty] ?? (await latestInput(pool, name)).schema);
  if (!stored) {
    return undefined;
  }

  const path = currentFolder(stored);
  if (!existsSync(path)) {
    throw new ExpectedError(
      `the events of ${name} are checked against ${path}, which was not found; pass its new path with --schema, or end the check with lastro consolidate --no-schema`,
      1,
    );
  }
  return path;
};

/** Returns the folder of domains that the table's latest run refreshed, if it is still there. */
export const latestDomains = async (db: Db, table: string): Promise<string | undefined> => {
  const { domains } = await latestInput(db, table);
  const path = domains && currentFolder(domains);
  return path && existsSync(path) ? path : undefined;
};
