// @module-tag slow
// @module-tag extended
import { readSheet } from 'read-excel-file/node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, demo, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { hasPoppler, pagesOf } from '../../test/services/builders/presented.ts';
import { notified } from '../../test/services/builders/signing.ts';
import { reportKinds } from './kinds/kinds.ts';
import type { ReportView } from './view.ts';

let desk: Desk;
let as: string;
let signed: string;
const { cpf, company } = demo('joint');
const areaId = 'CRD01';

const ask = async (body: object): Promise<ReportView> => {
  const request = { format: 'ndjson', purpose: 'Conferência', ...body };
  const answer = await desk.call<ReportView>('POST', '/v1/reports?wait=10', { as, body: request });
  expect(answer.body, answer.text).toMatchObject({ status: 'completed' });
  return answer.body;
};

const fileOf = async (body: object): Promise<Buffer> => {
  const { headers } = await desk.call('GET', (await ask(body)).links.download ?? '', { as });
  return Buffer.from(await (await fetch(new URL(headers.get('location') ?? '', desk.url))).arrayBuffer());
};

const rowsOf = async (body: object): Promise<Record<string, unknown>[]> =>
  JSON.parse((await fileOf({ ...body, format: 'json' })).toString()) as Record<string, unknown>[];

const place = async (contractId: string, change = {}): Promise<string> =>
  (await desk.decide(orderOf('joint', { contractId, ...change }))).orderKey;

const sign = (orderKey: string, people: string[]) =>
  desk.call('POST', `/v1/orders/${orderKey}/signatures`, {
    body: { signatures: people.map((key) => ({ document: cpf(key), signedAt: new Date().toISOString() })) },
  });

beforeAll(async () => {
  desk = await openDesk();
  as = await desk.token(areaId, 'reports:read reports:write');

  signed = await place('signed');
  await notified(desk, signed, 'signature_requested', 3);
  await desk.tick();
  await sign(signed, ['ana', 'carla']);
  await sign(await place('open'), ['ana']);
  await place('refused', { signers: [cpf('bruno')] });
});
afterAll(() => desk.close());

