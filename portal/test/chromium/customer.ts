import { expect, it } from 'vitest';
import { demo, orderOf } from '../../../test/services/builders/desk.ts';
import { as, button, desk, go, heading, inaccessible, page, showOnLaptop } from './fixture.ts';

type Probe = { method: string; url: string; body?: string };

/** Sends requests with the page's session, and returns each answer. */
const answersTo = (probes: readonly Probe[]) =>
  page.evaluate(async (requests) => {
    const answers = [];
    for (const { url, ...request } of requests) {
      const response = await fetch(url, { ...request, headers: { 'content-type': 'application/json' } });
      answers.push({ url, status: response.status, text: await response.text() });
    }
    return answers;
  }, probes);

/**
 * Returns a request for each GET route under `/v1` except the event stream, and for each POST route that is a search or
 * takes an order key. `ids` fills in the path parameters.
 */
const everyRoute = async (ids: Record<string, string>): Promise<Probe[]> => {
  const { body: api } = await desk.call<{ paths: Record<string, object> }>('GET', '/openapi.json');
  const routes = Object.entries(api.paths).filter(
    ([path]) => path.startsWith('/v1/') && path !== '/v1/events',
  );

  return routes.flatMap(([path, methods]) => {
    const url = path.replaceAll(/\{(\w+)\}/g, (_, name: string) => ids[name] ?? '1');
    const isPosted = 'post' in methods && /search$|orderKey/.test(path);
    return [
      ...('get' in methods ? [{ method: 'GET', url }] : []),
      ...(isPosted ? [{ method: 'POST', url, body: JSON.stringify({ q: ids.cnpj }) }] : []),
    ];
  });
};

const placeSigned = async (contractId: string, amountCents: number, signers: string[]) => {
  const order = await desk.decide(orderOf('joint', { contractId, amountCents }));
  const signedAt = new Date().toISOString();
  const signatures = signers.map((name) => ({ document: demo('joint').cpf(name), signedAt }));

  await desk.call('POST', `/v1/orders/${order.orderKey}/signatures`, { body: { signatures } });
  return order;
};

export const customerTests = (): void => {
  it("opens on a customer's own orders, and exports them with one click", async () => {
    const { requester } = await placeSigned('CCB-2026-0730', 7_300_000, ['bruno']);
    await placeSigned('CCB-2026-0731', 900_000, ['ana', 'carla']);
    const guarantors = [{ type: 'company' as const, document: demo('joint').company.cnpj }];
    const guaranteed = await desk.decide(
      orderOf('alone', { contractId: 'CCB-2026-0732', amountCents: 4_000_000, guarantors }),
    );
    await as('Davi Pacheco');
    await heading('Suas ordens').waitFor();
    await page
      .getByRole('row', { name: `CCB-2026-0732` })
      .getByText(`Tomador: ${guaranteed.requester.name}`)
      .waitFor();
    await page.getByText(/Como garantidorR\$\s40\.000,00 em 1 ordem/).waitFor();
    await page.getByText(/^\d+ orde.* aguardam? assinaturas/).waitFor();

    await page.getByText(`${requester.name} · `).waitFor();
    await page
      .getByRole('row', {
        name: /CCB-2026-0730.*R\$\s73\.000,00 Aguarda assinaturas.*Assinou: Bruno.*Ainda não assinaram: Ana/,
      })
      .waitFor();
    expect
      .soft(await page.getByRole('navigation', { name: 'Principal' }).getByRole('link').allInnerTexts())
      .toEqual(['Suas ordens', expect.stringMatching(/^Relatórios/)]);
    expect.soft(await page.title()).toBe('Suas ordens · Banco Jequitibá');
    expect
      .soft(await page.getByRole('complementary', { name: 'Menu' }).textContent())
      .toMatch(/^Banco Jequitibá/);
    await showOnLaptop('portal-customer');
    expect.soft(await inaccessible()).toEqual([]);

    for (const [name, extension] of [
      ['Baixar PDF', 'pdf'],
      ['Baixar Excel', 'xlsx'],
    ] as const) {
      const [download] = await Promise.all([page.waitForEvent('download'), button(name).click()]);
      expect(download.suggestedFilename()).toMatch(new RegExp(`^ordens-.*\\.${extension}$`));
    }
  });

  it("shows a customer none of another customer's orders, by any route", async () => {
    const { cnpj } = demo('alone').company;
    const { orderKey } = await desk.decide(orderOf('alone', { contractId: 'ALHEIA-1' }));
    const report = {
      kind: 'client-overview',
      parameters: { clientId: cnpj },
      format: 'csv',
      purpose: 'Sobre ALHEIA-1',
    };
    const staff = await desk.token('CRD01', 'reports:read reports:write');
    const { reportId } = (
      await desk.call<{ reportId: string }>('POST', '/v1/reports?wait=10', { as: staff, body: report })
    ).body;

    await as('Davi Pacheco', `/minhas-ordens?clientId=${cnpj}`);
    await page.getByText(/orde\w+ aguardam? assinaturas/).waitFor();
    expect(await page.getByText('ALHEIA-1').count()).toBe(0);
    await go(`/ordens/${orderKey}`);
    await heading('Sem permissão').waitFor();

    const answers = await answersTo(await everyRoute({ orderKey, cnpj, reportId }));
    const ofOrder = answers.filter(({ url }) => url.includes(orderKey) && !url.includes('/verification/'));
    expect(new Set(ofOrder.map(({ status }) => status))).toEqual(new Set([403]));
    expect(answers.filter(({ status }) => status === 429)).toEqual([]);
    expect(answers.filter(({ text }) => text.includes('ALHEIA-1') || text.includes(orderKey))).toEqual([]);

    const direct = await answersTo([
      { method: 'POST', url: '/v1/client-orders/search', body: JSON.stringify({ clientId: cnpj }) },
      { method: 'POST', url: '/v1/reports', body: JSON.stringify(report) },
    ]);
    expect(direct.map(({ status }) => status)).toEqual([403, 403]);
  });

  it("streams a customer's own reports to them, and no event of another customer's order", async () => {
    await as('Davi Pacheco', '/minhas-ordens');
    const stream = await page.evaluateHandle(async () => {
      const source = new EventSource('/v1/events?topics=orders,reports');
      const received: string[] = [];
      for (const type of ['order', 'report']) source.addEventListener(type, () => received.push(type));
      await new Promise((opened) => source.addEventListener('open', opened));
      return { source, received };
    });
    const received = () => stream.evaluate((open) => open.received);

    await desk.decide(orderOf('alone'));
    await desk.decide(orderOf('joint'));
    await Promise.all([page.waitForEvent('download'), button('Baixar Excel').click()]);
    await expect.poll(received, { timeout: 30_000 }).toContain('report');

    expect(await received()).not.toContain('order');
    await stream.evaluate(({ source }) => source.close());
  });
};
