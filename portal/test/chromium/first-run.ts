import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { date, isoDay } from '../../src/format.ts';
import {
  actOn,
  addClause,
  addFreeText,
  addGrant,
  addPerson,
  box,
  finishClauses,
  line,
  nameCompany,
  step,
} from './editor.ts';
import { as, awaitedSigners, button, go, inaccessible, link, page, verdict } from './fixture.ts';
import { fillOrder } from './new-order.ts';
import { approve, path, pdf, propose } from './records.ts';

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
  await nameCompany('Padaria Aurora Ltda', cnpj);
  await box('Documento').locator('input[type=file]').setInputFiles(pdf('contrato social.pdf'));
  await link('contrato social.pdf').waitFor();
  await addGrant(['Contratar empréstimos, inclusive por CCB']);
  await page.getByLabel('Valor máximo').fill('150.000');

  await step('Pessoas');
  for (const person of [
    { name: 'Helena Albuquerque', cpf: cpfNumber(1), role: 'administrador', paper: 1 },
    { name: 'Otávio Vasconcelos', cpf: cpfNumber(3), role: 'diretor', paper: 1 },
    { name: 'Beatriz Figueiredo', cpf: cpfNumber(4), role: 'diretor', paper: 1 },
    { name: 'Paulo Bittencourt', cpf: cpfNumber(5), role: 'procurador', paper: 2 },
  ])
    await addPerson(person, { Desde: '01/02/2020' });

  await step('Cláusulas');
  await addClause(
    { does: 'Diz quem assina', who: [{ administrador: '1', diretor: '2' }, { procurador: '1' }] },
    1,
  );
  await addFreeText('Onerar imóveis depende dos sócios.', 1);
  await finishClauses();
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
  await awaitedSigners().getByText('Paulo Bittencourt').waitFor();
  expect(await inaccessible()).toEqual([]);
  return order;
};

const openCompany = async (): Promise<void> => {
  await as('Renata Prado', '/empresas');
  await page.getByRole('main').getByRole('link', { name: 'Padaria Aurora Ltda', exact: true }).click();
};

const revokePowerOfAttorney = async (order: string): Promise<void> => {
  await openCompany();
  await actOn('Paulo Bittencourt', 'Revogar');
  await approve(await propose('Notificação de revogação.'));
  await link('Ver Padaria Aurora Ltda').click();
  await page.getByText('Mandatos encerrados').click();
  await line(/^Paulo Bittencourt.*Revogada em \d\d\/\d\d\/\d{4}/).waitFor();
  await go(order);
  await verdict('Com quórum: 3 assinam em conjunto').waitFor();
  expect((await awaitedSigners().allTextContents()).join()).toMatch(
    /^Beatriz .*,Helena .*,Otávio Vasconcelos$/,
  );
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

const recordSignatures = async (order: string): Promise<void> => {
  await as('Renata Prado', order);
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

/** Takes a new installation from empty to a signed order and a statement of powers, using only the portal. */
export const firstRunTests = (): void => {
  let order: string;

  it('stores the first area once a second person approves it', createArea);

  it('stores the first company with its people, clauses and documents', enterCompany);

  it('sends the first order to review, and then awaits its signer', async () => {
    order = await placeAndReviewOrder();
  });

  it('asks for other signers when the awaited attorney is revoked', () => revokePowerOfAttorney(order));

  it('records signatures on paper, which complete the quorum', () => recordSignatures(order));

  it("lists the revoked attorney in last month's statement of powers", downloadStatement);
};
