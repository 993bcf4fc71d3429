import { stat } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { portalLink, sandboxSecretFile } from '../src/platform/sandbox.ts';
import { openBrowser } from '../test/services/builders/browser.ts';
import { type Desk, openDesk, orderOf, sandboxHome } from '../test/services/builders/desk.ts';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk({ worker: false });
  await desk.place(orderOf('joint'));
});
afterAll(() => desk.close());

/** Opens a link, signs in as a supervisor if the sandbox allows it, and asks for the orders. */
const ordersAfter = async (link: string) => {
  const browser = openBrowser({ stopAt: `${desk.url}/portal/` });
  const opened = await browser.go(link);
  const choice = await browser.go(`${desk.url}/session/start`);
  await browser.go(choice.url, { form: { person: 'clara.supervisora' } });
  return { opened, choice, orders: await browser.go(`${desk.url}/v1/orders`) };
};

it("only the home's owner can read the secret", async () => {
  expect((await stat(sandboxSecretFile(sandboxHome))).mode & 0o077).toBe(0);
});

it('the portal link leads to the portal without the secret in its address, and allows signing in', async () => {
  const { opened, orders } = await ordersAfter(portalLink(desk.url, desk.sandbox.secret));

  expect(opened.url).toBe(`${desk.url}/portal/`);
  expect(JSON.parse(orders.text).items).toHaveLength(1);
});

it.each([undefined, 'guessed'])(
  'a user with the secret %s cannot sign in, and sees no order',
  async (secret) => {
    const { choice, orders } = await ordersAfter(portalLink(desk.url, secret));

    expect(choice).toMatchObject({ status: 403, text: expect.stringContaining('lastro status') });
    expect(orders.status).toBe(401);
  },
);

it.each([
  ['staff-bank', 'sandbox-staff-bank'],
  ['staff-JUR01', 'sandbox-staff-JUR01'],
  ['client-0123456789abcdef', 'sandbox-client-0123456789abcdef'],
  ['staff-bank', ''],
  ['portal', ''],
])('the client %s gets no token with the password "%s"', async (client, password) => {
  const answer = await fetch(`${desk.sandbox.issuer}/token`, {
    method: 'POST',
    body: new URLSearchParams({ grant_type: 'client_credentials', client_id: client, scope: 'reports:read' }),
    headers: password ? { authorization: `Basic ${btoa(`${client}:${password}`)}` } : {},
  });

  expect(await answer.json()).toMatchObject({ error: expect.stringMatching(/client|invalid_request/) });
});

it.each([
  ...['mail', 'notifications', 'webhooks/credit', 'calls', 'faults', 'changes'].map((path) => ['GET', path]),
  ...['faults', 'changes'].map((path) => ['POST', path]),
  ...['mail', 'webhooks/credit', 'calls', 'faults', 'changes'].map((path) => ['DELETE', path]),
])('%s /sandbox/%s needs the secret', async (method, path) => {
  const statusWith = async (headers: Record<string, string>): Promise<number> =>
    (await fetch(`${desk.sandbox.url}/sandbox/${path}`, { method, headers })).status;

  expect([await statusWith({}), await statusWith({ authorization: 'Bearer guessed' })]).toEqual([401, 401]);
  expect(await statusWith(desk.sandbox.headers)).not.toBe(401);
});
