// @module-tag slow
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type Desk, isDecided, isWaiting, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { hasPoppler, pagesOf, pdfOf } from '../../test/services/builders/presented.ts';
import { notified } from '../../test/services/builders/signing.ts';
import { startBankServices } from '../../test/services/servers/bank-services.ts';
import { connectionChecks } from '../entry/doctor/connection-checks.ts';
import { register as registerMandates } from '../mandates/cli.ts';
import { register } from '../partners/cli.ts';
import { parseConfig } from '../platform/config.ts';
import { eraseOrders, ordersOfPerson } from './erasure.ts';
import type { OrderView } from './view/view.ts';

const [ana, bia] = ['90000000094', '90000000175'];
const contact = { document: ana, name: 'Ana', email: 'ana@example.com', phone: null, alive: null };
const alternatives = [{ id: 'one', requires: [{ group: 'A', min: 1 }] }];
const powers = {
  representatives: [{ document: ana }, { document: bia }],
  groups: [{ id: 'A', members: [{ person: ana }, { person: bia }] }],
  rules: [{ id: 'r', version: 1, power: 'sign_credit_contract', coverage: 'complete', alternatives }],
};

let bank: Awaited<ReturnType<typeof startBankServices>>;
let desk: Desk;
let as: string;

beforeAll(async () => {
  bank = await startBankServices(['companies', 'civilRecords']);
  desk = await openDesk({
    env: { ...bank.env, MANDATES_SERVE: 'parameters' },
    resilience: { breakAfter: 1_000 },
  });
  as = await desk.token('*', 'orders:read orders:write');

  const areas = [
    { id: 'CRD01', name: 'Crédito' },
    { id: 'GIRO', name: 'Giro', requiresCivilRecords: false },
    { id: 'ENV01', name: 'Envelopes', tracksSignatures: false },
  ];
  await runCommand(registerMandates, ['mandates', 'apply', '-'], {
    pool: desk.db,
    env: { LASTRO_HOME: desk.home },
    stdin: JSON.stringify({ areas }),
  });
});
beforeEach(() => {
  Object.assign(bank.answers, {
    powers,
    people: [contact, { ...contact, document: bia, name: 'Bia' }],
    registry: [ana, bia].map((document) => ({ document, active: true, accountAccess: true })),
  });
});
afterAll(async () => {
  await desk.close();
  await bank[Symbol.asyncDispose]();
});

const place = async (change: object = {}): Promise<OrderView> => {
  const { orderKey } = await desk.place(orderOf('joint', change), { as });
  return desk.until(orderKey, (order) => isDecided(order) || isWaiting(order), { as });
};

const pdfText = async ({ orderKey }: OrderView): Promise<string> =>
  pagesOf(await pdfOf(desk, orderKey, as)).join(' ');

describe('a response that the contract rejects', () => {
  it('is a failed integration, in the order and the metrics, until it is corrected', async () => {
    bank.answers.powers = { ...powers, representatives: [] };
    const order = await place();

    expect(order.waiting).toMatchObject({ reason: 'waiting_partner', rejectedOperation: 'powers' });
    expect(order.presentation.headline).toBe(
      'A integração falhou na consulta powers, e alguém precisa corrigi-la',
    );
    expect(await desk.parts.metrics.metrics()).toMatch(
      /^lastro_orders_integration_failed\{partner="powers",operation="powers".*\} 1$/m,
    );

    bank.answers.powers = powers;
    expect((await desk.until(order.orderKey, isDecided)).verdict).toBe('quorum');
  });
});

