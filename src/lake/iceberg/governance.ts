import { z } from 'zod';
import type { Schema } from './schema/schema.ts';

export const areaIdPattern = /^[\w.-]+$/;

/**
 * Who may read a table over the API: `lake` is every token with the scope `lake:read`, `admin` is
 * administrators only, and `{ areas }` is tokens of these bank departments (areas).
 */
export const readersSchema = z.union([
  z.enum(['lake', 'admin']),
  z.strictObject({
    areas: z.array(z.string().regex(areaIdPattern, 'expected an area id such as CRD01')).min(1).readonly(),
  }),
]);
export type Readers = z.output<typeof readersSchema>;

export type TableProperties = Readonly<Record<string, string>>;

/**
 * The table information that an access decision needs. `sequence` is the sequence number of the oldest
 * readable snapshot; if absent, any snapshot may be read.
 */
export type TableFacts = {
  readonly schema: Schema;
  readonly properties: TableProperties;
  readonly sequence?: number | undefined;
  /** Its schema and properties are unknown, so every table that is derived from it is closed. */
  readonly isUnreadable?: true;
};

/** A table's description. */
export const descriptionProperty = 'comment';
export const ownerProperty = 'lastro.owner';
export const readersProperty = 'lastro.readers';

/** Formats who may read a table as the value of the table property `lastro.readers`. */
export const formatReaders = (readers: Readers | undefined): string =>
  typeof readers === 'object' ? `areas:${readers.areas.join(',')}` : (readers ?? 'undeclared');

/**
 * Returns who may read a table, as its definition declared: `undeclared` if the definition does not say, and
 * `legacy` if the table was created by release 0.2 or earlier or by another engine. An unparseable value
 * restricts the table to administrators.
 */
export const declaredReaders = (properties: TableProperties): Readers | 'undeclared' | 'legacy' => {
  const value = properties[readersProperty];
  if (value === undefined) return 'legacy';
  if (value === 'undeclared') return value;
  const readers = value.startsWith('areas:') ? { areas: value.slice('areas:'.length).split(',') } : value;
  return readersSchema.safeParse(readers).data ?? 'admin';
};

const viaSchema = z
  .string()
  .regex(/^[^.]+(\.[^.]+)+$/, 'expected a table or its column, such as core.clientes');

const isMemberPath = (path: string): boolean =>
  path.split('.').every((part) => /\D/.test(part) && !/[[\]*]/.test(part));
const memberPathMessage = 'expected a path through objects, such as favorecido.cpf; lists are not supported';

const partySchema = z
  .strictObject({
    /** Whether this party's erasure deletes the whole row, or removes only their part of the document. */
    erase: z.enum(['delete', 'anonymise']).optional(),
    /** The legal ground for retaining the row, required if `erase` is absent. It appears on the erasure receipt. */
    ground: z.string().min(1).optional(),
    via: viaSchema.optional(),
    /** The other paths with this party's data. Default: the object that contains their CPF. */
    with: z.array(z.string().refine(isMemberPath, memberPathMessage)).readonly().optional(),
  })
  .refine(({ erase, ground }) => erase ?? ground, 'expected "erase", or a "ground" on which the row is kept');

const personalColumnSchema = z.strictObject({
  /** How the column is shown to readers who have not been granted access to personal data. Default: `defaultShown`. */
  shown: z.enum(['masked', 'hidden', 'clear']).optional(),
  /**
   * Declares that the column holds the CPF of the person that the row is about, and whether `lastro erase`
   * deletes the row or sets its personal columns to null. Without this setting, the command only reports the
   * table.
   */
  erase: z.enum(['delete', 'anonymise']).optional(),
  /**
   * Declares that the column holds a code, such as a customer number, and names the table that maps codes to people.
   * `core.clientes` refers to that table's column of the same name; `core.clientes.id` refers to its column `id`.
   */
  via: viaSchema.optional(),
  /** For a column of JSON documents about several people: the path of each one's CPF or code, and how to erase them. */
  parties: z
    .record(z.string(), partySchema)
    .refine((parties) => Object.keys(parties).every(isMemberPath), memberPathMessage)
    .optional(),
  /**
   * The other columns with data of the person whom this column identifies. Default: all personal columns, if
   * no other column has an `erase` setting.
   */
  with: z.array(z.string()).readonly().optional(),
  /**
   * The retention period: a row is not erased until `days` days after the date in the column that `from`
   * names. Unless `linked` is false, it also keeps the rows that link to it, and those on its path to the person.
   */
  retain: z
    .strictObject({ days: z.int().positive(), from: z.string().min(1), linked: z.boolean().optional() })
    .optional(),
  /** The legal basis for keeping the data, shown in the record of personal data processing. */
  ground: z.string().min(1).optional(),
  /**
   * The field's name in the source API's responses, if it differs from the column's name. For a JSON column:
   * the path of the CPF in the document.
   */
  field: z.string().min(1).optional(),
});

/** The personal columns of a table, by name. */
export const personalSchema = z.record(
  z.string(),
  z.union([z.enum(['masked', 'hidden']), personalColumnSchema]),
);
export type Personal = Readonly<z.input<typeof personalSchema>>;
type DeclaredColumn = z.output<typeof personalColumnSchema>;
export type PersonalColumn = DeclaredColumn & { shown: NonNullable<DeclaredColumn['shown']> };

