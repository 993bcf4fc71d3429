// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type Desk,
  demo,
  eventually,
  isWaiting,
  openDesk,
  orderOf,
} from '../../../test/services/builders/desk.ts';
import { declaredPeople, notified, received, skipPause } from '../../../test/services/builders/signing.ts';
import { ordersOfPerson } from '../erasure.ts';
import { expireOverdue } from '../store/deadlines.ts';
import type { OrderView } from '../view/view.ts';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

type Answer = OrderView & { reason?: string; type?: string };
const post = (orderKey: string, action: string, body?: object, as?: string) =>
  desk.call<Answer>('POST', `/v1/orders/${orderKey}/${action}`, { body, ...(as ? { as } : {}) });
const withdraw = (orderKey: string, as?: string) =>
  post(orderKey, 'withdraw', { reason: 'O cliente desistiu.' }, as);
const signedBy = (...documents: string[]) => ({
  signatures: documents.map((document) => ({ document, signedAt: new Date().toISOString() })),
});
const refusal = ({ status, body }: Awaited<ReturnType<typeof post>>) => [status, body.reason];

const messagesOf = async (orderKey: string) => {
  const { rows } = await desk.db.query<{ corpo: string }>(
    'SELECT corpo FROM mensagens WHERE envelope_id = $1 ORDER BY sequencia',
    [orderKey],
  );
  return rows.map(({ corpo }) => JSON.parse(corpo) as { type: string });
};
const charged = async (orderKey: string) =>
  (await desk.db.query('SELECT FROM usos_de_limite WHERE envelope_id = $1', [orderKey])).rowCount;

const { cpf } = demo('joint');

describe('withdrawal', () => {
  it('withdraws an order once, notifies its signers, and shows the withdrawal in lists and messages', async () => {
    const { orderKey, signingState } = await desk.decide(orderOf('joint'));
    expect(signingState).toBe('awaiting_signatures');
    await notified(desk, orderKey, 'signature_requested', 3);
    expect(refusal(await post(orderKey, 'cancel'))).toEqual([409, 'already_decided']);
    expect((await post(orderKey, 'withdraw', {})).status).toBe(422);

    for (const { body } of await Promise.all([withdraw(orderKey), withdraw(orderKey)]))
      expect(body).toMatchObject({
        status: 'completed',
        signingState: 'withdrawn',
        remindable: false,
        signing: { withdrawal: { cause: 'requested', reason: 'O cliente desistiu.' }, missing: [] },
        presentation: { tone: 'off', label: 'Retirada', signable: false },
      });
    const notices = await notified(desk, orderKey, 'order_withdrawn', 3);
    expect(notices.map(({ destinatario }) => destinatario.cpf).sort()).toEqual(
      ['ana', 'bruno', 'carla'].map(cpf).sort(),
    );
    expect(JSON.stringify(notices)).not.toContain('desistiu');
    expect(await messagesOf(orderKey)).toMatchObject([
      { type: 'envelope.quorum_decided' },
      { type: 'envelope.withdrawn', signingState: 'withdrawn', cause: 'requested' },
    ]);
    const listed = async (state: string) =>
      (await desk.call<{ items: OrderView[] }>('GET', `/v1/orders?signingState=${state}`)).body.items.map(
        (one) => one.orderKey,
      );
    expect(await listed('withdrawn')).toContain(orderKey);
    expect(await listed('awaiting_signatures')).not.toContain(orderKey);
    expect(refusal(await post(orderKey, 'signatures', signedBy(cpf('ana'))))).toEqual([409, 'withdrawn']);
    await eventually('the message to be readable', async () => {
      const page = await desk.call<{ messages: { type: string }[] }>('GET', '/v1/messages');
      expect(page.status).toBe(200);
      return page.body.messages.find(({ type }) => type === 'envelope.withdrawn');
    });
  });

  it('refuses to send reminders for a withdrawn order whose period limit usage was released', async () => {
    const keys: string[] = [];
    for (let count = 0; count < 3; count++) {
      const { orderKey, verdict } = await desk.decide(orderOf('monthly_limit', { amountCents: 9_000_000 }));
      expect(verdict).toBe('quorum');
      await notified(desk, orderKey, 'signature_requested', 1);
      expect((await post(orderKey, 'not-signed')).body.signing?.withdrawal?.cause).toBe('not_signed');
      await notified(desk, orderKey, 'order_withdrawn', 1);
      keys.push(orderKey);
    }
    for (const orderKey of keys) {
      await skipPause(desk, orderKey);
      expect(refusal(await post(orderKey, 'remind'))).toEqual([409, 'withdrawn']);
    }
  });

  it('`not-signed` records a reason', async () => {
    const { orderKey } = await desk.decide(orderOf('joint'));
    const reason = 'Discorda da taxa.';

    const { body } = await post(orderKey, 'not-signed', { reason });
    expect(body.signing?.withdrawal).toEqual({ cause: 'not_signed', reason });
    expect((await messagesOf(orderKey)).at(-1)).toMatchObject({ cause: 'not_signed', reason });
  });

  it.each(['', 'null', '{}', '{"reason":""}', '{"reason":null}'])(
    '`not-signed` needs no reason: %j',
    async (body) => {
      const { orderKey } = await desk.decide(orderOf('alone'));
      const authorization = `Bearer ${await desk.token('CRD01', 'orders:write')}`;
      const headers = { authorization, 'content-type': 'application/json' };

      const response = await fetch(`${desk.url}/v1/orders/${orderKey}/not-signed`, {
        method: 'POST',
        headers,
        body,
      });
      expect(await response.json()).toMatchObject({ signing: { withdrawal: { reason: null } } });
    },
  );

  it('`not-signed` refuses an invalid body, and leaves the order open', async () => {
    const { orderKey } = await desk.decide(orderOf('alone'));

    for (const body of [[], { reason: 7 }, { motivo: 'Desistiu.' }])
      expect((await post(orderKey, 'not-signed', body)).status).toBe(422);
    expect((await desk.order(orderKey)).signingState).toBe('awaiting_signatures');
  });

  it.each(['withdraw', 'signatures', 'revalidate'])(
    "an order's %s route requires the write scope and access to the order's area",
    async (action) => {
      const { orderKey } = await desk.decide(orderOf('alone'));
      const body = { withdraw: { reason: 'Engano.' }, signatures: signedBy(demo('alone').cpf('dono')) }[
        action
      ];
      expect((await post(orderKey, action, body, await desk.token('CRD01', 'orders:read'))).status).toBe(403);
      expect((await post(orderKey, action, body, await desk.token('CRD02', 'orders:write'))).status).toBe(
        404,
      );
      expect((await desk.order(orderKey)).timeline).toHaveLength(2);
    },
  );
});

