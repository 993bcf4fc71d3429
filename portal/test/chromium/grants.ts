import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { approve, box } from './companies.ts';
import { as, button, inaccessible, link, newPaper, page, verdict } from './fixture.ts';

const cnpj = cnpjNumber(60);
const companyPage = `/empresas/${cnpj}`;

const enter = async (row: string, name: string, number: number): Promise<void> => {
  await box(row).getByLabel('Nome').fill(name);
  await box(row).getByLabel('CPF').fill(cpfNumber(number));
};

/** Sends the proposal, waits for what its approver must see, and approves it. */
const approveSeeing = async (...texts: RegExp[]): Promise<void> => {
  await button('Enviar para aprovação').click();
  await page.getByText('Outra pessoa precisa aprovar.').waitFor();
  for (const text of texts) await page.getByText(text).waitFor();
  expect(await page.getByText('Confira antes de aprovar').count()).toBe(0);

  await approve(new URL(page.url()).pathname.replace('/portal', ''));
  await as('Ana Moreira', companyPage);
};

/** These tests run in order, on one company. */
export const grantTests = (): void => {
  it('asks whether a president is a director, and whether a special clause prevails', async () => {
    await as('Ana Moreira', `/empresas/nova?cnpj=${cnpj}`);
    await page.getByLabel('Razão social').fill('Aracati Têxtil S.A.');
    await enter('Representante 1', 'Lúcia Reis', 601);
    await box('Representante 1').getByLabel('Título no documento').fill('Diretora Financeira');
    await box('Regra 1').getByLabel('O que a cláusula diz').selectOption('isoladamente');

    await button('Representante').click();
    await enter('Representante 2', 'Marcos Teles', 602);
    await box('Representante 2').getByLabel('Cargo').selectOption('presidente');
    await button('Sim, conta como diretor').click();

    await button('Regra').click();
    await box('Regra 2').getByLabel('O que a cláusula diz').selectOption('todos-em-conjunto');
    await box('Regra 2').getByLabel('Ato', { exact: true }).selectOption('Alienar ou onerar imóvel');
    await page.getByLabel('Motivo').fill('Estatuto.');
    await button('Enviar para aprovação').click();
    await page.getByText('Corrija 3 pontos').waitFor();

    await box('Regra 2').getByLabel('Diante das outras regras').selectOption('true');
    await page.getByLabel('Fiança, aval').selectOption('O documento veda, sem exceção');
    await page.getByLabel('Vender ou onerar imóveis').selectOption('Tem regra própria, lançada acima');
    await approveSeeing(
      /presidente \(cargo: diretor\)/,
      /Prevalece sobre as outras regras/,
      /garantia: proibido/,
    );

    const row = (name: RegExp) => page.getByRole('row', { name }).getByRole('cell').last().textContent();
    expect(await row(/^Alienar imóvel/)).toBe('Lúcia Reis e Marcos Teles');
    // Guarantees are forbidden, so a mortgage must secure the company's own debt.
    expect(await row(/^Onerar imóvel/)).toMatch(
      /^Só com confirmação de que o imóvel garante dívida da própria empresa.*:Lúcia Reis e Marcos Teles$/,
    );
  });

  it('grants a power of attorney in one form, and renews it before it ends', async () => {
    await as('Ana Moreira', companyPage);
    await newPaper('Procuração');
    await enter('Outorgado 1', 'Tiago Leite', 603);
    await button('Enviar para aprovação').click();
    await page.getByText('Corrija 4 pontos').waitFor();

    await page.getByLabel('Data do documento').fill('15/01/2025');
    await page.getByLabel('Vale até').fill('15/01/2090');
    await page.getByLabel('Valor máximo').fill('50.000');
    await page.getByLabel('Poderes outorgados').selectOption('sign_credit_contract');
    await page.getByLabel('Como assinam').selectOption('Cada um isoladamente');
    await page.getByLabel('Quem outorgou').selectOption('Marcos Teles');
    await verdict('Tiago Leite ganha poder de assinar').waitFor();
    expect(await inaccessible()).toEqual([]);
    await approveSeeing(/só para Contratar.*50\.000,00 por ato · outorgada por Marcos Teles/);

    const signs = page.getByRole('row', { name: /Tiago Leite, isoladamente/ });
    expect(await signs.textContent()).toMatch(/^Contratar.*Até R\$\s50\.000,00/);

    await link('Renovar Procuração de 15/01/2025').click();
    await page.getByLabel('Data do documento').fill('21/12/2025');
    await page.getByLabel('Vale até').fill('21/12/2091');
    await page.getByLabel('Quem outorgou').selectOption('Marcos Teles');
    await approveSeeing(
      /até 21\/12\/2091 · só para Contratar.*50\.000,00 por ato/,
      /Tiago Leite.*termina com o instrumento, em 21\/12\/2091/,
    );

    await page
      .getByRole('row', { name: /^Tiago Leite.*Procuração de 15\/01\/2025.*Procuração de 21\/12\/2025/ })
      .waitFor();
    expect(await signs.textContent()).toMatch(/^Contratar.*Até R\$\s50\.000,00/);
  });

  it('corrects the ceiling of a power of attorney in one field', async () => {
    await as('Ana Moreira', `${companyPage}/editar`);
    await page.getByLabel('É um erro de digitação').selectOption('correction');
    await box('Instrumento 3').getByLabel('Valor máximo').fill('80.000');
    await page.getByLabel('Motivo').fill('O valor estava errado.');
    await approveSeeing(/Valor máximo: R\$\s50\.000,00 → R\$\s80\.000,00/);

    await page.getByRole('row', { name: /R\$\s80\.000,00.*Tiago Leite, isoladamente/ }).waitFor();
  });

  it("lists the ways to sign, the company's restrictions and each person's limits", async () => {
    await as('Ana Moreira', companyPage);
    await link('Regras e documentos').click();

    const list = (name: string) => page.getByRole('region', { name, exact: true }).textContent();
    expect(await list('Formas de assinar')).toMatch(/Todos os atos.*: 1 diretor/i);
    expect(await list('Restrições da empresa')).toMatch(/Prestar garantia: proibido/i);
    expect(await list('Limites de cada pessoa')).toMatch(/Tiago Leite.*R\$\s80\.000,00/);
    expect(await inaccessible()).toEqual([]);
  });
};
