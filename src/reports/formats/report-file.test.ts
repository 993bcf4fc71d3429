import { hash } from 'node:crypto';
import { mkdtempDisposable, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { writeHashed } from './report-file.ts';

it('hashes a file whose end is written before its beginning', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'report-'));
  const path = join(folder.path, 'rows.csv');

  const written = await writeHashed(path, async () => {
    await using file = await open(path, 'w');
    await file.write('1\n', 2);
    await sleep(50);
    await file.write('n\n', 0);
    return 1;
  });

  expect(written).toEqual({ rows: 1, bytes: 4, sha256: hash('sha256', 'n\n1\n') });
});
