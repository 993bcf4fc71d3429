import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';

/** Column names, separated by spaces. */
const columns = z
  .string()
  .default('')
  .transform((text) => text.split(/\s+/).filter((name) => name !== ''));

/** Every text, JSON and binary column of a table, by what an erasure does with it. */
const tableSchema = z.strictObject({
  /**
   * Columns from which the capability's own erasure removes the person, unless the record must be retained.
   */
  erased: columns,
  /** Free-text columns, in which a text that names the person is replaced. */
  redacted: columns,
  /** Columns whose whole row is deleted if they name the person. */
  deleted: columns,
  /** Columns whose row housekeeping deletes after `expiresAfter`. */
  expires: columns,
  expiresAfter: z.string().optional(),
  /** Columns that `lastro erase` reports but never erases. */
  kept: columns,
  /** Those of the `kept` columns that are free text, and so are searched for names and e-mail addresses too. */
  text: columns,
  /** The one of the `kept` columns that has a person's opaque id instead of their CPF. */
  personId: z.string().optional(),
  /** Columns that cannot hold personal data, such as ids, states and hashes. */
  plain: columns,
  /** A SQL condition for rows that must not be redacted yet. */
  busy: z.string().optional(),
  /** The column with the key of the order that a row belongs to, and is erased or retained with. */
  order: z.string().optional(),
  /** A CPF column, followed by the columns with that person's name or e-mail address. */
  identity: columns,
});

const prefixSchema = z.strictObject({
  prefix: z.string(),
  about: z.string(),
  /**
   * How the objects are erased. `erased`: the capability erases them. `expires`: they expire automatically.
   * `searched`: `lastro erase` searches and reports them. `plain`: they hold no personal data.
   */
  erasure: z.enum(['erased', 'expires', 'searched', 'plain']),
});

const activitySchema = z.strictObject({
  name: z.string(),
  purpose: z.string(),
  /** Whose data it is, and how a person is found in it. */
  people: z.string(),
  ground: z.string(),
  retention: z.string(),
  tables: z.record(z.string(), tableSchema).default({}),
  /** The personal columns, by table, in a database that Lastro only reads. An erasure keeps them. */
  external: z.record(z.string(), columns).default({}),
  store: z.array(prefixSchema).default([]),
});

/** One processing activity (LGPD, art. 37), as a capability's `personal-data.yaml` declares it. */
export type Activity = z.output<typeof activitySchema>;

export type CataloguedTable = z.output<typeof tableSchema> & {
  readonly table: string;
  readonly activity: Activity;
};

export const treatments = ['erased', 'redacted', 'deleted', 'expires', 'kept'] as const;
export type Treatment = (typeof treatments)[number];

let activities: Activity[] | undefined;

/** The catalogue of personal data: the declarations of all capabilities. They are data, so that any layer can read them. */
export const readCatalogue = (): readonly Activity[] => {
  const root = join(import.meta.dirname, '..', '..');
  activities ??= globSync('*/personal-data.yaml', { cwd: root })
    .sort()
    .flatMap((file) => z.array(activitySchema).parse(parse(readFileSync(join(root, file), 'utf8'))));
  return activities;
};

export const cataloguedTables = (): CataloguedTable[] =>
  readCatalogue().flatMap((activity) =>
    Object.entries(activity.tables).map(([table, declared]) => ({ ...declared, table, activity })),
  );
