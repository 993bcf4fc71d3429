import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { openOnce } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { readTextFile } from '../../platform/files/text-file.ts';
import { declaredReaders, type TableProperties } from '../iceberg/governance.ts';
import type { Schema } from '../iceberg/schema/schema.ts';

const tablePolicy = z.strictObject({
  about: z.string(),
  /** Where the rows come from. */
  source: z.string().default(''),
  /** `admin`: nobody else reads the table. */
  readers: z.enum(['lake', 'admin']).default('lake'),
  /** The column that says whose row it is: an area sees its own. Absent: everybody sees all rows. */
  area: z.string().optional(),
  /** Columns that are `masked` or `hidden` (null) but for who was granted them. */
  personal: z.record(z.string(), z.enum(['masked', 'hidden'])).default({}),
  /** What they may be granted for. */
  purposes: z.array(z.string()).default([]),
});

const policiesSchema = z
  .strictObject({
    purposes: z.record(z.string(), z.string()),
    /** By table, `namespace.*`, and `*` for all others. */
    tables: z.record(z.string().regex(/^(\*|[\p{L}\p{N}_.-]+(\.\*)?)$/u), tablePolicy),
  })
  .refine(
    ({ tables }) => '*' in tables,
    'expected a policy for "*", the default for tables that are not listed',
  )
  .refine(
    ({ tables, purposes }) =>
      Object.values(tables).every((table) => table.purposes.every((purpose) => purpose in purposes)),
    'every purpose of a table must be listed in "purposes"',
  );

export type TablePolicy = z.output<typeof tablePolicy> & {
  /** Only these areas, and administrators, read the table. Comes from the table's definition. */
  readonly onlyAreas?: readonly string[];
};

export type Policies = z.output<typeof policiesSchema> & {
  /**
   * Set for the built-in policies: who reads a table that declares no readers. Absent for an operator's own file, whose
   * patterns decide that.
   */
  readonly defaultReaders?: 'admin' | 'lake';
  /** By table, the personal columns that it must have, because an operator's entry for that table names them. */
  readonly requiredColumns?: ReadonlyMap<string, readonly string[]>;
};

const ownFile = fileURLToPath(new URL('./policies.json', import.meta.url));

/**
 * Reads who may see what of the lake: the file of `LAKE_POLICIES`, or the one that comes along.
 * @throws ExpectedError
 */
export const readPolicies = async (file: string = ownFile): Promise<Policies> => {
  try {
    const policies = policiesSchema.parse(JSON.parse(await readTextFile(file)));
    if (file === ownFile) return { ...policies, defaultReaders: 'admin' };
    return { ...policies, requiredColumns: requiredColumnsOf(policies, await readPolicies()) };
  } catch (error) {
    const words = error instanceof z.ZodError ? z.prettifyError(error) : String(error);
    throw new ExpectedError(`LAKE_POLICIES: invalid policies in ${file} (see docs/data.md): ${words}`);
  }
};

/** Columns that the built-in policies name are not misspelt, and a table of an older release may lack them. */
const requiredColumnsOf = ({ tables }: Policies, builtIn: Policies): Map<string, string[]> =>
  new Map(
    Object.entries(tables).map(([table, { personal }]) => [
      table,
      Object.keys(personal).filter((column) => !protectionOf(entryOf(builtIn, table), column)),
    ]),
  );

/** The policies that LAKE_POLICIES and LAKE_DEFAULT_READERS describe. @throws ExpectedError */
export const configuredPolicies = async (
  config: Pick<Config, 'LAKE_POLICIES' | 'LAKE_DEFAULT_READERS'>,
): Promise<Policies> => {
  const policies = await readPolicies(config.LAKE_POLICIES);
  return policies.defaultReaders ? { ...policies, defaultReaders: config.LAKE_DEFAULT_READERS } : policies;
};

/** The tables that Lastro writes itself. No pipeline, model or load may use their names. */
export const builtInTables = openOnce(async () => new Set(Object.keys((await readPolicies()).tables)));

