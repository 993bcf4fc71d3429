import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/document-numbers.ts';
import { as, button, heading, inaccessible, link, page, verdict } from './fixture.ts';
import { fillOrder } from './new-order.ts';
import { approve, pdf, propose } from './records.ts';

const box = (name: string) => page.getByRole('group', { name, exact: true });
const cnpj = cnpjNumber(1);

const createArea = async (): Promise<void> => {
  await as('Renata Prado');
  await link('Cadastrar área').waitFor();
  expect(await inaccessible()).toEqual([]);
  await link('Cadastrar área').click();
  await page.getByLabel('Valor máximo').fill('5.000.000');
  await page.getByRole('heading', { level: 1 }).scrollIntoViewIfNeeded();
  await page.getByLabel('Nome', { exact: true }).fill('Crédito Empresas');
  await page.getByLabel('Código', { exact: true }).fill('CRD01');
  await page.getByText('Novo cadastro: Crédito Empresas').waitFor();
  expect(await inaccessible()).toEqual([]);
  const change = await propose('Primeira área.');
  await link('Continuar os primeiros passos').click();
  await link('Ver a proposta da área').waitFor();
  expect(await inaccessible()).toEqual([]);
  await approve(change);
  expect(await inaccessible()).toEqual([]);
};

const enterCompany = async (): Promise<void> => {
  await as('Renata Prado');
  await link('Cadastrar empresa').click();
  await page.getByLabel('Razão social').fill('Padaria Aurora Ltda');
  await page.getByLabel('CNPJ', { exact: true }).fill(cnpj);
  await box('Representante 1').getByLabel('Nome').fill('Helena Albuquerque');
  await box('Representante 1').getByLabel('CPF').fill(cpfNumber(1));
  await box('Representante 1').getByLabel('Cargo').fill('diretor');
  await approve(await propose('Contrato social.'));
};

const placeOrder = async (): Promise<void> => {
  await as('Renata Prado');
  await link('Criar a primeira ordem').click();
  await fillOrder(cnpj);
  await verdict(/Helena/).waitFor();
  await button('Criar ordem Ctrl ↵').click();
  await heading('Padaria Aurora Ltda').waitFor();
};

const recordSignatures = async (): Promise<void> => {
  await button('Registrar assinaturas').click();
  await button('Registrar').click();
  await page.getByText('Corrija 3 pontos').waitFor();
  await page.getByRole('checkbox', { name: /^Helena/ }).check();
  await button('Foi agora').click();
  await page.getByRole('dialog').locator('input[type=file]').setInputFiles(pdf('cédula assinada.pdf'));
  expect(await inaccessible()).toEqual([]);
  await button('Registrar').click();
  await page.getByText('As assinaturas completam o quórum').waitFor();
  const [paper] = await Promise.all([page.waitForEvent('download'), link('cédula assinada.pdf').click()]);
  expect(paper.suggestedFilename()).toBe('cédula assinada.pdf');
  expect(await inaccessible()).toEqual([]);
};

export const firstRunTests = (): void => {
  it('takes a back office from nothing to a signed order, in the portal alone', async () => {
    await createArea();
    await enterCompany();
    await placeOrder();
    await recordSignatures();
  }, 240_000);
};
