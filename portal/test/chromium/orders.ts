import type { Locator } from 'playwright-core';
import { expect, it } from 'vitest';
import { sandboxCases } from '../../../sandbox/cases.ts';
import type { OrderView } from '../../../src/orders/view/view.ts';
import { newRandom } from '../../../test/quorum/random.ts';
import { isWaiting, orderOf } from '../../../test/services/builders/desk.ts';
import { expectedCombinations, randomOrder } from '../../../test/services/builders/presented.ts';
import { notified } from '../../../test/services/builders/signing.ts';
import { isCrashSuite } from '../../../test/services/runner/times.ts';
import {
  as,
  awaitedSigners,
  button,
  desk,
  go,
  heading,
  inaccessible,
  link,
  page,
  verdict,
} from './fixture.ts';
import { combinationsIn, subsetsOf } from './signer-lines.ts';

/** Reads a party's combinations as a person would: from its lines, or else from how many of those marked sign. */
const shownCombinations = async (party: Locator, headline: string): Promise<string[][]> => {
  const marked = await party.locator(awaitedSigners()).allTextContents();
  const lines = await party.locator('.combinations li').allTextContents();
  if (lines.length > 0) {
    const fullName = (short: string): string =>
      marked.find((name) => `${name} `.startsWith(`${short} `)) ?? short;
    return lines.flatMap(combinationsIn).map((set) => set.map(fullName));
  }

  const [count = headline] = await party.getByText(/^\d+ (de \d+ )?assina/).allTextContents();
  return subsetsOf(marked, Number(/\d+/.exec(count) ?? 1));
};

const expectSigners = async (order: OrderView, request: object): Promise<void> => {
  await go('/nada');
  await heading('Página não encontrada').waitFor();
  await go(`/ordens/${order.orderKey}`);
  await verdict(order.presentation.headline).waitFor();

  const expected = expectedCombinations(order, (request as { signers?: string[] }).signers);
  const parties = page.getByRole('list', { name: /^Assinaturas por/ }).locator('..');
  for (const [index, sets] of expected.entries()) {
    const shown = await shownCombinations(parties.nth(index), index === 0 ? order.presentation.headline : '');
    expect(shown.map((set) => set.toSorted()).sort()).toEqual(sets);
  }

  expect(new Set(await awaitedSigners().allTextContents())).toEqual(new Set(expected.flat(2)));
  expect(
    await page
      .getByText(/pes_|sign_\w+/)
      .filter({ visible: true })
      .count(),
  ).toBe(0);
};

const decisionTests = (): void => {
  it("shows exactly the signer combinations in the order's quorum decision", {
    timeout: 600_000,
  }, async () => {
    const sample =
      /16 with both|gives a fiança|membership has expired|not sign together|whom the order names|majority of the/;
    await as('Ana Moreira', '/ordens');
    await heading('Ordens').waitFor();
    for (const { name, request, expect: end } of sandboxCases())
      if (!('status' in end) && (isCrashSuite || sample.test(name)))
        await expectSigners(await desk.decide(request), request);
    const random = newRandom(31);
    for (let shown = 0; shown < (isCrashSuite ? 25 : 2); ) {
      const request = randomOrder(random);
      if ((await desk.call('POST', '/v1/orders/simulate', { body: request })).body.verdict !== 'quorum')
        continue;
      await expectSigners(await desk.decide(request), request);
      shown += 1;
    }
  });

  it('withdraws an order, with a reason, and then shows no signer', async () => {
    const { orderKey } = await desk.decide(orderOf('joint'));
    await notified(desk, orderKey, 'signature_requested', 3);
    await as('Ana Moreira', `/ordens/${orderKey}`);
    await button('Lembrar quem assina').click();
    await page.getByText('Já houve um aviso há menos de 10 minutos').waitFor();
    await button('Mais ações').click();
    await page.getByRole('menuitem', { name: 'Retirar' }).click();
    await button('Retirar ordem').click();
    await page.getByText('Escreva o motivo da retirada.', { exact: true }).waitFor();
    expect(await inaccessible()).toEqual([]);
    await page.getByRole('textbox', { name: 'Motivo' }).fill('O cliente desistiu.');
    await button('Retirar ordem').click();
    await verdict(/^Retirada em/).waitFor();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    expect(await awaitedSigners().allTextContents()).toEqual([]);
    expect(await page.locator('[class*=combinations] li').allTextContents()).toEqual([]);
    expect(await page.getByText(/^\d+ (de \d+ )?assinam?\b/).allTextContents()).toEqual([]);
    expect(await button('Lembrar quem assina').count()).toBe(0);
  });

  it('offers to notify the company about an order only if there is somebody to notify', async () => {
    const refused = await desk.decide(orderOf('expired_membership'));
    await as('Ana Moreira', `/ordens/${refused.orderKey}`);
    await page
      .getByRole('row', { name: /Marcela Dias/ })
      .getByRole('img', { name: 'Não pode assinar' })
      .waitFor();
    await button('Avisar a empresa').click();
    await page
      .getByRole('dialog')
      .getByText(/^Para Marcela Dias/)
      .waitFor();
    await button('Enviar aviso').click();
    await notified(desk, refused.orderKey, 'quorum_missing', 1);
    const { orderKey } = await desk.until(
      (await desk.place(orderOf('other_reservation'))).orderKey,
      isWaiting,
    );
    await go(`/ordens/${orderKey}`);
    await verdict(/^Pendência/).waitFor();
    expect(await page.getByRole('button', { name: /Avis/ }).count()).toBe(0);
    await desk.call('POST', `/v1/orders/${orderKey}/cancel`);
  });
};

