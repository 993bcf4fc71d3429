import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { register } from '../../../src/mandates/cli.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { isDecided, orderOf } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { company } from '../../../test/services/builders/sample-company.ts';
import { isoDay } from '../../src/format.ts';
import { approve } from './companies.ts';
import { box } from './editor.ts';
import { as, button, desk, go, inaccessible, link, newPaper, page } from './fixture.ts';

const tasks = (name: string) => page.getByRole('region', { name });
const portalPath = (): string => new URL(page.url()).pathname.replace('/portal', '');

export const store = (record: object) =>
  runCommand(register, ['mandates', 'apply', '-'], {
    pool: desk.db,
    env: { LASTRO_HOME: desk.home },
    stdin: JSON.stringify({ companies: [record] }),
  });

const send = async (): Promise<string> => {
  await button('Enviar para aprovação').click();
  await page.getByText('Outra pessoa precisa aprovar.').waitFor();
  return portalPath();
};

const reject = async (change: string, reason: string): Promise<void> => {
  await as('Bruno Tavares', change);
  await button('Recusar').click();
  await page.getByLabel('Justificativa').fill(reason);
  await page.getByRole('dialog').getByRole('button', { name: 'Recusar' }).click();
  await page.getByText(/por Bruno Tavares$/).waitFor();
};

/** Follows a rejection from its author's first screen to the form that corrects it. */
const correct = async (reason: string): Promise<void> => {
  await as('Ana Moreira', '/hoje');
  await tasks('Suas alterações recusadas')
    .getByRole('listitem')
    .filter({ hasText: reason })
    .getByRole('link')
    .click();
  await link('Corrigir e reenviar').click();
  await button('Enviar para aprovação').waitFor();
  await page.getByText(reason).waitFor();
};

