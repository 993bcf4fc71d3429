import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { reportKinds } from '../../../src/reports/reports.ts';
import type { ReportView } from '../../../src/reports/view.ts';
import { eventually, orderOf } from '../../../test/services/builders/desk.ts';
import { pdfText, readReport } from '../../../test/services/suites/report-files.ts';
import { as, desk, heading, page } from './fixture.ts';

/** Still 2025 in São Paulo but 2026 in UTC, so a format in the wrong time zone would show a different day. */
const created = '2026-01-01T02:30:00.000Z';

/** The texts expected in the portal and in PDFs. Whitespace is removed, because it differs between them. */
const expectedTexts = {
  day: '31/12/2025',
  time: '23:30',
  amount: '1.234.567,89',
  company: 'AuroraAlimentosS.A.',
  area: 'CréditoaEmpresas',
  state: 'Aguardaassinaturas',
  verdict: 'Comquórum',
};
type TextName = keyof typeof expectedTexts;

const expectShown = (text: string | null, ...what: TextName[]): void => {
  const found = text?.replaceAll(/\s/g, '') ?? '';
  for (const name of what) expect(found).toContain(expectedTexts[name]);
};

const save = async (name: string, body: ArrayBuffer): Promise<string> => {
  const path = join(desk.home, name);
  await writeFile(path, Buffer.from(body));
  return path;
};

export const formatTests = (): void => {
  it("an order's date, amount and names agree in the portal and in PDFs, and its timestamp is exact in CSV, JSON, Parquet and XLSX reports", async () => {
    const contractId = 'CT-VIRADA';
    const { orderKey, decidedAt } = await desk.decide(
      orderOf('joint', { contractId, amountCents: 123_456_789 }),
    );
    // `GET /v1/messages` lists the message with an order's result only after all older PostgreSQL
    // transactions end, even those in other databases on the same server.
    const sent = await eventually('the message of the order', async () => {
      const { body } = await desk.call<{ messages: { orderKey: string; decidedAt: string }[] }>(
        'GET',
        '/v1/messages?limit=1000',
      );
      return body.messages.find((one) => one.orderKey === orderKey);
    });
    expect(sent.decidedAt).toBe(decidedAt);
    await desk.db.query('UPDATE envelopes SET data_criacao = $2, decidido_em = $2 WHERE envelope_id = $1', [
      orderKey,
      created,
    ]);
    expect(await desk.order(orderKey)).toMatchObject({ createdAt: created, amountCents: 123_456_789 });

    await as('Ana Moreira', `/ordens?busca=${contractId}`);
    const row = page.locator(`tr:has([data-row="${orderKey}"])`);
    expectShown(await row.textContent(), 'day', 'amount', 'company', 'state');
    expectShown(await row.locator('time').getAttribute('title'), 'day', 'time');
    await row.getByRole('link').click();
    await heading('Aurora Alimentos S.A.').waitFor();
    await page.getByText('Crédito a Empresas').first().waitFor();
    expectShown(await page.getByRole('main').textContent(), 'amount', 'area', 'verdict');

    const reader = await desk.token('CRD01', 'orders:read reports:read reports:write');
    const fetched = async (address: string): Promise<ArrayBuffer> =>
      (await fetch(address, { headers: { authorization: `Bearer ${reader}` } })).arrayBuffer();
    const document = await fetched(`${desk.url}/v1/orders/${orderKey}/document`);
    const printed = await pdfText(await save('decisao.pdf', document));
    if (printed !== null) {
      expectShown(printed, 'day', 'time', 'amount', 'company', 'area');
      expect(printed).toContain('COMQUÓRUM');
    }

    const columns = reportKinds.find(({ name }) => name === 'contract-orders')?.columns ?? [];
    for (const format of ['csv', 'json', 'ndjson', 'parquet', 'xlsx', 'pdf'] as const) {
      const { body: report, text } = await desk.call<ReportView>('POST', '/v1/reports?wait=10', {
        as: reader,
        body: { kind: 'contract-orders', parameters: { contractId }, format, purpose: 'Conferência' },
      });
      expect(text).toContain('reportId');
      const download = `/v1/reports/${report.reportId}/download`;
      const { headers } = await eventually('the file', async () => {
        const answer = await desk.call('GET', download, { as: reader });
        return answer.status === 303 ? answer : undefined;
      });
      const file = await (await fetch(new URL(headers.get('location') ?? '', desk.url))).arrayBuffer();
      const path = await save(`ordens.${format}`, file);
      if (format === 'pdf') {
        const text = await pdfText(path);
        if (text !== null) expectShown(text, 'day', 'time', 'company', 'area', 'verdict');
        continue;
      }
      if (format === 'xlsx') {
        const [line] = await readReport(path, format, [
          { name: 'Criada em', type: 'timestamp' },
          { name: 'Empresa', type: 'text' },
          { name: 'Situação', type: 'text' },
        ]);
        expect(line?.['Criada em']).toBe(String(Date.parse(created)));
        expectShown(`${line?.Empresa} ${line?.Situação}`, 'company', 'verdict');
        continue;
      }
      const [order] = await readReport(path, format, columns);
      expect([format, order?.data_criacao]).toEqual([format, String(Date.parse(created))]);
      expect(order).toMatchObject({ area_id: 'CRD01', status_ordem: 'concluido' });
    }
  });
};
