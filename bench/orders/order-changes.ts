import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { mintToken } from '../../sandbox/token.ts';
import { mapSettled } from '../../src/platform/concurrency.ts';
import { machine, quantile } from '../machine.ts';
import { companyOf } from '../mandates/mandates-data.ts';
import { checkout, cpuSecondsOf, measure, postmasterPid } from '../processes.ts';
import { type Desk, openDesk } from './desk.ts';

// Benchmarks a mandate change that re-evaluates many open orders, and measures the read latency of another
// bank department (area) during the change.

const { values } = parseArgs({
  options: { orders: { type: 'string', default: '10000' }, help: { type: 'boolean', default: false } },
});

if (values.help) {
  process.stdout.write(`npm run bench -- order-changes [--orders 10000]
Removes a director of a company with that many open orders.
Fails if a read of another area then takes over 200 ms.\n`);
  process.exit(0);
}

const orders = Number(values.orders);
const limitMs = 200;
const round = (value: number): number => Number(value.toFixed(1));
const report = (name: string, result: unknown): void =>
  void process.stdout.write(`${name}: ${JSON.stringify(result)}\n`);

const apply = async ({ home, settings }: Desk, mandates: object): Promise<void> => {
  const file = join(home, 'mandates.json');
  await writeFile(file, JSON.stringify(mandates));
  await measure(process.execPath, [join(checkout, 'src/entry/lastro.ts'), 'mandates', 'apply', file], {
    env: settings,
  });
};

const clientOf = async (desk: Desk, area: string) => {
  const { token } = await mintToken({
    issuer: desk.issuer,
    home: desk.home,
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

const countOf = async (desk: Desk, rows: string): Promise<number> =>
  (await desk.db.query<{ n: number }>(`SELECT count(*)::int AS n FROM ${rows}`)).rows[0]?.n ?? 0;

const untilNone = async (desk: Desk, rows: string): Promise<void> => {
  while ((await countOf(desk, rows)) > 0) await sleep(100);
};

/**
 * Until `work` ends, alternately fetches one order and the order list of a bank department (area) that the
 * mandate change does not affect. Returns the latencies.
 */
const readDuring = async (
  quiet: Awaited<ReturnType<typeof clientOf>>,
  orderKey: string,
  work: Promise<unknown>,
) => {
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

/** Times the change from the end of the command that stores it. */
const measureChange = async () => {
  await using desk = await openDesk({
    env: { PARTNERS_URL: '', RATE_LIMIT_PER_MINUTE: '100000000' },
  });
  // A periodic job would fall into some measurements and not others.
  await desk.db.query('DELETE FROM pgboss.schedule');
  const postgres = await postmasterPid(desk.db);

  const [changed, other] = [companyOf(0), companyOf(1)];
  const areas = ['BUSY', 'QUIET'].map((id) => ({ id, name: id, notify: false }));
  await apply(desk, { areas, companies: [changed, other] });
  await untilNone(desk, 'mudancas_a_propagar');

  const [busy, quiet] = [await clientOf(desk, 'BUSY'), await clientOf(desk, 'QUIET')];
  const { orderKey } = await quiet.place(other.cnpj);
  await mapSettled(Array.from({ length: orders }), 16, () => busy.place(changed.cnpj));
  await untilNone(desk, 'envelopes WHERE decidido_em IS NULL');

  await readDuring(quiet, orderKey, sleep(1_000));
  const readsBefore = await readDuring(quiet, orderKey, sleep(3_000));

  await apply(desk, { companies: [{ ...changed, people: changed.people.slice(1) }] });
  const before = {
    at: performance.now(),
    worker: cpuSecondsOf(desk.worker.pid),
    postgres: cpuSecondsOf(postgres),
  };
  const followed = untilNone(desk, 'mudancas_a_propagar').then(() => untilNone(desk, 'reconferencias'));
  const readsDuring = await readDuring(quiet, orderKey, followed);

  const msPerOrder = (seconds: number): number => round((seconds * 1_000) / orders);
  return {
    seconds: round((performance.now() - before.at) / 1_000),
    workerCpuMsPerOrder: msPerOrder(cpuSecondsOf(desk.worker.pid) - before.worker),
    postgresCpuMsPerOrder: msPerOrder(cpuSecondsOf(postgres) - before.postgres),
    decidedAgain: await countOf(desk, 'outras_decisoes'),
    readsBefore,
    readsDuring,
  };
};

report('machine', machine());
const change = await measureChange();
report(`${orders} orders`, change);

if (change.decidedAgain !== orders || change.readsDuring.maxMs > limitMs) process.exitCode = 1;
