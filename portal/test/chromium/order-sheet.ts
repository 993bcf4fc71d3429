import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { demo } from '../../../test/services/builders/desk.ts';
import { as, button, desk, inaccessible, link, page } from './fixture.ts';

const orders = async (): Promise<number> => (await desk.db.query('SELECT 1 FROM envelopes')).rowCount ?? 0;

/** Pastes tab-separated text into the first cell, as if copied from a spreadsheet. */
const paste = (text: string): Promise<void> =>
  page.getByLabel('CNPJ da linha 1').evaluate((cell, copied) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', copied);
    cell.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }));
  }, text);

const openSheet = async (): Promise<void> => {
  await as('Ana Moreira', '/ordens/nova');
  await link('Trazer de planilha').click();
  // The page for a single order has the same fields.
  await page.getByRole('heading', { name: 'Ordens de uma planilha' }).waitFor();
  await page.getByLabel('O que será assinado').selectOption('sign_credit_contract');
  await page.getByRole('radiogroup', { name: 'Plataforma' }).getByText('Bankline Empresas').click();
  await page
    .getByRole('radiogroup', { name: 'Meio' })
    .getByText(/^Assinatura digital/)
    .click();
};

const openFile = (name: string): Promise<void> =>
  page
    .locator('input[type=file]')
    .setInputFiles(fileURLToPath(new URL(`../../../test/fixtures/files/planilha/${name}`, import.meta.url)));

export const orderSheetTests = (): void => {
  it('creates exactly one order for each corrected spreadsheet row, even after a lost response and a reload', async () => {
    await openSheet();
    const [good, without] = [demo('alone').company.cnpj, demo('all_reserved').company.cnpj];
    await paste(
      `CNPJ\tValor\tContrato\tGerente\n${good}\t1.000,00\tPL-1\tRui\n${without}\t1.50\tPL-2\tRui\n`,
    );
    await page.getByText('Colunas que não foram usadas: Gerente.').waitFor();
    await page.getByText('Padaria Três Rios Ltda.').waitFor();
    await page.getByText('1 linha precisa de correção').waitFor();
    expect(await inaccessible()).toEqual([]);
    const before = await orders();
    await button('Criar 2 ordens').click();
    await page.getByText('Corrija um campo').waitFor();
    expect(await orders()).toBe(before);
    await page.getByLabel('Valor da linha 2').fill('125.000,07');
    await page.getByText('2 ordens podem ser criadas').waitFor();
    await page.getByText('Sem quórum').first().waitFor();
    await page.route('**/v1/orders/batch', async (route) => {
      await route.fetch();
      await route.abort();
    });
    await button('Criar 2 ordens').click();
    await page.getByText('Sem resposta do Lastro').waitFor();
    await page.unroute('**/v1/orders/batch');
    await page.reload();
    await page.getByText('Já existe uma ordem igual').first().waitFor();
    await button('Criar 2 ordens').click();
    await page.waitForURL(/visao=minhas/);
    await link('Padaria Três Rios Ltda.').first().waitFor();
    expect(await orders()).toBe(before + 2);
  });

  it('lets the user choose the worksheet and column mapping of an uploaded order spreadsheet, and warns about duplicate rows', {
    tags: ['long'],
  }, async () => {
    await openSheet();
    await openFile('aba-oculta.xlsx');
    await page.getByText('aba-oculta.xlsx, aba Dezembro: 1 linha lida').waitFor();
    expect(await page.getByLabel('Contrato da linha 1').inputValue()).toBe('DEZ-1');
    await page.getByLabel('Aba', { exact: true }).selectOption('Novembro');
    await button('Criar 2 ordens').waitFor();
    await page.getByLabel('Coluna de Contrato').selectOption('');
    await page.getByText('Colunas que não foram usadas: Contrato.').waitFor();
    expect(await inaccessible()).toEqual([]);
    await openFile('linha-repetida.csv');
    await page.getByText('Igual à linha 3').waitFor();
    await page.getByText('Confira antes de criar').waitFor();
    await openFile('contrato-cientifico.csv');
    await page.getByText('A planilha encurtou este número').first().waitFor();
    await page.getByText('2 linhas precisam de correção').waitFor();
  });
};
