// @module-tag slow
// A table that stores documents as numbers, and what a corrected mapping does to its archived orders.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readSheet } from 'read-excel-file/node';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  type JavaOrders,
  type JsonMap,
  javaMapping,
  openJavaOrders,
} from '../../test/archive/java-orders.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { hasPoppler, pagesOf } from '../../test/services/builders/presented.ts';
import { register as privacyCommands } from '../privacy/cli.ts';
import { archivedOrder } from './journal/versions.ts';

let site: JavaOrders;

beforeEach(async () => {
  site = await openJavaOrders();
});
afterEach(() => site.close());

const [alfa, beta] = ['01234567000195', '22334455000186'];
const ana = '01234567113';
/** The number 123456797 is both of these. */
const [twinCpf, twinCnpj] = ['00123456797', '00000123456797'];

const order = (id: string, more: JsonMap = {}): JsonMap => ({
  id,
  area: 'GIRO',
  origin: 'CAMBIO',
  contract: `CT-${id}`,
  status: 'SIGNED',
  createdAt: '2024-03-10T12:00:00Z',
  updatedAt: '2024-04-12T12:00:00Z',
  amount: 1_500.5,
  customer: { document: Number(alfa), name: 'Alfa Têxtil Ltda' },
  signers: [
    { document: Number(ana), name: 'Ana Lima', role: 'REPRESENTANTE', signedAt: '2024-03-12T01:30:00Z' },
  ],
  ...more,
});

const archive = async (...orders: JsonMap[]) => {
  await site.put(...orders);
  return site.archive('run');
};

const idsIn = (rows: Record<string, unknown>[]): unknown[] => rows.map((row) => row.ordem_id).sort();
const ofCustomer = (clientId: string) => ['client-orders', { clientId }, { clients: [clientId] }] as const;

describe('documents as numbers', () => {
  it('are found, and masked in every column, even if mistyped or without a name', async () => {
    const signers = [{ document: Number(ana), signedAt: '2024-03-12' }, { document: 1234567114 }];
    const { stderr } = await archive(
      order('1', { signers, events: [{ by: Number(ana) }] }),
      order('2', { customer: { document: Number(ana) } }),
    );
    expect(stderr).not.toMatch(/warning|no rows/);

    expect(idsIn(await site.report(...ofCustomer(alfa)))).toEqual(['1']);
    expect(idsIn(await site.report(...ofCustomer(ana)))).toEqual(['1', '2']);

    const masked = [
      await site.report('client-overview', { clientId: ana }),
      await site.report('orders-overview', {}),
      await site.report('order-metadata', { orderId: '2' }),
      await site.report('order-events', { orderId: '1' }),
      await site.report('participant-metadata', { participantId: ana }),
      (await site.archive('show', '1')).stdout,
    ];
    for (const shown of masked.map((rows) => JSON.stringify(rows))) {
      expect(shown).toContain('***.345.671-**');
      expect(shown).not.toMatch(/123456711[34]/);
    }
  });

  it('that fit both kinds are found by staff, and only counted for a customer', async () => {
    await archive(
      order('1', { signers: [{ document: Number(twinCpf) }] }),
      order('2', { signers: [{ document: twinCpf }] }),
    );

    expect(await site.report('participant-orders', { participantId: twinCnpj })).toMatchObject([
      { ordem_id: '1', cliente_participante_id: ['***.234.567-**'] },
    ]);
    expect(idsIn(await site.report('participant-orders', { participantId: twinCpf }))).toEqual(['1', '2']);
    expect(await site.produce(...ofCustomer(twinCpf))).toMatchObject({
      rows: 1,
      coverage: { skipped: { count: 1 } },
    });
    expect((await site.produce(...ofCustomer(twinCnpj))).coverage.skipped).toEqual({ count: 1 });
  });

  it('are erased, and those that fit both kinds are to do until the order says whose they are', async () => {
    const erase = async (client: string) =>
      (await site.archive('erase', '--client', client, '--reference', 'LGPD-1')).stdout;
    const stored = async () => JSON.stringify(await site.sql('FROM ordens.ordens_arquivadas'));
    const twin = (document: string | number) => order('2', { signers: [{ document, name: 'Rui Prado' }] });
    await archive(
      order('1', { events: [{ by: Number(ana), text: `por ${Number(ana)}` }] }),
      twin(Number(twinCpf)),
    );
    await site.archive('area', 'GIRO', '--retention-months', '1');

    await erase(ana);
    expect(await stored()).not.toMatch(/1234567113|Ana Lima/);

    expect(await erase(twinCpf)).toContain('to do: the id in 2 has no leading zeros');
    expect(
      await runCommand(privacyCommands, ['erase', twinCpf, '--reference', 'LGPD-2'], site),
    ).toMatchObject({
      stdout: expect.stringMatching(/^to do:\n {2}archive: the id in 2 has no leading zeros/m),
      exitCode: 1,
    });
    expect(await stored()).toContain(`${twinCpf}?`);

    await archive(twin(twinCpf));
    expect(await erase(twinCnpj)).toMatch(/^0 orders found(?!.*to do)/s);
    expect(await erase(twinCpf)).not.toContain('to do');
    expect(await stored()).not.toMatch(/123456797|Rui Prado/);
  });

  it("are not mistaken for customer codes, even one that has a CPF's check digits", async () => {
    const withCode = (code: number) => order(String(code), { customer: { document: code } });
    const codes = [1234567113, 1234567114, 1234567115, 1234567116, 4711];
    const archivedCodes = async () =>
      (await site.report('area-orders', { areaId: 'GIRO' })).map((row) => row.cliente_requisitante_id).sort();

    // The first order alone looks like a CPF.
    await archive(withCode(1234567113));
    await archive(...codes.slice(1).map(withCode));

    expect(await archivedCodes()).toEqual(codes.map(String));
    expect(await site.report('requester-orders', { requesterId: ana })).toEqual([]);
    expect(await site.report('participant-orders', { participantId: ana })).toHaveLength(codes.length);
  });
});

