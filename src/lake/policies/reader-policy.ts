/**
 * A table's policy as its readers get it. It also masks the personal data that is stored without a declaration, and so
 * first examines a table that no commit has examined.
 */

import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { shownAs } from '../../shared/personal-columns.ts';
import { formatTableName } from '../iceberg/catalog.ts';
import { declaredPersonal, hasLink, parsePersonal, type TableFacts } from '../iceberg/governance.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { masksChange, type RememberedMasks, rememberedMasks } from '../iceberg/remembered-masks.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { listTables } from '../iceberg/tables.ts';
import { inspectTable, isUnreadable, surveyTables, type UnreadableTable } from '../iceberg/unreadable.ts';
import { isOrderList } from '../layouts/order-list.ts';
import { sideTableOf } from '../layouts/side-tables.ts';
import type { TableRead } from '../query/guard.ts';
import {
  close,
  decidePolicy,
  factsOf,
  type GovernedTable,
  type KnownTables,
  loadPolicy,
  unreadableFacts,
  type Versions,
} from './decide.ts';
import { readerMasksOf } from './found-masks.ts';
import { type NearMiss, upstreamNearMisses } from './misspelt-entries.ts';
import { builtInTables, unmatchedEntries } from './policies.ts';
import { mergePersonal, ownPolicy, type TablePolicy } from './table-policy.ts';

/** What this process has found in each unexamined table, with the state of the table that it looked at. */
const examinations = new Map<
  string,
  { readonly location: string; readonly masks: Promise<RememberedMasks> }
>();

const examineOnce = (lake: Lake, table: Table): Promise<RememberedMasks> => {
  const { metadata, metadataLocation: location } = table;
  const id = metadata['table-uuid'];
  const known = examinations.get(id);
  if (known?.location === location) return known.masks;

  // Most queries read only examined tables, and need not load the code that examines one.
  const masks = import('./masks/examine.ts').then(({ examineStored }) =>
    examineStored({ lake }, table, rememberedMasks(metadata.properties)),
  );
  examinations.set(id, { location, masks });
  masks.catch(() => examinations.delete(id));
  return masks;
};

/** Returns the table with the masks that its stored rows need. It changes nothing in the lake. */
const examinedTable = async (lake: Lake, policies: Policies, table: Table): Promise<Table> => {
  const name = formatTableName(table.name);
  const { properties, snapshots } = table.metadata;
  const followsOthers =
    (await builtInTables()).has(name) || isOrderList(properties) || sideTableOf(name, properties);
  if (followsOthers || snapshots.length === 0) return table;

  const masks = rememberedMasks(properties);
  const isLinked = hasLink([...declaredPersonal(properties), ...ownPolicy(policies, name).personal]);
  if (masks.examined && !isLinked) {
    return table;
  }

  const examined = masks.examined ? masks : await examineOnce(lake, table);
  const needed = isLinked ? (await import('./masks/examine.ts')).examineLinked(table, examined) : examined;
  const change = masksChange(properties, needed);
  return { ...table, metadata: { ...table.metadata, properties: { ...properties, ...change } } };
};

/** Like `factsFinder`, for examined tables. A source whose files cannot be read still gives its declared masks. */
const examinedFinder =
  (lake: Lake, policies: Policies, versions: Versions) =>
  async (name: string): Promise<TableFacts | null> => {
    const table = await inspectTable(lake, name);
    if (isUnreadable(table)) return unreadableFacts;
    return table && factsOf(await examinedTable(lake, policies, table).catch(() => table), versions);
  };

type Named = readonly [table: string, facts: TableFacts];

