import { expect, it } from 'vitest';
import { as, button, go, heading, page } from '../chromium/fixture.ts';
import { field, loadCsv, openAreaReport, openDashboard, openQuery, storeCompany } from './scene.ts';

type Filter = {
  readonly where: string;
  readonly open: () => Promise<unknown>;
  readonly label: string | RegExp;
  readonly value: string;
  /** Whether the filter waits for Enter. */
  readonly isSent?: true;
};

const at = (user: string, path: string) => ({ where: path, open: () => as(user, path) });

const filters: readonly Filter[] = [
  { ...at('Ana Moreira', '/ordens'), label: 'Procurar nesta lista', value: 'Aurora', isSent: true },
  { ...at('Ana Moreira', '/empresas'), label: 'Buscar empresa ou pessoa', value: 'Olaria' },
  { ...at('Ana Moreira', '/cadastros?aba=pessoas'), label: 'Buscar pessoa', value: 'Marta' },
  {
    where: 'a company',
    open: async () => as('Ana Moreira', await storeCompany(904)),
    label: /^Valor$/,
    value: '1.000,00',
  },
  {
    where: 'a company',
    open: async () => {
      await as('Ana Moreira', await storeCompany(904));
      await button('Ver em outra data').click();
    },
    label: 'Ver como estava em',
    value: '10/03/2090',
  },
  {
    where: "a report's request",
    open: openAreaReport,
    label: 'Para que os dados são necessários',
    value: 'Auditoria',
  },
  { ...at('Davi Pacheco', '/minhas-ordens'), label: /^Contrato$/, value: 'CCB-1', isSent: true },
  { ...at('Elisa Fontes', '/eliminacoes'), label: 'Número do pedido', value: 'LGPD-1', isSent: true },
  {
    ...at('Renata Prado', '/administracao?aba=trilha'),
    label: 'Pessoa, empresa, CNPJ ou contrato',
    value: 'Ana',
    isSent: true,
  },
  {
    where: 'the diagram',
    open: () => loadCsv('loja.metas', 'n\n1\n').then(() => as('Iara Campos', '/dados?tipo=diagrama')),
    label: 'Procurar carga, pipeline ou tabela',
    value: 'ordens',
  },
  { ...at('Iara Campos', '/lake'), label: 'Procurar tabela', value: 'ordens' },
  { where: 'a saved query', open: openQuery, label: /^minimo$/, value: '7', isSent: true },
  {
    where: 'a dashboard',
    open: openDashboard,
    label: /^Cliente$/,
    value: 'Sá & Filhos 10% #2',
    isSent: true,
  },
];

export const keptFilterTests = (): void => {
  it.each(filters)(
    '$where keeps $label after Back and after a reload',
    async ({ open, label, value, isSent }) => {
      await open();
      await field(label).fill(value);
      if (isSent) await field(label).press('Enter');
      // Some fields wait for a pause in the typing.
      await page.waitForTimeout(500);

      await go('/nada');
      await heading('Página não encontrada').waitFor();
      await page.goBack();
      await expect.poll(() => field(label).inputValue(), { timeout: 10_000 }).toBe(value);

      await page.reload();
      await expect.poll(() => field(label).inputValue(), { timeout: 10_000 }).toBe(value);
    },
  );

  it('asks for a report again with its period and format', async () => {
    await openAreaReport();
    await page.getByText('Datas', { exact: true }).click();
    await field(/^De$/).fill('01/03/2026');
    await field(/^Até$/).fill('31/03/2026');
    await field('Formato').selectOption('csv');
    const placed = page.waitForResponse((answer) => answer.status() === 202);
    await button('Pedir relatório').click();
    const { reportId } = await (await placed).json();

    await go(`/relatorios?pedir=area-orders&repetir=${reportId}`);

    const values = await Array.fromAsync([/^De$/, /^Até$/, 'Formato'], (label) => field(label).inputValue());
    expect(values).toEqual(['01/03/2026', '31/03/2026', 'csv']);
  });
};
