import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openLakeFixture } from '../../../test/services/lake-fixture.ts';
import { writeDataFiles } from '../parquet/writer.ts';
import { append, createTable, loadTable } from './tables.ts';

it("keeps a commit's CPU cost within twice the initial cost, and the metadata small, after 5,000 commits", async () => {
  const fixture = await openLakeFixture();
  const { lake } = fixture;
  await createTable(lake, 'desk.small', { columns: [{ name: 'id', type: 'long' }] });
  const [file] = await writeDataFiles(
    fixture,
    await loadTable(lake, 'desk.small'),
    '(SELECT 1::BIGINT AS id)',
  );
  if (!file) throw new Error('expected a file');
  const cpuOfHundred: number[] = [];
  for (let hundred = 0; hundred < 50; hundred++) {
    const before = process.cpuUsage();
    for (let n = 0; n < 100; n++) {
      const path = file.path.replace('.parquet', `-${hundred}-${n}.parquet`);
      await append(lake, 'desk.small', { add: [{ ...file, path }] });
    }
    const { user, system } = process.cpuUsage(before);
    cpuOfHundred.push((user + system) / 1e5);
  }
  const folder = join(
    (await loadTable(lake, 'desk.small')).metadata.location.replace('file://', ''),
    'metadata',
  );
  const sizes = await Promise.all(
    (await readdir(folder)).map(async (name) => (await stat(join(folder, name))).size),
  );
  const megabytes = sizes.reduce((sum, size) => sum + size, 0) / 1e6;
  const shown = cpuOfHundred.filter((_, at) => at % 7 === 0 || at === 49).map((ms) => ms.toFixed(1));
  process.stdout.write(
    `CPU of a commit in ms, by hundreds: ${shown.join(', ')}; metadata ${megabytes.toFixed(1)} MB\n`,
  );
  expect(megabytes).toBeLessThan(50);
  const last = cpuOfHundred.slice(-10).reduce((sum, ms) => sum + ms, 0) / 10;
  expect(last).toBeLessThan(2 * (cpuOfHundred[0] ?? 0));
  await fixture.close();
}, 1_800_000);
