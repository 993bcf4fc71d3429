import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { date, isoDay } from '../../src/format.ts';
import { answerReservedActs } from './companies.ts';
import { as, button, go, inaccessible, link, page, verdict } from './fixture.ts';
import { fillOrder } from './new-order.ts';
import { approve, path, pdf, propose } from './records.ts';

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

const enterPerson = async (number: number, name: string, document: string, role: string): Promise<void> => {
  const person = box(`Representante ${number}`);
  await person.getByLabel('Nome').fill(name);
  await person.getByLabel('CPF ou CNPJ').fill(document);
  await person.getByLabel('Cargo').selectOption(role);
  await person.getByLabel('Desde').fill('01/02/2020');
};

const enterCompany = async (): Promise<void> => {
  await as('Renata Prado');
  await link('Cadastrar empresa').click();
  await page.getByLabel('Razão social').fill('Padaria Aurora Ltda');
  await page.getByLabel('CNPJ', { exact: true }).fill(cnpj);
  const add = (instrument: number, what: string) =>
    box(`Instrumento ${instrument}`).getByRole('button', { name: what, exact: true }).click();
  await box('Instrumento 1').locator('input[type=file]').setInputFiles(pdf('contrato social.pdf'));
  await link('contrato social.pdf').waitFor();
  await enterPerson(1, 'Helena Albuquerque', cpfNumber(1), 'administrador');
  for (let more = 0; more < 3; more++) await add(1, 'Representante');
  await enterPerson(2, 'Horizonte Participações S.A.', cnpjNumber(2), 'sócio');
  await enterPerson(3, 'Otávio Vasconcelos', cpfNumber(3), 'diretor');
  await enterPerson(4, 'Beatriz Figueiredo', cpfNumber(4), 'diretor');
  await box('Regra 1').getByLabel('O que a cláusula diz').selectOption('socia-pessoa-juridica');
  await box('Regra 1').getByLabel('Sócia pessoa jurídica').selectOption('sócio');
  await add(1, 'Regra');
  await box('Regra 2').getByLabel('O que a cláusula diz').selectOption('review');
  await box('Regra 2').getByLabel('Texto da cláusula').fill('Onerar imóveis depende dos sócios.');

  await button('Procuração').click();
  await box('Instrumento 2').getByLabel('Poderes outorgados').selectOption('*');
  await add(2, 'Representante');
  await enterPerson(5, 'Paulo Bittencourt', cpfNumber(5), 'procurador');
  await add(2, 'Regra');
  await box('Regra 3').getByLabel('O que a cláusula diz').selectOption('procurador-com-alcada');
  await box('Regra 3').getByLabel('Alçada por ato').fill('150.000');
  await box('Regra 3').getByLabel('Total por mês').fill('200.000');
  for (const instrument of [1, 2]) await answerReservedActs('allowed', instrument);
  await approve(await propose('Contrato social e procuração.'));
};

/** Places and reviews an order, and returns the URL path of its page. */
const placeAndReviewOrder = async (): Promise<string> => {
  await as('Renata Prado');
  await link('Criar a primeira ordem').click();
  await fillOrder(cnpj);
  await page.getByText('A ordem vai para revisão por uma segunda pessoa.').waitFor();
  await button('Criar ordem Ctrl ↵').click();
  await link('Revisar').waitFor();
  const order = path();
  await as('Clara Nogueira', order);
  await link('Revisar').click();
  await page.getByRole('radio', { name: 'Não vale para este ato' }).click();
  await page.getByLabel('Justificativa').fill('A operação não onera imóveis.');
  await page.getByLabel('Documento que comprova').fill('Minuta da cédula');
  await page.getByRole('button', { name: /^Concluir/ }).click();
  await page.waitForURL(/\/revisao$/);
  await go(order);
  await verdict(/Paulo Bittencourt/).waitFor();
  expect(await inaccessible()).toEqual([]);
  return order;
};

const openCompany = async (): Promise<void> => {
  await as('Renata Prado', '/empresas');
  await page.getByRole('main').getByRole('link', { name: 'Padaria Aurora Ltda', exact: true }).click();
};

const revokePowerOfAttorney = async (order: string): Promise<void> => {
  await openCompany();
  await link('Revogar Paulo Bittencourt').click();
  await approve(await propose('Notificação de revogação.'));
  await link('Ver Padaria Aurora Ltda').click();
  await page.getByText('Mandatos encerrados').click();
  await page.getByRole('row', { name: /^Paulo Bittencourt.*Revogada em \d\d\/\d\d\/\d{4}/ }).waitFor();
  await go(order);
  await verdict(/^Beatriz .*, Helena .* e Otávio Vasconcelos assinam em conjunto$/).waitFor();
  expect(await verdict(/Paulo/).count()).toBe(0);
  expect(await inaccessible()).toEqual([]);
};

const downloadStatement = async (): Promise<void> => {
  const today = isoDay(new Date());
  const lastMonth = new Date(Date.parse(`${today.slice(0, 8)}01`) - 1).toISOString().slice(0, 10);
  await openCompany();
  await button('Declaração de poderes').click();
  await page.getByLabel('Dia', { exact: true }).fill(date(lastMonth));
  const [statement] = await Promise.all([page.waitForEvent('download'), button('Baixar PDF').click()]);
  expect(statement.suggestedFilename()).toBe(`poderes-${cnpj}-${lastMonth}.pdf`);
  const { getDocument } = await import('pdfjs-dist/legacy/build/pdf.mjs');
  const file = await getDocument({
    data: new Uint8Array(await readFile(await statement.path())),
    verbosity: 0,
  }).promise;
  const { items } = await (await file.getPage(1)).getTextContent();
  const text = items.map((item) => ('str' in item ? item.str : '')).join(' ');
  // The PDF that states who could sign for the company last month must list the attorney, whose power of
  // attorney was revoked only later.
  for (const part of [date(lastMonth), 'Paulo Bittencourt']) expect(text).toContain(part);
};

const recordSignatures = async (): Promise<void> => {
  await button('Registrar assinaturas').click();
  await button('Registrar').click();
  await page.getByText('Corrija 3 pontos').waitFor();
  for (const name of [/^Helena/, /^Otávio/, /^Beatriz/]) await page.getByRole('checkbox', { name }).check();
  await button('Foi hoje').click();
  await page.getByRole('dialog').locator('input[type=file]').setInputFiles(pdf('cédula assinada.pdf'));
  expect(await inaccessible()).toEqual([]);
  await button('Registrar').click();
  await page.getByText('As assinaturas completam o quórum').waitFor();
  const [paper] = await Promise.all([page.waitForEvent('download'), link('cédula assinada.pdf').click()]);
  expect(paper.suggestedFilename()).toBe('cédula assinada.pdf');
  expect(await inaccessible()).toEqual([]);
};

export const firstRunTests = (): void => {
  it('takes a new installation from empty to a signed order and a statement of powers, using only the portal', async () => {
    await createArea();
    await enterCompany();
    await revokePowerOfAttorney(await placeAndReviewOrder());
    await recordSignatures();
    await downloadStatement();
  }, 240_000);
};
