import { formatTableName } from '../iceberg/catalog.ts';
import {
  declaredPersonal,
  descriptionProperty,
  formatReaders,
  type PersonalColumn,
  type TableFacts,
} from '../iceberg/governance.ts';
import { currentSchema, currentSnapshot } from '../iceberg/metadata.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import type { Schema } from '../iceberg/schema/schema.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { inspectTable, isUnreadable, surveyTables, type UnreadableTable } from '../iceberg/unreadable.ts';
import { rawSourcesOf, type SideTable, sideTableOf } from '../layouts/side-tables.ts';
import { recordedDeclassification } from '../lineage/declassification.ts';
import {
  type Lineage,
  lineageProperty,
  type Origin,
  originOf,
  parseOrigin,
  recordedLineages,
  unknownLineage,
} from '../lineage/lineage.ts';
import { withDeclassifiedColumns } from './declassified-columns.ts';
import { inheritReaderMasks, readerMasksOf, withFoundMasks, withReaderMasks } from './found-masks.ts';
import {
  hasMasks,
  mergePersonal,
  ownPolicy,
  protectionOf,
  restrictsRows,
  type Shown,
  type TablePolicy,
} from './table-policy.ts';

/**
 * Tables' schemas and properties, by table name. To decide a table's access policy, this must include every
 * existing table that it is derived from.
 */
export type KnownTables = ReadonlyMap<string, TableFacts>;

/**
 * Which snapshots of a table a user can read: only the `current` one, or `all`, including those that an
 * earlier definition of a SQL model produced.
 */
export type Versions = 'current' | 'all';

export const factsOf = ({ metadata }: Table, versions: Versions = 'current'): TableFacts => ({
  schema: currentSchema(metadata),
  properties: metadata.properties,
  sequence:
    versions === 'all'
      ? Math.min(...metadata.snapshots.map((snapshot) => snapshot['sequence-number']))
      : (currentSnapshot(metadata)?.['sequence-number'] ?? Infinity),
});

/**
 * Returns a SQL model's column lineages: one for each of its current and earlier definitions that produced a
 * snapshot that the user can query.
 */
export const lineagesOf = (
  policies: Policies,
  name: string,
  { properties, sequence = 0 }: TableFacts,
): Lineage[] => {
  const recorded = recordedLineages(properties);
  if (recorded.length > 0) return recorded.filter(({ through = Infinity }) => sequence <= through);
  const sources = policies.modelSources?.get(name);
  return sources ? [unknownLineage(sources, 'no worker has traced or built it since the upgrade')] : [];
};

/** The tables that a table is directly derived from. */
export const sourcesOf = (policies: Policies, name: string, facts: TableFacts): string[] => {
  const side = sideTableOf(name, facts.properties);
  if (side) return [side.of];
  const read = lineagesOf(policies, name, facts).flatMap(({ tables }) => tables);
  return [...new Set([...read, ...rawSourcesOf(facts.properties)])];
};

type Source = { readonly policy: TablePolicy; readonly facts: TableFacts | undefined };
type Sources = ReadonlyMap<string, Source>;

/**
 * Whether a source table has a masked or hidden column. Its schema is checked, because a wildcard policy
 * entry such as `silver.*` may name columns that the table lacks.
 */
const isMaskedSource = ({ policy, facts }: Source): boolean =>
  facts ? facts.schema.fields.some(({ name }) => protectionOf(policy, name)) : hasMasks(policy);

const isProtected = ({ policy, facts }: Source): boolean =>
  facts?.isUnreadable ||
  isMaskedSource({ policy, facts }) ||
  restrictsRows(policy) ||
  readerMasksOf(policy).length > 0;

export const close = (policy: TablePolicy, closed: string): TablePolicy => ({
  ...policy,
  readers: 'admin',
  closed: policy.closed ?? closed,
  reasons: [...policy.reasons, `closed: ${closed}`],
});

const withPersonal = (
  policy: TablePolicy,
  columns: readonly (readonly [string, PersonalColumn])[],
): TablePolicy => ({
  ...policy,
  personal: mergePersonal([...columns, ...policy.personal]),
});

const closeAsRaw = (policy: TablePolicy, of: string): TablePolicy => ({
  ...close(policy, `it has raw rows of ${of}`),
  isRaw: true,
});

export const rowHash = 'hash_linha';

/** Hides a silver table's unsalted row hash, which would let a reader brute-force the masked values. */
const hideRowHash = (policy: TablePolicy, name: string, facts: TableFacts): TablePolicy => {
  if (!name.startsWith('silver.') || !facts.schema.fields.some((field) => field.name === rowHash))
    return policy;

  if (isMaskedSource({ policy, facts })) {
    return {
      ...withPersonal(policy, [[rowHash, { shown: 'hidden' }]]),
      reasons: [...policy.reasons, `${rowHash} hidden: computed from the personal columns`],
    };
  }
  return withReaderMasks(policy, readerMasksOf(policy).length > 0 ? [[rowHash, { kind: 'text' }]] : []);
};

