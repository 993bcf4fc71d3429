import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import giro from '../../../examples/models/giro-pj.ts';
import { dropTable } from '../../../src/lake/lake.ts';
import { modelKit } from '../../../src/models/definition/define.ts';
import { trainModel } from '../../../src/models/lifecycle/train.ts';
import { promote } from '../../../src/models/versions/roles.ts';
import { transaction } from '../../../src/platform/postgres/pool.ts';
import { creditLake, creditTables } from '../../../test/models/credit-lake.ts';
import { openMigrationFixture } from '../../../test/services/builders/sqlserver.ts';
import { as, button, desk, inaccessible, link, page, verdict, wrongInEveryLook } from './fixture.ts';

const model = giro(modelKit);

/** Trains two versions of a credit model and promotes the first. */
export const trainTwo = async (): Promise<void> => {
  const lake = await creditLake(desk.db, { from: '2024-12-01', to: '2025-12-31' });
  const deps = {
    ...lake,
    pool: desk.db,
    clock: () => new Date(),
    jobs: desk.parts.jobs,
    refreshSources: async () => {},
  };
  const { version } = await trainModel(deps, model, { asOf: '2025-10-01', reason: 'teste' });
  const given = { by: 'ana', reason: 'primeira', at: new Date() };
  await transaction(desk.db, (tx) => promote(deps, tx, version, given));
  const rule = { field: 'atrasos_12m', above: 2, reason: 'Há muitos atrasos.', source: 'bureau' };
  const stricter = { ...model, knockOuts: { atrasos: { ...rule, action: 'refuse' } } } as const;
  await trainModel(deps, stricter, { asOf: '2025-12-01', reason: 'teste' });

  // Closing deletes the tables' files, so the server's catalog must not list them any more.
  for (const table of creditTables) await dropTable(lake.lake, table);
  await lake.close();
};

/** Makes a credit decision and requests a human review of it. */
export const askForReview = async (): Promise<void> => {
  const token = await desk.token('CRD01', 'models:decide');
  const body = {
    applicationId: 'proposta-1',
    amountCents: 10_000_000,
    variables: {
      pontuacao_bureau: 320,
      atrasos_12m: 4,
      consultas_3m: 5,
      uso_limite: 0.97,
      dias_de_caixa: null,
      meses_atividade: 12,
      valor_por_faturamento: 2.5,
      setor: 'comercio',
    },
  };
  const made = await desk.call<{ decisionId: string }>('POST', `/v1/models/${model.name}/decisions`, {
    as: token,
    body,
  });
  const asked = await desk.call('POST', `/v1/decisions/${made.body.decisionId}/review`, {
    as: token,
    body: { request: 'Os atrasos foram contestados.' },
  });
  expect(asked.status, asked.text).toBeLessThan(300);
};

