import { createHmac, hash } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { cnpjNumber, cpfNumber } from '../../../services/builders/document-numbers.ts';
import { until } from '../../driver.ts';
import { alice, hilda, osmar } from '../companies.ts';
import { type Day, read } from '../daily.ts';
import { verify } from '../lender.ts';
import { type Bank, startsAsPdf, step } from './calls.ts';

export const [bakery, powerless] = [cnpjNumber(1), cnpjNumber(2)];
export const formerOfficer = (day: Day) => ({
  cpf: cpfNumber(20 + day),
  name: `Zeca ${day === 1 ? 'Antigo' : 'Passado'} Moura`,
});

const directors = [hilda, osmar].map((person) => ({ ...person, role: 'diretor' }));
const rule = (...signers: object[]) => ({ power: '*', signers });
const company = (cnpj: string, people: object[], ...rules: object[]) => ({
  cnpj,
  name: 'Empresa Ltda',
  people,
  rules,
});

const mandatesOf = (day: Day) => ({
  areas: [{ id: 'JUR01', name: 'Jurídico' }],
  companies: [
    company(
      bakery,
      [...directors, { ...alice, role: 'procurador', until: '2099-12-31' }],
      { ...rule({ diretor: 1 }), upTo: '50000.00' },
      rule({ diretor: 2 }, { diretor: 1, procurador: 1 }),
    ),
    company(powerless, directors.slice(1), rule({ diretor: 2 })),
    company(
      cnpjNumber(10 + day),
      [...directors, { ...formerOfficer(day), role: 'diretor', from: '2015-01-01', until: '2020-12-31' }],
      rule({ diretor: 'all' }),
    ),
  ],
});

export const requestedBy = (document: string) => ({ requester: { type: 'company', document } });
export const loan = {
  areaId: 'JUR01',
  platform: 'bankline',
  signatureMethod: 'digital',
  power: 'sign_credit_contract',
  amountCents: 8_000_000,
  ...requestedBy(bakery),
};

const request = ({ system, day }: Bank, contract: string, fields = {}) =>
  system.send(
    '/v1/orders',
    { ...loan, contractId: `${contract}-${day}`, ...fields },
    { 'idempotency-key': `${contract}-${day}` },
  );

/** Places a contract's order, or finds it again, and waits for its decision. */
export const place = async (bank: Bank, contract: string, fields = {}) => {
  const { body } = await request(bank, contract, fields);
  if (!body.orderKey) throw new Error(JSON.stringify(body));

  return until('the decision', async () => {
    const order = await bank.system.call(`/v1/orders/${body.orderKey}`);
    // An order placed just after its mandate changed can be held until it has been checked again.
    const isPending = order.state === 'deciding' || order.signing?.hold?.reason === 'changed';
    return !isPending && order;
  });
};

export const act = async ({ system }: Bank, { orderKey }, action: string, body?: object) =>
  (await system.send(`/v1/orders/${orderKey}/${action}`, body)).body;

export const sign = async (bank: Bank, order, { cpf }): Promise<string> =>
  (
    await act(bank, order, 'signatures', {
      signatures: [{ document: cpf, signedAt: new Date().toISOString() }],
    })
  ).signingState;

export const messageTypes = ['envelope.quorum_decided', 'envelope.partially_signed', 'envelope.signed'];

