// Whether the numeric ids of each source table are documents or customer codes. Each run judges by a sample of the
// archived rows, and records the result in a property of the archive's table, for readers that have no mapping.
import { parquetReadObjects } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';
import { type Lake, planFiles, type ScanFile, setProperties, type Table } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type IdKind, type IdKinds, idKindsOf, type Parties } from '../items/party-ids.ts';
import { bufferOf } from './reader.ts';
import { type Dated, sampleFiles, sampleTable } from './sample.ts';
import { archivedOrdersTable } from './schema.ts';

const propertyPrefix = 'lastro.id-kinds.';

type Sampled = Parties & Dated;

const firstRowsIn =
  ({ store }: Lake) =>
  async ({ file }: ScanFile, limit: number): Promise<Sampled[]> =>
    (await parquetReadObjects({
      file: bufferOf(store, file),
      compressors,
      columns: ['cliente_requisitante_id', 'cliente_participante_id', 'arquivado_em'],
      rowEnd: Math.min(file.records, limit),
    })) as Sampled[];

/** Judges by the rows that were archived from one DynamoDB table. */
export const sampleTableKinds = async (
  deps: { readonly pool: Db; readonly lake: Lake },
  archive: Table,
  table: string,
): Promise<IdKinds> => idKindsOf(await sampleTable(deps, archive, table, firstRowsIn(deps.lake)));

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
    idKindsOf(await sampleFiles((await planFiles(lake, archive)).files, firstRowsIn(lake)));
  samples.clear();
  samples.set(metadataLocation, kinds);
  return kinds;
};
