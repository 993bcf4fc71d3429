import { isForEveryArea } from '../../platform/http/every-area.ts';
import {
  declaredHeldSource,
  declaredPersonal,
  declaredReaders,
  declaredSource,
  descriptionProperty,
  formatReaders,
  type HeldSource,
  type PersonalColumn,
  parsePersonal,
  type Readers,
  type SourceLayout,
  type TableProperties,
} from '../iceberg/governance.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { masksProperty, masksStillKept, rememberedMasks } from '../iceberg/remembered-masks.ts';
import type { Schema } from '../iceberg/schema/schema.ts';
import { isOrderList, orderListPolicy } from '../layouts/order-list.ts';
import { lineageProperty } from '../lineage/lineage.ts';
import { type ReaderMask, withFoundMasks } from './found-masks.ts';
import { entriesOf } from './policies.ts';

export type Shown = 'masked' | 'hidden';

/** The access policy of one table: who may read it, its row filter and its column masks. */
export type TablePolicy = {
  readonly about: string;
  readonly source: string;
  readonly readers: Readers;
  /** The policy entry that sets `readers`, if it overrides what the table's definition declares. */
  readonly readersEntry?: string;
  /**
   * The row filter's column: it holds each row's bank department (area), and a token sees only the rows of
   * its own departments.
   */
  readonly area: string | undefined;
  /** If set, the table is a SQL model over the rows of this one area, and `readers` admits no other. */
  readonly onlyArea?: string;
  /** The personal columns, keyed by lower-case name. */
  readonly personal: ReadonlyMap<string, PersonalColumn>;
  /** The columns in which CPFs were found, in lower case. */
  readonly foundCpfs?: readonly string[];
  /** The masks that `readerPolicy` adds, by lower-case column name. */
  readonly readerMasks?: ReadonlyMap<string, ReaderMask>;
  /**
   * The personal columns that were declassified, here or in a source. Erasure still treats them as personal, but they are
   * read like any other column.
   */
  readonly declassified?: ReadonlySet<string>;
  /** For a SQL model: the source columns that make each of its columns personal, as `silver.clientes.nascimento`. */
  readonly inheritedFrom?: ReadonlyMap<string, readonly string[]>;
  /** For a silver table: where its pipeline reads each column, whoever declares that column personal. */
  readonly layout?: SourceLayout;
  /** The purposes for which access to the personal columns may be granted. */
  readonly purposes: readonly string[];
  /**
   * If set, the reason why the table cannot inherit the masks or row filters of its source tables. Only
   * administrators can then read it, whatever its definition declares.
   */
  readonly closed?: string;
  /** Whether the table is closed because of masks, so that even an administrator needs a grant to read it. */
  readonly needsGrant?: boolean;
  /**
   * Whether the table stores rows of a masked or row-filtered table as unparsed text, as a quarantine table
   * does. Such rows cannot be masked.
   */
  readonly isRaw?: boolean;
  /**
   * The reasons for who may read the table and for its masks and row filter, as `lastro access explain` shows
   * them.
   */
  readonly reasons: readonly string[];
  /** Set for a copy of rows under a legal hold. */
  readonly heldSource?: HeldSource | undefined;
};

type ReadersDecision = {
  readonly readers: Readers;
  readonly why: string;
  readonly readersEntry?: string;
};

const readersOf = (policies: Policies, table: string, properties: TableProperties): ReadersDecision => {
  const { builtIn = policies } = policies;
  const entries = builtIn === policies ? [] : entriesOf(policies, table);
  const isNamed = entries[0]?.[0] === table;
  const [name, entry] = entries.find(([each]) => each !== table) ?? [];
  const own = isNamed ? entries[0]?.[1].readers : undefined;
  if (own) return { readers: own, why: `the entry ${table} says so`, readersEntry: table };
  // The catch-all policy entry `*` decides who may read a table only if no entry names that table.
  const general = isNamed && name === '*' ? undefined : entry?.readers;
  if (general === 'admin') return { readers: general, why: `the entry ${name} says so`, readersEntry: name };
  if (table in builtIn.tables || isOrderList(properties))
    return { readers: 'lake', why: "it is one of Lastro's own tables" };
  const declared = declaredReaders(properties);
  if (declared !== 'undeclared' && declared !== 'legacy')
    return { readers: declared, why: 'its definition declares them' };
  if (general) return { readers: general, why: `the entry ${name} says so` };
  return { readers: 'admin', why: 'nothing declares any' };
};

