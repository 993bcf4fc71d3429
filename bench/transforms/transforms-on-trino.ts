import { once } from 'node:events';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openConfiguredLake } from '../../src/lake/lake.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../test/services/builders/transforms.ts';
import { startLakeCluster } from '../../test/services/servers/lake-cluster.ts';
import { machine } from '../machine.ts';
import { type Measured, measure } from '../processes.ts';

// Builds the transforms guide's model with `lastro transform run` on a real Trino and S3 server (needs Java 24 and
// `weed`). It measures Lastro's own process, and counts its requests for the source's data files.
// npm run bench -- transforms-on-trino [--rows 1000000,10000000]

const { values } = parseArgs({ options: { rows: { type: 'string', default: '1000000,10000000' } } });
const root = join(import.meta.dirname, '../..');
const guide = await readFile(join(root, 'docs/data/transforms.md'), 'utf8');
const model = /(?<=\.sql <<'EOF'\n).*?(?=\nEOF)/s.exec(guide)?.[0] ?? '';

await using cleanup = new AsyncDisposableStack();
const home = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'))).path;
const lastro = (args: string[], env: NodeJS.ProcessEnv): Promise<Measured> =>
  measure(process.execPath, [join(root, 'src/entry/lastro.ts'), ...args], {
    env: { ...env, LASTRO_HOME: home },
  });

const server = await startEmbeddedPostgres({ home });
cleanup.defer(server.stop);
await lastro(['schema', 'upgrade'], { DATABASE_URL: server.url });
const cluster = await startLakeCluster(server.url, 'trino', 0);
cleanup.defer(cluster.stop);
Object.assign(process.env, cluster.env, { LASTRO_HOME: home });

const pool = openPool({ url: server.url, max: 4 });
cleanup.defer(() => pool.end());
const { lake, close } = await openConfiguredLake({ config: parseConfig(process.env), pool });
cleanup.defer(close);
const fixture = await pipelineFixture(pool, { lake });
cleanup.defer(fixture.close);

const paths: string[] = [];
const proxy = createServer((incoming, outgoing) => {
  const { url = '', method, headers } = incoming;
  paths.push(url);
  incoming.pipe(
    request(`${cluster.env['AWS_ENDPOINT_URL']}${url}`, { method, headers }, (response) => {
      response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers));
    }),
  );
});
await once(cleanup.use(proxy).listen(0, '127.0.0.1'), 'listening');
const endpoint = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;

console.log(machine());
let first: Measured | undefined;
for (const rows of values.rows.split(',').map(Number)) {
  await using folder = await openTransforms(fixture, { [`gold/aprovacao_${rows}.sql`]: model });
  await folder.put(
    'credito.decisoes',
    `SELECT range AS id, to_timestamp(epoch(now()) - range * 31536000 // ${rows}) AS decidida_em,
    hash(range) % 3 = 0 AS aprovada FROM range(${rows})`,
  );

  // An unmeasured command fills Node's compile cache, which would otherwise count against the first size.
  await lastro(['transform', 'list'], { LASTRO_TRANSFORMS: folder.folder });
  const run = await lastro(['transform', 'run'], {
    LASTRO_TRANSFORMS: folder.folder,
    AWS_ENDPOINT_URL: endpoint,
  });
  const ofSource = paths.splice(0).filter((path) => path.includes('decisoes'));
  first ??= run;

  const figure = (field: 'cpuSeconds' | 'peakMb'): string =>
    `${run[field].toFixed(1)} (${(run[field] / (first ?? run)[field]).toFixed(2)} x)`;
  const downloads = ofSource.filter((path) => path.includes('.parquet')).length;
  console.log(
    `${rows} rows: CPU seconds ${figure('cpuSeconds')}, peak MB ${figure('peakMb')}; ${ofSource.length} requests for the source, ${downloads} for its data files`,
  );
}
