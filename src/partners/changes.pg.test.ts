import { Registry } from 'prom-client';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { lastChange, recordChanges } from './changes.ts';
import type { PartnerResult } from './contract.ts';
import { partnerMetrics } from './partner-metrics.ts';
import { openResponseCache, type ResponseCache } from './response-cache.ts';
import { PartnerUnavailable } from './unavailable.ts';

let database: TestDatabase;
let cache: ResponseCache;

beforeAll(async () => {
  database = await testDatabase();
  const log = { warn: () => {} };
  cache = openResponseCache({
    redisUrl: undefined,
    metrics: partnerMetrics(new Registry()),
    log: log as never,
  });
});

afterAll(async () => {
  await cache.close();
  await database.drop();
});

const note = (stream: string, keys: readonly (string | null)[], at: string): Promise<void> =>
  transaction(database.pool, (tx) => recordChanges(tx, stream, keys, new Date(at)));

it('records the latest change per CPF or CNPJ for event streams named after a partner, and ignores other streams', async () => {
  await note('powers', ['12.345.678/0001-95', 'other'], '2026-11-22T12:00:00Z');
  await note('powers', ['12345678000195'], '2026-11-22T13:00:00Z');
  await note('cards', ['third'], '2026-11-22T13:00:00Z');
  const last = (documents: readonly string[]) => lastChange(database.pool, 'powers', documents);
  expect(await last(['12345678000195', 'other'])).toEqual(new Date('2026-11-22T13:00:00Z'));
  expect(await last(['other'])).toEqual(new Date('2026-11-22T12:00:00Z'));
  expect(await last(['third'])).toBeNull();
  await note('powers', [null], '2026-11-22T14:00:00Z');
  expect(await last(['third'])).toEqual(new Date('2026-11-22T14:00:00Z'));
});

it.each([
  ['"12ABC34501DE35"', '12ABC34501DE35', false],
  ['{"cnpj":"12.ABC.345/01DE-35"}', '12ABC34501DE35', false],
  ['191', '00000000000191', false],
  ['a\0b', 'anyone', true],
  ['0x00ff', 'anyone', true],
  ['x'.repeat(10_000), 'anyone', true],
])(
  "a partner's change event applies to the CPF or CNPJ in its key, or to everyone if the key is unreadable (case %#)",
  async (key, document, isEveryone) => {
    await database.pool.query("DELETE FROM mudancas_parceiros WHERE parceiro = 'registry'");
    await note('registry', [key], '2026-11-22T12:00:00Z');
    expect(await lastChange(database.pool, 'registry', [document])).not.toBeNull();
    expect((await lastChange(database.pool, 'registry', ['other'])) !== null).toBe(isEveryone);
  },
);

it('refetches a response that an event invalidated, and serves the stale one if the partner fails', async () => {
  const answerAt = (receivedAt: string): PartnerResult<string> => ({
    value: receivedAt,
    partner: 'people',
    raw: '',
    sha256: '',
    receivedAt,
    fromCache: false,
  });
  const get = async (load: () => Promise<PartnerResult<string>>): Promise<string> => {
    const changedAt = () => lastChange(database.pool, 'people', ['ana']);
    const rule = { ttlMs: 60_000, graceMs: 60_000 };
    return (await cache.get(rule, 'people:ana', { requestId: 'r' }, load, changedAt)).receivedAt;
  };
  const never = () => expect.unreachable('the cache has it');
  expect(await get(async () => answerAt('2026-11-22T12:00:00Z'))).toBe('2026-11-22T12:00:00Z');
  expect(await get(never)).toBe('2026-11-22T12:00:00Z');
  await note('people', ['bia'], '2026-11-22T12:30:00Z');
  expect(await get(never)).toBe('2026-11-22T12:00:00Z');
  await note('people', ['ana'], '2026-11-22T12:30:00Z');
  const down = () => Promise.reject(new PartnerUnavailable('people', 'connection', 'down'));
  expect(await get(down)).toBe('2026-11-22T12:00:00Z');
  expect(await get(async () => answerAt('2026-11-22T12:31:00Z'))).toBe('2026-11-22T12:31:00Z');
  expect(await get(never)).toBe('2026-11-22T12:31:00Z');
});
