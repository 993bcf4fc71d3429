// @module-tag slow
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../sandbox/orders-table.ts';
import { register } from '../../src/mandates/cli.ts';
import { registerHold } from '../../src/privacy/privacy.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { avoidMidnight } from '../../test/services/runner/midnight.ts';
import { chromiumMissing } from '../../test/services/servers/chromium.ts';
import { document } from '../src/format.ts';
import { codeTests, numberedDomains, numberedOrder } from './chromium/codes.ts';
import { box, line, step } from './chromium/editor.ts';
import {
  as,
  button,
  closeFixture,
  closePage,
  desk,
  enterAs,
  go,
  inaccessible,
  link,
  openInstallation,
  openPage,
  page,
  showOnLaptop,
  verdict,
  visitSignedOut,
} from './chromium/fixture.ts';
import { attach, send } from './chromium/papers.ts';

const [cnpj, lapsed, conditional] = [cnpjNumber(301), cnpjNumber(302), cnpjNumber(306)];
const director = (n: number, name: string) => ({ cpf: cpfNumber(n), name, role: 'diretor' });
const paula = { cpf: cpfNumber(303), name: 'Paula Vasconcelos', role: 'procurador' };
const grants = ['primeira', 'renovada'];
const grant = (id: string, until: string) => ({
  id,
  kind: 'procuracao',
  issued: '2025-01-10',
  until,
  powers: ['1', '2'],
  upTo: '30000.00',
});

/** A bank whose platforms, signature methods and acts are each numbered from 1. */
const bank = {
  ...numberedDomains,
  areas: [
    ...['10', 'CRD01'].map((id) => ({ id, name: `Câmbio ${id}`, notify: false })),
    {
      id: '20',
      name: 'Câmbio 20',
      notify: false,
      platforms: ['1'],
      signatureMethods: ['2'],
      powers: ['2'],
      maxGuarantors: 1,
    },
  ],
  companies: [
    {
      cnpj,
      name: 'Metalúrgica Serra Azul S.A.',
      instruments: [grant('primeira', '2098-01-31'), grant('renovada', '2099-01-31')],
      people: [director(301, 'Ivo Brandão'), ...grants.map((instrument) => ({ ...paula, instrument }))],
      rules: [
        { power: '*', allow: [{ diretor: 1 }, { procurador: 1 }] },
        { power: '1', channels: ['1'], above: '900000.00', forbid: true },
        ...grants.map((instrument) => ({ power: '*', instrument, require: [{ diretor: 1 }] })),
      ],
    },
    {
      cnpj: lapsed,
      name: 'Olaria Antiga S.A.',
      people: [{ ...director(304, 'Nair Couto'), until: '2025-04-30' }],
      rules: [{ power: '*', allow: [{ diretor: 1 }], clause: 'art. 18' }],
    },
    {
      cnpj: conditional,
      name: 'Tecelagem Rio Claro S.A.',
      instruments: [{ id: 'ata', kind: 'ata' }],
      people: [director(306, 'Lia Fontes')],
      rules: [
        { power: '*', allow: [{ diretor: 1 }], needs: ['conselho'] },
        { power: '1', channels: ['1'], above: '900000.00', forbid: true, instrument: 'ata' },
      ],
    },
  ],
};

let table: OrdersStandIn;
let orderKey: string;

const openBank = async (): Promise<void> => {
  await avoidMidnight();
  table = await startOrdersTable();
  await table.load([{ ordem_id: { S: 'SEQUENCIA' } }]);
  await openInstallation({
    PARTNERS_URL: '',
    AWS_ENDPOINT_URL_DYNAMODB: table.url,
    REPORT_CURRENT_ORDERS: 'dynamodb',
  });

  const options = { pool: desk.db, env: { LASTRO_HOME: desk.home } };
  const applied = await runCommand(register, ['mandates', 'apply', '-'], {
    ...options,
    stdin: JSON.stringify(bank),
  });
  expect(applied).toMatchObject({ exitCode: 0 });

  const requester = { type: 'company', document: cnpj };
  const order = { ...numberedOrder, areaId: '10', contractId: 'CB-FX', requester };
  ({ orderKey } = await desk.decide(order, { as: await desk.token('*', 'orders:read orders:write') }));
  await runCommand(registerHold, ['hold', 'CB-FX', '--reason', 'Processo 123'], options);
};

const mainText = (): Promise<string> => page.locator('#root').innerText();

const missing = chromiumMissing();

