import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Route } from 'playwright-core';
import readWorkbook from 'read-excel-file/node';
import { expect, it } from 'vitest';
import { daysBetween } from '../../../sandbox/apis/calendar.ts';
import { casesOf, rowsOf } from '../../../sandbox/credit/portfolio.ts';
import { register as load } from '../../../src/load/cli.ts';
import type { RegisterCommands } from '../../../src/platform/cli/context.ts';
import { openDuckDb, quoteText } from '../../../src/platform/duckdb/session.ts';
import { register as dashboard } from '../../../src/queries/cli.ts';
import { submitScheduledReports } from '../../../src/reports/schedules.ts';
import { fillGold, fillSilver } from '../../../test/models/credit-lake.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { orderOf } from '../../../test/services/builders/desk.ts';
import { exportNow } from '../../../test/services/builders/export-now.ts';
import { as, button, desk, heading, inaccessible, link, page, showOnLaptop } from './fixture.ts';

const cpf = '52998224725';
const maskedCpf = '***.982.247-**';

const lastro = (register: RegisterCommands, ...args: string[]) =>
  runCommand(register, args, { pool: desk.db, env: { LASTRO_HOME: desk.home } });

/** Types `first`, which makes the editor request a table's columns, and `rest` before they arrive. */
const typeWhileColumnsLoad = async (first: string, rest: string): Promise<void> => {
  const requested = Promise.withResolvers<Route>();
  await page.route('**/v1/tables/*', requested.resolve, { times: 1 });
  await page.keyboard.insertText(first);
  const request = await requested.promise;

  await page.keyboard.type(rest);
  // The editor asks for completions 100 ms after the last key.
  await page.waitForTimeout(300);
  await request.continue();
};

/** Loads 100,000 contracts of eight states from a commented PostgreSQL table. Half are São Paulo's. */
const loadContracts = async (): Promise<void> => {
  await desk.db.query(`CREATE SCHEMA erp;
    CREATE TABLE erp.tb_ctr AS
      SELECT n, '${cpf}'::text AS cpf, 2.5::numeric(5, 2) AS tx, 100.25::numeric(12, 2) AS valor,
        CASE WHEN n % 2 = 0 THEN 'SP' ELSE (ARRAY['AC', 'BA', 'CE', 'DF', 'MG', 'PR', 'RJ'])[n % 7 + 1] END AS uf,
        timestamptz '2026-01-01 03:00Z' + n * interval '2 minutes' AS em
      FROM generate_series(1, 100000) n;
    COMMENT ON TABLE erp.tb_ctr IS 'Contratos de crédito do ERP';
    COMMENT ON COLUMN erp.tb_ctr.tx IS 'Juros remuneratórios ao mês'`);
  const flags = '--source-table erp.tb_ctr --table erp.tb_ctr --readers areas:CRD01 --personal cpf'.split(
    ' ',
  );
  await lastro(load, 'load', desk.databaseUrl, ...flags);
  await desk.db.query('DROP SCHEMA erp CASCADE');
};

