import { brotliCompressSync, gzipSync } from 'node:zlib';
import { getGlobalDispatcher, setGlobalDispatcher } from 'undici';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { startGateway } from '../../../test/services/servers/gateway.ts';
import { hasBrotliFix, protectGlobalFetch } from './brotli.ts';
import { openHttpClient } from './http-client.ts';

it.each([
  ['22.23.3', false],
  ['24.18.1', false],
  ['24.22.0', false],
  ['24.22.1', true],
  ['24.100.0', true],
  ['25.9.0', false],
  ['26.12.0', false],
])('knows whether Node %s has the Brotli fix', (version, isFixed) => {
  expect(hasBrotliFix(version)).toBe(isFixed);
});

describe('on a Node without the Brotli fix', () => {
  const useOldNode = () => {
    const versions = vi
      .spyOn(process, 'versions', 'get')
      .mockReturnValue({ ...process.versions, node: '24.21.0' });
    onTestFinished(() => versions.mockRestore());
  };

  const startServer = () =>
    startGateway(({ path }, response) => {
      const [encoding, compress] = path === '/br' ? ['br', brotliCompressSync] : ['gzip', gzipSync];
      response.setHeader('content-encoding', encoding).end(compress('olá'));
    });

  it('a connection neither requests nor decodes Brotli', async () => {
    useOldNode();
    await using server = await startServer();
    const client = openHttpClient({});
    onTestFinished(() => client.close());
    const get = (path) => client.send({ method: 'GET', url: `${server.url}${path}`, headers: {} });

    expect(Buffer.from((await get('/gzip')).body).toString()).toBe('olá');
    await expect(get('/br')).rejects.toThrow(
      'compressed with Brotli, which Node 24.21.0 may not decode safely',
    );
    expect(server.seen[0].headers['accept-encoding']).toBe('gzip, deflate');
  });

  it('the global fetch neither requests nor decodes Brotli', async () => {
    useOldNode();
    const original = getGlobalDispatcher();
    onTestFinished(() => setGlobalDispatcher(original));
    await using server = await startServer();
    await protectGlobalFetch();

    // Over HTTPS, fetch sends this header by itself.
    const headers = { 'accept-encoding': 'br, gzip, deflate' };
    const response = await fetch(`${server.url}/gzip`, { method: 'POST', body: 'a=1', headers });
    expect(await response.text()).toBe('olá');
    expect(server.seen).toMatchObject([{ body: 'a=1', headers: { 'accept-encoding': 'gzip, deflate' } }]);

    await expect(fetch(`${server.url}/br`)).rejects.toMatchObject({ cause: { kind: 'bad_encoding' } });
  });
});
