import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, demo, openDesk, orderOf } from '../../test/services/desk.ts';
import { hasPoppler, pagesOf } from '../../test/services/presented.ts';
import { notified } from '../../test/services/signing.ts';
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
    const given = Object.fromEntries(parameters.map((one) => [one.name, known[one.name]]));

    expect((await ask({ kind: name, parameters: given })).rows).toBeGreaterThan(0);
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