/** @param misspelt an entry that matches no table, and is spelt almost like this one or one of its sources */
const forReaders = (policies: Policies, policy: TablePolicy, misspelt: NearMiss | undefined): TablePolicy => {
  const found = readerMasksOf(policy).map(
    ([column, { kind }]) => [column, { shown: shownAs(column, kind) }] as const,
  );
  const intended = parsePersonal(policies.tables[misspelt?.entry ?? '']?.personal ?? {});
  if (found.length === 0 && !misspelt) return policy;

  const masked = {
    ...policy,
    personal: mergePersonal([...found, ...intended, ...policy.personal]),
    purposes:
      policy.personal.size > 0 || policy.purposes.length > 0
        ? policy.purposes
        : Object.keys(policies.purposes),
    reasons: [
      ...policy.reasons,
      ...found.map(([column, { shown }]) => `${column} ${shown} for readers: personal data was found in it`),
    ],
  };
  return misspelt === undefined
    ? masked
    : close(
        masked,
        `the entry ${misspelt.entry} of LAKE_POLICIES matches no table, and is spelt almost like ${misspelt.table}; correct its name`,
      );
};

/** `loadPolicy` for a reader. `facts` and `find` must give examined tables. */
export const loadReaderPolicy = async (
  policies: Policies,
  named: Named,
  { find, tableNames }: Pick<TableRead, 'find' | 'tableNames'>,
): Promise<TablePolicy> => {
  const known = new Map([named]);
  const policy = await loadPolicy(policies, named, async (name) => {
    const facts = await find(name);
    if (facts) known.set(name, facts);
    return facts;
  });

  const matchesNoTable = async (entry: string): Promise<boolean> =>
    entry.endsWith('*')
      ? tableNames !== undefined && unmatchedEntries(policies, await tableNames()).includes(entry)
      : !(await find(entry));

  for (const miss of upstreamNearMisses(policies, named[0], known)) {
    if (await matchesNoTable(miss.entry)) return forReaders(policies, policy, miss);
  }
  return forReaders(policies, policy, undefined);
};

/** `decidePolicy` for a reader. `known` must have all the lake's tables, examined. */
export const decideReaderPolicy = (policies: Policies, table: string, known: KnownTables): TablePolicy => {
  const misspelt = upstreamNearMisses(policies, table, known).find(({ entry }) =>
    unmatchedEntries(policies, [...known.keys()]).includes(entry),
  );
  return forReaders(policies, decidePolicy(policies, table, known), misspelt);
};

const lookupIn = (
  lake: Lake,
  policies: Policies,
  versions: Versions,
): Pick<TableRead, 'find' | 'tableNames'> => ({
  find: examinedFinder(lake, policies, versions),
  tableNames: async () => (await listTables(lake)).map(formatTableName),
});

/** `policyOfTable` for a reader. */
export const readerPolicy = async (
  lake: Lake,
  policies: Policies,
  table: Table,
  versions: Versions = 'current',
): Promise<TablePolicy> => {
  const facts = factsOf(await examinedTable(lake, policies, table), versions);
  return loadReaderPolicy(policies, [formatTableName(table.name), facts], lookupIn(lake, policies, versions));
};

/** `governedLake` for a reader, with the examined facts of all tables. One that cannot be examined is unreadable. */
export const readersLake = async (
  lake: Lake,
  policies: Policies,
  versions: Versions = 'current',
): Promise<{ governed: GovernedTable[]; unreadable: UnreadableTable[]; known: KnownTables }> => {
  const { tables, unreadable } = await surveyTables(lake);
  const known = new Map(unreadable.map(({ name }) => [name, unreadableFacts]));

  const examined = new Map<string, Table>();
  for (const table of tables) {
    const name = formatTableName(table.name);
    try {
      examined.set(name, await examinedTable(lake, policies, table));
    } catch (error) {
      unreadable.push({
        name,
        problem: `table ${name} cannot be read: ${maskText(messageOf(error))}`,
        isAbsent: false,
      });
    }
    known.set(name, factsOf(examined.get(name) ?? table, versions));
  }

  const governed = [...examined].map(([name, table]) => ({
    name,
    table,
    policy: decideReaderPolicy(policies, name, known),
  }));
  return { governed, unreadable, known };
};

/** Returns the `examined` of a query's read of a table. */
export const examinedRead =
  (lake: Lake, table: Table, versions: Versions): TableRead['examined'] =>
  async (policies) => ({
    properties: (await examinedTable(lake, policies, table)).metadata.properties,
    ...lookupIn(lake, policies, versions),
  });
