import { expect, it } from 'vitest';
import { demo } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { pdfOf } from '../../../test/services/builders/mandates.ts';
import {
  addClause,
  addFreeText,
  addPerson,
  box,
  edit,
  finishClauses,
  nameCompany,
  step,
  tab,
} from './editor.ts';
import { as, button, go, heading, inaccessible, link, page, verdict } from './fixture.ts';

const pdf = (name: string) => ({ name, mimeType: 'application/pdf', buffer: pdfOf(name) });

const propose = async (): Promise<string> => {
  await page.getByLabel('Motivo').fill('Contrato social de 10/11.');
  await button('Enviar para aprovação').click();
  await page.getByText('Outra pessoa precisa aprovar.').waitFor();
  expect(await button('Aprovar alteração').count()).toBe(0);
  return new URL(page.url()).pathname.replace('/portal', '');
};

export const approve = async (change: string): Promise<void> => {
  await as('Bruno Tavares', change);
  await button('Aprovar alteração').click();
  await page.getByText('Aprovada por Bruno Tavares').waitFor();
};

export const companyTests = (): void => {
  it('stores a company once a second person approves it, and shows who may sign for it', {
    tags: ['long'],
  }, async () => {
    await as('Ana Moreira', '/empresas/nova');
    await nameCompany('Padaria Aurora Ltda', cnpjNumber(1));
    await step('Pessoas');
    await addPerson({ name: 'Helena Prado', cpf: '123', role: 'diretor' });
    await step('Cláusulas');
    await addClause({ does: 'Diz quem assina', upTo: '50.000', who: [{ diretor: '1' }] });
    await finishClauses();
    await button('Enviar para aprovação').click();
    await box('Pessoa').getByText('Informe um CPF válido').waitFor();
    await box('Pessoa').getByLabel('CPF').fill(cpfNumber(1));
    await verdict('Helena Prado ganha poder de assinar').waitFor();
    expect(await inaccessible()).toEqual([]);
    const change = await propose();
    expect(await inaccessible()).toEqual([]);
    await approve(change);

    await go('/empresas');
    await page.getByLabel('Buscar empresa ou pessoa').fill('helena');
    await page
      .getByRole('row', { name: /Helena Prado/ })
      .getByRole('link', { name: 'Padaria Aurora Ltda' })
      .click();
    await heading('Padaria Aurora Ltda').waitFor();
    await tab('Por ato e valor');
    await page.getByRole('row', { name: /Até R\$\s50\.000,00 Helena Prado, isoladamente/ }).waitFor();
    await page.getByRole('row', { name: /Acima de R\$\s50\.000,00 Ninguém pode assinar/ }).waitFor();
    await tab('Histórico');
    await page.getByText('Proposta por Ana Moreira, aprovada por Bruno Tavares').waitFor();
    expect(await inaccessible()).toEqual([]);
  });

  it('the company form dismisses by default a representative whose term has ended, and warns that a free-text clause sends orders to review', {
    tags: ['long'],
  }, async () => {
    await as('Ana Moreira', '/empresas/nova');
    await nameCompany('Metalúrgica Serra Ltda', cnpjNumber(7));
    await step('Pessoas');
    await addPerson({ name: 'Otávio Lins', cpf: cpfNumber(7), role: 'diretor' }, { Até: '31/01/2020' });
    await edit('Otávio Lins');
    expect(await page.getByLabel('Depois dessa data').inputValue()).toBe('');
    await page.getByLabel('Depois dessa data').selectOption('Segue no cargo');
    await step('Cláusulas');
    await addClause({ does: 'Diz quem assina', who: [{ diretor: '1' }] });
    await page.getByRole('row', { name: /^Regra geral.*Otávio Lins, isoladamente/ }).waitFor();
    await addFreeText('Empréstimos dependem dos sócios.');
    await finishClauses();
    await page.getByText('manda as ordens para revisão, mesmo as que').waitFor();
    expect(await inaccessible()).toEqual([]);
  });

  it('registers a company from a spreadsheet, after which its representative can sign in and upload a document for the bank to check', {
    tags: ['long'],
  }, async () => {
    const { cnpj } = demo('joint').company;
    await as('Ana Moreira', '/empresas/planilha');
    const open = (cpf: string) =>
      page.locator('input[type=file]').setInputFiles({
        name: 'a.csv',
        mimeType: 'text/csv',
        buffer: Buffer.from(
          `CNPJ;Empresa;CPF;Nome;Cargo;Teto\n${cnpj};Própria Ltda;${cpf};Davi Pacheco;sócio;900\n`,
        ),
      });
    const readAsCeiling = () =>
      page.getByLabel('A coluna “Teto” parece conter uma alçada').selectOption('Como Alçada');
    await open('1');
    await readAsCeiling();
    await page.getByText('Linha 2, CPF: Informe um CPF válido').waitFor();
    await open(cpfNumber(2));
    await readAsCeiling();
    await page.getByText(/^Davi Pacheco .* sócio/).waitFor();
    await approve(await propose());

    await as('Davi Pacheco', '/empresas');
    await heading('Própria Ltda').waitFor();
    expect(await link('Editar').or(button('Novo documento')).count()).toBe(0);
    await page.locator('input[type=file]').setInputFiles(pdf('procuração.pdf'));
    await page.getByText('O banco confere o documento').waitFor();
    await link('procuração.pdf').waitFor();
    await go(`/empresas/${cnpjNumber(1)}`);
    await page.getByText('Esta empresa não está cadastrada').waitFor();
  });
};
