// @module-tag slow
// @module-tag extended
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { mintToken } from '../../../sandbox/token.ts';
import { archiveDesk } from '../../../test/archive/desk-archive.ts';
import {
  type ChangingDesk,
  openChangingDesk,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { eventually } from '../../../test/services/builders/desk.ts';
import { exportNow } from '../../../test/services/builders/export-now.ts';
import { hasPoppler, pagesOf } from '../../../test/services/builders/presented.ts';
import { register as ordersTable } from '../../insights/cli.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import { parseDashboardFile } from '../../queries/dashboard-file.ts';
import { verifyDocument } from '../../quorum/certificate/verify-order.ts';
import type { ReportView } from '../../reports/view.ts';
import { assemble } from '../assembly/assembly.ts';
import { codeOf } from '../document/confirmation.ts';
import { announceOutdated, expireOverdue } from '../store/deadlines.ts';
import type { OrderSummary } from '../view/summary.ts';
import type { OrderView } from '../view/view.ts';
import { orderStates } from './states.ts';

/** By `contractId`: each order's state, the cause of its ending, and the signers that its customer's report lists. */
const expected = {
  untracked: ['not_tracked', null, ['A', 'B']],
  expired: ['expired', 'deadline', []],
  timedOut: ['timed_out', 'undetermined', []],
  cancelled: ['cancelled', 'cancelada', []],
  review: ['needs_review', null, []],
  partnerDown: ['deciding', null, []],
  refused: ['refused', 'no_grouping', []],
  open: ['awaiting_signatures', null, ['A', 'B']],
  openHalfSigned: ['awaiting_signatures', null, ['A', 'B']],
  signed: ['signed', null, ['A', 'B']],
  givenUp: ['withdrawn', 'requested', []],
  contradicted: ['signed', null, ['A', 'B']],
  held: ['on_hold', null, []],
  quorumLost: ['withdrawn', 'quorum_lost', []],
  heldForReview: ['on_hold', null, []],
  outdated: ['outdated', null, []],
} as const;
type Name = keyof typeof expected;

const [a, b] = [representative('A', 'diretor'), representative('B', 'diretor')];
const doubtful = { ...b, reservations: ['Só com o aval do conselho.'] };

let desk: ChangingDesk;
let orders: OrderView[] = [];

const company = (...people: object[]) => desk.company(people, [{ power: '*', signers: [{ diretor: 2 }] }]);
const hook = (): string => `${desk.sandbox.url}/sandbox/webhooks/mirror`;
const nextMonth = (): Date => new Date(Date.now() + 30 * 86_400_000);

const place = async (contractId: Name, { cnpj }: { cnpj: string }): Promise<OrderView> => {
  const order = await desk.orderFor(cnpj, { contractId, callbackUrl: hook() });
  orders.push(order);
  return order;
};

const attempt = ({ orderKey }: OrderView, deps: object): Promise<void> =>
  assemble({ ...desk.deps, ...deps }, { orderKey, requestId: 'req', attempt: 9 }, new AbortController());

const placeUndecided = async (): Promise<void> => {
  const unclear = await company(a, doubtful);
  await attempt(await place('timedOut', unclear), { clock: nextMonth });
  await desk.post(await place('cancelled', unclear), 'cancel');
  await place('review', unclear);

  const { partners, jobs } = desk.deps;
  const powers: typeof partners.powers = async (...given) => {
    const result = await partners.powers(...given);
    return { ...result, value: { ...result.value, rules: [], unavailable: ['rules'] } };
  };
  // Without its retry, the order keeps waiting for the partner.
  const enqueue: typeof jobs.enqueue = async (tx, queue, ...rest) =>
    queue.name === 'assembly' ? undefined : jobs.enqueue(tx, queue, ...rest);
  await attempt(await place('partnerDown', unclear), {
    partners: { ...partners, powers },
    jobs: { enqueue },
  });
};

const placeAndChange = async (): Promise<void> => {
  const corrected = await company(a, b);
  await desk.sign(await place('contradicted', corrected), 'AB');
  await place('held', corrected);
  const lost = await place('quorumLost', corrected);
  await desk.store({ ...corrected, people: [a, { ...b, until: '2020-01-01' }] });
  await desk.post(lost, 'revalidate');

  const restricted = await company(a, b);
  await place('heldForReview', restricted);
  await desk.store({ ...restricted, people: [a, doubtful] });

  // Move the end of a term into the past, because the view uses the database's clock.
  const { orderKey } = await place('outdated', await company(a, { ...b, until: '2098-12-31' }));
  await desk.db.query(
    `WITH p AS (UPDATE partes SET saida = replace(saida, '2099-01-01', '2021-01-01') WHERE envelope_id = $1)
     UPDATE envelopes SET vence_em = vence_em - interval '78 years' WHERE envelope_id = $1`,
    [orderKey],
  );
  await announceOutdated(desk.deps);
};

beforeAll(async () => {
  desk = await openChangingDesk({ WEBHOOK_ALLOW_PRIVATE: 'true', WEBHOOK_SECRET: `whsec_${'a'.repeat(44)}` });
  const area = { id: 'JUR01', name: 'Jurídico', notify: false };
  await desk.apply({ areas: [{ ...area, tracksSignatures: false }] });
  await place('untracked', await company(a, b));
  await desk.apply({ areas: [{ ...area, signingDeadlineDays: 5 }] });

  const sound = await company(a, b);
  await place('expired', sound);
  await expireOverdue({ ...desk.deps, clock: nextMonth });
  await placeUndecided();
  await place('refused', await company(a));
  await place('open', sound);
  await desk.sign(await place('openHalfSigned', sound), 'A');
  await desk.sign(await place('signed', sound), 'AB');
  await desk.post(await place('givenUp', sound), 'withdraw', { reason: 'O cliente desistiu.' });
  await placeAndChange();

  orders = await Promise.all(orders.map(desk.read));
}, 120_000);
afterAll(() => desk.close());

const named = (name: Name): OrderView => orders.find(({ contractId }) => contractId === name) as OrderView;
const expectedOf = ({ contractId }: OrderView) => expected[contractId as Name];
const namesOf = (found: readonly OrderSummary[]) => found.map(({ contractId }) => contractId);

const get = async <Body>(path: string, scope?: string): Promise<Body> =>
  (await desk.call<Body>('GET', path, { as: await desk.own(scope) })).body;

const list = async (query: string): Promise<OrderSummary[]> =>
  (await get<{ items: OrderSummary[] }>(`/v1/orders?${query}`)).items.toReversed();

const report = async (as: string, request: object): Promise<Buffer> => {
  const { body } = await desk.call<ReportView>('POST', '/v1/reports?wait=10', {
    as,
    body: { format: 'ndjson', purpose: 'Conferência', ...request },
  });
  const { headers } = await desk.call('GET', body.links.download ?? '', { as });
  return Buffer.from(await (await fetch(new URL(headers.get('location') ?? '', desk.url))).arrayBuffer());
};

it('the API shows every state, and only orders that await signatures may be signed', () => {
  expect(orders.map(({ state }) => state)).toEqual(Object.values(expected).map(([state]) => state));
  expect(new Set(orders.map(({ state }) => state))).toEqual(new Set(orderStates));
  expect(namesOf(orders.filter(({ presentation }) => presentation.signable))).toEqual([
    'open',
    'openHalfSigned',
  ]);
  expect([named('held').verdict, named('quorumLost').verdict]).toEqual(['no_quorum', 'quorum']);
});

it('a list shows the same values as each order', async () => {
  expect(orders).toMatchObject(await list(''));
});

it.each([
  'state',
  'status',
  'signingState',
  'verdict',
  'failureReason',
  'hold',
  'contradicted',
  'contractId',
] as const)('the filter %s finds exactly the orders that show its value', async (field) => {
  for (const [value, showing] of Map.groupBy(orders, (order) => order[field]))
    if (value !== null) expect(namesOf(await list(`${field}=${value}`))).toEqual(namesOf(showing));
});

it('updatedSince finds orders that changed after they were placed', async () => {
  const since = new Date(Date.parse(named('quorumLost').decidedAt ?? '') + 1).toISOString();

  // The first two ended by next month's clock.
  expect(namesOf(await list(`updatedSince=${since}`))).toEqual([
    'expired',
    'timedOut',
    'contradicted',
    'held',
    'quorumLost',
    'heldForReview',
    'outdated',
  ]);
});

it("a company's page shows the state of its orders", async () => {
  for (const [cnpj, own] of Map.groupBy(orders, ({ requester }) => requester.document)) {
    const page = await get<{ orders: object[] }>(
      `/v1/mandates/companies/${cnpj}`,
      'mandates:read orders:read',
    );
    expect(page.orders.toReversed()).toMatchObject(
      own.map(({ state, verdict }) => ({ state, ...(verdict?.endsWith('quorum') && { outcome: verdict }) })),
    );
  }
});

it("a customer's report shows each state, contradiction and cause, and no signer of an order on hold", async () => {
  const scope = 'reports:read reports:write';
  const { token } = await mintToken({ issuer: desk.sandbox.issuer, client: a.cpf, scope });
  const request = { kind: 'client-orders', parameters: { clientId: a.cpf } };

  const lines = (await report(token, request)).toString().trim().split('\n');
  expect(lines.map((line) => JSON.parse(line))).toMatchObject(
    orders.map((order) => ({
      estado: order.state,
      contradita_em: order.contradicted ? expect.any(String) : null,
      causa_encerramento: expectedOf(order)[1],
      signatarios: expectedOf(order)[2],
    })),
  );

  if (!hasPoppler) return;
  const text = pagesOf(await report(token, { ...request, format: 'pdf' })).join();
  expect(text.match(/Suspensa|divergência|vencida/g)).toEqual([
    // The totals by status.
    'Suspensa',
    'divergência',
    'vencida',
    // The rows.
    'divergência',
    'Suspensa',
    'Suspensa',
    'vencida',
  ]);
});

it('a receiver that sees only webhooks ends with the same states', async () => {
  expect(await announceOutdated(desk.deps)).toBe(0);
  const { rowCount } = await desk.db.query("SELECT FROM mensagens WHERE tipo LIKE 'envelope.%'");
  const messages = await eventually('every webhook', async () => {
    const calls = (await (await fetch(hook(), { headers: desk.sandbox.headers })).json()) as {
      body: string;
    }[];
    return calls.length === rowCount ? calls.map(({ body }) => JSON.parse(body)) : undefined;
  });
  const last = Object.fromEntries(messages.map((message) => [message.contractId, message]));

  expect(last).toMatchObject(
    Object.fromEntries(orders.map(({ contractId, state, updatedAt }) => [contractId, { state, updatedAt }])),
  );
  expect(last).toMatchObject({
    review: { type: 'envelope.needs_review' },
    openHalfSigned: {
      type: 'envelope.partially_signed',
      signatures: [{ document: a.cpf }],
      missing: [{ party: 0, anyOf: [[desk.deps.idOf(b.cpf)]] }],
    },
    outdated: { type: 'envelope.outdated', outdatedAt: '2021-01-01T03:00:00.000Z' },
  });
  expect(messages).toEqual(
    expect.arrayContaining((await get<{ messages: object[] }>('/v1/messages')).messages),
  );
});

it('the lake and the dashboard show the same states, and follow a later hold', async () => {
  const onHold = async (): Promise<number> => {
    await exportNow(desk);
    return (await get<{ total: { onHold: number } }>('/v1/insights/orders')).total.onHold;
  };
  expect(await onHold()).toBe(2);

  const sql =
    'SELECT estado, contradita_em IS NOT NULL, causa_encerramento FROM gold.envelopes ORDER BY envelope_id';
  const { body } = await desk.call('POST', '/v1/sql', { as: await desk.own('lake:read'), body: { sql } });
  expect(body).toMatchObject({
    rows: orders.map((order) => [order.state, order.contradicted, expectedOf(order)[1]]),
  });

  await desk.store({ cnpj: named('open').requester.document, name: 'Empresa', active: false });
  expect(await onHold()).toBe(4);
});

const reportRows = async (kind: string, from: string): Promise<object[]> => {
  const as = await desk.own('reports:read reports:write');
  const lines = (await report(as, { kind, parameters: { areaId: 'JUR01' }, from }))
    .toString()
    .split('\n')
    .filter(Boolean);
  return lines.map((line) => ({ ...JSON.parse(line), arquivado_em: undefined }));
};

/** Everything that readers get of the orders, without the time of archiving. A new `from` makes new reports. */
const readEverything = async (from: string) => {
  const shown = await Promise.all(orders.map(desk.read));
  const certified = shown.flatMap(({ orderKey, certificate, signing }) =>
    [certificate, ...(signing?.otherDecisions.map((other) => other.certificate) ?? [])].flatMap((one) =>
      one ? `/v1/orders/${orderKey}/verification/${codeOf(one)}` : [],
    ),
  );

  const documents = [];
  for (const { orderKey } of shown.filter(({ certificate }) => certificate)) {
    const headers = { authorization: `Bearer ${await desk.own()}` };
    const response = await fetch(`${desk.url}/v1/orders/${orderKey}/document`, { headers });
    const verified = await verifyDocument(
      publicJwks(desk.parts.keys),
      Buffer.from(await response.arrayBuffer()),
    );
    documents.push({
      ...verified,
      document: 'document' in verified && { ...verified.document, issuedAt: null },
    });
  }

  const reports: Record<string, object[]> = {};
  for (const kind of [
    'area-orders',
    'order-rules',
    'order-metadata',
    'order-notifications',
    'orders-overview',
  ])
    reports[kind] = await reportRows(kind, from);

  return {
    orders: [...shown, ...(await list(''))].map((order) => ({ ...order, archivedAt: null })),
    checks: await Promise.all(
      certified.map(async (path) => ({
        ...(await desk.call<{ keyId?: string }>('GET', path, { as: null })).body,
        requestId: null,
      })),
    ),
    documents,
    reports,
  };
};

it('archiving changes no order, list, document, public check or report row, and reading brings no order back', async () => {
  await desk.settle();
  await desk.db.query(
    `INSERT INTO notificacoes (envelope_id, destinatario, modelo, notificacao_id, enviada_em)
     SELECT DISTINCT envelope_id, pessoa_id, 'signature_requested', envelope_id || pessoa_id, now() FROM participantes WHERE signatario`,
  );
  const before = await readEverything('2020-01-01T00:00:00Z');

  await archiveDesk(desk);
  const after = await readEverything('2020-01-02T00:00:00Z');

  expect(after).toEqual(before);
  expect(before.reports['area-orders']).toHaveLength(orders.length);
  expect(JSON.stringify(before.reports['order-rules'])).toContain('diretor');
  expect(before.reports['order-notifications']).not.toEqual([]);
  // An order that ran out of time has a certificate, but no decision to confirm.
  expect(after.checks.filter(({ keyId }) => !keyId)).toHaveLength(1);
  expect(new Set(after.documents.map(({ status }) => status))).toEqual(new Set(['verified']));
  // Only the orders that wait for a partner or a reviewer stay whole.
  const whole = (await list('')).filter(({ archivedAt }) => archivedAt === null);
  expect(namesOf(whole)).toEqual(['review', 'partnerDown', 'heldForReview']);
}, 180_000);

it('gold.ordens has the rows of the list and the counts of the figures, also if it is opened after archiving', async () => {
  const command = (verb: string) =>
    runCommand(ordersTable, ['orders-table', verb], { pool: desk.db, env: { LASTRO_HOME: desk.home } });
  const query = async (body: object, as?: string) =>
    (
      await desk.call<{ rows: unknown[][] }>('POST', '/v1/sql', {
        as: as ?? (await desk.own('lake:read')),
        body,
      })
    ).body;
  const expectList = async (from: string): Promise<void> => {
    await desk.settle();
    await exportNow(desk);
    const { rows } = await query({
      sql: `SELECT {ordem_id: ordem_id, empresa: empresa, contrato_id: contrato_id, ato: ato, situacao: situacao,
          valor_centavos: (valor * 100)::BIGINT, assinaturas: assinaturas, motivo: motivo,
          dia_assinatura: strftime(dia_assinatura, '%d/%m/%Y')} FROM gold.ordens WHERE situacao <> 'Excluída'`,
    });
    const listed = await reportRows('orders-overview', from);
    expect(listed).toHaveLength(rows.length);
    expect(listed).toEqual(expect.arrayContaining(rows.map(([row]) => expect.objectContaining(row))));
  };

  await command('remove');
  await archiveDesk(desk);
  await exportNow(desk);
  await desk.db.query('DELETE FROM envelopes WHERE envelope_id = $1', [named('review').orderKey]);
  const fresh = await desk.orderFor((await company(a, b)).cnpj, { amountCents: 1_234_567 });
  await exportNow(desk);
  expect(await query({ sql: 'FROM gold.ordens' })).toMatchObject({ status: 422 });

  await command('open');
  await expectList('2020-01-03T00:00:00Z');
  await desk.sign(fresh, 'A');
  await expectList('2020-01-04T00:00:00Z');

  const { queries } = parseDashboardFile(await readFile('examples/dashboards/ordens.yaml', 'utf8'));
  const panels = [];
  for (const { sql, parameters, timeZone } of queries)
    panels.push(await query({ sql, parameters, timeZone }));
  const { total } = await get<{ total: Record<string, number> }>('/v1/insights/orders');
  expect(panels).toMatchObject(queries.map(() => ({ notices: [] })));
  expect(panels[0]?.rows).toEqual([[total.orders, total.quorum, total.noQuorum, 2]]);

  expect((await query({ sql: 'SELECT max(falta_assinar) FROM gold.ordens' })).rows).toEqual([[null]]);
  expect((await query({ sql: 'FROM gold.ordens' }, await desk.token('CRD02', 'lake:read'))).rows).toEqual([]);
}, 180_000);
