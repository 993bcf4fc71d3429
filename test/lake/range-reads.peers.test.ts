import { execFile } from 'node:child_process';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { copyWithOlderDuckDb, ownHttpfs } from '../services/runner/httpfs.ts';
import { rangeCommandsSuite } from './range-commands.ts';
import { rangeQueriesSuite } from './range-queries.ts';

const extension = await ownHttpfs();

if (extension) {
  describe('queries that read ranges', () => rangeQueriesSuite(extension));
  describe('commands on a table larger than the cache', () => rangeCommandsSuite(extension));
} else {
  it('the tests of range reads pass on an older DuckDB, since the pinned one has no extension here', async () => {
    await using copy = await mkdtempDisposable(join(tmpdir(), 'lastro-httpfs-'));
    const env = { ...process.env, NO_COLOR: '1', LASTRO_TEST_HTTPFS: await copyWithOlderDuckDb(copy.path) };
    const args = ['node_modules/vitest/vitest.mjs', 'run', 'test/lake/range-reads.peers.test.ts'];

    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: copy.path, env });

    expect(stdout).toMatch(/Tests +(\d+) passed \(\1\)/);
  });
}
