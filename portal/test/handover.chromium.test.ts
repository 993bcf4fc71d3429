// @module-tag slow
// @module-tag chained
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { register } from '../../src/mandates/cli.ts';
import { representative } from '../../test/services/builders/changing-desk.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { orderOf } from '../../test/services/builders/desk.ts';
import { exportNow } from '../../test/services/builders/export-now.ts';
import { contractPdf } from '../../test/services/builders/signed-pdfs.ts';
import { notified } from '../../test/services/builders/signing.ts';
import { avoidMidnight } from '../../test/services/runner/midnight.ts';
import { chromiumMissing } from '../../test/services/servers/chromium.ts';
import {
  as,
  badLayout,
  button,
  closeFixture,
  closePage,
  desk,
  inaccessible,
  link,
  openInstallation,
  openPage,
  page,
  verdict,
} from './chromium/fixture.ts';

const cnpj = '12ABC34501DE35';
const directors = [
  'ANA LÚCIA FIGUEIRÓ',
  'MARIA APARECIDA DOS SANTOS CAVALCANTI DE ALBUQUERQUE',
  'ROBERTO ASSUNÇÃO NETO',
];
const guarantor = { cpf: '52998224725', name: 'JOAQUIM BARTOLOMEU DE VASCONCELOS JÚNIOR' };

const until = new Date(Date.now() + 30 * 86_400_000).toISOString().slice(0, 10);
const choices = {
  notify: false,
  platforms: ['bankline'],
  signatureMethods: ['digital'],
  requiresCivilRecords: false,
};
const mandates = {
  areas: [
    { id: 'CRD01', name: 'Capital de Giro', ...choices, tracksSignatures: false },
    { id: 'CRD02', name: 'Crédito Rural', ...choices, notify: true },
  ],
  people: [guarantor],
  companies: [
    {
      cnpj,
      name: 'METALÚRGICA SÃO BENTO LTDA',
      people: directors.map((name, index) => ({ ...representative('ABC'[index], 'diretor'), name, until })),
      rules: [{ power: '*', upTo: '500000.00', allow: [{ diretor: 2 }] }],
    },
  ],
};

let orderKey: string;

const apply = (file: object) =>
  runCommand(register, ['mandates', 'apply', '-'], {
    pool: desk.db,
    env: { LASTRO_HOME: desk.home },
    stdin: JSON.stringify(file),
  });

/** Gives Ana's area two quorums and a refusal. The other area tracks its one order. */
const placeOrders = async (): Promise<void> => {
  await apply(mandates);

  const options = { as: await desk.token('*', 'orders:read orders:write') };
  const guarantors = [{ type: 'person', document: guarantor.cpf }];
  for (const change of [{ areaId: 'CRD02' }, { amountCents: 90_000_000 }, {}, { contractId: 'CCB-1' }]) {
    ({ orderKey } = await desk.decide(orderOf('joint', { guarantors, ...change }), options));
  }
  await exportNow(desk);
};

const tabs = async (): Promise<string[]> => {
  const views = page.getByRole('navigation', { name: 'Visões' }).getByRole('link');
  await views.getByText('Com quórum').waitFor();
  return views.allTextContents();
};

const missing = chromiumMissing();

