import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { Request } from 'playwright-core';
import { expect, it, vi } from 'vitest';
import { register } from '../../../src/mandates/cli.ts';
import { register as dashboards } from '../../../src/queries/cli.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { isWaiting, orderOf } from '../../../test/services/builders/desk.ts';
import { as, badLayout, desk, go, heading, page } from './fixture.ts';
import { cutAmounts, dividedWords } from './text-layout.ts';

const widths = [390, 960, 1_366];

/** The routes that need data of their own. The tests of those pages check them for divided words. */
const checkedElsewhere = [
  '/consorcios/$grupo/$cota',
  '/empresas/$cnpj/lancar',
  '/empresas/alteracoes/$changeId',
  '/empresas/pessoa',
  '/modelos/$model',
  '/relatorios/$reportId',
];

/** The routes that only the on-call user may open. */
const onCall = /^\/(operacao|lake|paineis|migracao|administracao|dados)\b/;

const example = (path: string): string =>
  fileURLToPath(new URL(`../../../examples/${path}`, import.meta.url));

/**
 * Stores a company, a dashboard, and orders with a long contract number and an amount in the millions. Returns the
 * routes' values.
 */
const storeSamples = async (): Promise<Record<string, string>> => {
  const options = { pool: desk.db, env: { LASTRO_HOME: desk.home } };
  await runCommand(register, ['mandates', 'apply', example('mandates/aurora.yaml')], options);
  await runCommand(dashboards, ['dashboard', 'apply', example('dashboards/credito.yaml')], options);

  const large = { amountCents: 4_875_000_000, contractId: 'GIRO 2026/0418-RENOVAÇÃO' };
  await desk.decide({ ...orderOf('joint'), ...large });
  const open = await desk.decide({ ...orderOf('joint'), contractId: large.contractId });
  const review = await desk.until((await desk.place(orderOf('other_reservation'))).orderKey, isWaiting);

  return {
    '/ordens/$orderKey': open.orderKey,
    '/revisao/$orderKey': review.orderKey,
    '/paineis/$id': 'credito',
    $cnpj: '11222333000181',
    $tipo: 'areas',
  };
};

/** Returns an address for each route of the portal, so that a new page is checked without being listed here. */
const addresses = async (values: Record<string, string>): Promise<string[]> => {
  const routes = await readFile(new URL('../../src/routes.tsx', import.meta.url), 'utf8');
  const paths = [...routes.matchAll(/\bpage\(\s*'([^']+)'/g)].map(([, path = '']) => path);

  return ['/', ...paths.filter((path) => !checkedElsewhere.includes(path))].map((path) =>
    path.replace(/\$\w+/g, (name) => {
      const value = values[path] ?? values[name];
      if (value === undefined) throw new Error(`expected a sample value for ${name} in ${path}`);
      return value;
    }),
  );
};

/** Opens a page, and waits until its code and data have arrived. */
export const openLoaded = async (address: string): Promise<void> => {
  await go('/nada');
  await heading('Página não encontrada').waitFor();

  const pending = new Set<Request>();
  const started = (request: Request) => void (request.url().includes('/v1/events') || pending.add(request));
  const ended = (request: Request) => void pending.delete(request);
  page.on('request', started).on('requestfinished', ended).on('requestfailed', ended);

  await go(address);
  await page
    .getByRole('heading', { level: 1 })
    .filter({ hasNotText: 'Página não encontrada' })
    .waitFor({ state: 'attached' });
  await vi.waitUntil(async () => (await page.locator('.waiting').count()) + pending.size === 0, 60_000);
  page.off('request', started).off('requestfinished', ended).off('requestfailed', ended);
};

export const layoutTests = (): void => {
  it('finds a divided word and a cut-off amount in a page layout that has them', async () => {
    await as('Clara Nogueira', '/nada');
    await heading('Página não encontrada').evaluate((title) => {
      for (const [text, className] of [
        ['Administração', 'sample'],
        ['R$ 48.750.000,00', 'sample cut'],
      ]) {
        const sample = Object.assign(window.document.createElement('p'), { textContent: text, className });
        sample.style.width = '40px';
        title.after(sample);
      }
    });

    const found = [...(await page.evaluate(dividedWords)), ...(await page.evaluate(cutAmounts))];
    await page.locator('.sample').evaluateAll((samples) => samples.map((sample) => sample.remove()));

    expect(found).toEqual([
      expect.stringContaining('"Administração" is divided'),
      expect.stringContaining('"R$ 48.750.000,00" is cut off'),
    ]);
  });

  it('has no divided word or cut-off amount in any page layout at 390, 960 and 1366 px', {
    timeout: 600_000,
  }, async () => {
    const all = await addresses(await storeSamples());
    const found: Record<string, string[]> = {};

    for (const [name, own] of Map.groupBy(all, (address) =>
      onCall.test(address) ? 'Renata Prado' : 'Clara Nogueira',
    )) {
      await as(name, '/nada');
      for (const address of own) {
        await openLoaded(address);
        const wrong = (await Array.fromAsync(widths, badLayout)).flat();
        if (wrong.length > 0) found[address] = wrong;
      }
    }

    expect(found).toEqual({});
  });
};