describe('ordinary responses of a powers service', () => {
  const ruleOf = (...requirements: object[][]) => ({
    ...powers.rules[0],
    alternatives: requirements.map((requires, index) => ({ id: `way-${index}`, requires })),
  });
  const omittedNote =
    'Uma regra cita o grupo B, que o sistema de poderes não informou e por isso conta como vazio.';

  it('a group that a rule names and the response omits is empty, and the decision says so', async () => {
    bank.answers.powers = { ...powers, rules: [ruleOf([{ group: 'B', min: 1 }], [{ group: 'A', min: 2 }])] };
    const order = await place();

    expect(order).toMatchObject({ verdict: 'quorum', parties: [{ combinationsTotal: 1 }] });
    expect(order.presentation.details).toContain(omittedNote);
    expect(order.parties[0].input.context.omittedGroups).toEqual(['B']);
  });

  it.each([{ min: 1 }, { min: 'all' }, { min: 'majority' }, { min: 'all', by: 'weight' }])(
    'nobody meets the requirement %j of an omitted group',
    async (requirement) => {
      const both = [
        { group: 'A', min: 1 },
        { group: 'B', ...requirement },
      ];
      bank.answers.powers = { ...powers, rules: [ruleOf(both)] };
      const order = await place();

      expect(order.failureReason).toBe('no_grouping');
      expect(order.presentation.details).toContain(omittedNote);
    },
  );

  it("a sub-delegate has no power if the delegator's group is omitted", async () => {
    const groups = [{ id: 'A', members: [{ person: ana, source: { group: 'B', person: bia } }] }];
    const rules = [ruleOf([{ group: 'A', min: 1 }], [{ group: 'B', min: 1 }])];
    bank.answers.powers = { ...powers, groups, rules };

    const order = await place();
    expect(order.verdict).not.toBe('quorum');
    await desk.call('POST', `/v1/orders/${order.orderKey}/cancel`, { as });
  });

  it('a person who is listed twice is one person, with the reservations of both entries', async () => {
    const suspended = { document: bia, reservations: [{ kind: 'suspended' }] };
    bank.answers.powers = { ...powers, representatives: [...powers.representatives, suspended] };

    expect((await place()).parties[0].people.map(({ signer }) => signer).sort()).toEqual([false, true]);
  });

  it('the error about an unknown value names the allowed ones', async () => {
    bank.answers.powers = { ...powers, unavailable: ['tudo'] };
    const order = await place();

    expect(order.timeline.at(-1).detail.error).toContain('expected one of "groups"|"rules"');
    await desk.call('POST', `/v1/orders/${order.orderKey}/cancel`, { as });
  });
});

describe('an area that invites signers but does not track their signatures', () => {
  const read = async (path: string) => (await desk.call('GET', `/v1/orders/${path}`, { as })).body.items;

  it.each([null, '', 'NAO POSSUI'])(
    'says that a needed signer with the address %j was not reached',
    async (email) => {
      const jointly = [{ id: 'both', requires: [{ group: 'A', min: 2 }] }];
      bank.answers.powers = { ...powers, rules: [{ ...powers.rules[0], alternatives: jointly }] };
      bank.answers.people = [contact, { ...contact, document: bia, name: 'Bia', email }];

      const { orderKey, state } = await place({ areaId: 'ENV01' });
      await notified(desk, orderKey, 'signature_requested', 1);

      expect(state).toBe('not_tracked');
      await expect
        .poll(async () => (await read(`${orderKey}/invitations`)).map(({ status }) => status).sort())
        .toEqual(['no_address', 'sent']);
      expect((await read('unreached'))[0]).toMatchObject({
        orderKey,
        people: [{ name: 'Bia', status: 'no_address' }],
      });

      await desk.db.query(
        `UPDATE envelopes SET decidido_em = now() - interval '8 days' WHERE envelope_id = $1`,
        [orderKey],
      );
      expect(await read('unreached')).toEqual([]);
    },
  );
});

describe("a reservation in the bank's own words", () => {
  const placeReserved = (): Promise<OrderView> => {
    const reservations = [
      { kind: 'suspended', text: 'SIGILO: denúncia de 529.982.247-25' },
      { kind: 'value_limit', maxCents: 1, text: 'SIGILO: alçada' },
      { kind: 'validity', to: '2020-01-01T00:00:00Z', text: 'SIGILO: prazo' },
    ];
    const monthly = {
      kind: 'period_limit',
      period: 'month',
      maxCents: 1,
      usedCents: null,
      text: 'SIGILO: mês',
    };
    bank.answers.powers = {
      ...powers,
      representatives: [{ document: ana }, { document: bia, reservations }],
      groups: [{ id: 'A', members: [{ person: ana }, { person: bia, reservations: [monthly] }] }],
    };
    return place();
  };

  it('blocks the person, and shows its text only beside them', async () => {
    const order = await placeReserved();
    const invitations = await notified(desk, order.orderKey, 'signature_requested', 1);
    const messages = await desk.db.query('SELECT corpo FROM mensagens');

    expect(order.parties[0]?.people.find(({ name }) => name === 'Bia')).toMatchObject({
      enabled: false,
      reservationTexts: [
        'SIGILO: denúncia de 529.982.247-25',
        'SIGILO: alçada',
        'SIGILO: prazo',
        'SIGILO: mês',
      ],
    });
    expect(JSON.stringify([order, invitations, messages.rows]).match(/SIGILO/g)).toHaveLength(4);
  });

  it.skipIf(!hasPoppler)('is not in the PDF', async () => {
    expect(await pdfText(await placeReserved())).toMatch(/^(?!.*SIGILO).*Bia/);
  });

  it('is erased with a person whom only it mentions', async () => {
    await placeReserved();
    await desk.db.query('DELETE FROM evidencias');

    const at = new Date();
    await eraseOrders(desk.db, await ordersOfPerson(desk.db, '52998224725', at), {
      by: 'dpo',
      at,
      reference: '1',
    });

    expect(
      (await desk.db.query('SELECT FROM participantes WHERE reservation_texts IS NOT NULL')).rowCount,
    ).toBe(0);
  });
});

