import { expect, it } from 'vitest';
import { orderOf } from '../../../test/services/builders/desk.ts';
import { as, button, desk, go, heading, overflowOnPhone, page } from './fixture.ts';

export const failureTests = (): void => {
  it('resumes live updates after the event stream responds with 503', { tags: ['long'] }, async () => {
    await page.route('**/v1/events*', (route) => route.fulfill({ status: 503 }), { times: 1 });
    await as('Ana Moreira', '/ordens');
    await page.getByText(/^Sem conexão/).waitFor();
    await page.getByText(/^Sem conexão/).waitFor({ state: 'detached' });
    await desk.place(orderOf('alone'));
    await button('Mostrar 1 nova ordem').waitFor();
  });

  it('shows dead-lettered jobs and long alert texts on a phone without horizontal overflow', async () => {
    const alert = {
      id: 'alr_1',
      severity: 'critical',
      summary: `lastro_${'partner_'.repeat(8)}failures`,
      description: `https://poderes.example/${'empresas/'.repeat(12)}`,
      labels: {},
      since: new Date().toISOString(),
      acknowledged: null,
      silenceIds: [],
    };
    const failures = [{ error: `no response from ${alert.description}`, lastAt: alert.since }];
    const queue = { queue: 'delivery', waiting: 123_456, deferred: 0, active: 0, dead: 12_345, failures };
    const operations = { at: alert.since, onCall: [], silences: [], partners: [], sources: [] };
    await page.route('**/v1/operations', (route) =>
      route.fulfill({ json: { ...operations, alerts: [alert], queues: [queue] } }),
    );
    await as('Renata Prado', '/operacao');
    await button(/^Reenviar 12\.345 paradas/).waitFor();
    expect(await overflowOnPhone()).toBe(0);
    await page.unroute('**/v1/operations');
  });

  it('offers to resend dead-lettered webhook deliveries that are older than the listed deliveries', async () => {
    const target = 'https://credito.example/retorno';
    const receiver = { channel: 'webhook', target, pending: 0, deliveredAt: null };
    const items = [
      { ...receiver, areaId: 'CRD01', dead: 0 },
      { ...receiver, areaId: 'CRD02', dead: 2 },
    ];
    await page.route('**/v1/receivers', (route) => route.fulfill({ json: { items } }));
    await as('Renata Prado', `/administracao?${new URLSearchParams({ aba: 'webhooks', item: target })}`);
    await button('Reenviar as paradas').waitFor();
  });

  it('fits a very long company name on a phone', { tags: ['long'] }, async () => {
    const name = `Companhia${'Interestadual'.repeat(12)} de Participações`;
    const { orderKey } = await desk.decide(orderOf('joint'));
    await page.route(/\/v1\/(orders|search)/, async (route) => {
      const answer = await route.fetch();
      const body = (await answer.text()).replaceAll('Aurora Alimentos S.A.', name);
      await route.fulfill({ response: answer, body });
    });
    await as('Ana Moreira', `/ordens/${orderKey}`);
    await heading(name).waitFor();
    expect(await overflowOnPhone()).toBe(0);
    await go(`/ordens?ordem=${orderKey}`);
    await page.getByRole('complementary', { name: 'Visão rápida' }).getByText(name).waitFor();
    expect(await overflowOnPhone()).toBe(0);
  });
};
