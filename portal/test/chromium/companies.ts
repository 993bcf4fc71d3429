import { expect, it } from 'vitest';
import { demo } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { pdfOf } from '../../../test/services/builders/mandates.ts';
import { as, button, go, heading, inaccessible, link, page, verdict } from './fixture.ts';

const pdf = (name: string) => ({ name, mimeType: 'application/pdf', buffer: pdfOf(name) });
export const box = (name: string) => page.getByRole('group', { name, exact: true });

/** Answers what an instrument that gives all acts says about those that need express powers. */
export const answerReservedActs = async (answer = 'allowed', instrument = 1): Promise<void> => {
  const questions = box(`Instrumento ${instrument}`).getByLabel('O que o documento diz sobre');
  await questions.first().waitFor();
  for (const question of await questions.all()) await question.selectOption(answer);
};

const bySeats = async (rule: string, role: string): Promise<void> => {
  await box(rule).getByLabel('O que a cláusula diz').selectOption('Montar com cargos e quantidades');
  await box(rule).getByLabel('Do cargo').selectOption(role);
};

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
    await page.getByLabel('Razão social').fill('Padaria Aurora Ltda');
    await page.getByLabel('CNPJ', { exact: true }).fill(cnpjNumber(1));
    await box('Representante 1').getByLabel('Nome').fill('Helena Prado');
    await box('Representante 1').getByLabel('CPF').fill('123');
    await box('Representante 1').getByLabel('Cargo').selectOption('diretor');
    await bySeats('Regra 1', 'diretor');
    await box('Regra 1').getByLabel('Até o valor').fill('50.000');
    await answerReservedActs();
    await page.getByLabel('Motivo').fill('Contrato social.');
    await button('Enviar para aprovação').click();
    await box('Representante 1').getByText('Informe um CPF válido').waitFor();
    await box('Representante 1').getByLabel('CPF').fill(cpfNumber(1));
    await box('Instrumento 1').locator('input[type=file]').setInputFiles(pdf('contrato.pdf'));
    await link('contrato.pdf').waitFor();
    await box('Regra 1')
      .getByRole('row', { name: /Helena Prado, isoladamente/ })
      .waitFor();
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
    await page.getByRole('row', { name: /Até R\$\s50\.000,00 Helena Prado, isoladamente/ }).waitFor();
    await page.getByRole('row', { name: /Acima de R\$\s50\.000,00 Ninguém pode assinar/ }).waitFor();
    await page.getByText('Proposta por Ana Moreira, aprovada por Bruno Tavares').waitFor();
    expect(await inaccessible()).toEqual([]);
  });

  it('the company form dismisses by default a representative whose term has ended, and warns that a free-text clause sends orders to review', {
    tags: ['long'],
  }, async () => {
    await as('Ana Moreira', '/empresas/nova');
    await page.getByLabel('Razão social').fill('Metalúrgica Serra Ltda');
    await page.getByLabel('CNPJ', { exact: true }).fill(cnpjNumber(7));
    await box('Representante 1').getByLabel('Nome').fill('Otávio Lins');
    await box('Representante 1').getByLabel('CPF').fill(cpfNumber(7));
    await box('Representante 1').getByLabel('Cargo').selectOption('diretor');
    await box('Representante 1').getByLabel('Até').fill('31/01/2020');
    expect(await box('Representante 1').getByLabel('Depois dessa data').inputValue()).toBe('');
    await box('Representante 1').getByLabel('Depois dessa data').selectOption('Segue no cargo');
    await bySeats('Regra 1', 'diretor');
    await verdict('Otávio Lins ganha poder de assinar').waitFor();
    await button('Regra').click();
    await box('Regra 2').getByLabel('O que a cláusula diz').selectOption('review');
    await box('Regra 2').getByLabel('Texto da cláusula').fill('Empréstimos dependem dos sócios.');
    await page.getByText('Regra 2: Esta regra manda as ordens para revisão, mesmo as que').waitFor();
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
    expect(await link('Propor alteração').count()).toBe(0);
    await page.locator('input[type=file]').setInputFiles(pdf('procuração.pdf'));
    await page.getByText('O banco confere o documento').waitFor();
    await link('procuração.pdf').waitFor();
    await go(`/empresas/${cnpjNumber(1)}`);
    await page.getByText('Esta empresa não está cadastrada').waitFor();
  });
};
