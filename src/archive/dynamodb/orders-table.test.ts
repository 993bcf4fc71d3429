// @module-tag slow

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../../sandbox/orders-table.ts';
import { memoryOrders } from '../../../test/archive/memory-orders.ts';
import { portSuite } from '../../../test/archive/port.ts';
import { order } from '../../../test/archive/test-archive.ts';
import { withRetries } from '../../../test/archive/with-retries.ts';
import type { Notice } from '../../shared/notice.ts';
import { openDynamoDb } from './client.ts';
import { type OrdersTable, OrdersTableError, ThrottledError, unchangedCondition } from './orders-table.ts';

describe('dynalite', () => {
  let standIn: OrdersStandIn;
  let orders: ReturnType<typeof openDynamoDb>;
  beforeAll(async () => {
    standIn = await startOrdersTable();
    orders = openDynamoDb({
      table: 'ordens',
      region: 'us-east-1',
      endpoint: standIn.url,
      credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
    });
  });
  afterAll(async () => {
    orders.close();
    await standIn.close();
  });
  portSuite(() => ({ table: orders.table, set: (item) => standIn.load([item]) }));

  it('deletes a small item of a table with many attribute names, within the 4 KB of a condition', async () => {
    const item = { ordem_id: { S: 'small' } };
    const names = Array.from({ length: 150 }, (_, at) => `field${at}`);
    const condition = unchangedCondition(item, names) ?? expect.unreachable();
    await standIn.load([item]);

    const longer = { ...condition, expression: condition.expression.padEnd(4097) };
    await expect(orders.table.remove('small', longer)).rejects.toThrow('maximum allowed size');
    expect(await orders.table.remove('small', condition)).toMatchObject({ outcome: 'removed' });
  });

  it('the error for a missing DynamoDB table names the table', async () => {
    const other = openDynamoDb({
      table: 'outra',
      region: 'us-east-1',
      endpoint: standIn.url,
      credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
    });
    await expect(other.table.describe()).rejects.toThrow(
      /table outra .* does not exist; check LASTRO_ORDERS_TABLE/,
    );
    other.close();
  });

  it('reports an unreachable endpoint as a transient error', async () => {
    const nobody = openDynamoDb({
      table: 'ordens',
      region: 'us-east-1',
      endpoint: 'http://127.0.0.1:9',
      credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
    });
    await expect(nobody.table.describe()).rejects.toMatchObject({
      name: 'OrdersTableError',
      transient: true,
    });
    nobody.close();
  });

  it('times out a request that gets no response', async () => {
    const silent = createServer(() => {}).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const slow = openDynamoDb({
      table: 'ordens',
      region: 'us-east-1',
      endpoint: `http://127.0.0.1:${(silent.address() as AddressInfo).port}`,
      credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
      timeoutMs: 100,
    });
    await expect(slow.table.describe()).rejects.toMatchObject({ name: 'OrdersTableError', transient: true });
    slow.close();
    silent.close();
  });
});

describe('the in-memory table that the crash tests use', () => {
  const table = memoryOrders([], { index: true, pageSize: 9 });
  portSuite(() => ({ table, set: async (item) => table.set(item) }));
});

describe('unchangedCondition', () => {
  it('builds no conditional-delete expression for an order that has no version number and too many attributes to compare', () => {
    const many = Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`a${at}`, { BOOL: true }]));
    const { versao: _version, ...old } = order('x', many);
    expect(unchangedCondition(old)).toBeNull();
    expect(unchangedCondition(order('x', many))?.expression.split(' AND ')).toHaveLength(140);
    expect(Object.values(unchangedCondition(order('x', many))?.names ?? {}).slice(0, 3)).toEqual([
      'versao',
      'data_atualizacao',
      'status_ordem',
    ]);
  });
});

describe('pacing', () => {
  const failing = (failures: Error[]): OrdersTable & { calls: number } => {
    const table = memoryOrders([order('o1')]);
    const counted = {
      ...table,
      calls: 0,
      get: async (ids: readonly string[]) => {
        counted.calls++;
        const failure = failures.shift();
        if (failure) throw failure;
        return table.get(ids);
      },
    };
    return counted;
  };

  it('retries throttled and transient failures, up to the attempt limit', async () => {
    const waits: number[] = [];
    const notices: string[] = [];
    const deps = {
      sleep: async (ms: number) => void waits.push(ms),
      random: () => 1,
      now: () => 0,
      notice: ({ message }: Notice) => void notices.push(message),
    };
    const table = failing([new ThrottledError('slow'), new OrdersTableError('gone', undefined, true)]);
    await withRetries(table, { readUnits: 100, writeUnits: 1 }, deps).get(['o1']);
    expect(table.calls).toBe(3);
    expect(waits).toEqual([100, 200]);
    expect(notices).toEqual(['slow; continuing at 50 capacity units per second']);
    const refused = failing([new OrdersTableError('no such table')]);
    await expect(withRetries(refused, { readUnits: 100, writeUnits: 1 }, deps).get(['o1'])).rejects.toThrow(
      'no such table',
    );
    expect(refused.calls).toBe(1);
    const dead = failing(Array.from({ length: 20 }, () => new ThrottledError('slow')));
    await expect(
      withRetries(dead, { readUnits: 100, writeUnits: 1 }, { ...deps, tries: 4 }).get(['o1']),
    ).rejects.toThrow('slow (4 attempts)');
  });

  it('delays each read until the capacity units consumed by earlier reads fit the rate limit', async () => {
    let at = 0;
    const table = withRetries(
      memoryOrders(Array.from({ length: 50 }, (_, index) => order(`o${index}`))),
      { readUnits: 10, writeUnits: 10 },
      {
        now: () => at,
        sleep: async (ms) => {
          at += ms;
        },
      },
    );
    const ids = Array.from({ length: 50 }, (_, index) => `o${index}`);
    for (let turn = 0; turn < 4; turn++) await table.get(ids);
    expect(at).toBe(15_000);
  });
});
