import { expect, it, onTestFinished } from 'vitest';
import { readFailure, serveRanges } from './range-server.ts';
import type { Range } from './ranges.ts';

const content = Buffer.from('0123456789');
const file = { path: 's3://bucket/secret-name.parquet', bytes: content.length };

async function* slices(_file: unknown, { start, end }: Range): AsyncGenerator<Buffer> {
  yield content.subarray(start, end);
}

const offer = async (read = slices) => {
  const statement = new AbortController();
  onTestFinished(() => statement.abort());
  const { urls } = await serveRanges([file], read, statement.signal);
  return { url: urls.get(file.path) ?? '', end: () => statement.abort() };
};

const get = (url: string, range = 'bytes=2-5', method = 'GET'): Promise<Response> =>
  fetch(url, { method, headers: { range } });

it("serves a file's size and ranges on the loopback address, under a name that reveals nothing", async () => {
  const { url } = await offer();

  expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/[0-9a-f]{32}\/0\.parquet$/);
  expect((await get(url, '', 'HEAD')).headers.get('content-length')).toBe('10');
  expect(await (await get(url)).text()).toBe('2345');
});

it('offers only the files of a running statement, and only for reading', async () => {
  const ended = await offer();
  const { url } = await offer();
  ended.end();

  for (const other of [ended.url, url.replace('/0.', '/1.'), new URL(url).origin]) {
    expect((await get(other)).status).toBe(404);
  }
  expect((await get(url, '', 'PUT')).status).toBe(405);
  expect((await get(url)).status).toBe(206);
});

it.each(['', 'bytes=5-2', 'bytes=0-10', 'bytes=0-1,3-4'])('refuses the range "%s"', async (range) => {
  expect((await get((await offer()).url, range)).status).toBe(416);
});

it("breaks the connection if the store fails inside a range, and reports the store's error", async () => {
  const failure = new Error('access denied');
  const { url, end } = await offer(async function* () {
    yield content.subarray(2, 4);
    throw failure;
  });

  await expect(get(url).then((response) => response.text())).rejects.toThrow();
  end();

  expect(readFailure(new Error(`IO Error: cannot read '${url}'`))).toBe(failure);
});

it('ends a read that waits for the store when its statement is cancelled', async () => {
  const { url, end } = await offer(async function* () {
    end();
    yield await new Promise<Buffer>(() => {});
  });

  await expect(get(url)).rejects.toThrow();
});

it('removes its URLs from other errors', async () => {
  const { url } = await offer();

  expect(readFailure(new Error(`no footer in '${url}'`))).toEqual(
    new Error("no footer in 'a file of the table'"),
  );
});
