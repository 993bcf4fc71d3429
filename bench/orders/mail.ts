import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { startMailSink } from '../../sandbox/mail.ts';
import { quantile } from '../machine.ts';
import { openClient, placeOrders } from './signed-orders.ts';

// Measures invitations, from the first order's request until the sandbox's mail server has
// the last e-mail. That server greets after 100 ms, and has no TLS or login.

const { values } = parseArgs({
  options: { orders: { type: 'string', default: '500' }, rounds: { type: 'string', default: '3' } },
});
const options = { orders: Number(values.orders), companies: 20, concurrency: 16, latencyMs: 0 };

await using closing = new AsyncDisposableStack();
const sink = closing.adopt(await startMailSink('127.0.0.1'), (started) => started.close());

const client = await openClient(closing, options, {
  MANDATES_SERVE: 'parameters,domains,powers,people,registry,notifications',
  SMTP_URL: sink.url,
});
const { db } = client.desk;

const mailsPerSecond = async (): Promise<number> => {
  sink.clear();
  const began = performance.now();
  await placeOrders(client, options);
  while ((await db.query("SELECT FROM emails WHERE status_envio = 'pendente' LIMIT 1")).rowCount)
    await sleep(25);
  const seconds = (performance.now() - began) / 1_000;

  const { rowCount: stored } = await db.query('DELETE FROM emails');
  const received = sink.list().length;
  if (!stored || received !== stored)
    throw new Error(`${stored} e-mails were stored, and ${received} arrived`);

  process.stderr.write(`${received} e-mails in ${seconds.toFixed(1)} s\n`);
  return received / seconds;
};

// The first round is a warm-up.
const [, ...rates] = await Array.fromAsync({ length: Number(values.rounds) + 1 }, mailsPerSecond);
console.log(
  `${quantile(rates, 0.5).toFixed(1)} e-mails per second for ${options.orders} orders; median of ${values.rounds}`,
);
