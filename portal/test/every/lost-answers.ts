import { expect, it } from 'vitest';
import { demo } from '../../../test/services/builders/desk.ts';
import { cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { creatingOperations } from '../../src/api/idempotency.ts';
import { actOn } from '../chromium/editor.ts';
import { as, button, desk, page, verdict } from '../chromium/fixture.ts';
import { fillOrder } from '../chromium/new-order.ts';
import {
  choose,
  field,
  inDialog,
  openAlert,
  openAreaReport,
  openDashboard,
  openOrder,
  openQuery,
  pagesWith,
  storeCompany,
} from './scene.ts';

type Creation = {
  readonly what: string;
  readonly path: string;
  /** The table that gets one row. */
  readonly table: string;
  readonly fill: () => Promise<unknown>;
  readonly send: () => Promise<unknown>;
};

const click = (name: string) => () => button(name).click();
const confirm = (name: string) => () => inDialog(name).click();

const creations: readonly Creation[] = [
  {
    what: 'an order',
    path: '/v1/orders',
    table: 'envelopes',
    fill: async () => {
      await as('Ana Moreira', '/ordens/nova');
      await fillOrder(demo('alone').company.cnpj);
      await verdict(/^Com quórum/).waitFor();
    },
    send: click('Criar ordem Ctrl ↵'),
  },
  {
    what: 'a report',
    path: '/v1/reports',
    table: 'relatorios',
    fill: openAreaReport,
    send: click('Pedir relatório'),
  },
  {
    what: "a report's schedule",
    path: '/v1/reports/schedules',
    table: 'relatorios_programados',
    fill: async () => {
      await openAreaReport();
      await field('Repetir').selectOption('month');
    },
    send: click('Agendar relatório'),
  },
  {
    what: 'a proposal',
    path: '/v1/mandates/changes',
    table: 'alteracoes_mandato',
    fill: async () => {
      await as('Ana Moreira', await storeCompany(901));
      await actOn('Olga Brito', 'Revogar');
      await field('Motivo').fill('Renunciou ao cargo.');
    },
    send: click('Enviar para aprovação'),
  },
  {
    what: "a person's record",
    path: '/v1/mandates/changes',
    table: 'alteracoes_mandato',
    fill: async () => {
      await as('Ana Moreira', '/cadastros/pessoas');
      await page.getByLabel('CPF', { exact: true }).fill(cpfNumber(905));
      await page.getByLabel(/^Nome/).first().fill('Vera Sousa');
      await field('Motivo').fill('Nova garantidora.');
    },
    send: click('Enviar para aprovação'),
  },
  {
    what: 'a signature',
    path: '/v1/orders/*/signatures',
    table: 'assinaturas',
    fill: async () => {
      await openOrder();
      await button('Registrar assinaturas').click();
      await page.getByRole('checkbox', { name: /^Ana/ }).check();
      await button('Foi hoje').click();
      const paper = {
        name: 'papel.pdf',
        mimeType: 'application/pdf',
        buffer: Buffer.from('%PDF-1.4\n%%EOF\n'),
      };
      await page.locator('input[type=file]').last().setInputFiles(paper);
    },
    send: confirm('Registrar'),
  },
  {
    what: 'feedback',
    path: '/v1/feedback',
    table: 'opinioes',
    fill: async () => {
      await as('Ana Moreira', '/nada');
      await button('Ana Moreira').click();
      await choose('Dizer o que achou desta página');
    },
    send: confirm('Enviar'),
  },
  {
    what: 'a saved query',
    path: '/v1/queries',
    table: 'saved_analyses',
    fill: async () => {
      await openQuery();
      await button('Salvar cópia').click();
    },
    send: confirm('Salvar'),
  },
  {
    what: 'a dashboard',
    path: '/v1/dashboards',
    table: 'saved_analyses',
    fill: async () => {
      await as('Iara Campos', '/paineis');
      await button('Novo painel').click();
      await field('Nome').fill('Carteira');
    },
    send: confirm('Salvar'),
  },
  {
    what: "a query's file",
    path: '/v1/reports',
    table: 'relatorios',
    fill: async () => {
      await openQuery();
      await button('Baixar').click();
    },
    send: confirm('Baixar tudo'),
  },
  {
    what: "a dashboard's schedule",
    path: '/v1/reports/schedules',
    table: 'relatorios_programados',
    fill: async () => {
      await openDashboard();
      await button('Agendar').click();
    },
    send: confirm('Agendar'),
  },
  {
    what: 'a silence',
    path: '/v1/silences',
    table: 'alert_silences',
    fill: async () => {
      await (await openAlert('O disco 1 enche')).getByRole('button', { name: 'Silenciar' }).click();
      await field('Motivo').fill('Troca do disco');
    },
    send: confirm('Silenciar'),
  },
];

/** Its own test in `order-sheet.ts` also reloads the page. */
const testedElsewhere = ['POST /v1/orders/batch'];

export const lostAnswerTests = (): void => {
  it('tries a lost answer on every request of a page that takes an idempotency key', async () => {
    const sources = [...(await pagesWith(/POST/)).values()].join();
    const tried = [...creations.map(({ path }) => `POST ${path}`), ...testedElsewhere];

    const used = [...creatingOperations].filter((operation) => sources.includes(`'${operation}'`));
    expect(used.filter((operation) => !tried.includes(operation))).toEqual([]);
  });

  it.each(creations)('creates $what once, if its answer is lost', async ({ path, table, fill, send }) => {
    const rows = async (): Promise<number> => (await desk.db.query(`SELECT FROM ${table}`)).rowCount ?? 0;
    await fill();
    const before = await rows();

    let isLost = false;
    await page.route(`**${path}`, async (route) => {
      if (isLost || route.request().method() !== 'POST') return route.fallback();
      isLost = true;
      await route.fetch();
      await route.abort();
    });
    await send();
    await page.getByText('Sem resposta do Lastro').waitFor();
    expect(await rows()).toBe(before + 1);

    const retry = page.waitForResponse(
      (answer) => answer.request().method() === 'POST' && answer.url().endsWith(path.replace(/.*\*/, '')),
    );
    await send();
    expect((await retry).ok()).toBe(true);
    await page.locator('button[data-loading]').waitFor({ state: 'detached' });
    expect(await rows()).toBe(before + 1);
  });
};
