import { parseArgs } from 'node:util';
import type pg from 'pg';
import type { Counts } from '../../src/archive/journal/runs.ts';
import type { OrderView } from '../../src/orders/view/view.ts';
import { transaction } from '../../src/platform/postgres/pool.ts';
import { newId } from '../../src/shared/ids.ts';
import { machine, quantile } from '../machine.ts';
import { type Client, openClient, placeOrders, signOrders } from '../orders/signed-orders.ts';
import { measure } from '../processes.ts';

// Archives signed desk orders with `lastro archive run`, and measures the space left in PostgreSQL, the run's memory,
// and GET of an archived order. Some orders are placed and signed through the API; the rest are copies of those. Each
// order is compressed on its own, so copies do not flatter the archive's size.

const { values } = parseArgs({
  options: {
    orders: { type: 'string', default: '10000' },
    signed: { type: 'string', default: '500' },
    reads: { type: 'string', default: '1000' },
  },
});
const orders = Number(values.orders);
const signed = Math.min(orders, Number(values.signed));

/** The tables that keep an order's rows until its retention ends, with the column that names the order. */
const orderTables = {
  envelopes: 'envelope_id',
  partes: 'envelope_id',
  participantes: 'envelope_id',
  assinaturas: 'envelope_id',
  evidencias: 'envelope_id',
  outras_decisoes: 'envelope_id',
  eventos_envelope: 'envelope_id',
  notificacoes: 'envelope_id',
  usos_de_limite: 'envelope_id',
  trilha_auditoria: 'recurso',
};
const tables = [...Object.keys(orderTables), 'archived_copies', 'archive_receipts', 'archive_batches'];

const copyOrders = (db: pg.Pool, originals: readonly string[]): Promise<string[]> =>
  transaction(db, async (tx) => {
    await tx.query('SET LOCAL session_replication_role = replica');
    const copies = originals.map(() => newId('ord', new Date()));

    for (const [table, key] of Object.entries(orderTables)) {
      const { rows } = await tx.query<{ name: string }>(
        `SELECT attname AS name FROM pg_attribute
         WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped AND attidentity = '' AND attgenerated = ''`,
        [table],
      );
      const names = rows.map(({ name }) => name);
      await tx.query(
        `INSERT INTO ${table} (${names}) SELECT ${names.map((name) => (name === key ? 'c.copy' : `t.${name}`))}
         FROM unnest($1::text[], $2::text[]) AS c (original, copy) JOIN ${table} t ON t.${key} = c.original`,
        [originals, copies],
      );
    }
    return copies;
  });

const fill = async (client: Client): Promise<string[]> => {
  const { db, worker } = client.desk;
  const options = { orders: signed, companies: signed, concurrency: 8, latencyMs: 0 };
  const originals = await placeOrders(client, options);
  await signOrders(client, options, originals);
  await worker.stop();

  // A year later, nobody still asks whether the notifications arrived.
  await db.query(`UPDATE envelopes SET data_atualizacao = data_atualizacao - interval '1 year';
    UPDATE notificacoes SET consultar_em = NULL;
    UPDATE eventos_envelope SET data_evento = data_evento - interval '1 year'`);
  const keys = [...originals];
  while (keys.length < orders) keys.push(...(await copyOrders(db, originals.slice(0, orders - keys.length))));
  return keys;
};

/** Bytes per order in each table, with its indexes. The tables are rewritten first, so free space is not counted. */
const bytesPerOrder = async (db: pg.Pool): Promise<Record<string, number>> => {
  await db.query(`VACUUM (FULL, ANALYZE) ${tables}`);
  const { rows } = await db.query<{ name: string; bytes: number }>(
    'SELECT name, (pg_total_relation_size(name::regclass) / $2)::int AS bytes FROM unnest($1::text[]) name',
    [tables, orders],
  );
  const total = rows.reduce((sum, { bytes }) => sum + bytes, 0);
  return { total, ...Object.fromEntries(rows.map(({ name, bytes }) => [name, bytes])) };
};

const readMs = async ({ get }: Client, keys: readonly string[], isArchived: boolean) => {
  const times: number[] = [];
  while (times.length < Number(values.reads)) {
    const began = performance.now();
    const order: OrderView = await get(`/v1/orders/${keys[Math.floor(Math.random() * keys.length)]}`);
    times.push(performance.now() - began);
    if ((order.archivedAt !== null) !== isArchived || order.certificate === null)
      throw new Error(`order ${order.orderKey} is not as expected`);
  }
  return { p50: Number(quantile(times, 0.5).toFixed(1)), p99: Number(quantile(times, 0.99).toFixed(1)) };
};

await using closing = new AsyncDisposableStack();
const client = await openClient(closing, { companies: signed, latencyMs: 0 });
const { db, settings } = client.desk;
const keys = await fill(client);
const before = { bytesPerOrder: await bytesPerOrder(db), readMs: await readMs(client, keys, false) };

// No source of AWS credentials, so that the run reaches no DynamoDB table.
const withoutAws = {
  ...Object.fromEntries(
    Object.keys(process.env).flatMap((name) => (name.startsWith('AWS_') ? [[name, undefined]] : [])),
  ),
  AWS_CONFIG_FILE: '/dev/null',
  AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
  AWS_EC2_METADATA_DISABLED: 'true',
};
const run = await measure(process.execPath, ['src/entry/lastro.ts', 'archive', 'run', '--json'], {
  env: { ...withoutAws, ...settings },
  capSeconds: 7_200,
});
const { deskArchived, deskBytes } = JSON.parse(run.stdout) as Counts;
if (deskArchived !== orders) throw new Error(`expected ${orders} archived orders, found ${deskArchived}`);

const after = { bytesPerOrder: await bytesPerOrder(db), readMs: await readMs(client, keys, true) };
const result = {
  machine: machine(),
  orders,
  run: {
    seconds: Number(run.seconds.toFixed(1)),
    peakMb: Math.round(run.peakMb),
    fileBytesPerOrder: Math.round(deskBytes / orders),
  },
  before,
  after,
};
process.stdout.write(`${JSON.stringify(result, null, 2)}\n`);
