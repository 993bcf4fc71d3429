import { createHmac, randomBytes } from 'node:crypto';
import { until } from '../../driver.ts';
import { type Bank, changedStep, step } from '../bank/calls.ts';
import { act, loan, messageTypes, place, requestedBy, sign } from '../bank/desk.ts';
import { alice, gil, hilda, inDays, osmar } from '../companies.ts';
import { applyMandates, verify } from '../lender.ts';
import type { BankApi } from './bank-api.ts';
import { companies, mandates, unknownGuarantor, withCapital, withDatedWeights } from './mandates.ts';

export const webhookKey = randomBytes(32);

const open = 'awaiting_signatures';

const placeGuaranteed = (bank: Bank) =>
  place(bank, 'CCB', { guarantors: [{ type: 'person', document: gil.cpf }], metadata: { lote: 7 } });

const simulate = async ({ system }: Bank, { cnpj }: { cnpj: string }, fields = {}): Promise<string> =>
  (await system.call('/v1/orders/simulate', { ...loan, ...requestedBy(cnpj), ...fields })).verdict;

const awaitState = (
  { system }: Bank,
  { orderKey }: { orderKey: string },
  ...states: string[]
): Promise<string> =>
  until(`the state ${states.join(' or ')}`, async () => {
    const { state } = await system.call(`/v1/orders/${orderKey}`);
    return states.includes(state) && state;
  });

const orderSteps = {
  'the mandates are stored, and applying them again changes nothing': step(
    async ({ lastro }) => {
      const { created, changed, unchanged } = (await applyMandates(lastro, mandates)).companies;
      return { created, changed, unchanged };
    },
    { created: 7, changed: 0, unchanged: 0 },
    { created: 0, changed: 0, unchanged: 7 },
  ),
  'an order with a guarantor gets a quorum': step(
    async (bank) => {
      const { state, verdict, parties } = await placeGuaranteed(bank);
      return [state, verdict, parties.length];
    },
    [open, 'quorum', 2],
  ),
  "each possible signer is invited once, with the contract's number": step(
    ({ lastro, day }) =>
      until('the invitations', async () => {
        const response = await fetch(`http://127.0.0.1:${lastro.site.ports.sandbox}/sandbox/mail`);
        const mails: object[] = await response.json();
        const invitations = mails.filter((mail) => JSON.stringify(mail).includes(`CCB-${day}`));
        return invitations.length >= 4 && invitations.length;
      }),
    4,
  ),
  'a repeated reminder is refused': step(
    async (bank) => {
      const order = await placeGuaranteed(bank);
      await act(bank, order, 'remind', {});

      const { status, reason } = await act(bank, order, 'remind', {});
      return [status, reason];
    },
    [409, 'notified_recently'],
  ),
  'a signature in the future is refused': step(async (bank) => {
    const signatures = [{ document: hilda.cpf, signedAt: `${inDays(30)}T00:00:00Z` }];
    return (await act(bank, await placeGuaranteed(bank), 'signatures', { signatures })).status;
  }, 422),
  'two directors and the guarantor still need the president': step(
    async (bank) => {
      const order = await placeGuaranteed(bank);
      const signedAt = new Date().toISOString();
      const signatures = [osmar, alice, gil].map(({ cpf }) => ({ document: cpf, signedAt }));

      const { signingState } = await act(bank, order, 'signatures', { signatures });
      return [signingState, await sign(bank, order, hilda)];
    },
    [open, 'signed'],
  ),
  'a company without a quorum is refused': step(
    async (bank) => {
      const { state, failureReason } = await place(bank, 'refused', requestedBy(companies.powerless.cnpj));
      return [state, failureReason];
    },
    ['refused', 'no_grouping'],
  ),
  "an unknown guarantor's details say unmarried": step((bank) => {
    const guarantors = [{ type: 'person', document: unknownGuarantor.document }];
    return simulate(bank, companies.plain, { guarantors, guarantorDetails: [unknownGuarantor] });
  }, 'undetermined'),
  'a half-signed order is finished the next day': step(
    async (bank) => {
      const order = await bank.fromFirstDay('overnight', () => place(bank, 'overnight'));
      return sign(bank, order, bank.day === 1 ? hilda : osmar);
    },
    open,
    'signed',
  ),
};

