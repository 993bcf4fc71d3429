import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { mintToken } from '../../sandbox/token.ts';
import { machine, quantile } from '../machine.ts';
import { companyOf } from '../mandates/mandates-data.ts';
import { cpuSecondsOf, measure, postmasterPid } from '../processes.ts';
import { openDesk } from './desk.ts';

// Benchmarks a mandate change that re-evaluates many open orders, and measures the read latency of another
// bank department (area) during the change.

const { values } = parseArgs({
  options: { orders: { type: 'string', default: '10000' }, help: { type: 'boolean', default: false } },
});

if (values.help) {
  process.stdout.write(`npm run bench -- order-changes [--orders 10000]
Removes a director of a company with that many open orders. Fails if a read of another area then takes over 200 ms.\n`);
  process.exit(0);
}

const orders = Number(values.orders);
const limitMs = 200;
const round = (value: number): number => Number(value.toFixed(1));
const report = (name: string, result: unknown): void =>
  void process.stdout.write(`${name}: ${JSON.stringify(result)}\n`);

await using cleanup = new AsyncDisposableStack();
const home = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
cleanup.defer(() => rm(home, { recursive: true, force: true }));
const desk = cleanup.use(
  await openDesk({ home, env: { PARTNERS_URL: '', RATE_LIMIT_PER_MINUTE: '100000000' } }),
);
const postgres = await postmasterPid(desk.db);

const apply = async (mandates: object): Promise<void> => {
  const file = join(home, 'mandates.json');
  await writeFile(file, JSON.stringify(mandates));
  const env = { LASTRO_HOME: home, DATABASE_URL: desk.db.options.connectionString, PARTNERS_URL: '' };
  await measure(process.execPath, ['src/entry/lastro.ts', 'mandates', 'apply', file], { env });
};

const clientOf = async (area: string) => {
  const { token } = await mintToken({
    issuer: desk.issuer,
    area,
    isStored: true,
    scope: 'orders:read orders:write',
  });
  const call = async (path: string, body?: object): Promise<{ orderKey: string }> => {
    const response = await fetch(desk.url + path, {
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    if (!response.ok) throw new Error(`${path} answered ${response.status}: ${await response.text()}`);
    return (await response.json()) as { orderKey: string };
  };
  const place = (document: string) =>
    call('/v1/orders', {
      areaId: area,
      platform: 'bankline',
      signatureMethod: 'digital',
      power: 'sign_credit_contract',
      amountCents: 12_500_000,
      requester: { type: 'company', document },
    });
  return { call, place };
};

const countOf = async (rows: string): Promise<number> =>
  (await desk.db.query<{ n: number }>(`SELECT count(*)::int AS n FROM ${rows}`)).rows[0]?.n ?? 0;

const untilNone = async (rows: string): Promise<void> => {
  while ((await countOf(rows)) > 0) await sleep(200);
};

const [changed, other] = [companyOf(0), companyOf(1)];
await apply({
  areas: ['BUSY', 'QUIET'].map((id) => ({ id, name: id, notify: false })),
  companies: [changed, other],
});
const [busy, quiet] = [await clientOf('BUSY'), await clientOf('QUIET')];
const { orderKey } = await quiet.place(other.cnpj);
await untilNone('mudancas_a_propagar');
let left = orders;
await Promise.all(
  Array.from({ length: 16 }, async () => {
    while (left-- > 0) await busy.place(changed.cnpj);
  }),
);
await untilNone('envelopes WHERE decidido_em IS NULL');

/**
 * Until `work` ends, alternately fetches one order and the order list of a bank department (area) that the
 * mandate change does not affect. Returns the latencies.
 */
const readDuring = async (work: Promise<unknown>) => {
  let isDone = false;
  const done = work.finally(() => {
    isDone = true;
  });
  const times: number[] = [];
  while (!isDone) {
    const started = performance.now();
    await quiet.call(times.length % 2 === 0 ? `/v1/orders/${orderKey}` : '/v1/orders');
    times.push(performance.now() - started);
    await sleep(25);
  }
  await done;
  const at = (share: number): number => round(quantile(times, share));
  return { reads: times.length, p50Ms: at(0.5), p99Ms: at(0.99), maxMs: at(1) };
};

const cpu = (): number => cpuSecondsOf(desk.worker.pid) + cpuSecondsOf(postgres);

report('machine', machine());
await readDuring(sleep(1_000));
report('reads before', await readDuring(sleep(3_000)));
const before = { at: performance.now(), cpu: cpu() };
const change = async (): Promise<void> => {
  await apply({ companies: [{ ...changed, people: changed.people.slice(1) }] });
  await untilNone('mudancas_a_propagar');
  await untilNone('reconferencias');
};
const during = await readDuring(change());
const decidedAgain = await countOf('outras_decisoes');
report('reads during the change', during);
report('change', {
  orders,
  decidedAgain,
  seconds: round((performance.now() - before.at) / 1_000),
  cpuMsPerOrder: round(((cpu() - before.cpu) * 1_000) / orders),
});
if (decidedAgain !== orders || during.maxMs > limitMs) process.exitCode = 1;