export const dataTests = (): void => {
  it('lets a user answer a credit review, promote a model version, change its cut-off and roll it back', {
    tags: ['long'],
  }, async () => {
    await trainTwo();
    await askForReview();
    await as('Renata Prado', '/modelos');
    await link('Proposta proposta-1').click();
    await page.getByText('Os atrasos foram contestados.').waitFor();
    expect(await inaccessible()).toEqual([]);
    await page.getByLabel('Resposta ao cliente').fill('Conferimos: os atrasos continuam em aberto.');
    await button('Responder').click();
    await page.getByRole('heading', { name: 'Revista e mantida' }).waitFor();

    await button('Promover a versão 2').click();
    const dialog = page.getByRole('dialog', { name: 'Promover a versão 2?' });
    const despite = dialog.getByLabel(/^Promover mesmo assim/);
    if (await despite.isVisible()) await despite.check();
    await dialog.getByLabel('Por quê').fill('Comitê de 16/12');
    await dialog.getByText(/Recusa se atrasos_12m é maior que 2/).waitFor();
    expect(await inaccessible()).toEqual([]);
    await dialog.getByRole('button', { name: 'Promover', exact: true }).click();
    await page.getByText(/^Versão 2, em produção/).waitFor();

    await button('Mudar o corte').click();
    const form = page.getByRole('dialog', { name: 'Mudar o ponto de corte?' });
    await form.getByText('Taxa de aprovação', { exact: true }).first().click();
    await form.getByRole('button', { name: 'Mudar', exact: true }).click();
    await form.getByText('Escreva uma porcentagem de 1 a 100').first().waitFor();
    await form.getByLabel('Propostas a aprovar, em %').fill('40');
    await form.getByLabel('Por quê').fill('Menos risco');
    await form.getByText('Perdem', { exact: true }).waitFor();
    expect(await inaccessible()).toEqual([]);
    await form.getByRole('button', { name: 'Mudar', exact: true }).click();
    await form.waitFor({ state: 'detached' });

    // This portfolio treats its states alike, so the objection is added to the preview.
    const unfair = { objectionIds: ['fairness:uf'], objectionWords: ['Quem tem uf = AM é menos aprovado.'] };
    await page.route(/\/effect\?cutOff=600$/, async (route) => {
      await route.fulfill({ json: { ...(await (await route.fetch()).json()), ...unfair } });
    });
    await button('Mudar o corte').click();
    await form.getByLabel('Menor pontuação aprovada').fill('600');
    await form.getByLabel('Por quê').fill('Comitê de 17/12');
    const objection = form.getByLabel('Quem tem uf = AM');
    const send = form.getByRole('button', { name: 'Mudar', exact: true });
    await objection.waitFor();
    expect(await send.isDisabled()).toBe(true);

    await objection.check();
    const [request] = await Promise.all([page.waitForRequest(/\/cut-off$/), send.click()]);
    expect(request.postDataJSON()).toMatchObject({ cutOff: 600, overrule: ['fairness:uf'] });
    await form.waitFor({ state: 'detached' });

    await button('Voltar à anterior').click();
    await page.getByLabel('Por quê').fill('Erro no cadastro');
    await button('Voltar').click();
    await page.getByText(/^Versão 1, em produção/).waitFor();
  });

  it('shows why a migration failed, then shows it verified, and downloads its certificate', async () => {
    const fixture = await openMigrationFixture(
      `CREATE TABLE dbo.Grupo (Codigo char(6) NOT NULL PRIMARY KEY, Prazo smallint NOT NULL);
GO
INSERT INTO dbo.Grupo VALUES ('G1', 60), ('G2', 80);`,
      { target: { pool: desk.db, url: desk.databaseUrl, drop: async () => {} }, home: desk.home },
    );
    await fixture.migrate('plan', '--into', fixture.plan, '--name', 'vendas');
    await fixture.migrate('run', fixture.plan);
    await fixture.server.pool.query('ALTER SCHEMA dbo RENAME TO away');
    await expect(fixture.migrate('run', fixture.plan)).rejects.toThrow();
    await as('Renata Prado', '/migracao');
    await verdict(/^A última execução falhou/).waitFor();
    await page.getByText('Mensagem técnica').waitFor();
    expect(await inaccessible()).toEqual([]);

    await fixture.server.pool.query('ALTER SCHEMA away RENAME TO dbo');
    await fixture.migrate('run', fixture.plan);
    await fixture.migrate('validate', fixture.plan);
    await verdict('Todas as 2 linhas chegaram, sem perdas').waitFor();
    await as('Renata Prado');
    await link('Migração').click();
    await page.getByText('O que o certificado não prova').waitFor();
    expect(await inaccessible()).toEqual([]);
    const downloading = page.waitForEvent('download');
    await button('Baixar certificado').click();
    const download = await downloading;
    expect(download.suggestedFilename()).toBe('vendas.jws');
    expect(await readFile(await download.path(), 'utf8')).toMatch(/^ey[\w-]+\.[\w-]+\.[\w-]+$/);

    await fixture.server.pool.query('ALTER SCHEMA dbo RENAME TO away');
    await expect(fixture.migrate('run', fixture.plan)).rejects.toThrow();
    await fixture.close();
    await page.getByText('Este certificado é de um estado anterior').waitFor();
    expect(await wrongInEveryLook('outdated-certificate')).toEqual([]);
  });
};
