import { once } from 'node:events';
import { mkdtempDisposable, readdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { installExtension } from './install-extension.ts';

it.each([
  ['an empty file', Buffer.alloc(0), 'failed its check'],
  ["a proxy's page", Buffer.from('<html>'.repeat(500)), 'failed its check'],
  ['a truncated archive', gzipSync('x'.repeat(500)).subarray(0, 15), 'cannot read'],
])('installs nothing from %s', async (_name, content, message) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-extension-'));
  await writeFile(join(folder.path, 'download'), content);

  await expect(installExtension(folder.path, join(folder.path, 'download'))).rejects.toThrow(message);
  expect(await readdir(folder.path)).toEqual(['download']);
});

it("asks a mirror for this DuckDB's build, and keeps its password out of the error", async () => {
  const requests: string[] = [];
  await using mirror = createServer(({ url, headers }, response) => {
    requests.push(`${url} ${headers.authorization}`);
    response.writeHead(404).end();
  });
  await once(mirror.listen(0, '127.0.0.1'), 'listening');
  const host = `127.0.0.1:${(mirror.address() as AddressInfo).port}`;

  await expect(installExtension(tmpdir(), `http://ana:secret@${host}/duckdb`)).rejects.toThrow(
    `cannot read http://${host}/duckdb: status 404`,
  );
  expect(requests.join()).toMatch(
    /^\/duckdb\/v[\d.]+\/\w+\/httpfs\.duckdb_extension\.gz Basic YW5hOnNlY3JldA==$/,
  );
});
