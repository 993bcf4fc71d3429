import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { openOnce } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { knownPersonIdKeys } from '../../platform/security/installation-secrets.ts';
import { nounFor } from '../../shared/wording/counted.ts';
import {
  type Policies,
  type PolicyEntry,
  type PolicyFile,
  policiesSchema,
} from '../iceberg/policy-schema.ts';
import type { Schema } from '../iceberg/schema/schema.ts';

const ownFile = fileURLToPath(new URL('./policies.json', import.meta.url));

const parseFile = async (file: string): Promise<Policies> => {
  try {
    const policies = policiesSchema.parse(JSON.parse(await readTextFile(file)));
    return {
      ...policies,
      ...(file === ownFile ? {} : { builtIn: await readPolicies() }),
    };
  } catch (error) {
    const words = error instanceof z.ZodError ? z.prettifyError(error) : String(error);
    throw new ExpectedError(
      `LAKE_POLICIES: invalid policies in ${file} (see docs/reference/access-policies.md): ${words}`,
    );
  }
};

const ownPolicies = openOnce(() => parseFile(ownFile));

/**
 * Reads the file of `LAKE_POLICIES`, or the built-in one.
 * @throws ExpectedError
 */
export const readPolicies = (file?: string): Promise<Policies> =>
  file === undefined ? ownPolicies() : parseFile(file);

/** The policies that LAKE_POLICIES describes. @throws ExpectedError */
export const configuredPolicies = async (
  config: Pick<Config, 'LAKE_POLICIES'> & Parameters<typeof knownPersonIdKeys>[0],
  db?: Db,
): Promise<Policies> => {
  const policies = await readPolicies(config.LAKE_POLICIES);
  const models = await db?.query<{ name: string; reads: string[] }>(
    'SELECT table_name AS name, reads FROM sql_models WHERE reads IS NOT NULL',
  );
  const modelSources = new Map(models?.rows.map(({ name, reads }) => [name, reads]));
  return {
    ...policies,
    modelSources,
    personIdKeys: () => knownPersonIdKeys(config),
  };
};

/** The tables that Lastro writes itself. No pipeline, model or load may use their names. */
export const builtInTables = openOnce(async () => new Set(Object.keys((await readPolicies()).tables)));

/** Returns the names of the policy entries that can apply to a table, most specific first. */
const entryNames = (table: string): string[] => {
  const parts = table.split('.');
  return [table, ...parts.slice(1).map((_, at) => `${parts.slice(0, -1 - at).join('.')}.*`), '*'];
};

/** Returns the entries of a policy file that match a table, most specific first. The last one is `*`. */
export const entriesOf = ({ tables }: PolicyFile, table: string): [name: string, PolicyEntry][] =>
  entryNames(table).flatMap((name) => {
    const entry = tables[name];
    return entry ? [[name, entry]] : [];
  });

/**
 * Returns the entries of a custom policy file (`LAKE_POLICIES`) that match none of the existing tables.
 * Entries for Lastro's built-in tables are left out, because those tables may not exist yet.
 */
export const unmatchedEntries = ({ tables, builtIn }: Policies, existing: readonly string[]): string[] => {
  const matched = new Set(existing.flatMap(entryNames));
  return Object.keys(tables).filter((name) => builtIn && !(name in builtIn.tables) && !matched.has(name));
};

/**
 * Returns an error message if a table lacks a personal column that its own policy entry names. The intended
 * column would be unprotected, so callers must refuse access to the table. Columns named by the built-in
 * policies are exempt, because a table of an older release may lack them.
 */
export const missingColumnsMessage = (
  { tables, builtIn }: Policies,
  table: string,
  current: Schema,
): string | undefined => {
  if (!builtIn) return undefined;
  const known = [
    ...current.fields.map(({ name }) => name),
    ...Object.keys(builtIn.tables[table]?.personal ?? {}),
  ];
  const names = new Set(known.map((name) => name.toLowerCase()));
  const missing = Object.keys(tables[table]?.personal ?? {}).filter((name) => !names.has(name.toLowerCase()));
  if (missing.length === 0) return undefined;
  return `expected ${table} to have the personal ${nounFor(missing.length, 'column')} ${missing.join(', ')}; correct "personal" in the table's entry in LAKE_POLICIES`;
};
