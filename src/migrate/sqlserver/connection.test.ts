import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { encodingOf } from '../../../sandbox/sqlserver/encode.ts';
import { StandInError } from '../../../sandbox/sqlserver/errors.ts';
import { type Login, type ResultSet, serveTds, type TdsServer } from '../../../sandbox/sqlserver/server.ts';
import { startTcpProxy } from '../../../test/services/servers/tcp-proxy.ts';
import { localCertificate, startTlsFront } from '../../../test/services/servers/tds-tls.ts';
import { parseConfig } from '../../platform/config.ts';
import { configurationOf, sourceName } from './address.ts';
import { openSqlServer, SourceUnavailableError } from './connection.ts';
import { newReadProgress } from './result-set.ts';

const column = { name: 'Nome', encoding: encodingOf('nvarchar(40)') };
const rowsAtOnce = 1_000;

async function* blocks(count: number, then: () => Promise<unknown>): AsyncGenerator<string[][]> {
  for (let block = 0; block < count; block++)
    yield Array.from({ length: rowsAtOnce }, (_, at) => [`João ${block} ${at}`]);
  await then();
}

/** Mock server: `SELECT 10` returns 10 blocks of rows, and a SELECT without a number never finishes. */
const answer = async (sql: string): Promise<ResultSet | undefined> => {
  const [, count] = /^SELECT (\d+)?/.exec(sql) ?? [];
  if (sql === 'FAIL')
    return {
      columns: [column],
      rows: blocks(40, () => Promise.reject(new StandInError(8134, 'Divide by zero'))),
    };
  if (!sql.startsWith('SELECT')) return undefined;
  const forEver = (): Promise<never> => new Promise(() => {});
  return { columns: [column], rows: count ? blocks(Number(count), async () => {}) : blocks(4, forEver) };
};

const logins: Login[] = [];
let server: TdsServer;
let address: string;

beforeAll(async () => {
  server = await serveTds({ answer, onLogin: (login) => logins.push(login) });
  address = `sqlserver://sa:x@127.0.0.1:${server.port}/vendas?encrypt=false`;
});

afterAll(() => server.close());

describe('a connection interrupted during a response', () => {
  it.each([['cut'], ['reset']])(
    'reports the source as unavailable when the connection is %s',
    async (how) => {
      const proxy = await startTcpProxy(address);
      const source = await openSqlServer(proxy.url);
      const rows = source.read('SELECT', newReadProgress(), { blockBytes: 1_000 });
      await rows.next();
      if (how === 'cut') proxy.stop();
      else proxy.reset();
      await expect(Array.fromAsync(rows)).rejects.toThrow(SourceUnavailableError);
      await expect(source.query('SELECT 1')).rejects.toThrow(SourceUnavailableError);
      await proxy.close();
    },
  );

  it('stops reading immediately when the work is cancelled', async () => {
    const work = new AbortController();
    const source = await openSqlServer(address, work.signal);
    const rows = source.read('SELECT', newReadProgress(), { blockBytes: 1_000 });
    await rows.next();
    work.abort(new Error('cancelled'));
    await expect(Array.fromAsync(rows)).rejects.toThrow('cancelled');
  });

  it('does not open the session if the work is cancelled during login', async () => {
    const work = new AbortController();
    const source = openSqlServer(address, work.signal);
    work.abort(new Error('cancelled'));
    await expect(source).rejects.toThrow('cancelled');
  });
});

it("a query that fails after returning some rows throws the server's error, and the connection stays usable", async () => {
  const source = await openSqlServer(address);
  await expect(source.query('FAIL')).rejects.toMatchObject({ number: 8134 });
  expect(await source.query('SELECT 1')).toHaveLength(rowsAtOnce);
  source.close();
});