describe('signatures', () => {
  it('lists the missing signers until the signatures are sufficient', async () => {
    const { orderKey, parties } = await desk.decide(orderOf('joint'));
    await notified(desk, orderKey, 'signature_requested', 3);
    const idOf = (key: string) => parties[0]?.people.find(({ document }) => document === cpf(key))?.id;
    const first = signedBy(cpf('bruno'), declaredPeople.ana);
    await post(orderKey, 'signatures', first);
    const { body: partial } = await post(orderKey, 'signatures', first);
    expect(partial.signing).toMatchObject({
      sufficient: false,
      missing: [{ party: 0, anyOf: [[idOf('ana')]] }],
    });
    expect(partial.signing?.signatures.map(({ reason }) => reason).sort()).toEqual([
      'not_a_representative',
      null,
    ]);
    expect(partial.presentation.details).toEqual(
      expect.arrayContaining(['Já assinou Bruno Teixeira.', 'Falta a assinatura de Ana Beatriz Moraes.']),
    );
    expect(partial.timeline.filter(({ type }) => type === 'signatures_reported')).toHaveLength(1);
    expect(
      (await ordersOfPerson(desk.db, declaredPeople.ana, new Date())).map(({ orderId }) => orderId),
    ).toContain(orderKey);

    await skipPause(desk, orderKey);
    expect((await post(orderKey, 'remind')).status).toBe(200);
    const reminded = (await notified(desk, orderKey, 'signature_requested', 5)).slice(3);
    expect(reminded.map(({ destinatario }) => destinatario.cpf)).not.toContain(cpf('bruno'));

    const { body: signed } = await post(orderKey, 'signatures', signedBy(cpf('ana')));
    expect(signed).toMatchObject({ signingState: 'signed', signing: { sufficient: true, missing: [] } });
    expect(signed.presentation.headline).toBe('Assinada por Bruno Teixeira e Ana Beatriz Moraes');
    expect(
      (await post(orderKey, 'signatures', signedBy(cpf('carla')))).body.signing?.signatures,
    ).toHaveLength(4);
    expect((await messagesOf(orderKey)).map(({ type }) => type)).toEqual([
      'envelope.quorum_decided',
      'envelope.partially_signed',
      'envelope.signed',
      'envelope.signatures_changed',
    ]);
    expect((await messagesOf(orderKey)).at(-1)).toMatchObject({
      state: 'signed',
      signatures: expect.arrayContaining(
        ['ana', 'bruno', 'carla'].map((name) => expect.objectContaining({ document: cpf(name) })),
      ),
    });
    for (const action of ['not-signed', 'remind', 'revalidate'])
      expect(refusal(await post(orderKey, action))).toEqual([409, 'signed']);
  });

  it("an order requires signatures from every party, and still counts against the signer's monthly limit once signed", async () => {
    const guarantors = [{ type: 'company', document: demo('alone').company.cnpj }];
    const { orderKey } = await desk.decide(orderOf('monthly_limit', { amountCents: 100, guarantors }));
    const { body } = await post(orderKey, 'signatures', signedBy(demo('monthly_limit').cpf('diretor')));
    expect(body.signing?.missing.map(({ party }) => party)).toEqual([1]);
    expect((await post(orderKey, 'signatures', signedBy(demo('alone').cpf('dono')))).body.signingState).toBe(
      'signed',
    );
    expect(await charged(orderKey)).toBe(1);
  });

  it('rejects signatures dated in the future or before the order, or for an order without quorum', async () => {
    const { orderKey } = await desk.decide(orderOf('joint'));
    for (const signedAt of ['2020-01-01T00:00:00Z', '2999-01-01T00:00:00Z', 'today'])
      expect(
        (await post(orderKey, 'signatures', { signatures: [{ document: cpf('ana'), signedAt }] })).status,
      ).toBe(422);
    const refused = await desk.decide(orderOf('suspended'));
    expect(refusal(await post(refused.orderKey, 'signatures', signedBy(cpf('ana'))))).toEqual([
      409,
      'no_quorum',
    ]);
  });
});