const inheritAsSideTable = (
  own: TablePolicy,
  { of, kind }: SideTable,
  origin: Source,
  isNamed: boolean,
): TablePolicy => {
  const source = origin.policy;
  const isWider =
    own.readers === 'lake'
      ? source.readers !== 'lake'
      : own.readers !== 'admin' && source.readers === 'admin';
  const policy: TablePolicy =
    isWider && !isNamed
      ? {
          ...own,
          readers: source.readers,
          reasons: [...own.reasons, `readers ${formatReaders(source.readers)}: as ${of}`],
        }
      : own;
  if (kind !== 'history') {
    // Raw rows keep a personal field even if their table no longer has a column for it.
    const declaresMasks = hasMasks({ personal: new Map(declaredPersonal(origin.facts?.properties ?? {})) });
    return declaresMasks || isProtected(origin) ? closeAsRaw(policy, of) : policy;
  }
  const inherited = readerMasksOf(source).map(
    ([column, { kind }]) => [column, { kind, isInherited: true }] as const,
  );
  const masked = withReaderMasks(withPersonal(policy, [...source.personal]), inherited);
  if (source.area !== undefined && (own.area ?? source.area) !== source.area)
    return close(masked, `${of} is filtered by another column`);
  return {
    ...masked,
    area: source.area ?? own.area,
    purposes: own.purposes.length > 0 ? own.purposes : source.purposes,
    reasons: [...policy.reasons, ...(isProtected(origin) ? [`masks and row filter: as ${of}`] : [])],
  };
};

/**
 * Returns how a source column is protected. A column dropped from a table with masks counts as hidden, as it
 * does in older snapshots.
 */
const shownOf = (sources: Sources, origin: Origin): Shown | undefined => {
  const { table, column } = parseOrigin(origin);
  const source = sources.get(table);
  if (!source || !hasMasks(source.policy)) return undefined;
  const isGone = source.facts?.schema.fields.every(({ name }) => name.toLowerCase() !== column);
  return isGone ? 'hidden' : protectionOf(source.policy, column);
};

const named = (origin: Origin): string => origin.replace(':', '.');

/**
 * Returns the reason why a SQL model cannot inherit its source tables' masks column by column, or undefined
 * if it can.
 */
const whyNotMaskable = (lineage: Lineage, sources: Sources): string | undefined => {
  for (const [table, { policy, facts }] of sources) {
    // A dropped source table's columns and properties are gone, so the protection that it had cannot be
    // determined.
    if (!facts && (lineage.guarded?.includes(table) || hasMasks(policy) || sideTableOf(table, {})))
      return `its source ${table} no longer exists`;
    if (facts?.isUnreadable) return `its source ${table} cannot be read`;
    if (policy.isRaw) return `it reads the raw rows in ${table}`;
    if (lineage.unknown && isMaskedSource({ policy, facts }))
      return `${table} has personal columns, and ${lineage.unknown}`;
  }
  const isMasked = (origin: Origin): boolean => shownOf(sources, origin) !== undefined;
  const condition = lineage.conditions.find(isMasked);
  if (condition) return `a condition reads the personal column ${named(condition)}`;
  const uneven = lineage.matches.find(([a, b]) => a.some(isMasked) !== b.some(isMasked));
  const compared = uneven?.flat().find(isMasked);
  return (
    compared && `it compares the personal column ${named(compared)} with one that is not declared personal`
  );
};

