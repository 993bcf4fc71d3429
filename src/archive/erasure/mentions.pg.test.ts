import { beforeEach, describe, expect, it } from 'vitest';
import { eachTestArchive } from '../../../test/archive/each-test-archive.ts';
import type { MemoryOrders } from '../../../test/archive/memory-orders.ts';
import { endRetention, order, type TestArchive } from '../../../test/archive/test-archive.ts';
import type { TestDatabase } from '../../../test/services/servers/postgres.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import { makeReceipt } from '../issue-receipt.ts';
import { itemHash } from '../items/item.ts';
import { itemOf } from '../items/row-codec.ts';
import { verifyReceipt } from '../receipts/receipt.ts';
import { type EraseRequest, erase } from './erase.ts';
import { parseIdentifier } from './pii-scan.ts';
import { changeArea } from './retention.ts';

let database: TestDatabase;
let table: MemoryOrders;
let archive: TestArchive;
eachTestArchive((made) => {
  ({ database, table, archive } = made);
});
beforeEach(() => endRetention(database.pool, 'CRD01'));

const request = (more: Partial<EraseRequest> = {}): EraseRequest => ({
  subject: { clientId: 'maria' },
  mode: 'erase',
  reference: 'LGPD-1',
  by: 'ana',
  ...more,
});
const deps = () => ({
  pool: database.pool,
  lake: archive.lake,
  journal: archive.deps.journal,
  stagingFolder: archive.deps.stagingFolder,
  clock: archive.deps.clock,
  table: 'ordens',
  liveOrders: async () => [],
});

/**
 * Archives five orders: one in which Maria participates with her CPF, three that only mention that CPF, and
 * one that does not.
 */
const archiveMentions = async (): Promise<void> => {
  table.set(
    order('dela', {
      participantes: {
        L: [
          {
            M: {
              cliente_participante_id: { S: 'maria' },
              metadados: { M: { cpf: { S: '123.456.789-09' } } },
            },
          },
        ],
      },
    }),
  );
  table.set(order('cita', { metadados: { M: { nota: { S: 'pedido do CPF 12345678909' } } } }));
  table.set(order('numero', { valor: { N: '12345678909' } }));
  table.set(order('retida', { area_id: { S: 'CAMB1' }, observacao: { S: 'ver 123.456.789-09' } }));
  table.set(order('outra', { metadados: { M: { nota: { S: 'CPF 52998224725' } } } }));
  await archive.run();
};

describe('an erasure', () => {
  it("an erasure reports the person's CPF in other people's orders and replaces it, except in numeric attributes or under a retention period", async () => {
    await archiveMentions();
    await transaction(database.pool, (tx) =>
      changeArea(tx, 'CAMB1', { retentionMonths: 240 }, { by: 'ana', now: new Date() }),
    );
    const expectedMentions = (outcome: string) => [
      { orderId: 'cita', areaId: 'CRD01', where: 'metadados.nota', kind: 'cpf', outcome },
      {
        orderId: 'numero',
        areaId: 'CRD01',
        where: 'valor',
        kind: 'cpf',
        outcome: outcome === 'found' ? outcome : 'kept',
      },
      {
        orderId: 'retida',
        areaId: 'CAMB1',
        where: 'observacao',
        kind: 'cpf',
        outcome: outcome === 'found' ? outcome : 'kept',
      },
    ];
    const byOrder = (list: readonly { orderId: string }[]) =>
      [...list].sort((one, other) => (one.orderId < other.orderId ? -1 : 1));
    const dry = await erase(deps(), request({ dryRun: true }));
    expect(byOrder(dry.mentions)).toEqual(expectedMentions('found'));
    // A person who is not listed as a participant of any order is found by the identifiers given in the
    // erasure request.
    const known = [parseIdentifier('529.982.247-25')].flatMap((one) => one ?? []);
    const given = await erase(deps(), request({ subject: { clientId: 'joana' }, known, dryRun: true }));
    expect(given).toMatchObject({ found: [], mentions: [{ orderId: 'outra', where: 'metadados.nota' }] });
    const kept = await makeReceipt({ db: database.pool, lake: archive.lake }, { orderId: 'outra' });
    const done = await erase(deps(), request());
    expect(byOrder(done.mentions)).toEqual(expectedMentions('replaced'));
    const rows = await archive.rows();
    expect(rows.every((row) => itemHash(itemOf(row)) === row.hash_versao)).toBe(true);
    expect(rows.find((row) => row.ordem_id === 'cita')?.metadados_ordem).toContain(
      'pedido do CPF anonimizado',
    );
    expect(rows.find((row) => row.ordem_id === 'outra')?.metadados_ordem).toContain('52998224725');
    expect(rows.find((row) => row.ordem_id === 'retida')?.metadados_ordem).toContain('123.456.789-09');
    expect(await verifyReceipt(kept, { jwks: publicJwks(archive.deps.keys) })).toMatchObject({ valid: true });
    await expect(makeReceipt({ db: database.pool, lake: archive.lake }, { orderId: 'cita' })).rejects.toThrow(
      /is archived, but an erasure/,
    );
    const { rows: register } = await database.pool.query('SELECT mentions FROM archive_erasures');
    expect(byOrder(register[0]?.mentions)).toEqual(expectedMentions('replaced'));
    expect(JSON.stringify(register)).not.toMatch(/456.?789/);
  });
});