export const strictness = { clear: 0, masked: 1, hidden: 2 };

/**
 * Merges declarations of personal columns. Names are case-insensitive, as in SQL; the strictest mask wins.
 */
export const mergePersonal = (
  columns: Iterable<readonly [string, PersonalColumn]>,
): Map<string, PersonalColumn> => {
  const merged = new Map<string, PersonalColumn>();
  for (const [name, column] of columns) {
    const known = merged.get(name.toLowerCase());
    const shown = known && strictness[known.shown] > strictness[column.shown] ? known.shown : column.shown;
    merged.set(name.toLowerCase(), { ...known, ...column, shown });
  }
  return merged;
};

/**
 * Returns the access policy given by a table's own definition, the policy file's entries and the defaults. It
 * omits the masks and row filters inherited from source tables, so call `decidePolicy` before showing any
 * row.
 */
export const ownPolicy = (
  policies: Policies,
  table: string,
  properties: TableProperties = {},
): TablePolicy => {
  const reserved = table in policies.tables ? undefined : policies.builtIn?.tables[table];
  const builtIn = isOrderList(properties) ? orderListPolicy : reserved;
  const [name, matched] = entriesOf(policies, table)[0] ?? [];
  const entry = builtIn ?? matched;
  if (!matched || !entry) throw new Error('expected a policy for "*"');
  const { readers, readersEntry, why } = readersOf(policies, table, properties);
  const declared = declaredPersonal(properties);
  const listed = [...new Set([matched, entry])].flatMap(({ personal }) => parsePersonal(personal));
  const area = entry.area ?? matched.area;
  const origin = builtIn || !policies.builtIn ? 'the built-in policies' : `the entry ${name}`;
  const remembered = rememberedMasks(properties);
  const kept = masksStillKept(remembered, { declared, listed });
  const foundCpfs = Object.keys(remembered.found).filter(
    (column) => remembered.found[column]?.kind === 'cpf',
  );
  const hasOwnMasks = declared.length + kept.length + Object.keys(remembered.found).length > 0;

  const policy: TablePolicy = {
    // An entry for this very table overrides its writer's description; one for a whole namespace does not.
    about: (builtIn || name === table ? undefined : properties[descriptionProperty]) ?? entry.about,
    source: entry.source,
    heldSource: declaredHeldSource(properties),
    readers,
    readersEntry,
    area,
    personal: mergePersonal([...declared, ...listed, ...kept]),
    ...(foundCpfs.length > 0 && { foundCpfs }),
    layout: declaredSource(properties),
    purposes: entry.purposes.length === 0 && hasOwnMasks ? Object.keys(policies.purposes) : entry.purposes,
    reasons: [
      `readers ${formatReaders(readers)}: ${why}`,
      ...(area === undefined ? [] : [`rows by ${area}: ${origin}`]),
      ...declared.map(([column, { shown }]) => `${column} ${shown}: its definition`),
      ...listed.map(([column, { shown }]) => `${column} ${shown}: ${origin}`),
      ...kept.map(
        ([column, { shown }]) => `${column} ${shown}: it was declared so, and nothing has cleared it`,
      ),
    ],
  };
  // What a SQL model inherits comes first, so `decidePolicy` adds its found masks.
  return lineageProperty in properties ? policy : withFoundMasks(policy, properties);
};

