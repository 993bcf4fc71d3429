import type { z } from 'zod';
import { foldText } from '../shared/wording/accents.ts';
import { tablesOfView } from './catalog/views.ts';
import type { tablePageSchema } from './http-schema.ts';
import { type LakeView, parseTableName } from './iceberg/catalog.ts';
import { currentSchema, currentSnapshot } from './iceberg/metadata.ts';
import type { Policies } from './iceberg/policy-schema.ts';
import type { Lake } from './iceberg/table.ts';
import { findReadableTable, type UnreadableTable } from './iceberg/unreadable.ts';
import { governedLake, policyOfTable } from './policies/decide.ts';
import { pseudonymColumns, pseudonymName } from './policies/pseudonyms.ts';
import { readerPolicy } from './policies/reader-policy.ts';
import { mayRead, protectionOf, type TablePolicy } from './policies/table-policy.ts';
import type { Column } from './result-rows.ts';
import { describeTable } from './table-description.ts';

/** A table or view as shown in the lake's listing. */
type ListedTable = z.output<typeof tablePageSchema>['items'][number];

type Reader = Parameters<typeof mayRead>[1];

const readersOf = ({ readers, area }: TablePolicy): ListedTable['readers'] =>
  readers === 'admin'
    ? 'administrators'
    : area === undefined && readers === 'lake'
      ? 'everyone'
      : 'own_areas';

/** A view has no policy of its own: it applies the reader's access to the underlying tables. */
const listedView = ({ name, about }: LakeView) =>
  ({
    table: name,
    rows: null,
    files: null,
    bytes: null,
    changed: null,
    kind: 'view',
    readers: 'own_areas',
    source: 'SQL',
    about,
  }) as const;

const listedUnreadable = ({ name, problem }: UnreadableTable): ListedTable => ({
  table: name,
  rows: null,
  files: null,
  bytes: null,
  snapshots: null,
  changed: null,
  kind: 'table',
  readers: 'administrators',
  source: '',
  about: problem,
});

type DescribedColumn = { name: string; about: string };

/** What a Portuguese plural does not share with its singular: salário(s), valor(es), operaç(ões), orde(ns). */
const pluralEnding = /(?<=\p{L}{4})(oes|ns|(?<=[rz])es|s)$/u;

/**
 * Searches a table's text and columns for every word of `search`, ignoring case, accents and a plural's ending.
 * Returns null if a word is missing, and otherwise the columns that have one.
 */
const searchIn = (
  search: string,
  text: string,
  columns: readonly DescribedColumn[],
): DescribedColumn[] | null => {
  const words = foldText(search)
    .split(/\s+/)
    .filter(Boolean)
    .map((word) => word.replace(pluralEnding, ''));
  const has = (where: string, word: string): boolean => foldText(where).includes(word);

  const matches = columns.filter(({ name, about }) => words.some((word) => has(`${name} ${about}`, word)));
  const all = [text, ...matches.flatMap(({ name, about }) => [name, about])].join(' ');
  return words.every((word) => has(all, word)) ? matches : null;
};

type ListOptions = { namespace?: string | undefined; reader?: Reader; search?: string | undefined };

/**
 * Lists tables and views from their metadata alone. With `reader`, lists only the tables that this reader may
 * read, and the views over those.
 */
