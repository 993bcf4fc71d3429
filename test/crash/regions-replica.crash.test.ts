import { execFile } from 'node:child_process';
import { appendFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseEnv, promisify } from 'node:util';
import pg from 'pg';
import { expect, it } from 'vitest';
import { startSandbox } from '../../sandbox/sandbox.ts';
import { mintToken } from '../../sandbox/token.ts';
import { type EmbeddedPostgres, startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { eventually } from '../services/builders/desk.ts';
import { freePort } from '../services/runner/free-port.ts';
import { startPlainS3 } from '../services/servers/s3.ts';
import { superviseApi } from '../services/servers/supervised-api.ts';
import { startTcpProxy } from '../services/servers/tcp-proxy.ts';
import { decidable } from './decidable-orders.ts';

const query = async (url: string, sql: string): Promise<Record<string, unknown>[]> => {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    return (await client.query(sql)).rows;
  } finally {
    await client.end();
  }
};

/** A region's PostgreSQL server, on a fixed port. */
const serverIn = async (home: string) => {
  const port = await freePort();
  const data = join(home, 'postgres', 'data');
  let running: EmbeddedPostgres | undefined;
  const server = {
    home,
    url: '',
    start: async (): Promise<void> => {
      running = await startEmbeddedPostgres({ home, port, durable: false });
      server.url = running.url;
    },
    stop: async (): Promise<void> => {
      await running?.stop();
      running = undefined;
    },
    /** Makes the stopped server a streaming replica of another one. */
    follow: async (writerUrl: string): Promise<void> => {
      await writeFile(join(data, 'standby.signal'), '');
      await appendFile(join(data, 'postgresql.auto.conf'), `primary_conninfo = '${writerUrl}'\n`);
    },
  };
  return server;
};

type Server = Awaited<ReturnType<typeof serverIn>>;

/**
 * Emulates `aws rds switchover-global-cluster`: no commit is lost, and the former writer becomes the replica.
 */
const switchOver = async (from: Server, to: Server): Promise<void> => {
  await eventually(
    'replication',
    async () => (await query(from.url, "SELECT FROM pg_stat_replication WHERE state = 'streaming'"))[0],
  );
  await from.stop();
  await query(to.url, 'SELECT pg_promote()');
  await from.follow(to.url);
  await from.start();
};

it.each(['primary', 'standby'] as const)(
  'with a streaming replica and the %s started first, exactly one region accepts orders through failover and failback',
  async (first) => {
    await using opened = new AsyncDisposableStack();
    const root = await mkdtemp(join(tmpdir(), 'lastro-replica-'));
    opened.defer(() => rm(root, { recursive: true, force: true }));
    const sandbox = await startSandbox({ port: 0, home: root, companies: 10 });
    opened.defer(() => sandbox.close());
    const s3 = await startPlainS3();
    opened.defer(s3.close);
    const leaseLink = await startTcpProxy(s3.endpoint);
    opened.defer(leaseLink.close);

    const [writer, replica] = [await serverIn(join(root, 'one')), await serverIn(join(root, 'two'))];
    opened.defer(writer.stop);
    opened.defer(replica.stop);
    await writer.start();
    await writer.stop();
    await mkdir(replica.home);
    await promisify(execFile)('cp', ['-a', join(writer.home, 'postgres'), replica.home]);
    await replica.follow(writer.url);
    await writer.start();
    await replica.start();

    const lastro = join(import.meta.dirname, '../../src/entry/lastro.ts');
    const secrets = parseEnv(
      (await promisify(execFile)(process.execPath, [lastro, 'secrets', 'new'])).stdout,
    );
    const regionOf = async (name: string, server: Server) => {
      const region = await superviseApi({
        LASTRO_HOME: join(root, name),
        LASTRO_LOG_LEVEL: 'fatal',
        DATABASE_URL: server.url,
        AWS_REGION: name,
        AWS_ENDPOINT_URL: leaseLink.url,
        AWS_ACCESS_KEY_ID: s3.credentials.accessKeyId,
        AWS_SECRET_ACCESS_KEY: s3.credentials.secretAccessKey,
        OBJECT_STORE: `file://${join(root, 'objects')}`,
        REGION_LEASE: 's3://third',
        REGION_LEASE_SECONDS: '5',
        OIDC_ISSUER: sandbox.issuer,
        PARTNERS_URL: sandbox.url,
        ALERT_RULES: 'off',
        ...secrets,
      });
      opened.defer(region.stop);
      return region;
    };
    const [primary, standby] = [await regionOf('sa-east-1', writer), await regionOf('us-east-1', replica)];
    for (const region of first === 'primary' ? [primary, standby] : [standby, primary]) {
      region.start();
      await region.untilActive(region === primary);
    }

    const { token } = await mintToken({ issuer: sandbox.issuer, area: 'CRD01', scope: 'orders:write' });
    let accepted = 0;
    const expectOrdersIn = async (active: typeof primary, other: typeof primary): Promise<void> => {
      await Promise.all([active.untilActive(true), other.untilActive(false)]);
      const place = async ({ url }: typeof primary): Promise<number> => {
        const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
        const body = JSON.stringify(decidable[0]?.request);
        return (await fetch(`${url}/v1/orders`, { method: 'POST', headers, body })).status;
      };
      expect([await place(active), await place(other)]).toEqual([201, 503]);
      accepted++;
    };
    await expectOrdersIn(primary, standby);

    leaseLink.stop();
    await eventually(
      'the outage of the lease store to outlast the lease',
      async () => ((await standby.metric('lastro_region_lease_age_seconds')) ?? 0) > 10 || undefined,
    );
    await expectOrdersIn(primary, standby);
    leaseLink.comeBack();
    await eventually(
      'renewals',
      async () => ((await standby.metric('lastro_region_lease_age_seconds')) ?? 10) < 2 || undefined,
    );
    expect([primary.exits(), standby.exits()]).toEqual([0, 0]);

    await switchOver(writer, replica);
    await expectOrdersIn(standby, primary);
    await switchOver(replica, writer);
    await expectOrdersIn(primary, standby);
    expect([primary.exits(), standby.exits()]).toEqual([1, 1]);
    expect(await query(writer.url, 'SELECT FROM envelopes')).toHaveLength(accepted);
  },
);
