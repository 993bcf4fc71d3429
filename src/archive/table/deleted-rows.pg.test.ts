import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { eachTestArchive } from '../../../test/archive/each-test-archive.ts';
import type { MemoryOrders } from '../../../test/archive/memory-orders.ts';
import { order, type TestArchive } from '../../../test/archive/test-archive.ts';
import { type LiveFile, loadTable, tableFiles } from '../../lake/lake.ts';
import { openDuckDb, quoteText } from '../../platform/duckdb/session.ts';
import { liveRowsOfFile } from './deleted-rows.ts';
import { archivedOrdersTable } from './schema.ts';

let orders: MemoryOrders;
let archive: TestArchive;
eachTestArchive((made) => {
  ({ table: orders, archive } = made);
});

it('reading a data file omits the rows that Iceberg position or equality delete files mark as deleted', async () => {
  for (const id of ['a', 'b', 'c', 'd']) orders.set(order(id, { cliente_requisitante_id: { S: id } }));
  await archive.run();
  const { lake, folder } = archive;
  const table = await loadTable(lake, archivedOrdersTable);
  const [file] = (await tableFiles(lake, table)) as [LiveFile];
  const session = await openDuckDb({ temporaryParent: folder });
  const deleteFile = async (name: string, rows: string, kind: Partial<LiveFile>): Promise<LiveFile> => {
    await session.connection.run(`COPY (${rows}) TO ${quoteText(join(folder, name))} (FORMAT parquet)`);
    const { size } = await lake.store.put(name, await readFile(join(folder, name)));
    return { ...file, ...kind, path: `${lake.store.url}/${name}`, bytes: size };
  };
  const positions = await deleteFile(
    'positions',
    `FROM (VALUES (${quoteText(file.path)}, 0::BIGINT), ('another file', 1)) t (file_path, pos)`,
    { content: 'position-deletes' },
  );
  const keys = await deleteFile('keys', `SELECT 'c' AS ordem_id`, {
    content: 'equality-deletes',
    equalityIds: [1],
  });
  await session.close();
  const idsWith = async (...deletes: LiveFile[]): Promise<string[]> =>
    (await Array.fromAsync(liveRowsOfFile(lake.store, table, { file, deletes })))
      .flat()
      .map((row) => row.ordem_id);
  expect(await idsWith(positions, keys)).toEqual(['b', 'd']);
  await expect(idsWith({ ...keys, equalityIds: [99] })).rejects.toThrow('lastro archive compact');
});
