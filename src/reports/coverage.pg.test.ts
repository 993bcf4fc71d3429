// @module-tag slow
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cpfOf } from '../../sandbox/documents.ts';
import { mintToken } from '../../sandbox/token.ts';
import { type Desk, demo, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { hasPoppler, pagesOf } from '../../test/services/builders/presented.ts';
import { notified } from '../../test/services/builders/signing.ts';
import { pdfText } from '../../test/services/suites/report-files.ts';
import { ordersOf } from '../privacy/database-records.ts';
import type { ReportView } from './view.ts';

// Uses only the default configuration of `lastro up`, in which current orders are in the desk's own database.

let desk: Desk;
let asArea: string;
const person = cpfOf(412_345_678);

beforeAll(async () => {
  desk = await openDesk();
  asArea = await desk.token('CRD01', 'reports:read reports:write');
});
afterAll(() => desk.close());

const ask = async (body: object, as = asArea): Promise<ReportView> => {
  const answer = await desk.call<ReportView>('POST', '/v1/reports?wait=10', {
    as,
    body: { format: 'ndjson', purpose: 'Conferência', ...body },
  });
  expect(answer.body, answer.text).toMatchObject({ status: 'completed' });
  return answer.body;
};

const bytesOf = async ({ links }: ReportView, as = asArea): Promise<Buffer> => {
  const { headers } = await desk.call('GET', links.download ?? '', { as });
  return Buffer.from(await (await fetch(new URL(headers.get('location') ?? '', desk.url))).arrayBuffer());
};

const rowsOf = async (report: ReportView, as?: string): Promise<Record<string, unknown>[]> =>
  (await bytesOf(report, as))
    .toString()
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Record<string, unknown>);

describe('report coverage', () => {
  it('a report includes the current orders that the requester may see, and states which data sources and period it covers', async () => {
    const order = await desk.decide(
      orderOf('alone', { contractId: 'ctr-9', metadata: { valor: 12345678901234567890n.toString() } }),
    );
    await desk.decide(orderOf('alone', { requester: { type: 'person', document: person } }));
    const area = { kind: 'area-orders', parameters: { areaId: 'CRD01' } };
    const report = await ask(area);
    expect(await rowsOf(report)).toMatchObject([
      { ordem_id: order.orderKey, contrato_id: 'ctr-9', status_ordem: 'concluido', arquivado_em: null },
      { cliente_requisitante_id: expect.stringMatching(/^\*\*\*/) },
    ]);
    expect(report.coverage).toEqual({ until: expect.any(String), sources: ['desk', 'archive'] });
    expect(Date.parse(report.coverage?.until ?? '')).toBeGreaterThan(Date.parse(order.createdAt));
    const contract = { kind: 'contract-orders', parameters: { contractId: 'ctr-9' } };
    expect((await ask(contract)).rows).toBe(1);
    expect((await ask({ ...area, to: '2020-01-01T00:00:00Z' })).rows).toBe(0);

    const { token } = await mintToken({
      issuer: desk.sandbox.issuer,
      client: person,
      scope: 'reports:read reports:write',
    });
    const own = await ask({ kind: 'client-orders', parameters: { clientId: person } }, token);
    expect(await rowsOf(own, token)).toMatchObject([{ area_id: 'CRD01' }]);
  });

  it("the client-orders report shows each order's contract, amount, outcome, reason and signers", async () => {
    const { cpf, company } = demo('joint');
    const place = (contractId: string, change = {}) =>
      desk.decide(orderOf('joint', { contractId, ...change }));
    const post = (orderKey: string, action: string, body: object) =>
      desk.call('POST', `/v1/orders/${orderKey}/${action}`, { body });
    await place('a', { amountCents: 100 });
    const signatures = ['ana', 'carla'].map((key) => ({
      document: cpf(key),
      signedAt: new Date().toISOString(),
    }));
    await post((await place('b')).orderKey, 'signatures', { signatures });
    const withdrawn = await place('c');
    await post(withdrawn.orderKey, 'withdraw', { reason: 'Motivo interno.' });
    await place('d', { signers: [cpf('bruno')] });
    const { token } = await mintToken({
      issuer: desk.sandbox.issuer,
      client: company.cnpj,
      scope: 'reports:read reports:write',
    });
    const request = { kind: 'client-orders', parameters: { clientId: company.cnpj } };
    const rows = await rowsOf(await ask(request, token), token);
    expect(
      rows.map((row) => [row.contrato_id, row.valor_centavos, row.resultado, row.motivo, row.signatarios]),
    ).toEqual([
      ['a', 100, 'aguardando_assinaturas', null, ['Ana Beatriz Moraes', 'Bruno Teixeira', 'Carla Nogueira']],
      ['b', 12_500_000, 'assinada', null, ['Ana Beatriz Moraes', 'Carla Nogueira']],
      ['c', 12_500_000, 'retirada', 'Retirada pela área', []],
      ['d', 12_500_000, 'sem_quorum', 'Os signatários indicados não bastam', []],
    ]);
    expect(rows.map((row) => row.assinaram)).toEqual([[], ['Ana Beatriz Moraes', 'Carla Nogueira'], [], []]);
    expect(
      await rowsOf(await ask({ kind: 'contract-orders', parameters: { contractId: 'c' } })),
    ).toMatchObject([{ status_ordem: 'concluido', situacao_assinatura: 'retirada' }]);
    // A second notification of the same person must not break the subject access report.
    await notified(desk, withdrawn.orderKey, 'order_withdrawn', 3);
    expect(await ordersOf(desk.parts.orders, cpf('ana'))).toHaveLength(4);
    if (!hasPoppler) return;
    const [page] = pagesOf(await bytesOf(await ask({ ...request, format: 'pdf' }, token), token));
    for (const text of ['R$ 125.000,00', 'R$ 1,00', 'Assinada', 'Retirada pela área'])
      expect(page).toContain(text);
  });

  it("reports a current order's events, rules, metadata and participants, in Brasília time", async () => {
    const { orderKey } = await desk.decide(orderOf('alone', { metadata: { canal: 'agência 7' } }));
    const part = (kind: string) => ask({ kind, parameters: { orderId: orderKey } });
    expect((await part('order-events')).rows).toBeGreaterThanOrEqual(2);
    expect((await part('order-rules')).rows).toBeGreaterThanOrEqual(1);
    expect(await rowsOf(await part('order-metadata'))).toMatchObject([{ metadados: { canal: 'agência 7' } }]);
    await desk.db.query(
      `UPDATE envelopes SET data_criacao = '2026-08-01T02:00:00.123Z' WHERE envelope_id = $1`,
      [orderKey],
    );
    expect((await rowsOf(await part('order-participants')))[0]).toMatchObject({
      data_criacao: '2026-07-31T23:00:00.123-03:00',
    });
  });
});

