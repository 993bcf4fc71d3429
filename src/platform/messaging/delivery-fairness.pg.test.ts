import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { eventually } from '../../../test/services/builders/desk.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { openJobs } from '../jobs/open-jobs.ts';
import { silentLog } from '../log.ts';
import { transaction } from '../postgres/pool.ts';
import { deliver } from './delivery.ts';
import { deliveryQueue, postMessage } from './outbox.ts';
import { openWebhooks } from './webhooks.ts';

const listen = async (answer: RequestListener) => {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    close: async () => {
      server.closeAllConnections();
      server.close();
    },
  };
};

it("one bank department's unresponsive webhook receiver does not delay another department's webhooks", async () => {
  await using closing = new AsyncDisposableStack();
  const database = await testDatabase();
  closing.defer(database.drop);
  const { pool: db, url } = database;
  const log = silentLog();
  const jobs = await openJobs({ url, queues: [deliveryQueue], works: true, log });
  closing.defer(() => jobs.close(0));
  let waiting = 0;
  let arrived = 0;
  const silent = await listen(() => waiting++);
  closing.defer(silent.close);
  const prompt = await listen((_, response) => {
    arrived++;
    response.writeHead(204).end();
  });
  closing.defer(prompt.close);

  const clock = () => new Date();
  const post = (id: string, areaId: string, callbackUrl: string) =>
    transaction(db, (tx) =>
      postMessage({ jobs }, tx, {
        id,
        areaId,
        callbackUrl,
        type: 'test',
        orderKey: `ord_${id}`,
        body: '{}',
        at: clock(),
      }),
    );
  for (let count = 0; count < 30; count++) await post(`silent-${count}`, 'CRD01', silent.url);

  // The timeout outlasts the test, so any delivery queued behind a hung attempt would never be sent.
  const webhooks = openWebhooks({
    secret: `whsec_${Buffer.from('a test secret of 24 byte').toString('base64')}`,
    allowPrivate: true,
    timeoutMs: 600_000,
    clock,
  });
  const deps = { db, log, clock, sendWebhook: webhooks.send, sendToQueue: async () => {} };
  await jobs.work(deliveryQueue, 16, (job, context) => deliver(deps, job, context));
  await eventually('attempts at the silent receiver', async () => (waiting >= 4 ? true : undefined));
  for (let count = 0; count < 10; count++) await post(`prompt-${count}`, 'CRD02', prompt.url);
  await eventually('the other messages', async () => (arrived === 10 ? true : undefined));
  expect(waiting).toBe(4);
});
