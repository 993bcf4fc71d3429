import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { sealAudit, verifyAudit } from '../../src/platform/security/audit.ts';
import { publicJwks } from '../../src/platform/security/signing-keys.ts';
import { type Desk, eventually, orderOf } from '../services/builders/desk.ts';
import { openDoomedDesk } from './disasters.ts';
import { type Ends, expectFinalizedOnce, untilFinalized } from './invariants.ts';
import { placeSteadily } from './lost-machines.ts';

const disasters = 20;

/**
 * Polls `GET /v1/messages` with a cursor continuously, across database failures, and collects the message
 * ids.
 */
const readSteadily = (desk: Desk): { seen: Set<string> } => {
  const seen = new Set<string>();
  let after = '';
  const read = async (): Promise<void> => {
    const query = after === '' ? '' : `&after=${after}`;
    const { status, body } = await desk.call<{ messages: { id: string }[]; next: string }>(
      'GET',
      `/v1/messages?limit=1000${query}`,
    );
    if (status === 200) {
      for (const { id } of body.messages) seen.add(id);
      after = body.next;
    }
    setTimeout(() => read().catch(() => {}), 100).unref();
  };
  read().catch(() => {});
  return { seen };
};

describe('loss of the database and its disk', () => {
  it(`loses no acknowledged order, message or audit row in ${disasters} database losses under load`, async () => {
    const doomed = await openDoomedDesk();
    const { desk } = doomed;
    const expected = new Map<string, Ends>();
    const load = placeSteadily(desk, 8, expected);
    const { seen } = readSteadily(desk);
    const seconds: number[] = [];
    try {
      for (let disaster = 0; disaster < disasters; disaster++) {
        await doomed.untilCopied();
        await sleep(Math.random() * 2_000);
        const lostAt = performance.now();
        await doomed.lose();
        await doomed.recover();
        const backAt = performance.now();
        const taken = await eventually('an order', async () => load.taken.find((at) => at > backAt));
        seconds.push((taken - lostAt) / 1_000);
      }
      await load.stop();
      await untilFinalized(desk.db);
      await expectFinalizedOnce(desk.db, desk.sandbox, expected);
      const { rows } = await desk.db.query<{ id: string }>(
        'SELECT DISTINCT mensagem_id AS id FROM mensagens',
      );
      await eventually('every message', async () => rows.every(({ id }) => seen.has(id)) || undefined);
      const { keys, clock } = desk.parts;
      const { store } = desk.parts.store;
      await sealAudit({ db: desk.db, store, keys, clock });
      const audit = await verifyAudit({ db: desk.db, store, jwks: publicJwks(keys) });
      expect(audit).toMatchObject({ intact: true, lostByRestore: 0 });
    } finally {
      await doomed.close();
    }
    seconds.sort((one, next) => one - next);
    const [least, middle, most] = [0, 0.5, 1].map((part) =>
      seconds[Math.round(part * (disasters - 1))]?.toFixed(1),
    );
    process.stdout.write(
      `${expected.size} orders, ${disasters} disasters: the next order was taken after ${middle} s (${least} to ${most})\n`,
    );
  });

  it('restores the database to a requested point in time', async () => {
    const doomed = await openDoomedDesk();
    const { desk } = doomed;
    try {
      await doomed.untilCopied();
      const kept = await desk.place(orderOf('alone'));
      const { rows } = await desk.db.query<{ at: Date }>('SELECT clock_timestamp() AS at');
      const late = await desk.place(orderOf('alone'));
      await doomed.lose();
      await doomed.recover(rows[0]?.at);
      expect((await desk.order(kept.orderKey)).orderKey).toBe(kept.orderKey);
      expect((await desk.call('GET', `/v1/orders/${late.orderKey}`)).status).toBe(404);
    } finally {
      await doomed.close();
    }
  });
});
