import { expect, it } from 'vitest';
import { actOn } from '../chromium/editor.ts';
import { as, button, desk, page } from '../chromium/fixture.ts';
import {
  field,
  inAnotherWindow,
  inDialog,
  openDashboard,
  openQuery,
  pagesWith,
  query,
  storeCompany,
} from './scene.ts';

type Edit = {
  readonly what: string;
  readonly operation: string;
  /** Opens the editor, and returns the path and the body with which another window saves. */
  readonly open: () => Promise<{ path: string; body: object }>;
  readonly save: () => Promise<unknown>;
  readonly explanation?: RegExp;
  readonly settle?: () => Promise<unknown>;
};

const edits: readonly Edit[] = [
  {
    what: "a dashboard's panels",
    operation: 'PUT /v1/dashboards/{id}',
    open: async () => {
      const { id, body } = await openDashboard();
      await button('Editar').click();
      return { path: `/v1/dashboards/${id}`, body: { ...body, sharedWith: null } };
    },
    save: () => field('Mostrar Dobro como').selectOption('table'),
  },
  {
    what: "a dashboard's name and sharing",
    operation: 'PUT /v1/dashboards/{id}',
    open: async () => {
      const { id, body } = await openDashboard();
      await button('Editar').click();
      await button('Nome e acesso').click();
      await field(/^Nome$/).fill('Outro nome');
      return { path: `/v1/dashboards/${id}`, body: { ...body, sharedWith: null } };
    },
    save: () => inDialog('Salvar').click(),
  },
  {
    what: 'a saved query',
    operation: 'PUT /v1/queries/{id}',
    open: async () => {
      const id = await openQuery();
      await button('Salvar').click();
      return {
        path: `/v1/queries/${id}`,
        body: { ...query, sql: 'SELECT 3 * $minimo AS triplo, $cliente AS cliente' },
      };
    },
    save: () => inDialog('Salvar').click(),
  },
  {
    what: 'the weekly e-mail',
    operation: 'PUT /v1/mandates/worklist/subscription',
    open: async () => {
      await as('Ana Moreira', '/empresas/pendencias');
      await button('Receber por e-mail').click();
      await field(/^E-mail$/).fill('ana@banco.example');
      return { path: '/v1/mandates/worklist/subscription', body: { email: 'mesa@banco.example', days: 90 } };
    },
    save: () => inDialog('Receber').click(),
  },
  {
    what: "a proposal's draft",
    operation: 'PUT /v1/mandates/drafts/{name}',
    open: async () => {
      await as('Ana Moreira', await storeCompany(902));
      await actOn('Olga Brito', 'Revogar');
      await field('Motivo').fill('Renunciou');

      const drafts = async () =>
        (await desk.db.query('SELECT name, title, page, content FROM mandate_drafts')).rows;
      await expect.poll(async () => (await drafts())[0]?.content).toContain('Renunciou');
      const [{ name, content, ...draft }] = await drafts();
      const changed = JSON.parse(content.replace('Renunciou', 'Foi destituída'));
      return {
        path: `/v1/mandates/drafts/${encodeURIComponent(name)}`,
        body: { ...draft, content: changed },
      };
    },
    save: () => field('Motivo').fill('Renunciou ao cargo'),
    explanation: /^Este rascunho foi alterado ou enviado em outra janela/,
    settle: async () => {
      await button('Usar a da outra janela').click();
      await expect.poll(() => field('Motivo').inputValue()).toBe('Foi destituída');
    },
  },
];

export const secondWindowTests = (): void => {
  it('tries a second window on every request of a page that replaces something', async () => {
    const sources = [...(await pagesWith(/'PUT /)).values()].join();
    const used = [...sources.matchAll(/'(PUT [^']+)'/g)].map(([, operation]) => operation);

    expect(used.filter((one) => !edits.some(({ operation }) => operation === one))).toEqual([]);
  });

  it.each(edits)('an older window does not overwrite $what, and says why', async (edit) => {
    const { path, body } = await edit.open();
    const { version } = await inAnotherWindow<{ version: string }>('PUT', path, body);

    await edit.save();

    await page.getByText(edit.explanation ?? 'Isto foi alterado em outra janela').waitFor();
    expect(await inAnotherWindow('GET', path)).toMatchObject({ version });
    await edit.settle?.();
  });
};