describe('a corrected mapping', () => {
  const areasOf = async () => ({
    giro: idsIn(await site.report('orders-overview', {}, { areas: ['GIRO'] })),
    cambio: idsIn(await site.report('orders-overview', {}, { areas: ['CAMBIO'] })),
  });

  it('moves orders to their area and month, where receipts, restores and pending deletions find them', async () => {
    await site.map({}, { area_id: 'origin', data_criacao: 'updatedAt' });
    await archive(order('1'), order('2', { area: 'CAMBIO' }));
    await site.archive('receipt', '1', '--out', join(site.home, 'before.json'));
    expect(await areasOf()).toEqual({ giro: [], cambio: ['1', '2'] });

    await site.map();
    expect((await site.archive('run')).stderr).toContain('2 archived orders moved to another area or month');

    expect(await areasOf()).toEqual({ giro: ['1'], cambio: ['2'] });
    expect(await site.report('orders-overview', {}, { from: '2024-04-01T03:00:00Z' })).toEqual([]);
    expect(await archivedOrder(site.pool, '1')).toMatchObject({ areaId: 'GIRO' });

    await site.archive('receipt', '1', '--out', join(site.home, 'after.json'));
    for (const file of ['before.json', 'after.json']) {
      expect((await site.archive('verify', join(site.home, file))).stdout).toMatch(/^valid/);
    }

    await site.archive('restore', '--area', 'GIRO', '--month', '2024-03', '--keep-days', '0.000000001');
    expect(await site.items()).toEqual({ 1: order('1') });
    await site.archive('run');
    expect(await site.items()).toEqual({});
    expect(await areasOf()).toEqual({ giro: ['1'], cambio: ['2'] });
  });

  it('moves an order that an erasure changed', async () => {
    await site.map({}, { area_id: 'origin' });
    await archive(order('1'));
    await site.archive('area', 'CAMBIO', '--retention-months', '1');
    await site.archive('erase', '--client', ana, '--reference', 'LGPD-1');

    await site.map();
    await site.archive('run');

    expect(await areasOf()).toEqual({ giro: ['1'], cambio: [] });
    expect((await site.archive('show', '1')).stdout).toContain('anonimizado');
  });

  it('takes an open order out of the archive once it is restored', async () => {
    const open = order('1', { status: 'PENDING' });
    await site.map({ statuses: { ...javaMapping.statuses, PENDING: 'concluida' } });
    await archive(open, order('2'));

    await site.map();
    expect((await site.archive('run')).stderr).toContain('`lastro archive restore --order 1`, and run again');
    await site.archive('restore', '--order', '1');
    await site.archive('run');

    expect(await site.items()).toEqual({ 1: open });
    expect(await areasOf()).toEqual({ giro: ['2'], cambio: [] });
  });
});