describe('a guarantor without civil data', () => {
  const guarantors = [{ type: 'person', document: ana }];
  const missing = 'prova de vida, data de nascimento, capacidade civil e estado civil de Ana';
  const notChecked = `Dados não conferidos, por dispensa da área: ${missing}.`;

  it('waits for a review that says what is missing', async () => {
    const { state, presentation } = await place({ guarantors });

    expect(state).toBe('needs_review');
    expect(presentation.headline).toContain(`Pendência: o cadastro não informa ${missing}`);
  });

  it('has a quorum in an area that waives it, which says what was not checked', async () => {
    const order = await place({ areaId: 'GIRO', guarantors });

    expect(order.verdict).toBe('quorum');
    expect(order.presentation.details).toContain(notChecked);
  });

  it.skipIf(!hasPoppler)('gets a PDF that says so', async () => {
    expect(await pdfText(await place({ areaId: 'GIRO', guarantors }))).toContain(notChecked);
  });

  it.each([
    ['a reported death', [{ ...contact, alive: false }], { failureReason: 'person_deceased' }],
    ['a reported incapacity', [{ ...contact, capableFrom: null }], { state: 'needs_review' }],
    ['an unknown person', [], { failureReason: 'person_unknown' }],
    ['an outage', 503, { waiting: { reason: 'waiting_partner', partner: 'people' } }],
  ])('gets no waiver for %s', async (_, answer, expected) => {
    bank.answers.people = answer;

    expect(await place({ areaId: 'GIRO', guarantors })).toMatchObject(expected);
  });
});

describe('an operation that a partner lacks', () => {
  it('is never called', async () => {
    await place({ guarantors: [{ type: 'person', document: bia }] });

    expect([...bank.paths].sort()).toEqual(['/people', '/powers', '/registry']);
  });

  it('must be an optional one', async () => {
    await using other = await startBankServices(['registry']);

    expect(() => connectionChecks(parseConfig(other.env))).toThrow(/lacks.*civilRecords/);
  });

  it('is explained by `partner check` and `doctor`, which name the path of a failed probe', async () => {
    await using other = await startBankServices(['civilRecords']);
    const checked = await runCommand(register, ['partner', 'check'], { pool: desk.db, env: other.env });
    const checks = connectionChecks(parseConfig(other.env));

    for (const text of [checked.stderr, (await checks.adapters?.())?.found]) {
      expect(text).toContain('add `lacks: [companies]` to its connection');
      expect(text).not.toContain('civilRecords');
    }
    expect(checked.stdout).toContain('status 400 (GET /powers)');
    expect((await checks['partner powers']?.())?.found).toContain('status 400 (GET /poderes/v1/saude)');
  });
});

it('an invitation that is sent again goes to an address that was corrected a moment ago', async () => {
  const order = await place();
  await notified(desk, order.orderKey, 'signature_requested', 2);
  const person = order.parties[0]?.people.find(({ name }) => name === 'Ana')?.id;
  bank.answers.people = [
    { ...contact, email: 'nova@example.com' },
    { ...contact, document: bia, name: 'Bia' },
  ];

  const { status } = await desk.call('POST', `/v1/orders/${order.orderKey}/invitations`, {
    as,
    body: { person },
  });

  expect(status).toBe(202);
  const sent = await notified(desk, order.orderKey, 'signature_requested', 3);
  expect(sent.at(-1).destinatario.email).toBe('nova@example.com');
});

it('a repeated invitation uses the cached address while the people service is down', async () => {
  const order = await place();
  await notified(desk, order.orderKey, 'signature_requested', 2);
  const person = order.parties[0]?.people.find(({ name }) => name === 'Ana')?.id;
  bank.answers.people = 503;

  const { status } = await desk.call('POST', `/v1/orders/${order.orderKey}/invitations`, {
    as,
    body: { person },
  });

  // That address was invited a moment ago. Without it, the answer is 503.
  expect(status).toBe(409);
});
