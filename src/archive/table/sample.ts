/** Samples of the archive's rows, by which a run judges what a table's values mean. */
import type { Lake, ScanFile, Table } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { archivedBatches, windowsOf } from '../journal/batches.ts';
import { sourceOf } from '../journal/runs.ts';
import { scanWindow } from './reader.ts';

export type Dated = { readonly arquivado_em: Date };

const sampledRows = 500;
const maxSampledFiles = 50;

/** Returns a file's first rows, up to `limit`. */
type FirstRows<Row> = (file: ScanFile, limit: number) => Promise<readonly Row[]>;

export const sampleFiles = async <Row>(
  files: AsyncIterable<ScanFile> | Iterable<ScanFile>,
  firstRows: FirstRows<Row>,
): Promise<Row[]> => {
  const rows: Row[] = [];
  let read = 0;

  for await (const file of files) {
    rows.push(...(await firstRows(file, sampledRows)));
    if (rows.length >= sampledRows || ++read === maxSampledFiles) {
      break;
    }
  }
  return rows;
};

/** Samples the rows of one DynamoDB table, beginning with the areas and months of its largest batches. */
export const sampleTable = async <Row extends Dated>(
  { pool, lake }: { readonly pool: Db; readonly lake: Lake },
  archive: Table,
  table: string,
  firstRows: FirstRows<Row>,
): Promise<Row[]> => {
  const batches = await archivedBatches(pool, sourceOf(table));
  const times = new Set(batches.map(({ archivedAt }) => archivedAt.getTime()));

  async function* files(): AsyncGenerator<ScanFile> {
    for (const window of windowsOf(batches.toSorted((one, other) => other.orders - one.orders))) {
      yield* await scanWindow(lake, archive, window);
    }
  }
  return sampleFiles(files(), async (file, limit) =>
    (await firstRows(file, limit)).filter((row) => times.has(row.arquivado_em.getTime())),
  );
};
