import { z } from 'zod';
import { personalSchema } from './governance.ts';

/**
 * In a policy file, a column with `via` must set `shown`. Such columns are unmasked by default, so adding `via` to a
 * masked column would otherwise silently unmask it.
 */
const personalInFile = personalSchema.superRefine((personal, context) => {
  for (const [name, column] of Object.entries(personal))
    if (typeof column === 'object' && column.via && !column.shown)
      context.addIssue({
        code: 'custom',
        path: [name],
        message: 'a column with "via" needs "shown": "clear" to show the code, or "masked" to mask it',
      });
});

const entrySchema = z.strictObject({
  about: z.string(),
  /** A description of where the table's rows come from. */
  source: z.string().default(''),
  /** Who may read the table. If absent, the table's own definition or Lastro's built-in policy decides. */
  readers: z.enum(['lake', 'admin']).optional(),
  /**
   * The column with the id of each row's bank department (area). If set, a reader sees only the rows of their
   * own departments; otherwise everyone sees all rows.
   */
  area: z.string().optional(),
  personal: personalInFile.default({}),
  /** The purposes for which access to the personal columns may be granted. */
  purposes: z.array(z.string()).default([]),
});

export const policiesSchema = z
  .strictObject({
    purposes: z.record(z.string(), z.string()),
    /** Policies keyed by table name, `namespace.*`, or `*` for all other tables. */
    tables: z.record(z.string().regex(/^(\*|[\p{L}\p{N}_.-]+(\.\*)?)$/u), entrySchema),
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

export type PolicyEntry = z.output<typeof entrySchema>;
export type PolicyFile = z.output<typeof policiesSchema>;

export type Policies = PolicyFile & {
  /**
   * Lastro's built-in policies, kept beside those read from a custom policy file (`LAKE_POLICIES`). Absent if
   * there is no such file.
   */
  readonly builtIn?: PolicyFile;
  /** The tables that each SQL model reads, for models that an earlier release built without recording their lineage. */
  readonly modelSources?: ReadonlyMap<string, readonly string[]>;
  /** Returns the values of PERSON_ID_KEY, the current one first. The keys of pseudonyms are derived from them. */
  readonly personIdKeys?: () => readonly string[];
};
