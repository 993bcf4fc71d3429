import type { z } from 'zod';
import type { tablePageSchema } from './http-schema.ts';
import { currentSnapshot } from './iceberg/metadata.ts';
import type { Lake } from './iceberg/table.ts';
import { findTable } from './iceberg/tables.ts';
import { governedTables, policyOfTable } from './policies/decide.ts';
import type { Policies } from './policies/policies.ts';
import { mayRead, protectionOf, type TablePolicy } from './policies/table-policy.ts';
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

/**
 * Lists tables and views from their metadata alone. With `reader`, lists only the tables that this reader may
 * read.
 */
export const listLake = async (
  lake: Lake,
  policies: Policies,
  { namespace, reader }: { namespace?: string | undefined; reader?: Reader } = {},
): Promise<ListedTable[]> => {
  const listed = (await governedTables(lake, policies)).map(({ name, table, policy }): ListedTable[] => {
    if ((namespace ?? table.name.namespace) !== table.name.namespace) return [];
    if (reader && !mayRead(policy, reader)) return [];
    const { metadata } = table;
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
      },
    ];
  });
  const views = ((await lake.catalog.views?.()) ?? []).filter(
    ({ name }) => namespace === undefined || name.startsWith(`${namespace}.`),
  );
  return [
    ...listed.flat(),
    ...views.map(({ name, about }): ListedTable => {
      const none = { rows: null, files: null, bytes: null, snapshots: null, changed: null };
      // A view has no policy of its own: it applies the reader's access to the underlying tables.
      return { table: name, ...none, kind: 'view', readers: 'own_areas', source: 'SQL', about };
    }),
  ];
};

/** Returns a table's columns and versions, or null if it does not exist or the reader may not read it. */
export const showTable = async (lake: Lake, policies: Policies, name: string, reader: Reader) => {
  const table = await findTable(lake, name);
  if (!table) return null;
  const policy = await policyOfTable(lake, policies, table);
  if (!mayRead(policy, reader)) return null;
  const found = await describeTable(lake, table);
  return {
    table: name,
    kind: 'table' as const,
    about: policy.about,
    source: policy.source,
    readers: readersOf(policy),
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
    })),
    versions: found.snapshots.toReversed().slice(0, 50),
  };
};