/** Has an administrator grant the signed-in user the contracts' CPFs. */
const getGrant = async (): Promise<void> => {
  const asked = {
    table: 'erp.tb_ctr',
    purpose: 'auditoria',
    reason: 'Auditoria de março',
    until: new Date(Date.now() + 3_600_000),
  };
  const id = await page.evaluate(async (body) => {
    const response = await fetch('/v1/data-access', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
    return (await response.json()).id;
  }, JSON.stringify(asked));

  const granted = await desk.call('POST', `/v1/data-access/${id}/grant`, {
    as: await desk.token('*', 'admin'),
  });
  expect(granted.status, granted.text).toBe(200);
};

const dialog = () => page.getByRole('dialog');
const inDialog = (name: string) => dialog().getByRole('button', { name, exact: true });
const panel = (name: string) => page.getByRole('article', { name, exact: true });

const fileAfter = async (click: () => Promise<void>): Promise<Buffer> => {
  const downloading = page.waitForEvent('download');
  await click();
  return readFile(await (await downloading).path());
};

const download = async (format?: 'CSV'): Promise<Buffer> => {
  await button('Baixar').click();
  if (format) await dialog().getByText(format, { exact: true }).click();
  const file = await fileAfter(() => inDialog('Baixar tudo').click());
  await inDialog('Fechar').click();
  return file;
};

const run = async (sql: string): Promise<void> => {
  await page.getByLabel('Consulta em SQL').press('Control+a');
  await page.keyboard.insertText(sql);
  await page.keyboard.press('Control+Enter');
  await page.getByText(/no horário de Brasília/).waitFor();
};

const saveAs = async (name: string, sharedWith?: string): Promise<void> => {
  await dialog().getByLabel('Nome').fill(name);
  if (sharedWith) {
    await dialog().getByLabel('Compartilhar com').selectOption({ label: 'Outra área' });
    await dialog().getByLabel('Código da área').fill(sharedWith);
  }
  await inDialog('Salvar').click();
  await heading(name).waitFor();
};

const saveQuery = async (name: string, sharedWith?: string): Promise<string> => {
  await button('Salvar').click();
  await saveAs(name, sharedWith);
  return page.url().replace(/^.*\/portal/, '');
};

/** Schedules the open dashboard, lets its time come, and downloads the file from the reports' page. */
const scheduledWorkbook = async (): Promise<Buffer> => {
  await button('Agendar').click();
  await dialog().getByLabel('Hora').selectOption('8');
  await inDialog('Agendar').click();
  await dialog()
    .getByText(/O primeiro arquivo sai.*8(:00|h)/)
    .waitFor();

  await desk.db.query(
    `UPDATE relatorios_programados SET proximo = date_trunc('minute', now()) - interval '1 minute' WHERE pedido->>'kind' = 'query'`,
  );
  await submitScheduledReports({ ...desk.parts.reports, log: desk.parts.log });
  await dialog().getByRole('link', { name: 'Relatórios' }).click();
  await page.getByRole('table', { name: 'Agendados' }).getByRole('link', { name: 'Carteira' }).waitFor();

  const row = page.getByRole('row').filter({ hasText: 'Carteira' });
  const file = await fileAfter(() => row.getByRole('button', { name: 'Baixar' }).click());
  await button('Encerrar').click();
  await page.getByRole('heading', { name: 'Agendados' }).waitFor({ state: 'detached' });
  return file;
};

const buildDashboard = async (): Promise<string> => {
  await link('Nova consulta').click();
  await run('SELECT sum(valor) AS total FROM erp.tb_ctr WHERE $uf IS NULL OR uf = $uf');
  await saveQuery('Total');
  await link('Nova consulta').click();
  await run("SELECT date_trunc('month', em) AS mes, uf, sum(valor) AS valor FROM erp.tb_ctr GROUP BY ALL");
  await page.getByText('Gráfico', { exact: true }).click();
  await page.getByText('“outros” é a soma das 3 menores séries.').waitFor();
  await saveQuery('Por estado');
  expect(await inaccessible()).toEqual([]);

  await link('Painéis').click();
  await button('Novo painel').click();
  await saveAs('Carteira', 'CRD01');
  for (const [label, show] of [
    ['Por estado', 'chart'],
    ['Total', 'figure'],
    ['Contratos', 'table'],
  ] as const) {
    await page.getByLabel('Consulta salva').selectOption({ label });
    await page.getByLabel('Mostrar como', { exact: true }).selectOption(show);
    await button('Adicionar quadro').click();
    await panel(label).waitFor();
    // Before the long table, which axe takes seconds to read.
    if (show === 'figure') expect(await inaccessible()).toEqual([]);
  }
  await button('Subir Total').click();
  await expect
    .poll(() => page.getByRole('article').getByRole('heading').allTextContents(), { timeout: 60_000 })
    .toEqual(['Total', 'Por estado', 'Contratos']);
  await panel('Contratos').getByText(cpf).first().waitFor();
  await button('Concluir').click();
  return page.url().replace(/^.*\/portal/, '');
};

export const analystTests = (): void => {
  it('lets an analyst find, download, share, chart and schedule a table, which a colleague gets masked', {
    timeout: 600_000,
  }, async () => {
    await loadContracts();
    await as('Iara Campos', '/lake');
    await getGrant();

    await page.getByLabel('Procurar tabela').fill('juros remuneratorios creditos valores');
    await page.getByText('tx: Juros remuneratórios ao mês').waitFor();
    await link('tb_ctr').click();
    await page.getByText('Contratos de crédito do ERP').waitFor();
    await run('SELECT cpf, uf, valor, em FROM erp.tb_ctr WHERE $uf IS NULL OR uf = $uf ORDER BY n');
    await page.getByRole('cell', { name: '01/01/2026 00:02:00' }).waitFor();

    const [sheet] = await readWorkbook(await download());
    expect(sheet?.data).toHaveLength(100_001);
    expect(sheet?.data[1]?.slice(0, 3)).toEqual([cpf, 'BA', 100.25]);

    const queryPath = await saveQuery('Contratos', 'CRD01');
    const dashboardPath = await buildDashboard();
    await page.getByRole('form', { name: 'Filtros' }).getByLabel('uf').fill('AC');
    await button('Filtrar').click();
    await panel('Total').getByText('716.085,75').waitFor();
    await panel('Por estado').getByText('Este quadro não usa o filtro “uf”.').waitFor();
    const own = await readWorkbook(await scheduledWorkbook());
    expect(own.map(({ sheet: name }) => name)).toEqual([
      '1. Total',
      '2. Por estado',
      '3. Contratos',
      '4. Filtros',
    ]);
    expect([own[0]?.data[1], own[2]?.data[1]?.[0]]).toEqual([[716_085.75], cpf]);

    await as('Iara Campos', `${dashboardPath}#uf=AC`);
    await panel('Total').getByRole('link').click();
    await page.getByText(/A área .+ vê pelo painel Carteira/).waitFor();
    await button('Salvar').click();
    await dialog()
      .getByText(/O painel Carteira muda junto. A área .+ vê o SQL/)
      .waitFor();
    await dialog().getByText('Valores padrão: uf = sem valor').waitFor();
    await dialog().getByText('Usar os valores atuais como padrão').waitFor();

    await as('Tiago Lemos', `${queryPath}#uf=AC`);
    await page.getByRole('cell', { name: maskedCpf }).first().waitFor();
    const csv = String(await download('CSV'));
    expect(csv.split(maskedCpf)).toHaveLength(7_143 + 1);

    await as('Tiago Lemos', `${dashboardPath}#uf=AC`);
    const scheduled = await scheduledWorkbook();
    await as('Tiago Lemos', `${dashboardPath}#uf=AC`);
    await panel('Contratos').getByText(maskedCpf).first().waitFor();
    expect(await page.textContent('main')).not.toContain(cpf);
    expect(await button('Editar').count()).toBe(0);
    for (const file of [scheduled, await download()]) {
      const [, ...contracts] = (await readWorkbook(file))[2]?.data ?? [];
      expect(new Set(contracts.map(([document]) => document))).toEqual(new Set([maskedCpf]));
    }
  });

  it("shows an analyst the desk's orders: a sample, completion, an error's place, a mask's notice and charts", async () => {
    for (const key of ['alone', 'joint', 'all_reserved']) await desk.decide(orderOf(key));
    await exportNow(desk);
    await lastro(dashboard, 'dashboard', 'apply', 'examples/dashboards/ordens.yaml');
    const editor = page.getByLabel('Consulta em SQL');

    await as('Tiago Lemos', '/lake');
    await page.getByRole('link', { name: 'ordens', exact: true }).click();
    await page
      .getByRole('region', { name: 'Amostra' })
      .getByRole('columnheader', { name: 'valor' })
      .waitFor();
    await editor.pressSequentially('FROM orden');
    await page.getByRole('option', { name: 'gold.ordens', exact: true }).click();
    await typeWhileColumnsLoad(' o SELECT ', 'vlor / 2, o.doc');
    await page.getByRole('option', { name: 'documento_pseudonimo' }).click();
    await page.keyboard.press('Control+Enter');
    await page.getByText('A coluna “vlor” não existe').waitFor();
    expect(await editor.locator('.cm-error').textContent()).toBe('vlor');

    await run(
      "SELECT 'Agência número ' || i AS nome, count(*) * i * 1000 AS total FROM gold.ordens, range(1, 21) t(i) WHERE documento <> '' GROUP BY i ORDER BY i DESC",
    );
    await page.getByText('a consulta comparou a máscara de documento').waitFor();
    expect(await page.getByRole('figure').count()).toBe(0);
    await showOnLaptop('query');
    await page.getByText('Gráfico', { exact: true }).click();
    await page.getByLabel('Unidade').selectOption('reais');
    for (const type of ['columns', 'bars']) {
      await page.getByLabel('Tipo', { exact: true }).selectOption(type);
      await expect
        .poll(() => page.getByRole('figure').locator('text', { hasText: 'Agência' }).count(), {
          timeout: 60_000,
        })
        .toBe(20);
    }
    expect(await page.getByRole('figure').textContent()).toContain('R$');
    expect(await inaccessible()).toEqual([]);

    await run('SELECT 2623 AS clientes, 50.000 AS total FROM gold.ordens LIMIT 1');
    await page.getByText('50.000 foi lido como 50').waitFor();
    expect(await page.locator('dd.figure').allTextContents()).toEqual(['2.623', 'R$\u00a050,00']);

    await as('Tiago Lemos', '/paineis/ordens');
    await panel('Valor').getByText(/^R\$/).first().waitFor();
    await page.getByRole('figure').nth(3).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
  });

  it('draws the shipped credit dashboard for an analyst of its area', async () => {
    const days = { from: '2025-01-01', to: '2025-06-30' };
    await using session = await openDuckDb();
    await fillSilver(session, { ...days, to: '2026-09-30', lastApplication: days.to });
    await fillGold(session);
    for (const table of ['gold.variaveis_credito', 'gold.resultados_credito']) {
      const file = join(session.folder, `${table}.parquet`);
      await session.connection.run(`COPY ${table} TO ${quoteText(file)}`);
      await lastro(load, 'load', file, '--table', table, '--readers', 'areas:CRD01');
    }
    await lastro(dashboard, 'dashboard', 'apply', 'examples/dashboards/credito.yaml');
    const applications = rowsOf(
      'propostas',
      daysBetween(days.from, days.to).flatMap(casesOf),
      days.from,
      days.to,
    );

    await as('Tiago Lemos', '/paineis');
    await link('Crédito').click();
    await panel('Aprovação')
      .getByText(applications.length.toLocaleString('pt-BR'), { exact: true })
      .waitFor();
    await page.getByRole('figure').nth(3).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
    expect(await inaccessible()).toEqual([]);
    expect(String(await fileAfter(() => button('Definição em YAML').click()))).toContain(
      'id: credito-retorno-por-faixa',
    );
  });
};
