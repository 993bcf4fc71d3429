// @module-tag slow
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sandboxCases, undeterminedCases } from '../../sandbox/cases.ts';
import { demoCompanies } from '../../sandbox/demo-companies.ts';
import { type Desk, eventually, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { type Collector, startCollector } from '../../test/services/servers/collector.ts';
import { type ServiceProcess, startService } from '../../test/services/servers/service-process.ts';

// The API and the worker run as separate processes, as in production. The test desk provides the sandbox and
// the database.
let desk: Desk;
let collector: Collector;
let api: ServiceProcess;
let worker: ServiceProcess;
let metrics: string;
const answered: { orderKey: string; requestId: string }[] = [];

const call = async (method: string, path: string, body?: unknown) => {
  const response = await fetch(`${api.line.url}${path}`, {
    method,
    headers: {
      authorization: `Bearer ${await desk.token('CRD01', 'orders:read orders:write')}`,
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
    },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  return { status: response.status, headers: response.headers, text };
};

/** Runs every sandbox scenario: each outcome, each rejection, and partner failures. */
const runEverything = async (): Promise<void> => {
  const faults = desk.sandbox.faults;
  faults.add({ partner: 'powers', kind: 'malformed', times: 1 });
  faults.add({ partner: 'registry', kind: 'html', times: 1 });
  faults.add({ partner: 'people', kind: 'wrong_shape', times: 2 });
  faults.add({ partner: 'notifications', kind: 'error', times: 2 });
  for (const { request } of [...sandboxCases(), ...undeterminedCases()]) {
    const { status, headers, text } = await call('POST', '/v1/orders', request);
    if (status !== 201) continue;
    const { orderKey } = JSON.parse(text) as { orderKey: string };
    answered.push({ orderKey, requestId: headers.get('x-request-id') ?? '' });
  }
  await call('POST', '/v1/orders/simulate', orderOf('joint'));
  await call('GET', `/v1/orders/${answered[0]?.orderKey}`);
  await call('GET', '/v1/orders?areaId=CRD02');
  await eventually('the end of every order that can end', async () => {
    const { rows } = await desk.db.query<{ open: number }>(
      `SELECT count(*)::int AS open FROM envelopes WHERE decidido_em IS NULL AND motivo_espera IS DISTINCT FROM 'needs_review'
         AND poder = 'sign_credit_contract' AND requisitante_id <> ALL ($1)`,
      [undeterminedCases().map(({ request }) => (request['requester'] as { document: string }).document)],
    );
    return rows[0]?.open === 0 ? true : undefined;
  });
};

beforeAll(async () => {
  desk = await openDesk({ worker: false });
  collector = await startCollector();
  const env = {
    LASTRO_HOME: desk.home,
    LASTRO_PORT: '0',
    LASTRO_LOG_LEVEL: 'trace',
    DATABASE_URL: desk.databaseUrl,
    PARTNERS_URL: desk.sandbox.url,
    OIDC_ISSUER: desk.sandbox.issuer,
    OTEL_EXPORTER_OTLP_ENDPOINT: collector.endpoint,
  };
  [api, worker] = await Promise.all([startService('api', env), startService('worker', env)]);
  await runEverything();
  metrics = await (await fetch(`${api.line.url}/metrics`)).text();
  await sleep(200);
  await Promise.all([api.stop(), worker.stop()]);
}, 600_000);
afterAll(async () => {
  await collector.close();
  await desk.close();
});

type Line = Record<string, unknown>;

const jsonLines = (log: readonly string[]): Line[] =>
  log.filter((line) => !line.startsWith('lastro: ')).map((line) => JSON.parse(line) as Line);

describe('the logs', () => {
  it('writes each log line as JSON', () => {
    for (const { log } of [api, worker])
      for (const line of jsonLines(log))
        expect(line).toMatchObject({
          level: expect.stringMatching(/^(trace|debug|info|warn|error|fatal)$/),
          time: expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/),
          service: expect.any(String),
          msg: expect.any(String),
        });
  });

  it("logs each order's key and originating request id in both the API and the worker", () => {
    for (const { orderKey, requestId } of answered) {
      expect(jsonLines(api.log)).toContainEqual(
        expect.objectContaining({ msg: 'request', orderKey, requestId }),
      );
      expect(jsonLines(worker.log)).toContainEqual(expect.objectContaining({ orderKey, requestId }));
    }
  });

  it('logs no CPF, e-mail address or phone number', () => {
    const text = [...api.log, ...worker.log].join('\n');
    expect(text.length).toBeGreaterThan(10_000);
    const people = [...demoCompanies().values()].flatMap((company) => company.people);
    expect(people.length).toBeGreaterThan(50);
    const declared = [
      'debora.azevedo@declarada.example',
      'carlos.pereira@declarada.example',
      '5511990000011',
    ];
    const secrets = [
      ...people.flatMap(({ cpf, email, telefone }) => [cpf, email, telefone, telefone?.replace('+', '')]),
      ...declared,
    ].filter((secret) => typeof secret === 'string');
    expect(secrets.filter((secret) => text.includes(secret))).toEqual([]);
    // Also search for anything shaped like a CPF or an e-mail address, to cover people who are not in the
    // list above.
    expect(text.match(/(?<![\w.-])\d{11}(?![\w.-])/g) ?? []).toEqual([]);
    expect((text.match(/[\w.+-]+@[\w-]+\.\w+/g) ?? []).filter((found) => !found.includes('***'))).toEqual([]);
  });

  it('logs no tokens', () => {
    expect([...api.log, ...worker.log].join('\n')).not.toMatch(/eyJ[\w-]{10,}\.[\w-]+\.[\w-]+/);
  });
});

describe('the traces', () => {
  const named = (pattern: RegExp) => collector.spans.filter(({ name }) => pattern.test(name));

  it('records spans for requests, jobs and partner calls', () => {
    expect(named(/^POST \/v1\/orders$/)[0]).toMatchObject({
      service: 'lastro-api',
      attributes: { 'http.route': '/v1/orders', 'http.request.method': 'POST' },
    });
    expect(named(/^job assembly$/)[0]).toMatchObject({ service: 'lastro-worker' });
    for (const partner of ['parameters', 'domains', 'powers', 'people', 'registry', 'notifications'])
      expect(named(new RegExp(`^partner\\.${partner}\\.`)).length).toBeGreaterThan(0);
  });

  it('nests each partner span under its request or job', () => {
    const ids = new Map(collector.spans.map((span) => [span.spanId, span]));
    const parentOf = (pattern: RegExp) =>
      named(pattern).map(({ parentSpanId }) => ids.get(parentSpanId ?? '')?.name);
    expect(new Set(parentOf(/^partner\.powers\./))).toEqual(
      new Set(['job assembly', 'POST /v1/orders/simulate']),
    );
    expect(parentOf(/^partner\.parameters\./)).toContain('POST /v1/orders');
  });

  it('records no CPF in spans', () => {
    const text = JSON.stringify(collector.spans.map(({ name, attributes }) => [name, attributes]));
    expect(text.match(/(?<!\w)\d{11}(?!\w)/g) ?? []).toEqual([]);
  });
});

describe('the metrics', () => {
  it('exposes request and partner metrics', () => {
    expect(metrics).toMatch(
      /lastro_http_request_duration_seconds_count\{.*route="\/v1\/orders",status="201".*\} \d+/,
    );
    expect(metrics).toMatch(/lastro_partner_\w+\{.*partner="parameters"/);
  });

  it('labels routes by pattern, so that order keys do not create series', () => {
    expect(metrics).toContain('route="/v1/orders/:orderKey"');
    expect(metrics).not.toMatch(/route="[^"]*ord_/);
  });
});
