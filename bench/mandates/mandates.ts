import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Pool as HttpPool } from 'undici';
import { openDirectory } from '../../sandbox/directory.ts';
import { mintToken } from '../../sandbox/token.ts';
import { addDays } from '../../src/mandates/model/instruments.ts';
import { analyseCompanies } from '../../src/mandates/worklist/analyse-companies.ts';
import { dayInBrazil } from '../../src/shared/brazil-time.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { machine, quantile } from '../machine.ts';
import { type Desk, openDesk } from '../orders/desk.ts';
import { cpuSecondsOf, measure, postmasterPid } from '../processes.ts';
import { writeMandates } from './mandates-data.ts';

// Benchmarks Lastro with many stored mandates: import, search and the work list of powers about to lapse.
// Also compares order throughput with that of the orders benchmark, where the data comes from partner systems.

const { values } = parseArgs({
  options: {
    companies: { type: 'string', default: '100000' },
    format: { type: 'string', default: 'yaml' },
    orders: { type: 'string', default: '2000' },
    rounds: { type: 'string', default: '3' },
    requests: { type: 'string', default: '100' },
    home: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});

if (values.help) {
  process.stdout.write(`npm run bench -- mandates [--companies 100000] [--format yaml|json] [--orders 2000] [--rounds 3]
  [--requests 100] [--home FOLDER]
Each company has five people. --home keeps the databases, and a second run skips the import.
--rounds 0 and --requests 0 skip the orders and the searches.\n`);
  process.exit(0);
}

const companies = Number(values.companies);
const concurrency = 48;
const round = (value: number, digits = 1): number => Number(value.toFixed(digits));
const report = (name: string, result: unknown): void =>
  void process.stdout.write(`${name}: ${JSON.stringify(result)}\n`);

/** Maps consecutive indexes to companies spread over the whole data set, so that caches do not help. */
const scattered = (index: number): number => (index * 7_919) % companies;

type Bench = Desk & { http: HttpPool; postgresPid: number; token: string; cnpjOf: (index: number) => string };

const request = async ({ http, token }: Bench, path: string, body?: object): Promise<void> => {
  const response = await http.request({
    method: body ? 'POST' : 'GET',
    path,
    headers: {
      authorization: `Bearer ${token}`,
      ...(body && { 'content-type': 'application/json', 'idempotency-key': crypto.randomUUID() }),
    },
    body: body ? JSON.stringify(body) : null,
  });
  const text = await response.body.text();
  if (response.statusCode >= 300) throw new Error(`${path} answered ${response.statusCode}: ${text}`);
};

const countOf = async ({ db }: Desk, rows: string): Promise<number> =>
  (await db.query<{ n: number }>(`SELECT count(*)::int AS n FROM ${rows}`)).rows[0]?.n ?? 0;

const cpuOf = (desk: Bench): number =>
  cpuSecondsOf(desk.api.pid) + cpuSecondsOf(desk.worker.pid) + cpuSecondsOf(desk.postgresPid);

let sent = 0;

/** Places orders with all connections busy, and waits until the last is decided. */
const flood = async (desk: Bench, count: number) => {
  const before = { at: performance.now(), cpu: cpuOf(desk) };
  let left = count;
  const place = async (): Promise<void> => {
    while (left-- > 0)
      await request(desk, '/v1/orders', {
        areaId: 'CRD01',
        platform: 'bankline',
        signatureMethod: 'digital',
        power: 'sign_credit_contract',
        amountCents: 12_500_000,
        requester: { type: 'company', document: desk.cnpjOf(sent++) },
      });
  };
  await Promise.all(Array.from({ length: concurrency }, place));
  const open = `envelopes WHERE status_envelope IN ('rascunho', 'em_processamento')
    AND motivo_espera IS DISTINCT FROM 'needs_review'`;
  while ((await countOf(desk, open)) > 0) await sleep(100);
  return {
    ordersPerSecond: round(count / ((performance.now() - before.at) / 1_000)),
    cpuMsPerOrder: round(((cpuOf(desk) - before.cpu) / count) * 1_000, 2),
  };
};

const measureImport = async (desk: Desk, home: string, count: number) => {
  const file = join(home, `mandates.${values.format}`);
  await writeMandates(file, count);
  const env = { DATABASE_URL: desk.db.options.connectionString, LASTRO_HOME: home };
  const run = await measure(process.execPath, ['src/entry/lastro.ts', 'mandates', 'apply', file], { env });
  if (!run.ended) throw new Error(`the import of ${count} companies did not finish`);
  await rm(file);
  return { seconds: round(run.seconds), cpuSeconds: round(run.cpuSeconds), peakMb: Math.round(run.peakMb) };
};

type Asked = [path: string, body?: object];
const search = (q: string): Asked => ['/v1/mandates/search', { q }];

const pages: Record<string, (index: number) => Asked> = {
  'search without text': () => search(''),
  'search for a common word': (index) => search(['silva', 'ltda', 'maria', 'pa'][index % 4] ?? ''),
  'search for common words': (index) =>
    search(['maria silva', 'padaria sou', 'ana lima go'][index % 3] ?? ''),
  'search for a rare word': (index) => search(scattered(index + 1).toString(36)),
  'search for a CPF': (index) => search(cpfNumber(scattered(index) * 5)),
  'search for a CNPJ': (index) => search(cnpjNumber(scattered(index))),
  'work list: lapses in 90 days': () => ['/v1/mandates/worklist?days=90'],
  'work list: a later page': (index) => [
    `/v1/mandates/worklist?days=90&cursor=${addDays(dayInBrazil(new Date()), index % 90)}..term.`,
  ],
  'work list: quorum losses in 90 days': () => ['/v1/mandates/worklist?days=90&list=quorum'],
  'company page': (index) => [`/v1/mandates/companies/${cnpjNumber(scattered(index))}`],
};

const measurePage = async (desk: Bench, askedOf: (index: number) => Asked) => {
  const times: number[] = [];
  await request(desk, ...askedOf(companies - 2));
  for (let index = 0; index < Number(values.requests); index++) {
    const began = performance.now();
    await request(desk, ...askedOf(index));
    times.push(performance.now() - began);
  }
  return { p50Ms: round(quantile(times, 0.5)), p99Ms: round(quantile(times, 0.99)) };
};

report('machine', machine());
await using closing = new AsyncDisposableStack();
const home = values.home ?? (await mkdtemp(join(tmpdir(), 'lastro-bench-')));
if (!values.home) closing.defer(() => rm(home, { recursive: true, force: true }));

const open = async (name: string, cnpjOf: Bench['cnpjOf'], env = {}): Promise<Bench> => {
  await mkdir(join(home, name), { recursive: true });
  const desk = closing.use(
    await openDesk({
      home: join(home, name),
      latencyMs: 20,
      env: { RATE_LIMIT_PER_MINUTE: '100000000', ...env },
    }),
  );
  const http = closing.adopt(new HttpPool(desk.url, { connections: concurrency }), (pool) => pool.close());
  const { token } = await mintToken({
    issuer: desk.issuer,
    home: desk.home,
    area: 'CRD01',
    scope: 'orders:write',
  });
  return { ...desk, http, token, cnpjOf, postgresPid: await postmasterPid(desk.db) };
};

// Both installations send notifications to the sandbox. They differ only in whether orders use stored
// mandates or partner systems.
const stored = await open('mandates', (index) => cnpjNumber(scattered(index)), {
  MANDATES_SERVE: 'parameters,domains,powers,people,registry',
});
if ((await countOf(stored, "mandatos WHERE tipo = 'companies'")) < companies) {
  for (const count of [companies / 10, companies])
    report(`import of ${count} companies`, await measureImport(stored, join(home, 'mandates'), count));
  const began = performance.now();
  const onFailure = (_: string, error: unknown): never => {
    throw error;
  };
  // Compute the imported companies' items for the work list (powers about to lapse) now, instead of waiting
  // for the worker, which does so every minute.
  while ((await countOf(stored, "mandate_analyses WHERE due = '-infinity'")) > 0)
    await analyseCompanies({ db: stored.db, clock: () => new Date(), onFailure });
  report('first analysis for the work list', {
    seconds: round((performance.now() - began) / 1_000),
    items: await countOf(stored, 'mandate_work_items'),
  });
  await stored.db.query('VACUUM (FREEZE, ANALYZE)');
  await stored.db.query('CHECKPOINT');
}

if (Number(values.requests) > 0) {
  const { token } = await mintToken({
    issuer: stored.issuer,
    home: stored.home,
    area: 'CRD01',
    scope: 'mandates:read',
  });
  for (const [name, askedOf] of Object.entries(pages))
    report(name, await measurePage({ ...stored, token }, askedOf));
}

if (Number(values.rounds) > 0) {
  const known = openDirectory(20_261_122, 1_000)
    .list()
    .filter(({ demo }) => demo === null);
  const partners = await open('partners', (index) => known[index % known.length]?.cnpj ?? '');
  await flood(partners, 500);
  await flood(stored, 500);
  const ratios: number[] = [];
  // Alternate between the installation that uses partner systems and the one that uses stored mandates, so
  // that other load on the machine affects both.
  for (let turn = 0; turn < Number(values.rounds); turn++) {
    const theirs = await flood(partners, Number(values.orders));
    const ours = await flood(stored, Number(values.orders));
    report('orders', { partners: theirs, mandates: ours });
    ratios.push(ours.ordersPerSecond / theirs.ordersPerSecond);
  }
  const undecided = await countOf(stored, 'envelopes WHERE decidido_em IS NULL');
  if (undecided > 0) throw new Error(`${undecided} orders on stored mandates have no decision`);
  report('orders per second, mandates / partners (median)', round(quantile(ratios, 0.5), 2));
}
