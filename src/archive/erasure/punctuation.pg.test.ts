// @module-tag slow
import { beforeEach, expect, it } from 'vitest';
import { eachTestArchive } from '../../../test/archive/each-test-archive.ts';
import type { MemoryOrders } from '../../../test/archive/memory-orders.ts';
import { endRetention, order, type TestArchive } from '../../../test/archive/test-archive.ts';
import type { TestDatabase } from '../../../test/services/servers/postgres.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import type { Item } from '../items/item.ts';
import { type EraseRequest, erase } from './erase.ts';
import { type AreaChange, changeArea } from './retention.ts';

let database: TestDatabase;
let table: MemoryOrders;
let archive: TestArchive;
eachTestArchive((made) => {
  ({ database, table, archive } = made);
});
beforeEach(() => endRetention(database.pool, 'CRD01'));

const cpf = '16197306930';
const spellings = [cpf, '161.973.069-30', '161973069-30'];

const signedBy = (id: string, nome = 'João Araújo'): Item => ({
  participantes: {
    L: [
      { M: { cliente_participante_id: { S: id }, nome: { S: nome }, papel: { S: 'avalista' } } },
      { M: { cliente_participante_id: { S: '529.982.247-25' }, nome: { S: 'Márcia Gonçalves' } } },
    ],
  },
});

const eraseClient = (clientId: string, more: Partial<EraseRequest> = {}) =>
  erase(
    { ...archive.deps, pool: database.pool, lake: archive.lake, table: 'ordens', liveOrders: async () => [] },
    { subject: { clientId }, mode: 'erase', reference: 'LGPD-2', by: 'ana', ...more },
  );

const setArea = (change: AreaChange): Promise<void> =>
  transaction(database.pool, (tx) => changeArea(tx, 'CRD01', change, { by: 'ana', now: new Date() }));

const archivedText = async (): Promise<string> =>
  (await archive.rows()).map((row) => `${row.metadados_participante} ${row.metadados_ordem}`).join('\n');

it.each(spellings)(
  'erasing %s removes the whole entry, however the table punctuates the CPF',
  async (given) => {
    for (const [at, stored] of spellings.entries()) {
      table.set(order(`assinou${at}`, signedBy(stored)));
      table.set(order(`pediu${at}`, { cliente_requisitante_id: { S: stored } }));
    }
    await archive.run();

    expect(await eraseClient(given)).toMatchObject({ erased: 3, anonymised: 3, mentions: [] });

    const ids = (await archive.rows()).map((row) => row.cliente_participante_id);
    expect(ids).toEqual(spellings.map(() => ['anonimizado', '52998224725']));
    expect(await archivedText()).not.toContain('João');
    expect(await archivedText()).toContain('Márcia');
  },
);

it.each<AreaChange>([{ hold: { reason: 'Processo 123' } }, { retentionMonths: 1_200 }])(
  'an order with a punctuated CPF must be kept under %j',
  async (rule) => {
    table.set(order('o1', signedBy('161.973.069-30')));
    await archive.run();
    await setArea(rule);

    expect(await eraseClient(cpf)).toMatchObject({ erasureId: null, retained: [{ orderId: 'o1' }] });
    expect(await archivedText()).toContain('João');
  },
);

it("a mention that is a participant's id takes their whole entry with it", async () => {
  table.set(order('o1', signedBy('161.973.069-30')));
  await archive.run();

  await eraseClient('cli_joao', { known: [{ kind: 'cpf', value: cpf }] });

  expect(await archivedText()).not.toContain('João');
  expect(await archivedText()).toContain('Márcia');
});

it('an erasure completes the entries in which an earlier one replaced only the id, unless they are held', async () => {
  table.set(order('meia', signedBy('anonimizado')));
  table.set(order('da-origem', signedBy('anonimizado', 'Nome da origem')));
  await archive.run();
  const where = 'participantes.0.cliente_participante_id';
  await database.pool.query(
    `INSERT INTO archive_erasures (erasure_id, reference, mode, requested_by, begun_at, orders, files, mentions)
     VALUES ('era_1', 'LGPD-1', 'erase', 'ana', now(), 0, 1, $1)`,
    [JSON.stringify([{ orderId: 'meia', areaId: 'CRD01', where, kind: 'cpf', outcome: 'replaced' }])],
  );

  await setArea({ hold: { reason: 'Processo 123' } });
  expect(await eraseClient(cpf)).toMatchObject({ completed: 0 });
  await setArea({ hold: null });
  expect(await eraseClient(cpf)).toMatchObject({ completed: 1 });
  expect(await eraseClient(cpf)).toMatchObject({ completed: 0, files: 0 });

  expect(await archivedText()).not.toContain('João');
  expect(await archivedText()).toContain('Nome da origem');
});

it('an erasure removes the name that an earlier one left in the event of an anonymised participant', async () => {
  const signer = { M: { name: { S: 'João Araújo' }, email: { S: 'anonimizado' } } };
  table.set(order('antiga', { ...signedBy('anonimizado', ''), logs_eventos: { L: [signer] } }));
  await archive.run();
  await database.pool.query(
    `UPDATE archive_receipts SET outcome = 'erased', ordem_id = NULL, version_hash = NULL, salt = NULL`,
  );

  expect(await eraseClient(cpf)).toMatchObject({ completed: 1 });
  expect(await archivedText()).not.toContain('João');
});
