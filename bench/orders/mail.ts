import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { startMailSink } from '../../sandbox/mail.ts';
import { checkout, installRelease } from '../../test/upgrade/releases.ts';
import { quantile } from '../machine.ts';
import { openClient, placeOrders } from './signed-orders.ts';

// Measures invitations beside a released version, from the first order's request until the sandbox's mail server has
// the last e-mail. That server greets after 100 ms, and has no TLS or login. Both versions have default settings.

const baseline = '0.8.0';
const { values } = parseArgs({
  options: { orders: { type: 'string', default: '500' }, rounds: { type: 'string', default: '3' } },
});
const options = { orders: Number(values.orders), companies: 20, concurrency: 16, latencyMs: 0 };

await using closing = new AsyncDisposableStack();
const sink = closing.adopt(await startMailSink('127.0.0.1'), (started) => started.close());

/** Starts a version, and returns a function that measures its e-mails per second. */
const open = async (source: string): Promise<() => Promise<number>> => {
  const client = await openClient(closing, source, options, {
    MANDATES_SERVE: 'parameters,domains,powers,people,registry,notifications',
    SMTP_URL: sink.url,
  });
  const { db } = client.desk;

  return async () => {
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
};

const [released, current] = [await open(installRelease(baseline)), await open(checkout)];
const rounds: { theirs: number; ours: number; ratio: number }[] = [];
while (rounds.length <= Number(values.rounds)) {
  const [theirs, ours] = [await released(), await current()];
  rounds.push({ theirs, ours, ratio: ours / theirs });
}

// The first round is a warm-up.
const medianOf = (figure: 'theirs' | 'ours' | 'ratio'): string =>
  quantile(
    rounds.slice(1).map((round) => round[figure]),
    0.5,
  ).toFixed(1);
console.log(`E-mails per second for ${options.orders} orders; median of ${values.rounds}
  release ${baseline}: ${medianOf('theirs')}
  this checkout: ${medianOf('ours')}; ${medianOf('ratio')} x its rate`);
