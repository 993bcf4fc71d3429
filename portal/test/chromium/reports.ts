import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { demo, orderOf } from '../../../test/services/builders/desk.ts';
import { as, button, desk, inaccessible, link, page, showOnLaptop } from './fixture.ts';

export const reportTests = (): void => {
  it('offers a report for an archived order and downloads its file', async () => {
    await as('Ana Moreira', '/ordens/ord_antiga');
    await page.getByText('Esta ordem está arquivada').waitFor();
    expect(await inaccessible()).toEqual([]);
    await link('Pedir o relatório desta ordem').click();
    expect(await page.getByLabel('Número da ordem').inputValue()).toBe('ord_antiga');
    await button('Pedir relatório').click();
    await page.getByText('Diga para que os dados são necessários').first().waitFor();
    await page.getByLabel('Para que os dados são necessários').fill('Pedido do cliente');
    await page.getByLabel('Formato').selectOption('csv');
    expect(await inaccessible()).toEqual([]);
    await button('Pedir relatório').click();
    await page.getByText(/^Pronto, \d+ linha/).waitFor();
    expect(await inaccessible()).toEqual([]);
    await link('Participantes de ord_antiga').click();
    const downloading = page.waitForEvent('download');
    await button('Baixar').click();
    const download = await downloading;
    expect(download.suggestedFilename()).toMatch(/^order-participants-.*\.csv$/);
    expect(await readFile(await download.path(), 'utf8')).toContain('ord_antiga');
    await page.getByText('1 vez').waitFor();
    expect(await inaccessible()).toEqual([]);
  });

  it('exports the list of orders with the filters on the screen', async () => {
    await desk.decide(orderOf('joint', { contractId: 'EXPORTADA-1' }));
    await desk.decide(orderOf('joint', { contractId: 'OUTRA-2' }));
    await as('Ana Moreira', '/ordens?visao=assinatura&busca=EXPORTADA');
    await link('Exportar').click();
    await page.getByText('Filtros da lista: Aguardam assinaturas · busca “EXPORTADA”').waitFor();
    await page.getByLabel('Para que os dados são necessários').fill('Cobrança de assinaturas');
    await page.getByLabel('Formato').selectOption('csv');
    await button('Pedir relatório').click();

    await link(/^Lista das ordens/).click();
    const downloading = page.waitForEvent('download');
    await button('Baixar').click();
    const file = await readFile(await (await downloading).path(), 'utf8');

    expect(file.trim().split('\r\n')).toEqual([
      expect.stringContaining('Empresa;CNPJ ou CPF;Contrato;Ato;Valor (R$)'),
      expect.stringMatching(/;EXPORTADA-1;.*;125000,00;Com quórum, aguarda assinaturas;0 de 2;/),
    ]);
  });

  it('schedules a monthly report of the previous month', async () => {
    await as('Ana Moreira', '/relatorios?pedir=area-orders&areaId=CRD01');
    await page.getByLabel('Repetir').selectOption('month');
    expect(await page.getByLabel('Cada relatório cobre').inputValue()).toBe('previous');
    await page.getByLabel('Para que os dados são necessários').fill('Fechamento do mês');
    await showOnLaptop('report-schedule');
    await button('Agendar relatório').click();

    await page.getByText(/Todo dia 1º, até .* · cobre o mês anterior/).waitFor();
    await showOnLaptop('report-schedules');
    await button('Encerrar').click();
    await page.getByText('Agendados').waitFor({ state: 'detached' });
  });

  it('offers the archive when the quick search finds nothing, and searches it for the same text', async () => {
    await as('Ana Moreira', '/relatorios');
    await page.getByRole('button', { name: /^Empresa, pessoa/ }).click();
    await page.getByRole('textbox', { name: 'Buscar ou executar' }).fill('ORD-100001');
    await page.getByText('Procurar no arquivo').click();
    await page.getByLabel('Para que os dados são necessários').fill('Pedido do cliente');

    const [response] = await Promise.all([
      page.waitForResponse(/\/v1\/reports$/),
      button('Pedir relatório').click(),
    ]);

    expect((await response.json()).request).toMatchObject({
      kind: 'orders-overview',
      parameters: { q: 'ORD-100001' },
    });
  });

  it('rejects a bank client’s report on another company', async () => {
    await as('Davi Pacheco', '/relatorios');
    await button('Novo relatório').click();
    await page.getByRole('menuitem', { name: /^Suas ordens/ }).click();
    await page.getByLabel('CNPJ ou CPF').fill(demo('alone').company.cnpj);
    await button('Pedir relatório').click();
    await page.getByText('Você não tem permissão para isto').waitFor();
    await page.getByLabel('CNPJ ou CPF').fill('12.ABC.345/01DE-35');
    await button('Pedir relatório').click();
    // The report includes today's orders, whose number depends on the earlier tests.
    await page.getByText(/^Pronto, [1-9]\d* linhas?/).waitFor();
  });

  it('shows a dropdown in its loading state, not a text field, while the list of bank departments loads', async () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    await page.route('**/v1/areas', async (route) => {
      await promise;
      await route.continue();
    });
    await as('Bruno Tavares', '/relatorios?pedir=area-orders');
    const area = page.getByRole('combobox', { name: 'Área' });
    await area.getByText('Carregando áreas').waitFor({ state: 'attached' });
    resolve();
    await area.selectOption('CRD02');
  });
};