const inheritMasks = (
  policy: TablePolicy,
  lineage: Lineage,
  sources: Sources,
  schema: Schema,
): TablePolicy => {
  const why = whyNotMaskable(lineage, sources);
  const hidden = { shown: 'hidden' } as const;
  // If the SQL model cannot inherit its source tables' masks, hide all its columns. Restricting it to
  // administrators is not enough, because they too need an access grant to see the sources' personal columns.
  if (why) {
    const columns = schema.fields.map(({ name }) => [name, hidden] as const);
    return { ...close(withPersonal(policy, columns), why), needsGrant: true };
  }
  const isMasked = (origin: Origin): boolean => shownOf(sources, origin) !== undefined;
  const inherited = lineage.columns.flatMap(({ name, copies, uses }) => {
    const [computed, copied] = [uses.filter(isMasked), copies.filter(isMasked)];
    if (computed.length + copied.length === 0) return [];
    const isHidden = computed.length > 0 || copied.some((origin) => shownOf(sources, origin) === 'hidden');
    const shown: Shown = isHidden ? 'hidden' : 'masked';
    const how = computed.length > 0 ? 'computed from' : 'a copy of';
    return [
      { name, shown, reason: `${name} ${shown}: ${how} ${[...computed, ...copied].map(named).join(', ')}` },
    ];
  });
  const isPersonal = (origin: Origin): boolean => {
    const { table, column } = parseOrigin(origin);
    return sources.get(table)?.policy.personal.has(column) === true;
  };
  // A copy of an unmasked personal column still counts as personal, so that reads of it are audited.
  const clear = lineage.columns.filter(({ copies, uses }) => [...copies, ...uses].some(isPersonal));
  const columns = [...clear.map(({ name }) => ({ name, shown: 'clear' as const })), ...inherited].map(
    ({ name, shown }) => [name, { shown }] as const,
  );
  return {
    ...withPersonal(policy, columns),
    reasons: [...policy.reasons, ...inherited.map(({ reason }) => reason)],
  };
};

/** Lets only one bank department (area) read a SQL model, because its rows come from that area's rows alone. */
const confine = (policy: TablePolicy, area: string): TablePolicy => {
  const { readers, onlyArea = area } = policy;
  if (onlyArea !== area) return close(policy, `it mixes the rows of the areas ${onlyArea} and ${area}`);
  if (typeof readers === 'object' && !readers.areas.includes(area))
    return close(policy, `it has the rows of the area ${area}, which is not among its readers`);

  return {
    ...policy,
    onlyArea,
    readers: readers === 'admin' ? readers : { areas: [area] },
    reasons: [...policy.reasons, `only for ${area}: it reads only that area's rows`],
  };
};

const inheritFilter = (given: TablePolicy, lineage: Lineage, sources: Sources): TablePolicy => {
  const policies = [...sources.values()].map((source) => source.policy);
  const closed = [...sources].find(([, source]) => source.policy.closed !== undefined);
  if (closed) {
    const needsGrant = [given, ...policies].some((each) => each.needsGrant);
    return { ...close(given, `its source ${closed[0]} is closed`), needsGrant };
  }

  const policy = [...new Set(policies.flatMap(({ onlyArea }) => onlyArea ?? []))].reduce(confine, given);
  const filters = [...sources].flatMap(([table, { policy: source }]) =>
    source.area === undefined ? [] : [originOf(table, source.area)],
  );
  if (filters.length === 0) return policy;

  const listed = filters.map(named).join(', ');
  const column = lineage.columns.find(
    ({ name, pins }) => (policy.area ?? name) === name && filters.every((filter) => pins.includes(filter)),
  );
  if (column)
    return {
      ...policy,
      area: column.name,
      reasons: [...policy.reasons, `rows by ${column.name}: as ${listed}`],
    };

  const areas = filters.flatMap((filter) => lineage.constants?.[filter] ?? []);
  if (areas.length === filters.length) return [...new Set(areas)].reduce(confine, policy);

  const why =
    lineage.unknown ?? 'no column of the result keeps the areas apart; select, group and join by it';
  return close(policy, `rows are filtered by ${listed}, and ${why}`);
};

/**
 * A request to see a SQL model's personal columns may be granted only for a purpose that is allowed by every
 * source table that has masked columns.
 */
const inheritPurposes = (policy: TablePolicy, sources: Sources): TablePolicy => {
  const allowed = [...sources.values()].flatMap((each) =>
    isMaskedSource(each) ? [each.policy.purposes] : [],
  );
  const wanted = policy.purposes.length > 0 ? policy.purposes : (allowed[0] ?? []);
  return { ...policy, purposes: wanted.filter((purpose) => allowed.every((each) => each.includes(purpose))) };
};

const withoutListed = (lineage: Lineage, declassified: Readonly<Record<string, string>>): Lineage => ({
  ...lineage,
  columns: lineage.columns.filter(({ name }) => !Object.hasOwn(declassified, name.toLowerCase())),
});

/**
 * Decides the effective access policy of a table. Combines who may read it by its definition, the policy
 * file's entries, the defaults, and the masks and row filters of all tables that it is derived from.
 */