export const listLake = async (
  lake: Lake,
  policies: Policies,
  { namespace, reader, search }: ListOptions = {},
): Promise<ListedTable[]> => {
  const { governed, unreadable } = await governedLake(lake, policies);
  const readable = governed.filter(({ policy }) => !reader || mayRead(policy, reader));
  const closed = unreadable
    .filter(() => !reader || reader.scopes.has('admin'))
    .filter(({ name }) => namespace === undefined || parseTableName(name).namespace === namespace)
    .filter(({ name }) => search === undefined || searchIn(search, name, []));

  const listed = readable.map(({ name, table, policy }): ListedTable[] => {
    if ((namespace ?? table.name.namespace) !== table.name.namespace) return [];
    const { metadata } = table;
    const columns = currentSchema(metadata).fields.map((field) => ({
      name: field.name,
      about: field.doc ?? '',
    }));
    const matches = search === undefined ? undefined : searchIn(search, `${name} ${policy.about}`, columns);
    if (matches === null) return [];

    const total = (key: string): number => Number(currentSnapshot(metadata)?.summary[key] ?? 0);
    return [
      {
        table: name,
        rows: total('total-records') - total('total-position-deletes'),
        files: total('total-data-files'),
        bytes: total('total-files-size'),
        snapshots: metadata.snapshots.length,
        changed: new Date(metadata['last-updated-ms']).toISOString(),
        kind: 'table',
        readers: readersOf(policy),
        source: policy.source,
        about: policy.about,
        ...(matches && { matches }),
      },
    ];
  });

  const names = new Set(readable.map(({ name }) => name));
  const views = ((await lake.catalog.views?.()) ?? [])
    .filter(({ name }) => namespace === undefined || name.startsWith(`${namespace}.`))
    .filter((view) => !reader || tablesOfView(view).every((source) => names.has(source)))
    // A view's columns are known only once it is planned, but its SQL has their names.
    .filter(
      ({ name, about, sql }) => search === undefined || searchIn(search, `${name} ${about} ${sql}`, []),
    );
  return [
    ...listed.flat(),
    ...closed.map(listedUnreadable),
    ...views.map((view) => ({ ...listedView(view), snapshots: null })),
  ];
};

/**
 * Returns a view's columns, or null if it does not exist or the reader may not read one of its tables.
 * @param columnsOf returns the columns of a query, as the reader would see them
 */
export const showView = async (
  lake: Lake,
  policies: Policies,
  { name, reader }: { name: string; reader: Reader },
  columnsOf: (sql: string) => Promise<readonly Column[]>,
) => {
  const view = (await lake.catalog.views?.())?.find((one) => one.name === name);
  if (!view) return null;

  for (const source of tablesOfView(view)) {
    const table = await findReadableTable(lake, source);
    if (!table || !mayRead(await policyOfTable(lake, policies, table), reader)) return null;
  }

  const columns = await columnsOf(`SELECT * FROM ${view.name} LIMIT 0`);
  return {
    ...listedView(view),
    purposes: [],
    partitionBy: [],
    columns: columns.map((column) => ({
      name: column.name,
      type: column.type,
      about: '',
      shown: 'clear' as const,
    })),
    versions: [],
  };
};

/** Returns a table's columns and versions, or null if it does not exist or the reader may not read it. */
export const showTable = async (lake: Lake, policies: Policies, name: string, reader: Reader) => {
  const table = await findReadableTable(lake, name);
  if (!table) return null;
  const policy = await readerPolicy(lake, policies, table);
  if (!mayRead(policy, reader)) return null;
  const found = await describeTable(lake, table);
  const pseudonyms = pseudonymColumns(policy, currentSchema(table.metadata));
  return {
    table: name,
    kind: 'table' as const,
    about: policy.about,
    source: policy.source,
    readers: readersOf(policy),
    ...(typeof policy.readers === 'object' && { readerAreas: [...policy.readers.areas] }),
    ...(policy.area !== undefined && { areaColumn: policy.area }),
    purposes: [...policy.purposes],
    rows: found.rows,
    files: found.files,
    bytes: found.bytes,
    partitionBy: found.partitionBy,
    changed: new Date(table.metadata['last-updated-ms']).toISOString(),
    columns: found.schema.map(({ name: column, type, about }) => ({
      name: column,
      type,
      about,
      shown: protectionOf(policy, column) ?? ('clear' as const),
      ...(pseudonyms.has(pseudonymName(column)) && { pseudonym: pseudonymName(column) }),
    })),
    versions: found.snapshots.toReversed().slice(0, 50),
  };
};
