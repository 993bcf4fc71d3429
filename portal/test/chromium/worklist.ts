import { expect, it } from 'vitest';
import { register } from '../../../src/mandates/cli.ts';
import { dayInBrazil } from '../../../src/shared/brazil-time.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { date } from '../../src/format.ts';
import { line, tab } from './editor.ts';
import { as, button, desk, heading, inaccessible, link, page } from './fixture.ts';

const inDays = (days: number): string => dayInBrazil(new Date(Date.now() + days * 86_400_000));
const cnpj = cnpjNumber(71);
const director = { role: 'diretor', instrument: 'cs', from: inDays(-400) };

const company = {
  cnpj,
  name: 'Moinho Serrano Ltda',
  instruments: [
    { id: 'cs', kind: 'contrato_social', issued: '2024-03-01', registry: 'JUCESP 123.456/24-1' },
    {
      id: 'pr',
      kind: 'procuracao',
      issued: inDays(-100),
      from: inDays(-100),
      revokedAt: `${inDays(-10)}T15:00:00Z`,
    },
  ],
  people: [
    { ...director, cpf: cpfNumber(71), name: 'Marta Viana', until: inDays(20), clause: '6ª' },
    { ...director, cpf: cpfNumber(72), name: 'Nuno Teles', clause: '6ª' },
    {
      cpf: cpfNumber(73),
      name: 'Olga Brito',
      role: 'procurador',
      instrument: 'pr',
      limits: [{ per: 'month', upTo: '200000.00' }],
    },
  ],
  rules: [
    { power: ['open_account', 'sign_receipt_term'], signers: [{ diretor: 1 }] },
    {
      power: '*',
      signers: [{ diretor: 2 }, { diretor: 1, procurador: 1 }],
      instrument: 'cs',
      clause: '7ª',
      text: 'A sociedade é representada por dois diretores, ou por um diretor e um procurador.',
    },
  ],
};

const downloaded = async (label: string): Promise<string> => {
  const [file] = await Promise.all([page.waitForEvent('download'), button(label).click()]);
  return file.suggestedFilename();
};

export const workListTests = (): void => {
  it("navigates from the work list to a company, views a past day and downloads that day's statement of powers", {
    tags: ['long'],
  }, async () => {
    const options = { pool: desk.db, env: { LASTRO_HOME: desk.home } };
    await runCommand(register, ['mandates', 'apply', '-'], {
      ...options,
      stdin: JSON.stringify({ companies: [company] }),
    });
    await runCommand(register, ['mandates', 'worklist'], options);
    await as('Ana Moreira', '/empresas');
    await link('Pendências').click();
    await page.getByRole('row', { name: /Marta Viana.*Há atos sem quórum/ }).waitFor();
    expect(await inaccessible()).toEqual([]);
    expect(await downloaded('Exportar CSV')).toBe(`pendencias-${inDays(0)}.csv`);
    await button('Receber por e-mail').click();
    await page.getByRole('dialog').getByLabel('E-mail').waitFor();
    expect(await inaccessible()).toEqual([]);
    await button('Fechar').click();

    await link(company.name).click();
    await heading(company.name).waitFor();
    await page.getByText('Mandatos encerrados').click();
    await line(/^Olga Brito.*Revogada em/).waitFor();
    expect(await page.getByText(/Vencido|Renovação do mandato/).count()).toBe(0);
    await tab('Por ato e valor');
    await page.getByRole('table', { name: 'Quem assina' }).waitFor();
    expect(await page.getByRole('table', { name: 'Quem assina' }).getByRole('rowheader').count()).toBe(3);
    expect(await inaccessible()).toEqual([]);

    await button('Ver em outra data').click();
    await page.getByLabel('Ver como estava em').fill(date(inDays(-30)));
    await page
      .getByRole('row', {
        name: /^Regra geral.*ou sem valor.*Dois entre Marta Viana, Nuno Teles e Olga Brito/,
      })
      .waitFor();
    expect(await inaccessible()).toEqual([]);
    await button('Declaração de poderes').click();
    expect(await downloaded('Baixar PDF')).toBe(`poderes-${cnpj}-${inDays(-30)}.pdf`);
    expect(await inaccessible()).toEqual([]);
    await button('Fechar').click();
    await page.getByLabel('Leitura').selectOption('Como estava no cadastro');
    await page.getByText(`Não havia cadastro em ${date(inDays(-30))}`).waitFor();
  });
};