it('no replayed or partial write undoes an erasure', async () => {
  await archive(order('1'), order('2'));
  await site.archive('area', 'GIRO', '--retention-months', '1');
  await site.archive('erase', '--client', ana, '--reference', 'LGPD-1');

  await site.put(order('1', { createdAt: new Date().toISOString() }), {
    id: '2',
    status: 'CANCELLED',
    updatedAt: '2024-05-01T00:00:00Z',
    note: 'a pedido de Ana Lima',
  });
  expect((await site.archive('run')).stdout).toContain('2 erased from the archive');

  const shown = await site.report('order-metadata', { areaId: 'GIRO' }, { unmasked: true, withLive: true });
  expect(idsIn(shown)).toEqual(['1', '2']);
  expect(JSON.stringify(await site.sql('FROM ordens.ordens_arquivadas'))).not.toMatch(/1234567113|Ana Lima/);
  expect(await site.report('participant-orders', { participantId: ana }, { withLive: true })).toEqual([]);
});

describe('files for people', () => {
  const guaranteed = order('2', {
    amount: 70_000,
    customer: { document: Number(beta), name: 'Beta Grãos S.A.' },
    signers: [
      { document: Number(alfa), name: 'Alfa Têxtil Ltda', role: 'AVALISTA', signedAt: '2024-03-15' },
      { document: Number(ana), name: 'Ana Lima', role: 'REPRESENTANTE', signedAt: 1710432000000 },
    ],
  });

  beforeEach(() => archive(order('1', { events: [{ tipoEvento: 'CRIADA' }] }), guaranteed));

  it("say when an order's last signer signed", async () => {
    const rows = await site.report('orders-overview', {});
    expect(rows.map((row) => row.dia_assinatura).sort()).toEqual(['11/03/2024', '15/03/2024']);
  });

  it("an area's Excel file has Portuguese titles and states, reais and names", async () => {
    const sheetOf = async (kind: string, parameters: object) => {
      const [titles = [], first = []] = await readSheet(
        (await site.produce(kind, parameters, { format: 'xlsx' })).path,
      );
      return Object.fromEntries(titles.map((title, at) => [title, first[at]]));
    };

    const row = await sheetOf('area-orders', { areaId: 'GIRO' });
    expect(Object.keys(row).filter((title) => /_|^[a-z]/.test(title))).toEqual([]);
    expect(row).toMatchObject({
      Empresa: 'Alfa Têxtil Ltda',
      'CNPJ ou CPF': '01.234.567/0001-95',
      Participantes: 'Ana Lima',
      Situação: 'Concluída',
      'Valor (R$)': 1_500.5,
    });
    expect(await sheetOf('order-events', { orderId: '1' })).toMatchObject({ Evento: 'Tipo evento: CRIADA' });
  });

  it.each(['client-overview', 'client-orders'])(
    '%s totals what a customer borrows apart from what they guarantee',
    async (kind) => {
      const fileOf = async (format: 'xlsx' | 'pdf') =>
        (await site.produce(kind, { clientId: alfa }, { format, clients: [alfa] })).path;

      const workbook = await fileOf('xlsx');
      expect(await readSheet(workbook)).toContainEqual(
        expect.arrayContaining(['CT-2', 'Garantidor', 'Beta Grãos S.A.']),
      );
      expect((await readSheet(workbook, 2)).filter((row) => row.includes('Todas'))).toEqual([
        ['Tomador', 'Todas', 1, 1_500.5],
        ['Garantidor', 'Todas', 1, 70_000],
      ]);

      if (hasPoppler) {
        const text = pagesOf(await readFile(await fileOf('pdf'))).join(' ');
        expect(text).toMatch(/Total como tomador.*R\$ 1\.500,50.*Total como garantidor.*R\$ 70\.000,00/s);
        expect(text).not.toContain('71.500');
      }
    },
  );
});
