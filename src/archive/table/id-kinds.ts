// Whether the numeric ids of each source table are documents or customer codes. Each run judges by a sample of the
// archived rows, and records the result in a property of the archive's table, for readers that have no mapping.
import { parquetReadObjects } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';
import { type Lake, planFiles, type ScanFile, setProperties, type Table } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type IdKind, type IdKinds, idKindsOf, type Parties } from '../items/party-ids.ts';
import { archivedBatches, windowsOf } from '../journal/batches.ts';
import { sourceOf } from '../journal/runs.ts';
import { bufferOf, scanWindow } from './reader.ts';
import { archivedOrdersTable } from './schema.ts';

const propertyPrefix = 'lastro.id-kinds.';

const sampledRows = 500;
const maxSampledFiles = 50;

type Sampled = Parties & { readonly arquivado_em: Date };

const firstRows = async ({ store }: Lake, { file }: ScanFile): Promise<Sampled[]> =>
  (await parquetReadObjects({
    file: bufferOf(store, file),
    compressors,
    columns: ['cliente_requisitante_id', 'cliente_participante_id', 'arquivado_em'],
    rowEnd: Math.min(file.records, sampledRows),
  })) as Sampled[];

const sampleKinds = async (
  lake: Lake,
  files: AsyncIterable<ScanFile> | Iterable<ScanFile>,
  isWanted: (row: Sampled) => boolean,
): Promise<IdKinds> => {
  const rows: Sampled[] = [];
  let read = 0;

  for await (const file of files) {
    rows.push(...(await firstRows(lake, file)).filter(isWanted));
    if (rows.length >= sampledRows || ++read === maxSampledFiles) {
      break;
    }
  }
  return idKindsOf(rows);
};

/** Judges by the rows that were archived from one DynamoDB table. */
export const sampleTableKinds = async (
  { pool, lake }: { readonly pool: Db; readonly lake: Lake },
  archive: Table,
  table: string,
): Promise<IdKinds> => {
  const batches = await archivedBatches(pool, sourceOf(table));
  const times = new Set(batches.map(({ archivedAt }) => archivedAt.getTime()));

  async function* files(): AsyncGenerator<ScanFile> {
    for (const window of windowsOf(batches.toSorted((one, other) => other.orders - one.orders))) {
      yield* await scanWindow(lake, archive, window);
    }
  }
  return sampleKinds(lake, files(), (row) => times.has(row.arquivado_em.getTime()));
};

export const recordedKinds = ({ metadata }: Table, table: string): IdKinds | undefined => {
  const text = metadata.properties[propertyPrefix + table];
  return text === undefined ? undefined : (JSON.parse(text) as IdKinds);
};

export const recordKinds = async (lake: Lake, table: string, kinds: IdKinds): Promise<void> => {
  await setProperties(lake, archivedOrdersTable, { [propertyPrefix + table]: JSON.stringify(kinds) });
};

/** What is known of one DynamoDB table's ids. */
export const tableKinds = async (
  deps: { readonly pool: Db; readonly lake: Lake },
  archive: Table | null,
  table: string,
): Promise<IdKinds> =>
  archive ? (recordedKinds(archive, table) ?? sampleTableKinds(deps, archive, table)) : {};

/** The kind of a column that several tables fill. It is undefined if they disagree. */
const commonKind = (kinds: readonly IdKind[]): IdKind => {
  const [kind, other] = new Set(kinds.filter(Boolean));
  return other ? undefined : kind;
};

/** The last sample of an archive that has no record, by the location of its metadata. */
const samples = new Map<string, IdKinds>();

/** What the ids of the whole archive are. */
export const archiveKinds = async (lake: Lake, archive: Table | null): Promise<IdKinds> => {
  if (!archive) {
    return {};
  }

  const recorded = Object.keys(archive.metadata.properties)
    .filter((name) => name.startsWith(propertyPrefix))
    .flatMap((name) => recordedKinds(archive, name.slice(propertyPrefix.length)) ?? []);
  if (recorded.length > 0) {
    return {
      requester: commonKind(recorded.map(({ requester }) => requester)),
      participant: commonKind(recorded.map(({ participant }) => participant)),
    };
  }

  const { metadataLocation } = archive;
  const kinds =
    samples.get(metadataLocation) ??
    (await sampleKinds(lake, (await planFiles(lake, archive)).files, () => true));
  samples.clear();
  samples.set(metadataLocation, kinds);
  return kinds;
};
