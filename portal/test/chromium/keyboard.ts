import type { Locator } from 'playwright-core';
import { expect, it } from 'vitest';
import { eventually, isWaiting, orderOf } from '../../../test/services/builders/desk.ts';
import { as, button, desk, heading, inaccessible, link, page, verdict, visitSignedOut } from './fixture.ts';

/**
 * Presses Tab until the target has or contains the focus. Throws if it is unreachable or the focus is
 * trapped.
 */
const tabTo = async (target: Locator, key: 'Tab' | 'Shift+Tab' = 'Tab'): Promise<void> => {
  await target.waitFor();
  // Resolve the element once, because a lookup by role is much slower than a key press. Resolve it again if a
  // list update replaces it.
  let found = await target.elementHandle();
  for (let steps = 0; steps < 100; steps++) {
    if (await found?.evaluate((element) => element.contains(document.activeElement))) return;
    if (!(await found?.evaluate((element) => element.isConnected))) found = await target.elementHandle();
    await page.keyboard.press(key);
  }
  throw new Error(`expected ${key} to lead to ${target}; it led to ${await focused()}`);
};

const press = async (target: Locator): Promise<void> => {
  await tabTo(target);
  await page.keyboard.press('Enter');
};

const write = async (label: string, text: string): Promise<void> => {
  await tabTo(page.getByLabel(label));
  await page.keyboard.type(text);
};

/** Selects a radio button by keyboard: Tab reaches the group, and the arrow keys move within it. */
const choose = async (name: string | RegExp): Promise<void> => {
  const choice = page.getByRole('radio', { name });
  await tabTo(page.getByRole('radiogroup').filter({ has: choice }));
  await page.keyboard.press('Space');
  for (let steps = 0; steps < 5 && !(await choice.isChecked()); steps++)
    await page.keyboard.press('ArrowDown');
  expect(await choice.isChecked()).toBe(true);
};

const focused = (): Promise<string> =>
  page.evaluate(() => `${document.activeElement?.tagName} ${document.activeElement?.textContent}`);

/** Opens a menu item by keyboard. It uses Shift+Tab, because the menu precedes the page content. */
const open = async (name: string): Promise<void> => {
  await tabTo(page.getByRole('navigation', { name: 'Principal' }).getByRole('link', { name }), 'Shift+Tab');
  await page.keyboard.press('Enter');
  await heading(name).waitFor();
};

/** Presses ArrowDown and returns the focused item. Callers must retry, because a newly opened menu may ignore keys. */
const nextMenuItem = async (): Promise<string> => {
  await page.keyboard.press('ArrowDown');
  return focused();
};

export const orderByKeyboardTests = (): void => {
  it('supports signing in, creating an order, and finding and cancelling another by keyboard only', async () => {
    const { orderKey } = await desk.until(
      (await desk.place(orderOf('unread_restriction', { contractId: 'TECLADO-1' }))).orderKey,
      isWaiting,
    );
    await visitSignedOut('/portal/ordens');
    await press(button('Entrar com a conta do banco'));
    await press(page.getByRole('button', { name: 'Ana Moreira' }));
    await heading('Ordens').waitFor();
    await page.keyboard.press('n');
    await write('CNPJ', '12.ABC.345/01DE-35');
    await write('O que será assinado', 'Contratar');
    await write('Valor', '125.000,00');
    await choose('Bankline Empresas');
    await choose(/^Assinatura digital/);
    await verdict('Com quórum: 2 assinam, em uma de 2 combinações').waitFor();
    await page.keyboard.press('Control+Enter');
    await heading('Aurora Alimentos S.A.').waitFor();
    await expect.poll(focused).toMatch(/^H1/);

    await page.keyboard.press('Control+K');
    await page.getByRole('dialog').getByRole('textbox').waitFor();
    await page.keyboard.type('TECLADO-1');
    await page.getByRole('dialog').getByText('TECLADO-1').waitFor();
    await page.keyboard.press('Enter');
    // After Enter, the search dialog waits for its results before it navigates, and another key press would
    // cancel that.
    await page.waitForURL(`**/${orderKey}`);
    const dialog = page.getByRole('dialog', { name: /^Cancelar a ordem de / });
    const ask = async (): Promise<void> => {
      await press(button('Mais ações'));
      await page.getByRole('menuitem', { name: 'Cancelar ordem' }).waitFor();
      await expect.poll(nextMenuItem).toMatch(/Cancelar ordem/);
      await page.keyboard.press('Enter');
      await dialog.waitFor();
    };
    await ask();
    expect(await inaccessible()).toEqual([]);
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    expect((await desk.order(orderKey)).status).toBe('processing');
    await ask();
    await press(dialog.getByRole('button', { name: 'Cancelar ordem' }));
    await verdict(/^Cancelada/).waitFor();
    await expect.poll(focused).toMatch(/^H1/);
    expect((await desk.order(orderKey)).failureReason).toBe('cancelada');
  });
};

export const dutyByKeyboardTests = (): void => {
  it('supports reviewing an order, requesting a report, acknowledging an alert and redriving dead jobs by keyboard only', {
    tags: ['long'],
  }, async () => {
    await desk.until((await desk.place(orderOf('other_reservation'))).orderKey, isWaiting);
    const hook = `${desk.sandbox.url}/sandbox/webhooks/teclado?status=410&times=1`;
    await desk.decide(orderOf('alone', { callbackUrl: hook }));
    const alert = {
      status: 'firing',
      labels: { alertname: 'disco', severity: 'warning' },
      annotations: { summary: 'O disco enche' },
      startsAt: new Date().toISOString(),
    };
    await desk.call('POST', '/v1/alerts/alertmanager', {
      as: await desk.token('CRD01', 'ops:write'),
      body: { version: '4', alerts: [alert] },
    });
    await as('Renata Prado', '/ordens');

    await press(link(/^Revisão/));
    await press(link(/^Indústria Química Serra Azul/).first());
    await choose(/^Não: foi autorizada/);
    await write('Documento que comprova', 'Ata de 10/11/2026');
    await write('Justificativa', 'O conselho autorizou.');
    const reviewed = page.waitForResponse((answer) => answer.url().endsWith('/review'));
    await page.keyboard.press('Control+Enter');
    expect((await reviewed).status()).toBe(202);

    await open('Relatórios');
    await press(button('Novo relatório'));
    await expect.poll(focused).toContain('Lista das ordens');
    await expect.poll(nextMenuItem).toContain('Ordens de uma área');
    await page.keyboard.press('Enter');
    await page.getByLabel('Para que os dados são necessários').waitFor();
    await expect.poll(focused).toMatch(/^SELECT/);
    await page.keyboard.type('Crédito a');
    await write('Para que os dados são necessários', 'Conferência do mês');
    await page.keyboard.press('Control+Enter');
    await page
      .getByText(/^Pronto, \d+ linhas?/)
      .first()
      .waitFor();
    await expect.poll(focused).not.toMatch(/^BODY/);

    await open('Operação');
    await press(button('Assumir').first());
    await button('Desfazer').waitFor();
    await press(button('Reenviar 1 parada de Entrega de resultados'));
    await button('Reenviar 1 parada de Entrega de resultados').waitFor({ state: 'detached' });
    await expect.poll(focused).not.toMatch(/^BODY/);
    await eventually('the message to arrive', async () =>
      ((await (await fetch(hook.split('?')[0] ?? '', { headers: desk.sandbox.headers })).json()) as unknown[])
        .length > 1
        ? true
        : undefined,
    );
  });
};