describe('document verification', () => {
  it('verifies a PDF report by its code, without revealing its data', async () => {
    const { orderKey } = await desk.decide(orderOf('alone'));
    await desk.db.query(`UPDATE envelopes SET data_criacao = '2026-08-01T02:00:00Z' WHERE envelope_id = $1`, [
      orderKey,
    ]);
    await desk.db.query(
      `INSERT INTO empresas VALUES ($1, 'Um Só Ltda', '') ON CONFLICT (cnpj) DO UPDATE SET nome = excluded.nome`,
      [demo('alone').company.cnpj],
    );
    const report = await ask({ kind: 'area-orders', parameters: { areaId: 'CRD01' }, format: 'pdf' });
    const file = await bytesOf(report);
    const { code = '', url = '' } = report.verification ?? {};
    const { status, body, text } = await desk.call<object>('GET', url, { as: null });
    expect(status).toBe(200);
    expect(body).toEqual({
      number: report.reportId,
      issuedAt: report.finishedAt,
      format: 'pdf',
      sha256: createHash('sha256').update(file).digest('hex'),
      coveredUntil: report.coverage?.until,
    });
    expect(text).not.toContain('CRD01');
    const page = await desk.call('GET', url, { as: null, headers: { accept: 'text/html' } });
    expect(page.headers.get('content-type')).toContain('text/html');
    expect(page.text).toContain(report.reportId);
    expect((await desk.call('GET', url.replace(code, '0000000000000000'), { as: null })).status).toBe(404);

    const path = join(desk.home, 'document.pdf');
    await writeFile(path, file);
    const printed = await pdfText(path);
    if (printed === null) return;
    expect(printed).toContain(`Documento${report.reportId}`);
    expect(printed).toContain(code);
    expect(printed).toContain('31/07/202623:00:00');
    expect(printed).toContain('CréditoaEmpresas');
    expect(printed).toContain('UmSóLtda');
    expect(printed).toContain('Página1de1');
  });
});