/**
 * Personal columns are masked by default. A column with `via` is shown in clear, unless it has `parties`, or its name
 * or the referenced column's name suggests a CPF.
 */
export const defaultShown = (name: string, { via, parties }: DeclaredColumn): 'masked' | 'clear' => {
  const names = [name, ...(via?.split('.').slice(2) ?? [])];
  const isCode = via !== undefined && !parties && !names.some((each) => /cpf|document/i.test(each));
  return isCode ? 'clear' : 'masked';
};

/**
 * Table property that holds, as JSON, the table's personal columns with their masking and erasure settings.
 */
export const personalProperty = 'lastro.personal';

/**
 * Prefix of a table property whose name ends with another table's name. A shared table, such as the one for
 * rows that failed quality checks, sets it to declare that it holds unmasked copies of that other table's
 * rows.
 */
export const rawRowsProperty = 'lastro.raw-rows-of.';

const sourceLayoutSchema = z.object({
  /** The name of the event stream that the table is built from. Each event is one record. */
  stream: z.string().optional(),
  /** The path of the list of records in a response. */
  records: z.string().optional(),
  /**
   * Where each silver column's value comes from, keyed by lower-case column name: a path in an API record
   * (`fields`), or a request parameter (`slices`).
   */
  fields: z.record(z.string(), z.string()).optional(),
  slices: z.record(z.string(), z.string()).optional(),
  /** The further paths that a column reads if a record has no value at its first one. */
  fallbacks: z.record(z.string(), z.array(z.string())).optional(),
  /**
   * For requests made once per record of a parent API response: each request parameter's path in the parent
   * record, keyed by parameter name.
   */
  parent: z.record(z.string(), z.string()).optional(),
  /**
   * What a rebuild takes from a record: the paths that it reads and skips, and the columns that cannot be null or come
   * from the request. Absent if the pipeline's SQL or schema may need more.
   */
  rebuild: z
    .object({ reads: z.array(z.string()), skips: z.array(z.string()), needs: z.array(z.string()) })
    .optional(),
});

/**
 * Where a silver table's columns are found in the bronze table's raw data, so that an erasure can locate them
 * without the pipeline's definition.
 */
export type SourceLayout = z.output<typeof sourceLayoutSchema>;

/**
 * Table property that holds, as JSON, where a silver table's columns are found in its bronze table's raw
 * data.
 */
export const sourceProperty = 'lastro.source';

export const declaredSource = (properties: TableProperties): SourceLayout =>
  sourceLayoutSchema.parse(JSON.parse(properties[sourceProperty] ?? '{}'));

/** The fields of a replication record that are not part of its row. */
export const logFields = ['_op', '_lsn', '_seq', '_xid', '_commit', '_looked_up', '_unavailable'];

/** Table property that holds a loaded table's recipe as JSON. It changes in the same commit as the rows. */
export const recipeProperty = 'lastro.recipe';

/** Table property that holds, as JSON, the key columns of the latest load that had any. */
export const keyProperty = 'lastro.key';

/** The namespace of the copies of rows that left their table under a legal hold. */
export const heldNamespace = 'guarda_legal';

/** The legal ground of the rows in `heldNamespace`, whatever their table declared. */
export const heldGround = 'Exercício regular de direitos em processo (LGPD, art. 7º, VI)';

/** Property of such a copy: its source's readers and area column as JSON, which say whose area's hold covers a row. */
export const heldSourceProperty = 'lastro.held-source';

const heldSourceSchema = z.object({ readers: readersSchema, area: z.string().optional() });
export type HeldSource = z.output<typeof heldSourceSchema>;

export const declaredHeldSource = ({
  [heldSourceProperty]: json,
}: TableProperties): HeldSource | undefined =>
  json === undefined ? undefined : heldSourceSchema.parse(JSON.parse(json));

/** Table property with the time at which `lastro erase` last changed the table. Its snapshots' summaries have it too. */
export const erasedProperty = 'lastro.erased';

/**
 * Parses personal-column declarations and expands their shorthand form.
 * @throws ZodError
 */
export const parsePersonal = (personal: unknown): [column: string, PersonalColumn][] =>
  Object.entries(personalSchema.parse(personal)).map(([name, column]) => [
    name,
    typeof column === 'string'
      ? { shown: column }
      : { ...column, shown: column.shown ?? defaultShown(name, column) },
  ]);

/** The personal columns that a table's definition declared. @throws Error if the property was changed by hand */
export const declaredPersonal = (properties: TableProperties): [column: string, PersonalColumn][] =>
  parsePersonal(JSON.parse(properties[personalProperty] ?? '{}'));

/** Whether a retention period also keeps the rows that link to its row, and those on the path to the person. */
export const keepsLinkedRows = (retain: PersonalColumn['retain'] | null): boolean =>
  retain != null && retain.linked !== false;

/** Whether one of these personal columns has a `via` link, which says whose the table's rows are. */
export const hasLink = (columns: Iterable<readonly [string, Pick<PersonalColumn, 'via'>]>): boolean =>
  [...columns].some(([, { via }]) => via !== undefined);