export const deskSteps = {
  'the mandates are applied': step(
    async ({ write, cli, day }) => {
      write('mandates.json', mandatesOf(day));
      const { companies } = await cli('mandates apply mandates.json');
      return [companies.created, companies.unchanged];
    },
    [3, 0],
    [1, 2],
  ),
  'an order is placed once, however often it is sent': step(
    async (bank) => {
      const { orderKey, state, verdict, status } = await place(bank, 'CCB');
      const again = await request(bank, 'CCB');
      const changed = await request(bank, 'CCB', { amountCents: 1 });
      return [
        state,
        verdict,
        status,
        again.body.orderKey === orderKey,
        again.headers.get('idempotent-replayed'),
        changed.body.type,
      ];
    },
    ['awaiting_signatures', 'quorum', 'completed', true, 'true', '/problems/idempotency-key-reused'],
  ),
  'a wrong CNPJ and a missing token are refused': step(
    async (bank) => {
      const { status, body } = await request(bank, 'wrong', requestedBy('11222333000180'));
      const anonymous = await bank.system.send('/v1/orders', undefined, { authorization: '' });
      return [status, body.violations[0].pointer, anonymous.status];
    },
    [422, '/requester/document', 401],
  ),
  'a simulation has a quorum': step(
    async ({ system }) => (await system.call('/v1/orders/simulate', loan)).verdict,
    'quorum',
  ),
  'two of three contacts sign, after which the order cannot be withdrawn': step(
    async (bank) => {
      const order = await place(bank, 'CCB');
      return [
        (await act(bank, order, 'contacts')).items.map(({ document }) => document).sort(),
        await sign(bank, order, hilda),
        await sign(bank, order, alice),
        (await act(bank, order, 'withdraw', { reason: 'Desistência' })).reason,
      ];
    },
    [[hilda.cpf, osmar.cpf, alice.cpf].sort(), 'awaiting_signatures', 'signed', 'signed'],
  ),
  'a company without a quorum is refused': step(
    async (bank) => {
      const { state, failureReason } = await place(bank, 'refused', requestedBy(powerless));
      return [state, failureReason];
    },
    ['refused', 'no_grouping'],
  ),
  'an order outlasts a decline, and is withdrawn': step(
    async (bank) => {
      const order = await place(bank, 'declined');
      const declined = await act(bank, order, 'decline', { document: alice.cpf, reason: 'Em viagem' });
      return [declined.state, (await act(bank, order, 'withdraw', { reason: 'Desistência' })).state];
    },
    ['awaiting_signatures', 'withdrawn'],
  ),
  'an order stays half signed overnight': step(
    async (bank) => {
      const order = await bank.fromFirstDay('open', () => place(bank, 'open'));
      return sign(bank, order, bank.day === 1 ? hilda : osmar);
    },
    'awaiting_signatures',
    'signed',
  ),
  "webhooks arrive in order, signed with the first day's secret": step(async (bank) => {
    const secret = await bank.fromFirstDay('secret', () =>
      read(bank.lastro, 'home/webhook-secret').trim().slice(6),
    );
    const types: string[] = [];
    await using receiver = createServer(async (request, response) => {
      const { 'webhook-id': id, 'webhook-timestamp': at, 'webhook-signature': signature } = request.headers;
      const body = await text(request);
      const expected = createHmac('sha256', Buffer.from(secret, 'base64'))
        .update(`${id}.${at}.${body}`)
        .digest('base64');
      types.push(signature.includes(expected) ? JSON.parse(body).type : 'wrong signature');
      response.end();
    });
    await once(receiver.listen(0, '127.0.0.1'), 'listening');

    const order = await place(bank, 'hook', { callbackUrl: `http://127.0.0.1:${receiver.address().port}/` });
    for (const signer of [hilda, osmar]) await sign(bank, order, signer);
    return await until('three webhooks', async () => types.length >= 3 && types);
  }, messageTypes),
  "polling goes on from the first day's cursor": step(async ({ system, lastro, write, day }) => {
    const { messages, next } = await system.call(
      `/v1/messages${day === 1 ? '' : `?after=${read(lastro, 'cursor')}`}`,
    );
    write('cursor', next);
    return messages.filter(({ contractId }) => contractId?.startsWith('CCB-')).map(({ type }) => type);
  }, messageTypes),
  'the lists of orders miss none': step(
    async (bank) => {
      const keys = new Set();
      for (let next = ''; next !== null; ) {
        const page = await bank.system.call(`/v1/orders?limit=2${next && `&cursor=${next}`}`);
        for (const { orderKey } of page.items) keys.add(orderKey);
        next = page.next;
      }

      const listed = await bank.cli(`order list --area JUR01 --contract-id CCB-${bank.day}`);
      return [keys.size, JSON.stringify(listed).includes((await place(bank, 'CCB')).orderKey)];
    },
    [5, true],
    [9, true],
  ),
  "the first day's order verifies, as a PDF and as JSON": step(
    async (bank) => {
      const { lastro, system, write, day } = bank;
      const order = await bank.fromFirstDay('signed', () => place(bank, 'CCB'));
      if (day === 1) writeFileSync(join(lastro.site.folder, 'order.pdf'), await act(bank, order, 'document'));
      write('order.json', await system.call(`/v1/orders/${order.orderKey}`));
      write('jwks.json', await system.call('/.well-known/jwks.json'));

      return [await verify(lastro, 'order.pdf'), await verify(lastro, 'order.json')];
    },
    ['0 verified', '0 verified'],
  ),
  'a second person approves a company, which then has a statement of powers': step(
    async ({ staff, admin, day }) => {
      const added = company(cnpjNumber(20 + day), directors, rule({ diretor: 1 }));
      const change = await staff.call('/v1/mandates/changes', {
        reason: 'Contrato social novo',
        records: { companies: [added] },
      });
      const path = `/v1/mandates/changes/${change.changeId ?? change.id}`;
      await admin.call(`${path}/approve`, { digest: (await admin.call(path)).digest });

      return startsAsPdf(await staff.call(`/v1/mandates/companies/${added.cnpj}/statement`));
    },
    true,
  ),
  'a preview names a rule without effect by its code': step(async ({ staff }) => {
    const companies = [company(cnpjNumber(30), directors, rule({ diretor: 1 }), rule({ diretor: 2 }))];
    const preview = await staff.call('/v1/mandates/changes/preview', { records: { companies } });
    return JSON.stringify(preview).includes('"code":"rule_without_effect"');
  }, true),
  "the area's report keeps its columns, and the first day's file its content": step(
    async (bank) => {
      const { file, sha256, reportId } = await bank.system.report({
        kind: 'area-orders',
        parameters: { areaId: 'JUR01' },
        format: 'csv',
      });
      const first = await bank.fromFirstDay('report', () => ({ reportId, text: String(file) }));

      return [
        sha256.endsWith(hash('sha256', file)),
        file.includes((await place(bank, 'CCB')).orderKey),
        String(file).split('\n')[0] === first.text.split('\n')[0],
        String(await bank.system.call(`/v1/reports/${first.reportId}/download`)) === first.text,
      ];
    },
    [true, true, true, true],
  ),
  "a report's schedule is kept": step(async ({ system, day }) => {
    const report = { kind: 'order-trends', format: 'pdf', purpose: 'Acompanhamento' };
    const schedule = { every: 'month', days: 30, until: new Date(Date.now() + 100 * 86_400_000), report };
    if (day === 1) await system.call('/v1/reports/schedules', schedule);

    return (await system.call('/v1/reports/schedules')).items.length;
  }, 1),
  'the orders reach gold.envelopes': step(
    ({ admin, day }) =>
      until('the export', async () => {
        const rows = await admin.sql('SELECT envelope_id FROM gold.envelopes').catch(() => []);
        return rows.length === (day === 1 ? 5 : 9);
      }),
    true,
  ),
};