describe.skipIf(missing !== undefined)(
  `a bank with its own codes, in Chromium${missing ? `: left out, ${missing}` : ''}`,
  () => {
    beforeAll(openBank);
    afterAll(async () => {
      await closeFixture();
      await table.close();
    });
    beforeEach(openPage);
    afterEach(closePage);

    it("shows the clerk of the bank's own area an order with its own act, platform, method and legal hold", async () => {
      await visitSignedOut(`/session/start?returnTo=/portal/ordens/${orderKey}`);
      await page.getByLabel('Operador de outra área').fill('10');
      await enterAs('Entrar como operador dessa área');

      await page.getByText('A guarda abrange o contrato').waitFor();
      await expect.poll(mainText).toMatch(/Contratar câmbio.*Plataforma\s+Bankline\s+Meio\s+Eletrônica/s);
      expect(await mainText()).not.toMatch(/Portal externo|Para Paula|A decisão vale até/);
      expect(await inaccessible()).toEqual([]);
      await showOnLaptop('order-codes-and-hold');

      await go('/ordens');
      await page.getByRole('table').getByText('Contratar câmbio').waitFor();
      await showOnLaptop('orders-codes');
    });

    it("names the platform of a company's clause, and says when its directors' terms ended", async () => {
      await as('Ana Moreira', `/empresas/${cnpj}`);
      await expect.poll(mainText).toContain('em Bankline');
      await showOnLaptop('company-codes');

      await go(`/empresas/${lapsed}`);
      await verdict('Ninguém pode assinar').waitFor();
      await page.getByText('O mandato de Nair Couto terminou em 30/04/2025.').waitFor();
      await showOnLaptop('company-terms-ended');
    });

    it('says which incomplete items a report left out', async () => {
      const token = await desk.token('*', 'reports:read reports:write');
      const body = { kind: 'orders-overview', format: 'csv', purpose: 'Auditoria interna' };
      const { body: report } = await desk.call('POST', '/v1/reports?wait=10', { as: token, body });
      expect(report).toMatchObject({ rows: 1, fileName: expect.stringContaining('-sem-1-incompleto.csv') });

      await as('Clara Nogueira', '/relatorios?pedir=orders-overview');
      await page.getByLabel('Para que').fill('Auditoria interna');
      await button('Pedir relatório').click();
      await link(/^Lista das ordens/).click();
      await page.getByText(/1 registro incompleto .*: SEQUENCIA/).waitFor();
      await showOnLaptop('report-skipped');
    });

    it("corrects an attorney's name in both her rows, and her ceiling in her procuração", async () => {
      await as('Ana Moreira', `/empresas/${cnpj}/editar?linha=people-3`);
      await box('Pessoa').getByLabel('Nome').fill('Paula Vasconcellos');
      const ceiling = box('Documento').getByLabel('Valor máximo');
      expect(await ceiling.inputValue()).toBe('30.000,00');
      await ceiling.fill('50.000,00');
      expect(await inaccessible()).toEqual([]);
      await box('Documento').scrollIntoViewIfNeeded();
      await showOnLaptop('attorney-with-grant');
      await box('Documento').getByRole('button', { name: 'Concluir' }).click();
      await line('Contratar crédito e Contratar câmbio').first().waitFor();

      await page.getByLabel('Motivo').fill('');
      await button('Enviar para aprovação').click();
      await page.getByText(/^Corrija/).waitFor();
      await page.getByLabel('É um erro de digitação').selectOption('correction');
      await page.getByLabel('Motivo').pressSequentially('Erro de digitação');
      await page.getByText(/^Corrija/).waitFor({ state: 'detached' });
      expect(await page.getByLabel('Motivo').inputValue()).toBe('Erro de digitação');
      await send();

      const { rows } = await desk.db.query<{ records: string }>(
        `SELECT registros AS records FROM alteracoes_mandato WHERE situacao = 'pending'`,
      );
      expect(rows[0]?.records.match(/Vasconcel+os|"upTo":"\d+/g)?.sort()).toEqual([
        '"upTo":"30000',
        '"upTo":"50000',
        'Vasconcellos',
        'Vasconcellos',
      ]);
    });

    it("lists the by-laws' clauses after the minutes were attached too, and asks for the term of procurações", async () => {
      const heading = `Fundição Boa Vista S.A., CNPJ ${document(cnpjNumber(305))}.`;
      await as('Ana Moreira', '/empresas/nova');
      await attach('estatuto.pdf', [
        'ESTATUTO SOCIAL',
        heading,
        'Art. 18. A companhia será representada perante terceiros por dois diretores em conjunto.',
        'Art. 19. As procurações serão outorgadas por dois diretores, com prazo de validade de até um ano.',
      ]);
      await expect.poll(() => page.getByLabel('CNPJ', { exact: true }).inputValue()).not.toBe('');
      await attach('ata.pdf', [
        'ATA DA ASSEMBLEIA GERAL',
        heading,
        'Foram eleitos os administradores da companhia.',
      ]);
      await step('Cláusulas');

      await page
        .getByRole('main')
        .getByRole('button', { name: /^(Art\. 18\. )?A companhia será representada/ })
        .waitFor();
      await box('Prazo das procurações').getByLabel('Prazo máximo').fill('12');
      expect(await inaccessible()).toEqual([]);
      await showOnLaptop('clauses-of-two-papers');

      await page.getByLabel('Documento em vista').selectOption('estatuto.pdf');
      await page.getByRole('img', { name: 'estatuto.pdf, página 1' }).waitFor();
      await step('Empresa');
      expect(await box('Documento').getByLabel('Prazo máximo').inputValue()).toBe('12');
    });

    codeTests({ cnpj, conditional });
  },
);
