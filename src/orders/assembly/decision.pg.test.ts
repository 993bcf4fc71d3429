import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Desk } from '../../../test/services/builders/desk.ts';
import { demo, eventually, isDecided, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { verifyCertificate } from '../../quorum/quorum.ts';
import { assemblyQueue } from '../queues.ts';
import type { OrderView } from '../view/view.ts';

let desk: Desk;

beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

const inputsOf = async ({ orderKey }: OrderView): Promise<QuorumInput[]> => {
  const { rows } = await desk.db.query<{ entrada: string }>(
    'SELECT entrada FROM partes WHERE envelope_id = $1 ORDER BY parte',
    [orderKey],
  );
  return rows.map(({ entrada }) => JSON.parse(entrada) as QuorumInput);
};

describe('the people of an order', () => {
  it('lists a person blocked by a restriction on their powers (reservation) as a representative, but not as enabled', async () => {
    const order = await desk.decide(orderOf('some_reserved'));
    const { cpf } = demo('some_reserved');
    const people = new Map(order.parties[0]?.people.map((person) => [person.document, person]));
    expect(people.get(cpf('livre'))).toMatchObject({ status: 'eligible', reserved: false, enabled: true });
    expect(people.get(cpf('limitada'))).toMatchObject({
      status: 'blocked',
      reasons: [{ code: 'value_limit', reservation: 0 }],
      reserved: true,
      enabled: false,
    });
    expect(people.get(cpf('suspenso'))).toMatchObject({ status: 'blocked', reserved: true, enabled: false });

    const { rows } = await desk.db.query(
      'SELECT documento, reservado, habilitado FROM participantes WHERE envelope_id = $1 ORDER BY documento',
      [order.orderKey],
    );
    expect(rows).toEqual([
      { documento: cpf('livre'), reservado: false, habilitado: true },
      { documento: cpf('limitada'), reservado: true, habilitado: false },
      { documento: cpf('suspenso'), reservado: true, habilitado: false },
    ]);
  });

  it("shows a representative without access to the company's account as unable to sign, but not as blocked by a restriction on their powers", async () => {
    const order = await desk.decide(orderOf('majority'));
    const readOnly = order.parties[0]?.people.find(
      ({ document }) => document === demo('majority').cpf('cinco'),
    );
    expect(readOnly).toMatchObject({
      reasons: [{ code: 'no_account_access' }],
      reserved: false,
      enabled: false,
    });
  });

  it('passes every representative to the quorum engine, because majority rules count all registered members', async () => {
    const order = await desk.decide(orderOf('majority'));
    const [input] = await inputsOf(order);
    expect(input?.people).toHaveLength(5);
    expect(input?.people.filter(({ reservations }) => reservations?.length)).toHaveLength(1);
    expect(
      input?.people.map(({ operator }) => operator?.accountAccess).filter((access) => !access),
    ).toHaveLength(1);
    expect(input?.groups[0]?.members).toHaveLength(5);
  });

  it('identifies people to the engine by stable opaque ids, never by CPF or CNPJ', async () => {
    const [one, other] = [await desk.decide(orderOf('alone')), await desk.decide(orderOf('alone'))];
    expect(one.parties[0]?.people[0]?.id).toBe(other.parties[0]?.people[0]?.id);
    expect(one.parties[0]?.people[0]?.id).toMatch(/^pes_[0-9a-f]{20}$/);
    const texts = JSON.stringify(await inputsOf(one)) + JSON.stringify(one.parties[0]?.decision);
    expect(texts).not.toContain(demo('alone').cpf('dono'));
    expect(texts).not.toContain(demo('alone').company.cnpj);
  });

  it("returns each person's name and masked contact details", async () => {
    const order = await desk.decide(orderOf('alone'));
    expect(order.parties[0]?.people[0]).toMatchObject({
      name: 'Otávio Lacerda',
      email: expect.stringMatching(/^o\*\*\*@alone\.example$/),
      phone: expect.stringMatching(/^\*\*\*\d{4}$/),
    });
  });
});

describe('the parties of an order', () => {
  it('decides each party separately, and requires a quorum for all of them', async () => {
    const company = (key: string) => ({ type: 'company', document: demo(key).company.cnpj });
    const order = await desk.decide(
      orderOf('joint', { guarantors: [company('alone'), company('second_group_empty')] }),
    );
    expect(order).toMatchObject({ status: 'failed', verdict: 'no_quorum', failureReason: 'no_grouping' });
    expect(order.parties.map(({ role, verdict, failureReason }) => [role, verdict, failureReason])).toEqual([
      ['requester', 'quorum', null],
      ['guarantor', 'quorum', null],
      ['guarantor', 'no_quorum', 'no_grouping'],
    ]);
    expect(order.certificate).toBe(order.parties[2]?.certificate);
  });

  it('explains a decision in Portuguese, or in English if Accept-Language prefers it', async () => {
    const { orderKey } = await desk.decide(orderOf('alone'));
    const explained = async (language: string): Promise<string | undefined> => {
      const { body } = await desk.call('GET', `/v1/orders/${orderKey}`, {
        headers: { 'accept-language': language },
      });
      return body.parties[0]?.explanation;
    };
    const portuguese = await explained('pt-BR');
    const english = await explained('en');
    expect(english).not.toBe(portuguese);
    expect(portuguese).toContain('Otávio Lacerda');
    expect(await explained('fr, en-GB;q=0.8, pt;q=0.5')).toBe(english);
    expect(await explained('en;q=0.4, pt-BR;q=0.9')).toBe(portuguese);
    expect(await explained('pt ; q=0.1, en-US ; q=0.2')).toBe(english);
    expect(await explained(`en${' '.repeat(12_000)}x`)).toBe(portuguese);
    expect(await explained('*')).toBe(portuguese);
    expect(await explained(';;q=,')).toBe(portuguese);
  });
});

describe('the evidence', () => {
  it('stores each partner response as received, and lists its hash in the certificate', async () => {
    const order = await desk.decide(orderOf('joint', { guarantors: [orderOf('alone').requester] }));
    const { rows } = await desk.db.query<{ parceiro: string; corpo: string; hash_sha256: string }>(
      'SELECT parceiro, corpo, hash_sha256 FROM evidencias WHERE envelope_id = $1',
      [order.orderKey],
    );
    expect(rows.map(({ parceiro }) => parceiro).sort()).toEqual([
      'people',
      'powers',
      'powers',
      'registry',
      'registry',
    ]);
    for (const { corpo, hash_sha256 } of rows)
      expect(createHash('sha256').update(corpo).digest('hex')).toBe(hash_sha256);

    const verified = await verifyCertificate(
      { jwks: publicJwks(desk.parts.keys) },
      order.certificate ?? 'no certificate',
    );
    const named = verified.valid ? verified.certificate.evidence.map(({ hash }) => hash) : [];
    for (const { hash_sha256 } of rows) expect(named).toContain(`sha256:${hash_sha256}`);
  });

  it("stores the powers partner's response, including restrictions on representatives, in the partner's own format", async () => {
    const order = await desk.decide(orderOf('suspended'));
    const { rows } = await desk.db.query<{ corpo: string }>(
      `SELECT corpo FROM evidencias WHERE envelope_id = $1 AND parceiro = 'powers'`,
      [order.orderKey],
    );
    expect(JSON.parse(rows[0]?.corpo ?? 'null')).toMatchObject({
      cnpj: demo('suspended').company.cnpj,
      representantes: [{ ressalvas: [{ tipo: 'suspensao' }] }],
    });
  });
});

describe('the certificates', () => {
  it('issues certificates that verify with the published keys, state the verdict and contain no CPF or CNPJ', async () => {
    const order = await desk.decide(orderOf('joint', { guarantors: [orderOf('half').requester] }));
    const { body: jwks } = await desk.call<Parameters<typeof verifyCertificate>[0]['jwks']>(
      'GET',
      '/.well-known/jwks.json',
      { as: null },
    );
    for (const [index, party] of order.parties.entries()) {
      const verified = await verifyCertificate({ jwks }, party.certificate ?? 'no certificate');
      expect(verified).toMatchObject({
        valid: true,
        certificate: {
          orderKey: order.orderKey,
          party: ['requester', 'guarantor-1'][index],
          output: { verdict: party.verdict },
        },
      });
      const payload = Buffer.from(party.certificate?.split('.')[1] ?? '', 'base64url').toString();
      for (const { document } of [...party.people, ...order.parties]) expect(payload).not.toContain(document);
    }
  });
});

describe('the timeline', () => {
  it("an order's timeline records its creation and its decision, each with its time and author", async () => {
    const order = await desk.decide(orderOf('no_operators'));
    expect(order.timeline).toEqual([
      { type: 'order_created', at: order.createdAt, by: 'area-CRD01', name: null, detail: {} },
      {
        type: 'decided',
        at: order.decidedAt,
        by: 'lastro',
        name: null,
        detail: { verdict: 'no_quorum', failureReason: 'no_channel_access' },
      },
    ]);
  });
});

describe('the result message', () => {
  const messageOf = (orderKey: string) =>
    eventually(`a message of ${orderKey}`, async () => {
      const { body } = await desk.call<{ messages: Record<string, unknown>[] }>(
        'GET',
        '/v1/messages?limit=1000',
      );
      return body.messages.find((message) => message.orderKey === orderKey);
    });

  it("an order's result message includes the verdict, reasons, parties, people and certificate", async () => {
    const order = await desk.decide(orderOf('some_reserved', { contractId: 'CT-1' }));
    const party = order.parties[0];
    expect(await messageOf(order.orderKey)).toEqual({
      type: 'envelope.quorum_decided',
      state: 'awaiting_signatures',
      updatedAt: order.decidedAt,
      power: 'sign_credit_contract',
      platform: 'bankline',
      signatureMethod: 'digital',
      amountCents: order.amountCents,
      signingState: 'awaiting_signatures',
      id: expect.stringMatching(/^msg_[0-9A-Z]{26}$/),
      orderKey: order.orderKey,
      areaId: 'CRD01',
      contractId: 'CT-1',
      metadata: {},
      verdict: 'quorum',
      failureReason: null,
      reasons: party?.decision.reasons,
      parties: [
        {
          role: 'requester',
          type: 'company',
          document: demo('some_reserved').company.cnpj,
          verdict: 'quorum',
          reasons: party?.decision.reasons,
          failureReason: null,
          people: expect.arrayContaining(
            (party?.people ?? []).map(({ id, document, name, reserved, enabled, signer, reasons }) => ({
              id,
              document,
              name,
              reserved,
              enabled,
              signer,
              reasons,
            })),
          ),
          combinations: [[party?.people.find(({ enabled }) => enabled)?.id]],
          combinationsTotal: 1,
        },
      ],
      // With a single party, the order's certificate is that party's certificate.
      certificate: party?.certificate,
      decidedAt: order.decidedAt,
    });
  });

  it("the result message of an order with several parties includes each party's certificate", async () => {
    const guarantor = { type: 'company', document: demo('alone').company.cnpj };
    const order = await desk.decide(orderOf('joint', { guarantors: [guarantor] }));
    const message = (await messageOf(order.orderKey)) as { parties: { certificate: string }[] };
    expect(message.parties.map(({ certificate }) => certificate)).toEqual(
      order.parties.map(({ certificate }) => certificate),
    );
  });

  it('the result message of an order without quorum includes the failure reason', async () => {
    const order = await desk.decide(orderOf('forbidden'));
    expect(await messageOf(order.orderKey)).toMatchObject({
      verdict: 'no_quorum',
      failureReason: 'forbidden',
      reasons: expect.arrayContaining(['forbidden']),
      // The act is forbidden for everyone, so the engine's combinations must not be presented as permitted
      // signers.
      parties: [{ combinations: [], combinationsTotal: 0 }],
    });
  });

  it('writes one message per order even if its job runs several times', async () => {
    const { orderKey } = await desk.place(orderOf('alone'));
    const twins = Array.from({ length: 5 }, () => ({ orderKey, requestId: 'req_twin', attempt: 0 }));
    await transaction(desk.db, async (tx) => {
      for (const twin of twins) await desk.parts.jobs.enqueue(tx, assemblyQueue, twin);
    });
    await desk.until(orderKey, isDecided);
    await eventually('every twin to end', async () => {
      const [assembly] = await desk.parts.jobs.overview();
      return assembly?.active === 0 && assembly.waiting === 0 ? true : undefined;
    });
    const { rows } = await desk.db.query('SELECT mensagem_id FROM mensagens WHERE envelope_id = $1', [
      orderKey,
    ]);
    expect(rows).toHaveLength(1);
    expect((await desk.order(orderKey)).timeline.map(({ type }) => type)).toEqual([
      'order_created',
      'decided',
    ]);
  });
});