/**
 * The policy that applies to a table with these properties. An entry that names the table always decides. Otherwise the
 * readers that the table declares apply: under the built-in policies as they are, and under an operator's file only if
 * they are fewer than the file allows.
 */
export const policyOf = (
  policies: Policies,
  table: string,
  properties: TableProperties = {},
): TablePolicy => {
  const entry = entryOf(policies, table);
  const declared = declaredReaders(properties);
  const { defaultReaders } = policies;
  if (table in policies.tables || declared === 'legacy') return entry;
  if (declared === 'undeclared') return defaultReaders === 'admin' ? { ...entry, readers: 'admin' } : entry;
  if (defaultReaders === undefined && entry.readers === 'admin') return entry;
  return typeof declared === 'string'
    ? { ...entry, readers: declared }
    : { ...entry, readers: 'lake', onlyAreas: declared.areas };
};

/** Whether every area reads the table only because that was the default. */
export const isOpenByDefault = (policies: Policies, table: string, properties: TableProperties): boolean =>
  policies.defaultReaders !== undefined &&
  !(table in policies.tables) &&
  ['legacy', 'undeclared'].some((state) => state === declaredReaders(properties)) &&
  policyOf(policies, table, properties).readers === 'lake';

/** Whether the policy lets a token read the table at all. */
export const mayRead = (
  { readers, onlyAreas }: TablePolicy,
  { scopes, areas }: { readonly scopes: ReadonlySet<string>; readonly areas: ReadonlySet<string> },
): boolean =>
  scopes.has('admin') ||
  (readers === 'lake' &&
    (onlyAreas === undefined || areas.has('*') || onlyAreas.some((area) => areas.has(area))));

/** The table's own entry, that of its namespace, or that of all others. */
const entryOf = ({ tables }: Policies, table: string): TablePolicy => {
  const parts = table.split('.');
  const names = [table, ...parts.map((_, at) => `${parts.slice(0, -1 - at).join('.')}.*`), '*'];
  const found = names.map((name) => tables[name]).find((policy) => policy !== undefined);
  if (!found) throw new Error('expected a policy for "*"');
  return found;
};

/** How a column is protected, if it is personal. Names match without case, as in SQL; `hidden` wins over `masked`. */
export const protectionOf = ({ personal }: TablePolicy, column: string): 'masked' | 'hidden' | undefined => {
  const found = Object.entries(personal).flatMap(([name, shown]) =>
    name.toLowerCase() === column.toLowerCase() ? [shown] : [],
  );
  return found.includes('hidden') ? 'hidden' : found[0];
};

/**
 * The error message for a table that lacks personal columns of its own entry. The columns that were meant would be
 * unprotected, so callers must refuse the table.
 */
export const missingColumnsMessage = (
  { requiredColumns }: Policies,
  table: string,
  current: Schema,
): string | undefined => {
  const names = new Set(current.fields.map(({ name }) => name.toLowerCase()));
  const missing = requiredColumns?.get(table)?.filter((column) => !names.has(column.toLowerCase())) ?? [];
  if (missing.length === 0) return undefined;
  return `expected ${table} to have the personal ${missing.length === 1 ? 'column' : 'columns'} ${missing.join(', ')}; correct "personal" in the table's entry in LAKE_POLICIES`;
};

/**
 * The columns of a schema, perhaps an older one, that are personal, with what is shown in their place. A column is known
 * by its id, whatever it was called then. What the table does not have any more is hidden: nobody said that it was harmless.
 */
export const personalColumns = (
  policy: TablePolicy,
  schema: Schema,
  current: Schema,
): Map<string, 'masked' | 'hidden'> => {
  const names = new Map(current.fields.map(({ id, name }) => [id, name]));
  const hasPolicy = Object.keys(policy.personal).length > 0;
  return new Map(
    schema.fields.flatMap(({ id, name }) => {
      const now = names.get(id);
      const shown = now === undefined ? (hasPolicy ? 'hidden' : undefined) : protectionOf(policy, now);
      return shown ? [[name, shown] as const] : [];
    }),
  );
};
