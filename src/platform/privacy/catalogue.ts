import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { z } from 'zod';

/** Column names, separated by spaces. */
const columns = z
  .string()
  .default('')
  .transform((text) => text.split(/\s+/).filter((name) => name !== ''));

/**
 * A table's entry in the personal data catalogue: all its text, JSON and binary columns, grouped by how
 * erasing a person's data treats them.
 */
const tableSchema = z.strictObject({
  /**
   * Columns from which the owning module's erasure code removes the person's data, unless the record must be
   * retained.
   */
  erased: columns,
  /** Free-text columns. An erasure replaces each text in them that mentions the person with a placeholder. */
  redacted: columns,
  /**
   * Set if each row is somebody's work, such as a saved query. An erasure then replaces only the person in its `redacted`
   * columns, lists the row, and sets its `redacted_at`. `kind`, `id` and `owner` are SQL; `json` is the column with the work.
   */
  work: z.strictObject({ kind: z.string(), id: z.string(), owner: z.string(), json: z.string() }).optional(),
  /** Columns whose whole row is deleted if they name the person. */
  deleted: columns,
  /** Columns whose whole row is deleted by a clean-up job after `expiresAfter`. */
  expires: columns,
  expiresAfter: z.string().optional(),
  /** Columns that `lastro erase` reports but never erases. */
  kept: columns,
  /**
   * The free-text columns among those that are never erased (`kept`). They are searched for the person's
   * names and e-mail addresses as well as the CPF.
   */
  text: columns,
  /**
   * The column, among those that are never erased (`kept`), that holds a person's opaque id instead of their
   * CPF.
   */
  personId: z.string().optional(),
  /** Columns that cannot hold personal data, such as ids, states and hashes. */
  plain: columns,
  /** The column with the key of an order or the CNPJ of a company. A legal hold on either keeps the row's texts. */
  resource: z.string().optional(),
  /** A SQL condition for rows that must not be redacted yet. */
  busy: z.string().optional(),
  /**
   * The column that holds the key of the row's signature order. The row is erased or retained together with
   * that order.
   */
  order: z.string().optional(),
  /**
   * The columns that link a CPF to a person: first the CPF column, then those with that person's name or
   * e-mail address.
   */
  identity: columns,
  /** JSON columns in which an object with a `cpf` has that person's `name` and `email`, such as past versions. */
  identityIn: columns,
});

const prefixSchema = z.strictObject({
  prefix: z.string(),
  about: z.string(),
  /**
   * How the objects are erased. `erased`: the owning module erases them. `expires`: they expire
   * automatically. `searched`: `lastro erase` searches and reports them. `plain`: they hold no personal data.
   */
  erasure: z.enum(['erased', 'expires', 'searched', 'plain']),
});

const activitySchema = z.strictObject({
  name: z.string(),
  purpose: z.string(),
  /** Describes the data subjects of this processing activity, and how one person's data is located. */
  people: z.string(),
  ground: z.string(),
  /** May name a setting that ends in `_DAYS` or `_HOURS`; documents show its value. */
  retention: z.string(),
  /** The same in Portuguese, for data subjects and the regulator. */
  pt: z
    .strictObject({
      name: z.string(),
      purpose: z.string(),
      people: z.string(),
      ground: z.string(),
      retention: z.string(),
    })
    .optional(),
  tables: z.record(z.string(), tableSchema).default({}),
  /**
   * Columns with personal data, by table, in an external database that Lastro only reads. An erasure leaves
   * them unchanged.
   */
  external: z.record(z.string(), columns).default({}),
  store: z.array(prefixSchema).default([]),
});

/** One processing activity (LGPD, art. 37), as declared in a module's `personal-data.yaml`. */
export type Activity = z.output<typeof activitySchema>;

export type CataloguedTable = z.output<typeof tableSchema> & {
  readonly table: string;
  readonly activity: Activity;
};

export const treatments = ['erased', 'redacted', 'deleted', 'expires', 'kept'] as const;
export type Treatment = (typeof treatments)[number];

let activities: Activity[] | undefined;

/**
 * Reads the catalogue of personal data from every module's `personal-data.yaml`. The declarations are data
 * files rather than code, so that any layer can read them.
 */
export const readCatalogue = (): readonly Activity[] => {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  activities ??= globSync('*/personal-data.yaml', { cwd: root })
    .sort()
    .flatMap((file) => z.array(activitySchema).parse(parse(readFileSync(join(root, file), 'utf8'))));
  return activities;
};

export const cataloguedTables = (): CataloguedTable[] =>
  readCatalogue().flatMap((activity) =>
    Object.entries(activity.tables).map(([table, declared]) => ({ ...declared, table, activity })),
  );