export const todayTests = (): void => {
  it('first screen: tells the author of a rejected procuração why, and opens it for correction', async () => {
    const companyPage = `/empresas/${cnpjNumber(70)}`;
    await store(company(70, { rules: [{ power: '*', signers: [{ diretor: 1 }] }] }));
    await as('Ana Moreira', companyPage);
    await newPaper('Procuração');
    await box('Outorgado 1').getByLabel('Nome').fill('Tiago Leite');
    await box('Outorgado 1').getByLabel('CPF').fill(cpfNumber(703));
    await page.getByLabel('Data do documento').fill('15/01/2025');
    await page.getByLabel('Vale até').fill('15/01/2090');
    await page.getByLabel('Valor máximo').fill('300.000');
    await page.getByLabel('Poderes outorgados').selectOption('sign_credit_contract');
    await page.getByLabel('Como assinam').selectOption('Cada um isoladamente');
    await page.getByLabel('Quem outorgou').selectOption('Ana Prado');
    await reject(await send(), 'O teto é 200 mil');

    await as('Ana Moreira', companyPage);
    await page.getByText('Recusada por Bruno Tavares: O teto é 200 mil').waitFor();
    await correct('O teto é 200 mil');
    expect(await box('Outorgado 1').getByLabel('Nome').inputValue()).toBe('Tiago Leite');
    expect(await page.getByLabel('Valor máximo').inputValue()).toBe('300.000');
    expect(await inaccessible()).toEqual([]);
    await page.getByLabel('Valor máximo').fill('200.000');
    const corrected = await send();

    await go('/hoje');
    await page.getByText('Carregando o que precisa de você').waitFor({ state: 'detached' });
    await tasks('Suas alterações recusadas').waitFor({ state: 'detached' });
    await approve(corrected);
    await go(`${companyPage}?aba=atos`);
    await page.getByRole('row', { name: /^Contratar.*Até R\$\s200\.000,00.*Tiago Leite/ }).waitFor();
  });

  it('first screen: opens a rejected record of a person for correction', async () => {
    await as('Ana Moreira', '/cadastros/pessoas');
    await page.getByLabel('CPF', { exact: true }).fill(cpfNumber(704));
    await page.getByLabel(/^Nome/).first().fill('Vera Sousa');
    await page.getByLabel('Motivo').fill('Nova garantidora.');
    await reject(await send(), 'É Souza, com z');

    await correct('É Souza, com z');
    expect(await page.getByLabel(/^Nome/).first().inputValue()).toBe('Vera Sousa');
    await page.getByLabel(/^Nome/).first().fill('Vera Souza');
    await approve(await send());
  });

  it("first screen: a list's link opens as many orders as its count", async () => {
    await as('Ana Moreira', '/ordens');
    for (const contractId of ['R1', 'R2', 'R3', 'R4', 'R5', 'R6', 'R7', 'R7']) {
      const body = orderOf('all_reserved', { contractId });
      const orderKey = await page.evaluate(async (order) => {
        const headers = { 'content-type': 'application/json', 'idempotency-key': crypto.randomUUID() };
        const response = await fetch('/v1/orders', { method: 'POST', headers, body: JSON.stringify(order) });
        return (await response.json()).orderKey;
      }, body);
      await desk.until(orderKey, isDecided);
    }
    await desk.decide(orderOf('all_reserved', { contractId: 'De outra pessoa' }));

    await page.goto(`${desk.url}/portal/hoje`);
    const refused = tasks('Suas ordens sem quórum');
    const counted = Number(/\d+/.exec(String(await refused.getByRole('heading').textContent()))?.[0]);
    await refused.getByRole('link', { name: /^Ver / }).click();

    expect(counted).toBeGreaterThanOrEqual(7);
    await expect.poll(() => page.locator('.tasks li, [data-row]').count(), { timeout: 20_000 }).toBe(counted);
    expect(await inaccessible()).toEqual([]);
  });

  it("shows a signed order as signed on its company's page", async () => {
    const cnpj = cnpjNumber(71);
    const record = company(71);
    await store(record);
    const { orderKey } = await desk.decide(
      orderOf('joint', { requester: { type: 'company', document: cnpj }, platform: 'web_portal' }),
    );
    const signatures = record.people.map(({ cpf }) => ({
      document: cpf,
      signedAt: new Date().toISOString(),
    }));
    await desk.call('POST', `/v1/orders/${orderKey}/signatures`, { body: { signatures } });
    await desk.until(orderKey, ({ state }) => state === 'signed');

    await as('Ana Moreira', `/empresas/${cnpj}?aba=ordens`);

    await page.getByRole('row', { name: /125\.000,00 Assinada/ }).waitFor();
  });

  it("exports the orders of the month and area on Indicadores' screen", async () => {
    // Other tests backdate orders of CRD01 in the database, which leaves their keys in this month.
    const options = { as: await desk.token('CRD02', 'orders:read orders:write') };
    await desk.decide(orderOf('alone', { areaId: 'CRD02' }), options);
    await desk.decide(orderOf('joint'));
    const today = isoDay(new Date());
    await as('Clara Nogueira', '/indicadores?area=CRD02');
    await page.getByLabel('Período').selectOption(today.slice(0, 7));
    const query = `from=${today.slice(0, 7)}-01&to=${today}&areaId=CRD02`;
    const { total } = (
      await desk.call<{ total: { orders: number } }>('GET', `/v1/insights/signing?${query}`, options)
    ).body;
    await page.getByText(new RegExp(`^${total.orders} orde(m|ns)(;|$)`)).waitFor();

    await link('Exportar').click();
    expect(await page.getByLabel('De', { exact: true }).inputValue()).toBe(
      `01/${today.slice(5, 7)}/${today.slice(0, 4)}`,
    );
    await page.getByLabel('Para que os dados são necessários').fill('Fechamento do mês');
    await page.getByLabel('Formato').selectOption('csv');
    await button('Pedir relatório').click();
    await link('Lista das ordens de Crédito Rural').click();
    const downloading = page.waitForEvent('download');
    await button('Baixar').click();

    const [titles, ...rows] = (await readFile(await (await downloading).path(), 'utf8')).trim().split('\r\n');
    expect(titles).toContain('Valor (R$)');
    expect(rows).toHaveLength(total.orders);
  });
};