/** `ownPolicy` without the remembered masks, which follow a column that is renamed. */
export const declaredPolicy = (policies: Policies, table: string, properties: TableProperties): TablePolicy =>
  ownPolicy(policies, table, { ...properties, [masksProperty]: '{}' });

/**
 * Whether the policy lets a token read the table at all. Like every scope, `admin` applies only in the
 * token's bank departments (areas), so an admin-only table needs an administrator of all of them.
 */
export const mayRead = (
  { readers }: Pick<TablePolicy, 'readers'>,
  token: { readonly scopes: ReadonlySet<string>; readonly areas: ReadonlySet<string> },
): boolean => {
  if (readers === 'lake') return true;
  if (readers === 'admin') return token.scopes.has('admin') && isForEveryArea(token);
  return isForEveryArea(token) || readers.areas.some((area) => token.areas.has(area));
};

/** How a column is protected, if it is. */
export const protectionOf = (
  { personal }: Pick<TablePolicy, 'personal'>,
  column: string,
): Shown | undefined => {
  const shown = personal.get(column.toLowerCase())?.shown;
  return shown === 'clear' ? undefined : shown;
};

/** Whether a personal column is read like any other. An earlier definition or a closed source may mask it again. */
export const isDeclassified = (policy: TablePolicy, column: string): boolean =>
  policy.declassified?.has(column.toLowerCase()) === true && protectionOf(policy, column) === undefined;

export const hasMasks = ({ personal }: Pick<TablePolicy, 'personal'>): boolean =>
  personal.values().some(({ shown }) => shown !== 'clear');

/** Whether tables that are derived from this one inherit a restriction on their rows. */
export const restrictsRows = ({ area, onlyArea, closed }: TablePolicy): boolean =>
  area !== undefined || onlyArea !== undefined || closed !== undefined;

/**
 * Returns the protected columns of a current or older schema, and how each is shown. Columns are matched by
 * id, so renames do not matter. If the table has masks, a dropped column is hidden, because it may have been
 * personal.
 */
export const personalColumns = (policy: TablePolicy, schema: Schema, current: Schema): Map<string, Shown> => {
  const names = new Map(current.fields.map(({ id, name }) => [id, name]));
  return new Map(
    schema.fields.flatMap(({ id, name }) => {
      const now = names.get(id);
      const shown = now === undefined ? (hasMasks(policy) ? 'hidden' : undefined) : protectionOf(policy, now);
      return shown ? [[name, shown] as const] : [];
    }),
  );
};

/** Returns the columns whose reads the audit trail must record. */
export const auditedColumns = (policy: TablePolicy, schema: Schema, current: Schema): string[] => {
  const masked = personalColumns(policy, schema, current);
  const isPersonal = (name: string): boolean =>
    policy.personal.has(name.toLowerCase()) && !isDeclassified(policy, name);

  return schema.fields
    .map(({ name }) => name)
    .filter((name) => policy.isRaw || masked.has(name) || isPersonal(name));
};

/** Returns the columns that a policy refers to by name, for masks, erasure and row filters. See `declaredPolicy`. */
export const namedColumns = ({ area, personal }: TablePolicy): Set<string | undefined> =>
  new Set([area, ...personal.keys(), ...personal.values().map(({ retain }) => retain?.from)]);

/** What the bank has stated about a table's processing, without the defaults, which allow a grant for any purpose. */
export const statedProcessing = (policies: Policies, table: string, { purposes, source }: TablePolicy) => {
  const [name, entry] = entriesOf(policies, table)[0] ?? [];
  const isDefault =
    !entry?.purposes.length && Object.keys(policies.purposes).every((each) => purposes.includes(each));
  const isBuiltInPattern = !policies.builtIn && name !== table;

  return {
    purposes: isDefault ? [] : purposes.map((purpose) => policies.purposes[purpose] ?? purpose),
    source: isBuiltInPattern ? '' : source,
  };
};
