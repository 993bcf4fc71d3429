// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { mintToken } from '../../sandbox/token.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type Desk, eventually, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { removeExpired } from '../orders/housekeeping.ts';
import { register } from '../reports/cli.ts';
import type { ReportView } from '../reports/view.ts';

// Tests the behaviour that clients and operators of release 0.1.0 rely on.

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk({ env: { ORDER_RETENTION: 'evidence' } });
});
afterAll(() => desk.close());

const rights = async (...args: string[]) =>
  JSON.parse(
    (
      await runCommand(register, ['report', 'rights', ...args, '--json'], {
        pool: desk.db,
        env: { LASTRO_HOME: desk.home },
      })
    ).stdout,
  );

it("an access withdrawal made with `lastro report rights` blocks a client's report requests, but not its order requests", async () => {
  const as = await desk.token('CRD02', 'orders:read reports:read');
  const answers = (path: string, status: number) =>
    eventually(
      `${path} to answer ${status}`,
      async () => (await desk.call('GET', path, { as })).status === status || undefined,
    );
  const { id } = await rights('withdraw', 'area-CRD02', '--reason', 'Chave vazada');
  await rights('withdraw', 'other', '--document', '529.982.247-25', '--reason', 'Pedido');
  expect((await rights('list')).map(({ right }) => right)).toEqual([
    { type: 'client', value: '52998224725' },
    null,
  ]);
  await answers('/v1/reports', 403);
  for (const path of ['/v1/reports/schedules', '/v1/%72eports'])
    expect((await desk.call('GET', path, { as })).status).toBe(403);
  expect((await desk.call('GET', '/v1/orders', { as })).status).toBe(200);
  await rights('restore', id);
  await eventually('a new token to be accepted', async () => {
    const { token } = await mintToken({ issuer: desk.sandbox.issuer, area: 'CRD02', scope: 'reports:read' });
    return (await desk.call('GET', '/v1/reports', { as: token })).status === 200 || undefined;
  });
});

it('accepts a body of exactly 1 MiB and rejects a larger one', async () => {
  const post = async (bytes: number) =>
    (await desk.call('POST', '/v1/orders', { body: JSON.stringify(orderOf('alone')).padEnd(bytes) })).status;
  expect([await post(1_048_576), await post(1_048_577)]).toEqual([201, 413]);
});

it("after the retention period, only an order's stored partner responses are deleted; with ORDER_RETENTION=orders, the order is deleted too", async () => {
  const { orderKey } = await desk.decide(orderOf('alone'));
  const { db, log, config } = desk.parts;
  const after = (years: number, retention = config.ORDER_RETENTION) =>
    removeExpired({ db, log, retention, clock: () => new Date(Date.now() + years * 366 * 86_400_000) });
  expect(await after(0.5)).toMatchObject({ orders: 0, evidence: 0 });
  expect((await after(100)).evidence).toBeGreaterThan(0);
  expect((await desk.order(orderKey)).status).toBe('completed');
  await after(100, 'orders');
  expect((await desk.call('GET', `/v1/orders/${orderKey}`)).status).toBe(404);
});

it("report options can switch timestamps to UTC, and can leave out the orders that are still in the desk's database", async () => {
  const { createdAt } = await desk.decide(orderOf('alone'));
  const as = await desk.token('CRD01', 'reports:read reports:write');
  const make = async (format: string, options: object) => {
    const body = {
      kind: 'area-orders',
      parameters: { areaId: 'CRD01' },
      format,
      options,
      purpose: 'Conferência',
    };
    const { reportId } = (await desk.call<ReportView>('POST', '/v1/reports', { as, body })).body;
    const location = await eventually(
      'the file',
      async () =>
        (await desk.call('GET', `/v1/reports/${reportId}/download`, { as })).headers.get('location') ??
        undefined,
    );
    return (await fetch(new URL(location, desk.url))).text();
  };
  const utc = new RegExp(`${createdAt.slice(0, 19)}[.\\d]*Z`);
  for (const format of ['csv', 'ndjson']) expect(await make(format, { timeZone: 'UTC' })).toMatch(utc);
  expect(await make('ndjson', {})).not.toMatch(utc);
  expect(await make('ndjson', { deskOrders: false })).toBe('');
});
