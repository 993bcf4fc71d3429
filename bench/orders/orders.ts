import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type pg from 'pg';
import { Pool as HttpPool } from 'undici';
import { openDirectory } from '../../sandbox/directory.ts';
import { mintToken } from '../../sandbox/token.ts';
import { transaction } from '../../src/platform/postgres/pool.ts';
import { machine, quantile } from '../machine.ts';
import { cpuSecondsOf, postmasterPid, residentMiB } from '../processes.ts';
import { type Desk, openDesk } from './desk.ts';
import { measureSignedOrders } from './signed-orders.ts';

// Benchmarks the order desk on one machine, shared with this load generator. Partners respond in 20 ms.

const { values } = parseArgs({
  options: {
    signed: { type: 'string', default: '500' },
    companies: { type: 'string', default: '100' },
    orders: { type: 'string', default: '6000' },
    alone: { type: 'string', default: '200' },
    rate: { type: 'string', default: '100' },
    memory: { type: 'string', default: '20000' },
    stored: { type: 'string', default: '200000' },
    concurrency: { type: 'string', default: '48' },
    'latency-ms': { type: 'string', default: '20' },
    home: { type: 'string' },
    json: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

if (values.help) {
  process.stdout.write(`npm run bench -- orders [--orders 6000] [--alone 200] [--rate 100] [--memory 20000]
  [--stored 200000] [--concurrency 48] [--latency-ms 20] [--home FOLDER, kept] [--json]
  [--signed 500] [--companies 100]
--signed: orders per round that are taken to their second signature. With --orders 0, only this part runs.
--signed, --rate (orders a second, for 20 s), --memory and --stored take 0 to leave that part out.\n`);
  process.exit(0);
}

const notice = (text: string): void => void process.stderr.write(`${text}\n`);
type Bench = Desk & { http: HttpPool; token: string; postgresPid: number };

// The sandbox's default seed and number of companies.
const companies = openDirectory(20_261_122, 1_000)
  .list()
  .filter(({ demo }) => demo === null)
  .map(({ cnpj }) => cnpj);

const place = async ({ http, token }: Bench, index: number): Promise<string> => {
  const { statusCode, body } = await http.request({
    method: 'POST',
    path: '/v1/orders',
    headers: {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
      'idempotency-key': `bench-${process.pid}-${index}`,
    },
    body: JSON.stringify({
      areaId: 'CRD01',
      platform: 'bankline',
      signatureMethod: 'digital',
      power: 'sign_credit_contract',
      amountCents: 12_500_000,
      requester: { type: 'company', document: companies[index % companies.length] },
    }),
  });
  const text = await body.text();
  if (statusCode !== 201) throw new Error(`expected 201, found ${statusCode}: ${text}`);
  return (JSON.parse(text) as { orderKey: string }).orderKey;
};

const openOrders = async (db: pg.Pool): Promise<number> => {
  const { rows } = await db.query<{ n: string }>(
    // An order awaiting review counts as done. A few of the sandbox's companies need a review.
    `SELECT count(*) AS n FROM envelopes
     WHERE status_envelope IN ('rascunho', 'em_processamento') AND motivo_espera IS DISTINCT FROM 'needs_review'`,
  );
  return Number(rows[0]?.n ?? 0);
};

const untilDecided = async (db: pg.Pool): Promise<void> => {
  while ((await openOrders(db)) > 0) await sleep(100);
};

let sent = 0;

/** Places orders with all connections busy, and waits until the last is decided. */
const flood = async (desk: Bench, count: number): Promise<{ seconds: number; from: Date }> => {
  const from = new Date();
  const began = performance.now();
  let left = count;
  await Promise.all(
    Array.from({ length: Number(values.concurrency) }, async () => {
      while (left-- > 0) await place(desk, sent++);
    }),
  );
  await untilDecided(desk.db);
  return { seconds: (performance.now() - began) / 1_000, from };
};

const decisionTimes = async (db: pg.Pool, from: Date): Promise<number[]> => {
  const { rows } = await db.query<{ ms: number }>(
    `SELECT extract(epoch FROM decidido_em - data_criacao)::float8 * 1000 AS ms FROM envelopes
     WHERE data_criacao >= $1 AND decidido_em IS NOT NULL`,
    [from],
  );
  return rows.map(({ ms }) => ms);
};

const transactions = async (db: pg.Pool): Promise<number> => {
  await sleep(1_100);
  const { rows } = await db.query<{ n: string }>('SELECT sum(xact_commit) AS n FROM pg_stat_database');
  return Number(rows[0]?.n ?? 0);
};

const cpuByPart = (desk: Bench): Record<string, number> => ({
  api: cpuSecondsOf(desk.api.pid),
  worker: cpuSecondsOf(desk.worker.pid),
  postgres: cpuSecondsOf(desk.postgresPid),
  sandbox: cpuSecondsOf(desk.sandbox.pid),
  // The load generator: this process.
  clients: process.cpuUsage().user / 1e6 + process.cpuUsage().system / 1e6,
});

const round = (value: number, digits = 1): number => Number(value.toFixed(digits));

const measureThroughput = async (desk: Bench, count: number) => {
  const before = { tx: await transactions(desk.db), cpu: cpuByPart(desk) };
  const { seconds, from } = await flood(desk, count);
  const after = { tx: await transactions(desk.db), cpu: cpuByPart(desk) };
  const times = await decisionTimes(desk.db, from);
  return {
    orders: count,
    ordersPerSecond: round(count / seconds),
    decisionP50Ms: round(quantile(times, 0.5)),
    decisionP99Ms: round(quantile(times, 0.99)),
    transactionsPerOrder: round((after.tx - before.tx) / count),
    cpuMsPerOrder: Object.fromEntries(
      Object.entries(after.cpu).map(([part, used]) => [
        part,
        round(((used - (before.cpu[part] ?? 0)) / count) * 1_000, 2),
      ]),
    ),
  };
};

/** Measures the latency from request to readable decision, one order at a time. */
const measureAlone = async (desk: Bench, count: number) => {
  const whole: number[] = [];
  const from = new Date();
  for (let index = 0; index < count; index++) {
    const began = performance.now();
    const orderKey = await place(desk, sent++);
    for (;;) {
      const { rows } = await desk.db.query<{ done: boolean }>(
        'SELECT decidido_em IS NOT NULL OR motivo_espera IS NOT NULL AS done FROM envelopes WHERE envelope_id = $1',
        [orderKey],
      );
      if (rows[0]?.done) break;
      await sleep(2);
    }
    whole.push(performance.now() - began);
  }
  const times = await decisionTimes(desk.db, from);
  return {
    orders: count,
    requestToDecisionP50Ms: round(quantile(whole, 0.5)),
    requestToDecisionP99Ms: round(quantile(whole, 0.99)),
    createdToDecidedP50Ms: round(quantile(times, 0.5)),
  };
};

/**
 * Measures latency below peak throughput, by sending orders at a fixed rate without waiting for responses.
 */
const measureSteady = async (desk: Bench, perSecond: number) => {
  const from = new Date();
  const began = performance.now();
  const answers: Promise<number>[] = [];
  const placeTimed = async (): Promise<number> => {
    const asked = performance.now();
    await place(desk, sent++);
    return performance.now() - asked;
  };
  while (answers.length < perSecond * 20) {
    const due = Math.floor(((performance.now() - began) / 1_000) * perSecond);
    while (answers.length < due) answers.push(placeTimed());
    await sleep(2);
  }
  const answered = await Promise.all(answers);
  await untilDecided(desk.db);
  const times = await decisionTimes(desk.db, from);
  return {
    ordersPerSecond: perSecond,
    answerP50Ms: round(quantile(answered, 0.5)),
    answerP99Ms: round(quantile(answered, 0.99)),
    createdToDecidedP50Ms: round(quantile(times, 0.5)),
    createdToDecidedP99Ms: round(quantile(times, 0.99)),
  };
};

const measureMemory = async (desk: Bench, count: number) => {
  const samples: { orders: number; apiMiB: number; workerMiB: number }[] = [];
  for (let done = 0; done < count; done += count / 5) {
    await flood(desk, count / 5);
    samples.push({
      orders: done + count / 5,
      apiMiB: Math.round(residentMiB(desk.api.pid)),
      workerMiB: Math.round(residentMiB(desk.worker.pid)),
    });
  }
  return samples;
};

/** SQL expression that spreads the copied orders over twenty bank departments (areas). */
const areaOfCopy = "'A' || (('x' || substr(md5(envelope_id || '$copy'), 1, 4))::bit(16)::int % 20)";

/**
 * By table, the columns that get new values when an order is copied, besides the order key. `''` uses the
 * column's default; `$copy` is the copy's number.
 */
const copied: Record<string, Record<string, string>> = {
  envelopes: { area_id: areaOfCopy },
  partes: {},
  participantes: {},
  evidencias: {},
  notificacoes: { consultar_em: 'NULL' },
  eventos_envelope: { sequencia: '' },
  mensagens: {
    sequencia: '',
    transacao: '',
    area_id: areaOfCopy,
    mensagem_id: "'msg_01D' || upper(substr(md5(mensagem_id || '$copy'), 1, 23))",
  },
};

/** Copies decided orders, with their related rows, until the database holds at least `count` copies. */
const store = async (db: pg.Pool, count: number): Promise<void> => {
  const { rows } = await db.query<{ decided: number; kept: number }>(
    `SELECT count(*) FILTER (WHERE envelope_id NOT LIKE 'ord_01D%')::int AS decided,
       count(*) FILTER (WHERE envelope_id LIKE 'ord_01D%')::int AS kept FROM envelopes WHERE decidido_em IS NOT NULL`,
  );
  const { decided = 1, kept = 0 } = rows[0] ?? {};
  for (let copy = 1; copy <= Math.ceil((count - kept) / decided); copy++) {
    // Give the copy a ULID from about 2019, so that it sorts before the measured orders. The hash spreads the
    // copies over the index.
    const envelope_id = `'ord_01D' || upper(substr(md5(envelope_id || '${copy}'), 1, 23))`;
    // Write all tables in one transaction, as real orders do, because the lake export may read at any time.
    await transaction(db, async (tx) => {
      for (const [table, own] of Object.entries(copied)) {
        const { rows: columns } = await tx.query<{ name: string }>(
          `SELECT column_name AS name FROM information_schema.columns WHERE table_name = $1 AND table_schema = 'public'`,
          [table],
        );
        const made: Record<string, string> = { envelope_id, ...own };
        const names = columns.map(({ name }) => name).filter((name) => made[name] !== '');
        await tx.query(
          `INSERT INTO ${table} (${names.join(', ')})
           SELECT ${names.map((name) => made[name]?.replaceAll('$copy', String(copy)) ?? name).join(', ')} FROM ${table}
           WHERE envelope_id IN (SELECT envelope_id FROM envelopes WHERE envelope_id NOT LIKE 'ord_01D%' AND decidido_em IS NOT NULL)
           -- A timeline is read in the order in which it was written.
           ORDER BY ${'sequencia' in own ? 'sequencia' : 'envelope_id'}
           ON CONFLICT DO NOTHING`,
        );
      }
    });
  }
  // Otherwise the measurement would include work left over from copying the orders: flushing pages, freezing
  // and autovacuum.
  await db.query('VACUUM (FREEZE, ANALYZE)');
  await db.query('CHECKPOINT');
};

const measurePlacing = async (): Promise<Record<string, unknown>> => {
  await using closing = new AsyncDisposableStack();
  const opened = closing.use(
    await openDesk({
      home: values.home,
      latencyMs: Number(values['latency-ms']),
      env: { RATE_LIMIT_PER_MINUTE: '100000000' },
    }),
  );
  const http = closing.adopt(new HttpPool(opened.url, { connections: Number(values.concurrency) }), (pool) =>
    pool.close(),
  );
  const { token } = await mintToken({
    issuer: opened.issuer,
    home: opened.home,
    area: 'CRD01',
    scope: 'orders:write orders:read',
  });
  const desk: Bench = { ...opened, http, token, postgresPid: await postmasterPid(opened.db) };
  await flood(desk, 500);

  const result: Record<string, unknown> = {};
  notice('alone …');
  result.alone = await measureAlone(desk, Number(values.alone));
  notice(JSON.stringify(result.alone));
  if (Number(values.rate) > 0) {
    notice('steady …');
    result.steady = await measureSteady(desk, Number(values.rate));
    notice(JSON.stringify(result.steady));
  }
  notice('under load …');
  const fresh = await measureThroughput(desk, Number(values.orders));
  result.underLoad = fresh;
  notice(JSON.stringify(fresh));
  if (Number(values.memory) > 0) {
    notice('memory …');
    result.memory = await measureMemory(desk, Number(values.memory));
    notice(JSON.stringify(result.memory));
  }
  if (Number(values.stored) > 0) {
    notice(`with ${values.stored} orders stored …`);
    await store(desk.db, Number(values.stored));
    await flood(desk, 2_000);
    const stored = await measureThroughput(desk, Number(values.orders));
    result.withStored = { stored: Number(values.stored), ...stored };
    result.ratioWithStored = round(stored.ordersPerSecond / fresh.ordersPerSecond, 2);
  }
  return result;
};

notice(machine());
const latencyMs = Number(values['latency-ms']);
const signed = {
  orders: Number(values.signed),
  companies: Number(values.companies),
  concurrency: Number(values.concurrency),
  latencyMs,
};

const result = {
  machine: machine(),
  partnersAnswerInMs: latencyMs,
  ...(signed.orders > 0 && { signed: await measureSignedOrders(signed) }),
  ...(Number(values.orders) > 0 && (await measurePlacing())),
};
process.stdout.write(`${JSON.stringify(result, null, values.json ? 0 : 2)}\n`);
