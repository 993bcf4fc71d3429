// What the short and the whole production suite expect of an installation.
import { expect } from 'vitest';
import type { Server } from './installation.ts';
import type { Traffic } from './traffic.ts';

const requestLimitMs = 10_000;
const pageLimitMs = 60_000;

const unsettledSql =
  "SELECT name FROM alerts WHERE state = 'firing' OR (state = 'pending' AND name = 'OrdersNotCopied')";

/** The titles of the pages that an outage of each service sends. */
export const outagePages = {
  backup: 'Ordens novas não têm segunda cópia',
  worker: 'Nenhum worker está em execução',
  api: 'Nenhuma API está em execução',
  postgres: 'O banco de dados não responde',
};

/** The titles of the messages that the person on call has received since a time. */
export const pagesSince = ({ bank }: Server, since: number): string[] =>
  bank.slack.filter(({ at }) => at >= since).map(({ title }) => title);

export const expectPage = async (server: Server, title: string, since: number): Promise<void> => {
  const find = () =>
    server.bank.slack.find((page) => page.at >= since && page.title === `[Crítico] ${title}`);
  await expect.poll(find, { timeout: 2 * pageLimitMs, message: `the page "${title}"` }).toBeDefined();

  const delayMs = (find()?.at ?? Number.NaN) - since;
  console.log(`"${title}" paged after ${(delayMs / 1_000).toFixed(1)} s`);
  expect(delayMs).toBeLessThanOrEqual(pageLimitMs);
};

/**
 * Waits until no alert fires, and none is pending for the time without a second copy that an installation or
 * upgrade has. That one would page during the next step.
 */
export const expectNoAlert = (server: Server): Promise<void> =>
  expect
    .poll(() => server.query(unsettledSql), {
      interval: 2_000,
      timeout: 120_000,
    })
    .toEqual(['']);

export const expectOrdersToWaitForBackup = (server: Server): Promise<void> =>
  expect
    .poll(() => server.query('SHOW synchronous_standby_names'), { interval: 1_000, timeout: 30_000 })
    .toEqual(['lastro_wal']);

export const expectMoreOrders = async ({ accepted }: Traffic): Promise<void> => {
  const before = accepted.length;
  await expect.poll(() => accepted.length, { message: 'accepted orders' }).toBeGreaterThan(before + 1);
};

/** Stops the traffic, and expects each accepted order exactly once in the database, with its quorum. */
export const expectNoOrderLost = async (server: Server, traffic: Traffic): Promise<void> => {
  await traffic.stop();
  const sql = `SELECT envelope_id || ' ' || status_envelope FROM envelopes
    WHERE starts_with(pedido->>'contractId', 'traffic-') ORDER BY envelope_id`;

  expect(traffic.unexpected).toEqual([]);
  await expect
    .poll(() => server.query(sql), { interval: 2_000, timeout: 120_000 })
    .toEqual(traffic.accepted.map((key) => `${key} concluido`).sort());
};

export const expectNoSlowRequest = ({ accepted, slowest }: Traffic): void => {
  console.log(`${accepted.length} orders; the slowest request took ${slowest.ms} ms, at ${slowest.at}`);
  expect(slowest.ms).toBeLessThanOrEqual(requestLimitMs);
};