const departureSteps = {
  '"all" after a sale of quotas, after a director left, and with a holding': step(
    (bank) => {
      const { soldToBuyer, soldToPartner, smallerBoard, subsidiary } = companies;
      return Array.fromAsync([soldToBuyer, soldToPartner, smallerBoard, subsidiary], (company) =>
        simulate(bank, company),
      );
    },
    ['quorum', 'quorum', 'quorum', 'quorum'],
  ),
  '"all partners" after weights were raised in place': changedStep(
    (bank) => simulate(bank, companies.raisedInPlace),
    { '0.7.0': 'quorum', later: 'undetermined' },
  ),
  'an order stays open if the raised weights get dated entries before the upgrade': step(
    async (bank) => {
      const order = await bank.fromFirstDay('dated', async () => {
        const undated = { ...withDatedWeights, people: companies.raisedInPlace.people };
        await applyMandates(bank.lastro, { companies: [undated] });
        const placed = await place(bank, 'dated', requestedBy(undated.cnpj));

        await applyMandates(bank.lastro, { companies: [withDatedWeights] });
        await awaitState(bank, placed, open);
        return placed;
      });
      return sign(bank, order, bank.day === 1 ? hilda : osmar);
    },
    open,
    'signed',
  ),
  'otherwise it goes on hold until the capital is stated': {
    ...step(
      async (bank) => {
        const order = await bank.fromFirstDay('raised', () =>
          place(bank, 'raised', requestedBy(withCapital.cnpj)),
        );
        if (bank.day === 1) return order.state === open ? sign(bank, order, hilda) : order.state;

        const state = await awaitState(bank, order, 'on_hold', 'needs_review');
        await applyMandates(bank.lastro, { companies: [withCapital] });
        await awaitState(bank, order, open);
        return [state, await sign(bank, order, osmar)];
      },
      open,
      ['on_hold', 'signed'],
    ),
    resultIfNew: { before: 'needs_review', after: ['needs_review', open] },
  },
};

const recordSteps = {
  "the first day's messages are still polled, and its order verifies": step(
    async (bank) => {
      const { orderKey } = await bank.fromFirstDay('signed', () => placeGuaranteed(bank));
      const { messages } = await bank.system.call(`/v1/messages?orderKey=${orderKey}`);

      bank.write('order.json', await bank.system.call(`/v1/orders/${orderKey}`));
      bank.write('jwks.json', await bank.system.call('/.well-known/jwks.json'));
      return [messages.map(({ metadata }) => metadata.lote), await verify(bank.lastro, 'order.json')];
    },
    [[7, 7, 7], '0 verified'],
  ),
  "a report has the period's orders, and keeps its columns": step(
    async ({ system, day, fromFirstDay }) => {
      const { file } = await system.report({
        kind: 'contract-orders',
        parameters: { contractId: `CCB-${day}` },
        from: '2020-01-01T00:00:00Z',
        format: 'csv',
      });

      const [header, ...rows] = String(file).trim().split('\n');
      return [rows.length, header === (await fromFirstDay('header', () => header))];
    },
    [1, true],
  ),
  'a report schedule is kept': step(async ({ system, day }) => {
    const report = { kind: 'order-trends', format: 'csv', purpose: 'Acompanhamento mensal' };
    const schedule = { every: 'month', days: 30, until: `${inDays(100)}T00:00:00Z`, report };
    if (day === 1) await system.call('/v1/reports/schedules', schedule);

    return (await system.call('/v1/reports/schedules')).items.length;
  }, 1),
  'an area whose id has a dot gets a retention period': step(
    async ({ cli }) => /:120\b/.test(JSON.stringify(await cli('retention credito.pj --period 10y'))),
    true,
  ),
};

export const deskSteps = (api: BankApi) => ({
  ...orderSteps,
  ...departureSteps,
  ...recordSteps,
  "webhooks arrive in order, signed with the area's secret": step(
    async (bank) => {
      const { orderKey } = await placeGuaranteed(bank);
      const webhooks = await until('three webhooks', async () => {
        const ofOrder = api.listRequests('/orders').filter(({ body }) => body.includes(orderKey));
        return ofOrder.length >= 3 && ofOrder;
      });

      const areSigned = webhooks.every(({ body, headers }) => {
        const content = `${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`;
        const signature = createHmac('sha256', webhookKey).update(content).digest('base64');
        return headers['webhook-signature']?.includes(signature);
      });
      return [webhooks.map(({ body }) => JSON.parse(body).type), areSigned];
    },
    [messageTypes, true],
  ),
});
