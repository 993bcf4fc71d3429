import type { z } from 'zod';
import { mapSettled } from '../platform/concurrency.ts';
import type { tablePageSchema } from './http-schema.ts';
import { formatTableName } from './iceberg/catalog.ts';
import { currentSnapshot } from './iceberg/metadata.ts';
import type { Lake } from './iceberg/table.ts';
import { findTable, listTables } from './iceberg/tables.ts';
import { type Policies, policyOf, protectionOf, type TablePolicy } from './policies/policies.ts';
import { describeTable } from './table-description.ts';

/** A table or view of the lake, for people who look for data. */
type ListedTable = z.output<typeof tablePageSchema>['items'][number];

const readersOf = ({ readers, area, onlyAreas }: TablePolicy): ListedTable['readers'] =>
  readers === 'admin' ? 'administrators' : area === undefined && !onlyAreas ? 'everyone' : 'own_areas';

/** Each is a file to read, on S3 a few hundredths of a second away. */
const tablesAtOnce = 8;

/** What there is, by the tables' metadata alone. */
export const listLake = async (
  lake: Lake,
  policies: Policies,
  namespace?: string,
): Promise<ListedTable[]> => {
  const names = (await listTables(lake, namespace)).map(formatTableName);
  const listed = await mapSettled(names, tablesAtOnce, async (name): Promise<ListedTable[]> => {
    const found = await findTable(lake, name);
    if (!found) return []; // dropped since it was listed
    const { metadata } = found;
    const total = (key: string): number => Number(currentSnapshot(metadata)?.summary[key] ?? 0);
    const policy = policyOf(policies, name, metadata.properties);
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
      // It shows of the tables below it what its reader may see of them.
      return { table: name, ...none, kind: 'view', readers: 'own_areas', source: 'SQL', about };
    }),
  ];
};

/** One table with its columns and versions; null where there is none. */
export const showTable = async (lake: Lake, policies: Policies, name: string) => {
  const table = await findTable(lake, name);
  if (!table) return null;
  const policy = policyOf(policies, name, table.metadata.properties);
  const found = await describeTable(lake, table);
  return {
    table: name,
    kind: 'table' as const,
    about: policy.about,
    source: policy.source,
    readers: readersOf(policy),
    purposes: policy.purposes,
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