describe("reports of the desk's orders", () => {
  it.each(reportKinds)('$name has rows for a signed order', async ({ name, parameters }) => {
    const known = {
      areaId,
      contractId: 'signed',
      clientId: company.cnpj,
      requesterId: company.cnpj,
      participantId: cpf('ana'),
      orderId: signed,
    };
    const given = Object.fromEntries(
      Object.entries(known).filter(([key]) => parameters.some((one) => one.name === key)),
    );

    expect((await ask({ kind: name, parameters: given })).rows).toBeGreaterThan(0);
  });

  it("applies the list's amount filters to its export", async () => {
    const rows = (parameters: object) => rowsOf({ kind: 'orders-overview', parameters });

    expect(await rows({ minAmountCents: '12500000', maxAmountCents: '12500000' })).toHaveLength(3);
    expect(await rows({ minAmountCents: '12500001' })).toEqual([]);
  });

  it("lists an order's three notifications, and a signer's own events", async () => {
    const sent = await rowsOf({ kind: 'order-notifications', parameters: { orderId: signed } });
    const parameters = { orderId: signed, participantId: cpf('ana') };

    expect(sent).toMatchObject(Array(3).fill({ notificacao: { modelo: 'signature_requested' } }));
    expect(JSON.stringify(sent)).not.toContain(cpf('ana'));
    expect(await rowsOf({ kind: 'participant-events', parameters })).toMatchObject([
      { evento: { tipo_evento: 'notified' } },
      { evento: { tipo_evento: 'signed', detalhe: { conta: true } } },
    ]);
  });

  it.each([
    ['concluida', ['signed']],
    ['em_assinatura', ['open']],
    ['recusada', ['refused']],
    ['concluido', ['signed', 'open']],
    ['assinada', ['signed']],
    ['awaiting_signatures', ['open']],
  ])('the status filter %s finds the orders %j', async (status, contracts) => {
    const rows = await rowsOf({ kind: 'area-orders', parameters: { areaId }, status });

    expect(rows.map((row) => row.contrato_id)).toEqual(contracts);
  });

  it("trends count them under the archive's statuses", async () => {
    const rows = await rowsOf({ kind: 'order-trends' });

    expect(rows.map((row) => row.status_ordem).sort()).toEqual(['concluida', 'em_assinatura', 'recusada']);
  });

  it('trends count them by their decision with statuses=decision', async () => {
    const rows = await rowsOf({ kind: 'order-trends', parameters: { statuses: 'decision' } });

    expect(rows.map((row) => `${row.status_ordem} ${row.ordens}`).sort()).toEqual(['concluido 2', 'falha 1']);
  });

  it.skipIf(!hasPoppler).each([
    ['order-rules', 'A regra pede'],
    ['order-events', 'As assinaturas completam o quórum'],
    ['order-notifications', 'Pedido de assinatura enviado a'],
    ['order-metadata', 'valor centavos: 12500000'],
  ])('a PDF of %s has sentences, not JSON', async (kind, sentence) => {
    const [page = ''] = pagesOf(await fileOf({ kind, parameters: { orderId: signed }, format: 'pdf' }));

    expect(page.replace(/\s+/g, ' ')).toContain(sentence);
    expect(page).not.toMatch(/[{}"]/);
  });
});

describe('the parameter details', () => {
  const empresa = 'Aurora Alimentos S.A.';

  it.each([
    ['area-orders', { areaId }, { valor_centavos: 12_500_000, empresa }],
    ['participant-orders', { participantId: cpf('ana') }, { valor_centavos: 12_500_000, empresa }],
    ['client-orders', { clientId: company.cnpj }, { empresa, papel_cliente: 'Tomador' }],
  ])('appends columns to %s, and changes no other', async (kind, parameters, added) => {
    const [plain = {}] = await rowsOf({ kind, parameters });
    const [detailed = {}] = await rowsOf({ kind, parameters: { ...parameters, details: 'true' } });

    expect(Object.entries(detailed)).toEqual([...Object.entries(plain), ...Object.entries(added)]);
  });

  it("names an order's participants, whose CPFs stay masked", async () => {
    const rows = await rowsOf({ kind: 'order-participants', parameters: { orderId: signed, details: true } });

    expect(rows.map(({ nome }) => nome).sort()).toEqual([
      'Ana Beatriz Moraes',
      'Bruno Teixeira',
      'Carla Nogueira',
    ]);
    expect(JSON.stringify(rows)).not.toContain(cpf('ana'));
  });

  it('can be scheduled', async () => {
    const parameters = { areaId, details: 'true' };
    const report = { kind: 'area-orders', parameters, format: 'csv', purpose: 'Conferência' };
    const body = { every: 'month', until: new Date(Date.now() + 90 * 86_400_000).toISOString(), report };

    expect((await desk.call('POST', '/v1/reports/schedules', { as, body })).status).toBe(201);
  });

  it.skipIf(!hasPoppler)('gives a PDF that opens with its subject, period and total amount', async () => {
    const request = {
      kind: 'area-orders',
      parameters: { areaId, details: true },
      from: '2020-01-01',
      to: '2100-01-01',
    };
    const [page] = pagesOf(await fileOf({ ...request, format: 'pdf' }));

    expect(page).toMatch(
      /^Ordens da área Área: Crédito a Empresas Período: 01\/01\/2020 a 31\/12\/2099 Total: 3 ordens R\$ 375\.000,00 /,
    );
  });
});

describe('orders-overview', () => {
  const kind = 'orders-overview';

  it('is a spreadsheet of the list, newest first, with Portuguese titles and amounts in reais', async () => {
    const [titles, refused, open, done] = await readSheet(await fileOf({ kind, format: 'xlsx' }));

    expect(titles?.slice(0, 9)).toEqual([
      'Empresa',
      'CNPJ ou CPF',
      'Contrato',
      'Ato',
      'Valor (R$)',
      'Situação',
      'Assinaturas',
      'Falta assinar',
      'Motivo',
    ]);
    expect(open?.slice(0, 8)).toEqual([
      'Aurora Alimentos S.A.',
      expect.stringMatching(/^..\....\....\/....-\d\d$/),
      'open',
      'Contratar operação de crédito',
      125_000,
      'Com quórum, aguarda assinaturas',
      '1 de 2',
      'Bruno Teixeira ou Carla Nogueira',
    ]);
    expect(refused?.slice(5, 9)).toEqual(['Sem quórum', null, null, 'Os signatários indicados não bastam']);
    expect(done?.slice(5, 8)).toEqual(['Assinada', '2 de 2', null]);

    const signedOn = titles?.indexOf('Assinada em') ?? -1;
    expect([open?.[signedOn], done?.[signedOn]]).toEqual([null, expect.any(Date)]);

    const { rows: areas } = await desk.db.query(`SELECT nome_area FROM areas WHERE area_id = 'CRD01'`);
    expect(done?.[titles?.indexOf('Área') ?? -1]).toBe(areas[0].nome_area);
  });

  it('has a Portuguese file name', async () => {
    expect((await ask({ kind, format: 'xlsx' })).fileName).toMatch(/^lista-de-ordens-.*\.xlsx$/);
  });

  it('has a decimal comma in a CSV for Excel in Brazil', async () => {
    const file = await fileOf({ kind, format: 'csv', options: { separator: ';' } });

    expect(file.toString()).toMatch(/^Empresa;CNPJ ou CPF;.*\r\n.*;125000,00;Sem quórum;/);
  });

  it.each([
    { signingState: 'awaiting_signatures' },
    { verdict: 'no_quorum' },
    { q: 'sign' },
    { q: 'nobody' },
    { state: 'signed' },
  ])('has the orders that the list has for %j', async (parameters) => {
    const query = new URLSearchParams(Object.entries(parameters));
    const { body } = await desk.call<{ items: { orderKey: string }[] }>('GET', `/v1/orders?${query}`);

    expect((await rowsOf({ kind, parameters })).map((row) => row.ordem_id)).toEqual(
      body.items.map(({ orderKey }) => orderKey),
    );
  });

  it("shows nothing of another area's orders", async () => {
    const other = await desk.token('CRD02', 'reports:read reports:write');
    const body = { kind, parameters: { source: 'desk' }, format: 'csv', purpose: 'Conferência' };

    expect((await desk.call('POST', '/v1/reports?wait=10', { as: other, body })).body).toMatchObject({
      rows: 0,
    });
  });
});

it('reuses a report only while its data is unchanged', async () => {
  const request = { kind: 'area-orders', parameters: { areaId }, format: 'csv' };
  const first = await ask(request);
  expect(await ask(request)).toMatchObject({ reusedFrom: first.reportId });

  const orderKey = await place('later');
  expect(await ask(request)).toMatchObject({ reusedFrom: null, rows: (first.rows ?? 0) + 1 });

  await sign(orderKey, ['ana', 'carla']);
  expect(await ask(request)).toMatchObject({ reusedFrom: null });
});
