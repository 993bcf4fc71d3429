// The data and the steps that the tables of this folder share.

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { runCommandLine } from '../../../test/recovery/installation.ts';
import { orderOf } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { as, desk, go, page } from '../chromium/fixture.ts';
import { store } from '../chromium/today.ts';

export const directors = ['Marta Viana', 'Olga Brito'].map((name, at) => ({
  cpf: cpfNumber(901 + at),
  name,
  role: 'diretor',
}));

/** Stores a company in which either director signs, and returns its page. */
export const storeCompany = async (n: number): Promise<string> => {
  const rules = [{ power: '*', allow: [{ diretor: 1 }] }];
  await store({ cnpj: cnpjNumber(n), name: `Olaria ${n} Ltda`, people: directors, rules });
  return `/empresas/${cnpjNumber(n)}`;
};

export const lastro = (...args: string[]) =>
  runCommandLine({ DATABASE_URL: desk.databaseUrl, LASTRO_HOME: desk.home }, async () => desk.db, args);

export const loadCsv = async (table: string, text: string, ...flags: string[]): Promise<void> => {
  const file = join(desk.home, `${table}.csv`);
  await writeFile(file, text);
  await lastro('load', file, '--table', table, ...flags);
};

export const dialog = () => page.getByRole('dialog');
export const inDialog = (name: string) => dialog().getByRole('button', { name, exact: true });
export const field = (label: string | RegExp) => page.getByLabel(label).filter({ visible: true }).last();
export const choose = (name: string) => page.getByRole('menuitem', { name }).click();

/** Calls the API as the signed-in user, as another of their windows would. */
export const inAnotherWindow = async <Body = { id: string }>(
  method: string,
  path: string,
  content?: object,
): Promise<Body> => {
  const { status, text } = await page.evaluate(
    async (request) => {
      const headers = request.body ? { 'content-type': 'application/json' } : undefined;
      const response = await fetch(request.path, { method: request.method, body: request.body, headers });
      return { status: response.status, text: await response.text() };
    },
    { method, path, body: content && JSON.stringify(content) },
  );

  expect(status, text).toBeLessThan(300);
  return JSON.parse(text);
};

export const query = {
  name: 'Dobro',
  sql: 'SELECT 2 * $minimo AS dobro, $cliente AS cliente',
  parameters: [
    { name: 'minimo', type: 'integer', value: '21' },
    { name: 'cliente', type: 'text', value: 'Aurora' },
  ],
};

/** Saves a query as the analyst, and opens it. */
export const openQuery = async (): Promise<string> => {
  await as('Iara Campos', '/nada');
  const { id } = await inAnotherWindow('POST', '/v1/queries', query);
  await go(`/lake?consulta=${id}`);
  await page.getByRole('cell', { name: '42', exact: true }).waitFor();
  return id;
};

/** Saves a shared dashboard as the analyst, and opens it. */
export const openDashboard = async () => {
  await as('Iara Campos', '/nada');
  const saved = await inAnotherWindow('POST', '/v1/queries', query);
  const body = { name: 'Contas', sharedWith: 'CRD01', panels: [{ query: saved.id, show: 'figure' }] };
  const { id } = await inAnotherWindow('POST', '/v1/dashboards', body);

  await go(`/paineis/${id}`);
  await page.getByText('42', { exact: true }).waitFor();
  return { id, body };
};

/** Opens a new order that awaits signatures. */
export const openOrder = async (change: object = {}): Promise<void> => {
  const { orderKey } = await desk.decide({ ...orderOf('joint'), ...change });
  await as('Ana Moreira', `/ordens/${orderKey}`);
};

/** Raises an alert, and opens it as the person on call. */
export const openAlert = async (summary: string) => {
  const labels = { alertname: 'DiskFull', severity: 'warning', disk: summary };
  const alert = { status: 'firing', labels, annotations: { summary }, startsAt: new Date().toISOString() };
  await desk.call('POST', '/v1/alerts/alertmanager', {
    as: await desk.token('*', 'ops:write'),
    body: { version: '4', alerts: [alert] },
  });

  await as('Renata Prado', '/operacao');
  return page.getByRole('region', { name: 'Aviso' }).getByRole('listitem').filter({ hasText: summary });
};

export const openAreaReport = async (): Promise<void> => {
  await as('Ana Moreira', '/relatorios?pedir=area-orders');
  await field('Para que os dados são necessários').fill('Conferência do mês');
};

/** Returns the files under `portal/src/pages` that match, so that a table can prove that it leaves none out. */
export const pagesWith = async (pattern: RegExp): Promise<Map<string, string>> => {
  const folder = fileURLToPath(new URL('../../src/pages/', import.meta.url));
  const names = (await readdir(folder, { recursive: true })).filter((name) => /\.tsx?$/.test(name));
  const files = await Array.fromAsync(
    names,
    async (name) => [name, await readFile(folder + name, 'utf8')] as const,
  );

  return new Map(files.filter(([, text]) => pattern.test(text)));
};