export const decidePolicy = (policies: Policies, table: string, known: KnownTables): TablePolicy => {
  const decided = new Map<string, TablePolicy>();
  const decide = (name: string): TablePolicy => {
    const earlier = decided.get(name);
    if (earlier) return earlier;
    const facts = known.get(name);
    const own = ownPolicy(policies, name, facts?.properties);
    // Store the table's policy without inheritance first, so that the recursion ends if a SQL model reads its
    // own table.
    decided.set(name, own);
    const policy = facts ? hideRowHash(inherit(own, name, facts), name, facts) : own;
    decided.set(name, policy);
    return policy;
  };
  const sourceOf = (name: string): Source => ({ policy: decide(name), facts: known.get(name) });
  const inherit = (own: TablePolicy, name: string, facts: TableFacts): TablePolicy => {
    const side = sideTableOf(name, facts.properties);
    if (side && known.get(side.of)?.isUnreadable) return closeAsRaw(own, side.of);
    if (side)
      return inheritAsSideTable(own, side, sourceOf(side.of), policies.tables[name]?.readers !== undefined);
    const rawOf = rawSourcesOf(facts.properties).find((each) => isProtected(sourceOf(each)));
    if (rawOf) return closeAsRaw(own, rawOf);
    const { declassify: declassified, declassifiedColumns = {} } = recordedDeclassification(facts.properties);
    const follow = (policy: TablePolicy, lineage: Lineage): TablePolicy => {
      if (declassified !== undefined && lineage.through === undefined)
        return { ...policy, reasons: [...policy.reasons, `declassified: ${declassified}`] };
      const sources = new Map(lineage.tables.map((each) => [each, sourceOf(each)]));
      const reasons = lineage.through === undefined ? declassifiedColumns : {};
      const lifted = withDeclassifiedColumns(inheritPurposes(policy, sources), lineage, sources, reasons);
      const masked = inheritMasks(lifted.policy, lifted.lineage, sources, facts.schema);
      return inheritFilter(
        inheritReaderMasks(masked, withoutListed(lineage, reasons), sources, facts.schema),
        lineage,
        sources,
      );
    };
    const policy = lineagesOf(policies, name, facts).reduce(follow, own);
    const hasFoundMasks = lineageProperty in facts.properties && declassified === undefined;
    return hasFoundMasks
      ? withFoundMasks(policy, facts.properties, { cleared: Object.keys(declassifiedColumns) })
      : policy;
  };
  return decide(table);
};

/**
 * Decides one table's effective access policy, after loading the tables that it is derived from with `find`.
 */
export const loadPolicy = async (
  policies: Policies,
  [table, facts]: readonly [string, TableFacts],
  find: (name: string) => Promise<TableFacts | null>,
): Promise<TablePolicy> => {
  const known = new Map([[table, facts]]);
  // A Map's iterator also visits entries added during the loop, so this reaches indirect source tables too.
  for (const [name, each] of known) {
    for (const source of sourcesOf(policies, name, each).filter((other) => !known.has(other))) {
      const found = await find(source);
      if (found) known.set(source, found);
    }
  }
  return decidePolicy(policies, table, known);
};

export const unreadableFacts: TableFacts = {
  schema: { type: 'struct', 'schema-id': 0, fields: [] },
  properties: {},
  isUnreadable: true,
};

export const factsFinder =
  (lake: Lake, versions: Versions) =>
  async (name: string): Promise<TableFacts | null> => {
    const table = await inspectTable(lake, name);
    if (isUnreadable(table)) return unreadableFacts;
    return table && factsOf(table, versions);
  };

/** Decides the effective access policy of a lake table, including what it inherits from its source tables. */
export const policyOfTable = (
  lake: Lake,
  policies: Policies,
  table: Table,
  versions: Versions = 'current',
): Promise<TablePolicy> =>
  loadPolicy(policies, [formatTableName(table.name), factsOf(table, versions)], factsFinder(lake, versions));

export type GovernedTable = { readonly name: string; readonly table: Table; readonly policy: TablePolicy };

/** Every table of the lake that can be read, with its policy, and those that cannot. */
export const governedLake = async (
  lake: Lake,
  policies: Policies,
  versions: Versions = 'current',
): Promise<{ governed: GovernedTable[]; unreadable: UnreadableTable[] }> => {
  const { tables, unreadable } = await surveyTables(lake);
  const known = new Map([
    ...tables.map((table) => [formatTableName(table.name), factsOf(table, versions)] as const),
    ...unreadable.map(({ name }) => [name, unreadableFacts] as const),
  ]);

  const governed = tables.map((table) => {
    const name = formatTableName(table.name);
    return { name, table, policy: decidePolicy(policies, name, known) };
  });
  return { governed, unreadable };
};

/** Every table of the lake that can be read, with its policy. */
export const governedTables = async (
  lake: Lake,
  policies: Policies,
  versions: Versions = 'current',
): Promise<GovernedTable[]> => (await governedLake(lake, policies, versions)).governed;

/** Returns a table's description, from its policy entry or properties. Ignores wildcard entries such as `core.*`. */
export const descriptionOf = ({ tables }: Policies, { name, table }: GovernedTable): string | null =>
  tables[name]?.about || table.metadata.properties[descriptionProperty] || null;