export const orderTests = (): void => {
  it('finds a company by name, previews its order from the list and opens it, by keyboard', {
    tags: ['long'],
  }, async () => {
    await desk.decide(orderOf('joint', { contractId: 'CT-1' }));
    await as('Ana Moreira', '/ordens');
    await link('Aurora Alimentos S.A.').first().waitFor();
    await page.keyboard.press('Control+K');
    await page.getByRole('dialog').getByRole('textbox').waitFor();
    await page.keyboard.type('aurora');
    await page.getByRole('dialog').getByText('12.ABC.345/01DE-35').first().waitFor();
    expect(await inaccessible()).toEqual([]);
    await page.keyboard.press('Enter');
    await button('Retirar filtro: “12ABC34501DE35”').waitFor();
    await page.keyboard.press('j');
    await page.keyboard.press('Space');
    await verdict('Com quórum: 2 assinam, em uma de 2 combinações').waitFor();
    expect(await inaccessible()).toEqual([]);
    // Closing the preview returns the focus to the row.
    await button('Fechar').press('Enter');
    await expect.poll(() => page.evaluate(() => document.activeElement?.hasAttribute('data-row'))).toBe(true);
    await page.keyboard.press('Space');
    const look = page.getByRole('complementary', { name: 'Visão rápida' });
    await look.waitFor();
    await page.keyboard.press('Escape');
    await look.waitFor({ state: 'detached' });
    await page.keyboard.press('Enter');
    await heading('Aurora Alimentos S.A.').waitFor();
    await page.goBack();
    await button('Retirar filtro: “12ABC34501DE35”').waitFor();
    await page.keyboard.press('Shift+?');
    const keys = page.getByRole('dialog', { name: 'Atalhos do teclado' });
    await keys.waitFor();
    expect(await inaccessible()).toEqual([]);
    await page.keyboard.press('Escape');
    await keys.waitFor({ state: 'detached' });
  });

  it('shows no signers if a rule forbids the act', async () => {
    const { orderKey } = await desk.decide(orderOf('forbidden'));
    await as('Ana Moreira', `/ordens/${orderKey}`);
    await verdict('A empresa proíbe este ato').waitFor();
    const signers = page.getByText(/Natália|Pode assinar/).filter({ visible: true });
    expect(await signers.count()).toBe(0);
  });

  it('refetches an order that changes while its first request is in flight', async () => {
    const { orderKey } = await desk.until(
      (await desk.place(orderOf('unread_restriction'))).orderKey,
      isWaiting,
    );
    await as('Ana Moreira', '/ordens');
    const asked = Promise.withResolvers<void>();
    await page.route(`**/v1/orders/${orderKey}`, () => asked.resolve(), { times: 1 });
    await go(`/ordens/${orderKey}`);
    await asked.promise;
    await desk.call('POST', `/v1/orders/${orderKey}/cancel`);
    await verdict(/^Cancelada/).waitFor();
  });

  it('renders HTML in user input as text, and shows an error if the API is unreachable', async () => {
    const contractId = '<img src=x onerror="document.title=1">';
    const { orderKey } = await desk.decide(orderOf('alone', { contractId }));
    await as('Ana Moreira', `/ordens/${orderKey}`);
    await page.getByText(contractId).first().waitFor();
    await page.route('**/v1/**', (route) => route.abort());
    await go('/ordens?area=CRD01');
    await page.getByText('Sem resposta do Lastro').first().waitFor();
    await page.unroute('**/v1/**');
    await button('Tentar de novo').first().click();
    await link('Padaria Três Rios Ltda.').first().waitFor();
  });

  decisionTests();
};
