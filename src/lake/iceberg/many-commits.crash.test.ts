import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { writeDataFiles } from '../parquet/writer.ts';
import { append, createTable, loadTable } from './tables.ts';

it('reads and writes at most twice as much per commit after 5,000 commits as at first, and keeps the metadata small', async () => {
  const fixture = await openLakeFixture();
  const { store } = fixture.lake;
  let bytes = 0;
  const counted = async (call) => {
    const result = await call;
    bytes += result.size;
    return result;
  };
  const lake = {
    ...fixture.lake,
    store: {
      ...store,
      get: (...args) => counted(store.get(...args)),
      put: (...args) => counted(store.put(...args)),
    },
  };
  await createTable(lake, 'desk.small', { columns: [{ name: 'id', type: 'long' }] });
  const [file] = await writeDataFiles(
    fixture,
    await loadTable(lake, 'desk.small'),
    '(SELECT 1::BIGINT AS id)',
  );
  if (!file) throw new Error('expected a file');
  const bytesByThousand: number[] = [];
  for (let thousand = 0; thousand < 5; thousand++) {
    bytes = 0;
    for (let n = 0; n < 1_000; n++) {
      const path = file.path.replace('.parquet', `-${thousand}-${n}.parquet`);
      await append(lake, 'desk.small', { add: [{ ...file, path }] });
    }
    bytesByThousand.push(bytes);
  }
  const folder = join(
    (await loadTable(lake, 'desk.small')).metadata.location.replace('file://', ''),
    'metadata',
  );
  const sizes = await Promise.all(
    (await readdir(folder)).map(async (name) => (await stat(join(folder, name))).size),
  );
  const megabytes = sizes.reduce((sum, size) => sum + size, 0) / 1e6;
  expect(megabytes).toBeLessThan(50);
  expect(bytesByThousand[4]).toBeLessThan(2 * bytesByThousand[0]);
  await fixture.close();
}, 1_800_000);
