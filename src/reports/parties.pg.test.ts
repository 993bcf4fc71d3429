// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type MailSink, startMailSink } from '../../sandbox/mail.ts';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  representative,
} from '../../test/services/builders/changing-desk.ts';
import { hasPoppler, pagesOf } from '../../test/services/builders/presented.ts';
import type { ReportView } from './view.ts';

let sink: MailSink;
let desk: ChangingDesk;
beforeAll(async () => {
  sink = await startMailSink('127.0.0.1');
  desk = await openChangingDesk({ SMTP_URL: sink.url });
});
afterAll(async () => {
  await desk.close();
  await sink.close();
});

const fileOf = async (kind: string, parameters: object, format: string): Promise<Buffer> => {
  const as = await desk.own('reports:read reports:write');
  const body = { kind, parameters, format, purpose: 'Conferência' };
  const report = await desk.call<ReportView>('POST', '/v1/reports?wait=10', { as, body });

  const { headers } = await desk.call('GET', report.body.links.download ?? '', { as });
  const file = await fetch(new URL(headers.get('location') ?? '', desk.url));
  return Buffer.from(await file.arrayBuffer());
};

const rowsOf = async (kind: string, parameters: object): Promise<Record<string, unknown>[]> =>
  JSON.parse(String(await fileOf(kind, parameters, 'json')));

const staying = [representative('A', 'diretor'), representative('B', 'diretor')];

it.each([
  ['removed', 'C', () => []],
  ['revoked', 'D', () => [representative('D', 'diretor', { revokedAt: new Date().toISOString() })]],
])("a signer who is %s during an order stays in the area's reports of it", async (_, name, entries) => {
  const people = [...staying, representative(name, 'diretor')];
  const company = await desk.company(people, [{ power: '*', allow: [{ diretor: 2 }] }]);
  const order = await desk.orderFor(company.cnpj);
  const { orderKey: orderId } = order;
  await desk.until(orderId, ({ notifications }) => notifications.length === 3, { as: await desk.own() });

  await desk.tick();
  await desk.store({ ...company, people: [...staying, ...entries()] });
  const { notifications } = await desk.sign(order, name);
  expect(notifications.map((sent) => sent.name)).toContain(name);

  const participantId = cpfOfLetter(name);
  expect(await rowsOf('order-notifications', { orderId })).toContainEqual(
    expect.objectContaining({ notificacao: expect.objectContaining({ nome: name }) }),
  );
  expect((await rowsOf('order-participants', { orderId, details: true })).at(-1)).toMatchObject({
    nome: name,
    papel: 'ex-representante',
  });
  expect(await rowsOf('participant-orders', { participantId })).toMatchObject([{ ordem_id: orderId }]);
  expect(
    (await rowsOf('participant-events', { orderId, participantId })).map(({ evento }) => evento),
  ).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ tipo_evento: 'notified' }),
      expect.objectContaining({ tipo_evento: 'signed', detalhe: expect.objectContaining({ conta: false }) }),
    ]),
  );

  // As a client, the person no longer sees the company's order.
  expect(await rowsOf('client-orders', { clientId: participantId })).toEqual([]);
});

describe('the reason of an order whose guarantor has no quorum', () => {
  const reason = 'Nenhuma combinação completa o quórum';
  let guarantorName: string;

  beforeAll(async () => {
    const { cnpj } = await desk.company(staying, [{ power: '*', allow: [{ diretor: 1 }] }]);
    const guarantor = await desk.company(staying, [{ power: '*', allow: [{ diretor: 3 }] }]);
    await desk.orderFor(cnpj, {
      contractId: 'CCB-1',
      guarantors: [{ type: 'company', document: guarantor.cnpj }],
    });
    await desk.orderFor(guarantor.cnpj, { contractId: 'CCB-2' });
    guarantorName = guarantor.name;
  });

  it('has the fixed text for programs', async () => {
    expect(await rowsOf('orders-overview', { q: 'CCB-' })).toMatchObject([
      { motivo: reason },
      { motivo: reason },
    ]);
  });

  it.skipIf(!hasPoppler)('names the guarantor in a PDF (needs pdftotext)', async () => {
    const text = pagesOf(await fileOf('orders-overview', { q: 'CCB-' }, 'pdf')).join(' ');

    expect(text).toContain(`Fiador ${guarantorName}: ${reason}`);
    expect(text.match(/Fiador/g)).toHaveLength(1);
  });
});