describe('the source address', () => {
  it.each(['?encrypt=true', ''])(
    'does not send the login to a server without TLS when the query string is %j',
    async (query) => {
      const before = logins.length;
      await expect(openSqlServer(address.replace(/\?.*/, query))).rejects.toThrow('offers no TLS');
      expect(logins).toHaveLength(before);
    },
  );

  it.each(['se%cret', 'se#cret', '12#cret', 'se/cret', '12/cret'])(
    'explains how to encode the password %s, without revealing it',
    (password) => {
      const parse = () => sourceName(`sqlserver://sa:${password}@db.example/vendas`);
      expect(parse).toThrow('Percent-encode');
      expect(parse).not.toThrow('cret');
    },
  );

  it('explains percent-encoding for an invalid MIGRATE_SOURCE setting', () => {
    expect(() => parseConfig({ MIGRATE_SOURCE: 'sqlserver://sa:se#cret@db.example/vendas' })).toThrow(
      '# as %23',
    );
  });

  it('rejects a misspelled parameter value', () => {
    expect(() => sourceName(`${address}&applicationIntent=Read`)).toThrow('must be ReadOnly or ReadWrite');
  });

  it('requests a read-only replica with applicationIntent=ReadOnly', async () => {
    (await openSqlServer(`${address}&applicationIntent=ReadOnly`)).close();
    expect(logins.at(-1)).toMatchObject({ isReadOnlyIntent: true });
  });

  it('finds a named instance through the SQL Server Browser', async ({ skip }) => {
    // The reply of a mock SQL Server Browser, in the format of [MC-SQLR] 2.2.5. Its UDP port is always 1434.
    const text = Buffer.from(
      `ServerName;DB;InstanceName;VENDAS;IsClustered;No;Version;14.0.1000.169;tcp;${server.port};;`,
    );
    const browser = createSocket('udp4', (_, client) =>
      browser.send([Buffer.of(5, text.length, 0), text], client.port, client.address),
    );
    try {
      await once(browser.bind(1434, '127.0.0.1'), 'listening').catch(() => skip('UDP port 1434 is in use'));
      const named = 'sqlserver://sa:x@127.0.0.1/vendas?encrypt=false&instanceName=VENDAS';
      const source = await openSqlServer(named);
      expect(await source.query('SELECT 1')).toHaveLength(rowsAtOnce);
      source.close();
      expect(sourceName(named)).toBe('127.0.0.1\\VENDAS/vendas');
    } finally {
      browser.close();
    }
  });
});

describe('a TLS connection', () => {
  const certificate = localCertificate();
  let folder: string;
  let front: Awaited<ReturnType<typeof startTlsFront>>;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'lastro-tls-'));
    await writeFile(join(folder, 'ca.pem'), certificate.cert);
    front = await startTlsFront(server.port, certificate);
  });

  afterAll(async () => {
    front.close();
    await rm(folder, { recursive: true });
  });

  it('reads a multi-packet response from a server with a trusted certificate', async () => {
    const source = await openSqlServer(
      `sqlserver://sa:x@localhost:${front.port}/vendas?ca=${join(folder, 'ca.pem')}`,
    );
    const rows = await source.query('SELECT 10');
    source.close();
    expect(rows).toHaveLength(10 * rowsAtOnce);
    expect(rows.at(-1)).toEqual(['João 9 999']);
    expect(logins.at(-1)).toMatchObject({ wantsEncryption: true, packetSize: 16_383 });
  });

  it('rejects a server with an untrusted certificate', async () => {
    await expect(openSqlServer(`sqlserver://sa:x@localhost:${front.port}/vendas`)).rejects.toThrow(
      /Cannot connect .*self.signed.*ca=FILE.*trustServerCertificate/,
    );
  });
});

it.each([
  ['', true],
  ['?multiSubnetFailover=True', true],
  ['?multiSubnetFailover=false', false],
])(
  "tries all of a listener's addresses at once, unless the URL forbids it: %j",
  async (query, multiSubnetFailover) => {
    expect((await configurationOf(`sqlserver://a:b@listener/erp${query}`)).options).toMatchObject({
      multiSubnetFailover,
    });
  },
);

it("the settings for an RDS host verify it with Amazon's authorities", async () => {
  const { ca } = (await import('aws-ssl-profiles')).default;
  const { options } = await configurationOf('sqlserver://a:b@erp.example.rds.amazonaws.com/erp');

  expect(options).toMatchObject({
    trustServerCertificate: false,
    cryptoCredentialsDetails: { ca: expect.arrayContaining(ca) },
  });
});