describe.skipIf(missing !== undefined)(
  `an area that ends at the quorum, in Chromium${missing ? `: left out, ${missing}` : ''}`,
  () => {
    beforeAll(async () => {
      await avoidMidnight();
      await openInstallation({ MANDATES_SERVE: 'parameters,domains,powers,people,registry' });
      await placeOrders();
    });
    afterAll(closeFixture);
    beforeEach(openPage);
    afterEach(closePage);

    it('shows a quorum in one line, with a tick for each signer, who is named once', async () => {
      await as('Ana Moreira', `/ordens/${orderKey}`);
      await verdict('Com quórum: 2 de 3 assinam; o garantidor também assina').waitFor();

      expect(await page.getByRole('img', { name: 'Assina', exact: true }).count()).toBe(4);
      expect(await page.getByText('CAVALCANTI').filter({ visible: true }).count()).toBe(1);
      expect([...(await inaccessible()), ...(await badLayout(390))]).toEqual([]);
    });

    it.each(['/ordens/', '/ordens?ordem='])('warns once of powers that end soon, at %s', async (path) => {
      await as('Ana Moreira', path + orderKey);

      await page
        .locator('.notice.warn')
        .getByText(/^Atenção: há poderes/)
        .waitFor();
      expect(await page.getByText('Atenção').filter({ visible: true }).count()).toBe(1);
    });

    it('has a tab for quorums, and none about signatures', async () => {
      await as('Ana Moreira', '/ordens');

      expect(await tabs()).toEqual([
        'Todas',
        'Minhas',
        'Com quórum',
        'Em revisão',
        'Aguardam parceiro',
        'Sem quórum',
        'Retiradas',
      ]);
    });

    it('opens Indicadores with the quorum rate and the time to decide', async () => {
      await as('Ana Moreira', '/indicadores');
      await page.getByRole('row', { name: /^Capital de Giro.*66,7% 33,3%$/ }).waitFor();
      await page.getByText('2 de 3 decididas').waitFor();

      expect(await page.getByRole('term').allTextContents()).toEqual([
        'Com quórum',
        'Tempo até decidir',
        'Ordens',
      ]);
      expect(await page.getByRole('main').textContent()).not.toMatch(/assin/i);
    });

    it('reports a failed upload of the contract, and repeats it', async () => {
      await page.route('**/contract?*', (route) => route.abort(), { times: 1 });
      await as('Ana Moreira', `/ordens/nova?cnpj=${cnpj}&ato=sign_credit_contract&valor=1.000,00`);
      await verdict('Com quórum: 2 de 3 assinam').waitFor();
      const simulated = page.waitForResponse(
        (response) => response.request().postData()?.includes('sha256') === true,
      );
      await page
        .locator('input[type=file]')
        .setInputFiles({ name: 'ccb.pdf', mimeType: 'application/pdf', buffer: contractPdf(['CCB']) });
      await simulated;
      await page.getByText('ao vivo', { exact: true }).waitFor();
      await button('Criar ordem Ctrl ↵').click();

      await page.getByRole('alert').getByText('o arquivo do contrato não foi enviado').waitFor();
      await button('Enviar de novo').click();

      await link('ccb.pdf').waitFor();
      expect(await button('Enviar de novo').count()).toBe(0);
    });

    it('shows signatures too to somebody who also has an area that tracks them', async () => {
      await as('Clara Nogueira', '/ordens');
      expect(await tabs()).toEqual(
        expect.arrayContaining(['Com quórum', 'Aguardam assinaturas', 'Assinadas']),
      );

      await link('Indicadores').click();
      await page.getByRole('term').getByText('Valor assinado').waitFor();
      await link(/^60,0% das decididas.*Entregues com quórum/).waitFor();
      await link(/^20,0% das decididas.*Sem quórum/).waitFor();
    });

    it('says in Indicadores which area has no figures of signatures', async () => {
      await as('Clara Nogueira', '/indicadores');
      const rowsOf = (name: RegExp) => page.getByRole('row', { name });
      await rowsOf(/^Capital de Giro/)
        .nth(1)
        .waitFor();

      expect(await rowsOf(/^Capital de Giro.*não acompanhado/).count()).toBe(2);
      expect(await rowsOf(/^Crédito Rural.*não acompanhado/).count()).toBe(0);
      expect(await badLayout(390)).toEqual([]);
    });

    it('says nothing of a signed PDF that completes the order', async () => {
      await as('Ana Moreira', `/ordens/nova?cnpj=${cnpj}&ato=sign_credit_contract&valor=1.000,00`);
      await verdict('Com quórum: 2 de 3 assinam').waitFor();

      expect(await page.getByText('Arraste para cá').textContent()).not.toContain('completa a ordem');
    });

    it('says how to reopen an order whose invited signers left the company, and who was invited', async () => {
      const options = { as: await desk.token('*', 'orders:read orders:write') };
      const held = await desk.decide(orderOf('joint', { areaId: 'CRD02' }), options);
      await notified(desk, held.orderKey, 'signature_requested', 3);
      await apply({
        companies: mandates.companies.map((company) => ({ ...company, people: company.people.slice(0, 1) })),
      });
      await desk.call('POST', `/v1/orders/${held.orderKey}/revalidate?hold=true`, options);

      await as('Clara Nogueira', `/ordens/${held.orderKey}`);
      await page.getByText('Se o cadastro for corrigido').waitFor();

      const text = await page.getByRole('main').textContent();
      expect.soft(text).toContain('decida-a de novo');
      expect.soft(text).toContain('enviado a ANA, MARIA e ROBERTO');
    });
  },
);