describe('a signing deadline', () => {
  it('expires an order only if its area sets a signing deadline', async () => {
    const as = await desk.token('CRD02', 'orders:read orders:write');
    const open = await desk.decide(orderOf('alone'));
    const { orderKey, signing, decidedAt } = await desk.decide(
      orderOf('monthly_limit', { areaId: 'CRD02', amountCents: 100 }),
      { as },
    );
    expect(open.signing?.deadline).toBeNull();
    expect(Date.parse(signing?.deadline ?? '') - Date.parse(decidedAt ?? '')).toBe(30 * 86_400_000);
    expect((await notified(desk, orderKey, 'signature_requested', 1))[0]?.mensagem?.texto).toContain(
      'Prazo para assinar',
    );
    const later = { ...desk.parts.orders, clock: () => new Date(Date.now() + 31 * 86_400_000) };
    expect((await Promise.all([expireOverdue(later), expireOverdue(later)])).sort()).toEqual([0, 1]);

    expect(await desk.order(orderKey, { as })).toMatchObject({
      signingState: 'expired',
      signing: { endedAt: signing?.deadline },
    });
    expect(await charged(orderKey)).toBe(0);
    await notified(desk, orderKey, 'order_expired', 1);
    expect((await desk.order(open.orderKey)).signingState).toBe('awaiting_signatures');
    expect(refusal(await withdraw(orderKey, as))).toEqual([409, 'expired']);
    expect((await post(orderKey, 'not-signed', undefined, as)).status).toBe(200);
  });
});

describe('a reminder', () => {
  it('allows reminding the company right after a refusal notice that went only to the bank department (area)', async () => {
    const { orderKey, remindable } = await desk.decide(orderOf('expired_membership'));
    expect(remindable).toBe(true);
    await notified(desk, orderKey, 'order_refused', 1);
    expect((await post(orderKey, 'remind')).status).toBe(200);
    const [notice] = await notified(desk, orderKey, 'quorum_missing', 1);
    expect(notice?.mensagem?.texto).toContain('Marcela Dias: Procuração vencida em 31/12/2022');
    expect(refusal(await post(orderKey, 'remind'))).toEqual([409, 'notified_recently']);
  });

  it('refuses a reminder with a reason if there is nobody to notify', async () => {
    const inReview = await desk.until((await desk.place(orderOf('other_reservation'))).orderKey, isWaiting);
    const forbidden = await desk.decide(orderOf('forbidden'));
    expect([inReview.remindable, forbidden.remindable]).toEqual([false, false]);
    expect(refusal(await post(inReview.orderKey, 'remind'))).toEqual([409, 'not_decided']);
    expect(refusal(await post(forbidden.orderKey, 'remind'))).toEqual([409, 'nobody_to_notify']);
    expect(received(desk, inReview.orderKey)).toEqual([]);
  });
});

describe('revalidate', () => {
  it('revalidating an order keeps the superseded decision in its history, and changes nothing while a partner is down', async () => {
    const before = await desk.decide(orderOf('valid_mandate'));
    const { body: after } = await post(before.orderKey, 'revalidate');
    expect(after.certificate).not.toBe(before.certificate);
    expect(after.signing?.otherDecisions).toMatchObject([
      { superseded: true, certificate: before.certificate },
    ]);
    expect((await messagesOf(before.orderKey)).at(-1)).toMatchObject({
      type: 'envelope.redecided',
      certificate: after.certificate,
    });
    desk.sandbox.faults.add({
      partner: 'powers',
      kind: 'error',
      company: demo('valid_mandate').company.cnpj,
    });
    const failed = await post(before.orderKey, 'revalidate');
    desk.sandbox.faults.remove(undefined);
    expect([failed.status, failed.body.type]).toEqual([503, '/problems/partner-unavailable']);
    expect(await desk.order(before.orderKey)).toMatchObject({
      signingState: 'awaiting_signatures',
      certificate: after.certificate,
    });
  });
});
