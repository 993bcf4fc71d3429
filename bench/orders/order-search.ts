import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { countViews, findOrders } from '../../src/orders/orders.ts';
import { search } from '../../src/orders/view/company.ts';
import type { Principal } from '../../src/platform/http/auth.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate } from '../../src/platform/postgres/migrations.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { machine, quantile } from '../machine.ts';
import { fillOrders } from './many-orders.ts';

// Times the portal's searches and list filters over a million orders. The baseline is a primary-key lookup on
// the same connection.

const { values } = parseArgs({
  options: {
    orders: { type: 'string', default: '1000000' },
    companies: { type: 'string', default: '60000' },
    home: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write(
    'npm run bench -- order-search [--orders 1000000] [--companies 60000] [--home FOLDER, kept and used again]\n',
  );
  process.exit(0);
}

const home = values.home ?? (await mkdtemp(join(tmpdir(), 'lastro-search-')));
const postgres = await startEmbeddedPostgres({ home });
const db = openPool({ url: postgres.url, max: 2 });
try {
  await migrate(db);
  await fillOrders(db, { orders: Number(values.orders), companies: Number(values.companies) });
  const { rows: newest } = await db.query<{ key: string }>('SELECT max(envelope_id) AS key FROM envelopes');
  const key = newest[0]?.key ?? '';

  const person = (areas: string[]): Principal => ({
    clientId: 'portal',
    subject: 'pessoa-7',
    scopes: new Set<string>(),
    clients: new Set<string>(),
    areas: new Set(areas),
  });
  const deps = { db, clock: () => new Date() };
  const page = { limit: 50 };
  const queries: [string, (who: Principal) => Promise<unknown>][] = [
    ...[
      'aurora',
      'alimentos',
      'al',
      'sa',
      'araucaria quimica',
      'ipe 41235',
      'nobody at all',
      '00000017',
      '00000017000191',
      '00041235000191',
      'CT-77',
      'CT-777123',
      '77123',
      'helena',
      key,
    ].map((text): [string, (who: Principal) => Promise<unknown>] => [
      `Search: ${text}`,
      (who) => search(deps, who, text),
    ]),
    ['List: newest', (who) => findOrders(deps, { principal: who }, page)],
    ['List: alimentos', (who) => findOrders(deps, { principal: who }, { ...page, text: 'alimentos' })],
    ['List: no quorum', (who) => findOrders(deps, { principal: who }, { ...page, verdict: 'no_quorum' })],
    [
      'List: a rare reason',
      (who) => findOrders(deps, { principal: who }, { ...page, failureReason: 'forbidden' }),
    ],
    ['List: mine', (who) => findOrders(deps, { principal: who }, { ...page, createdBy: who.subject })],
    ['List: of nobody', (who) => findOrders(deps, { principal: who }, { ...page, createdBy: 'nobody' })],
    [
      'List: above an amount',
      (who) => findOrders(deps, { principal: who }, { ...page, minAmountCents: 9_980_000 }),
    ],
    ['Counts of the views', (who) => countViews(deps, { principal: who }, undefined)],
    ['One row by its key', () => db.query('SELECT envelope_id FROM envelopes WHERE envelope_id = $1', [key])],
  ];
  const { rows: sizes } = await db.query<{ orders: number }>('SELECT count(*)::int AS orders FROM envelopes');
  process.stdout.write(`${machine()}; ${sizes[0]?.orders.toLocaleString('en')} orders\n\n`);
  process.stdout.write(
    '| asked | every area: median | slowest of 15 | one area: median | slowest |\n|---|--:|--:|--:|--:|\n',
  );
  for (const [name, runQuery] of queries) {
    const cells: string[] = [];
    for (const who of [person(['*']), person(['A3'])]) {
      const durations: number[] = [];
      for (let time = 0; time < 15; time++) {
        const start = performance.now();
        await runQuery(who);
        durations.push(performance.now() - start);
      }
      cells.push(`${quantile(durations, 0.5).toFixed(1)} ms`, `${Math.max(...durations).toFixed(1)} ms`);
    }
    process.stdout.write(`| ${name} | ${cells.join(' | ')} |\n`);
  }
} finally {
  await db.end();
  await postgres.stop();
  if (!values.home) await rm(home, { recursive: true, force: true });
}
