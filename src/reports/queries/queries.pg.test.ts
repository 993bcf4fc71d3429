// @module-tag slow
import { readFile } from 'node:fs/promises';
import { Registry } from 'prom-client';
import readWorkbook from 'read-excel-file/node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ErasureDesk, gaspar, openErasureDesk, osvaldo } from '../../../test/erasure/erasure-desk.ts';
import { eventually } from '../../../test/services/builders/desk.ts';
import type { Dashboard, Report, ReportSchedule, SavedQuery } from '../../client/openapi.ts';
import { decideAccess } from '../../lake/policies/data-access.ts';
import { withdrawRight } from '../../platform/http/withdrawals.ts';
import { watchRuns } from '../../platform/jobs/run-metrics.ts';
import { register as dashboardCommand } from '../../queries/cli.ts';
import { submitScheduledReports } from '../schedules.ts';

let desk: ErasureDesk;
/** `owner` and `colleague` share the area CRD01, and only `owner` gets grants. All have only `lake:read`. */
let tokens: Record<'owner' | 'colleague' | 'stranger', string>;

beforeAll(async () => {
  desk = await openErasureDesk();
  tokens = {
    owner: await desk.token('*', 'lake:read'),
    colleague: await desk.token('CRD01', 'lake:read'),
    stranger: await desk.token('CRD02', 'lake:read'),
  };
  const rows = `cpf,uf,valor,em\n${gaspar},SP,1250.50,2026-03-01T01:30:00Z\n${osvaldo},=RJ,-3.25,2026-03-02T12:00:00Z\n`;
  await desk.loadCsv(
    'loja.pagamentos',
    rows,
    '--readers',
    'lake',
    '--type',
    'cpf=string',
    '--personal',
    'cpf:masked:delete',
  );
  await desk.loadCsv('loja.metas', 'uf,meta\nSP,10\n', '--readers', 'lake');
});
afterAll(() => desk.close());

const purpose = 'Fechamento do mês';
const payments = {
  name: 'Pagamentos de março',
  sql: 'SELECT cpf, uf, valor, em::date AS dia FROM loja.pagamentos WHERE valor >= $minimo ORDER BY valor DESC',
  parameters: [{ name: 'minimo', type: 'decimal', value: '-100' }],
  sharedWith: 'CRD01',
};

const save = async (query: object, as = tokens.owner): Promise<string> =>
  (await desk.call<SavedQuery>('POST', '/v1/queries', { as, body: query })).body.id;

const finished = (as: string, reportId: string): Promise<Report> =>
  eventually('the report to finish', async () => {
    const { body } = await desk.call<Report>('GET', `/v1/reports/${reportId}`, { as });
    return body.finishedAt === null ? undefined : body;
  });

const post = (as: string, query: object, more: object = {}) =>
  desk.call<Report>('POST', '/v1/reports', {
    as,
    body: { kind: 'query', query, format: 'csv', purpose, ...more },
  });

const produce = async (as: string, query: object, more: object = {}): Promise<Report> => {
  const placed = await post(as, query, more);
  expect(placed.status, placed.text).toBe(202);
  return finished(as, placed.body.reportId);
};

const downloadStatus = async (as: string, { reportId }: Report): Promise<number> =>
  (await desk.call('GET', `/v1/reports/${reportId}/download`, { as })).status;

const fileOf = async (as: string, { reportId, failure }: Report): Promise<Buffer> => {
  expect(failure).toBeNull();
  const { headers } = await desk.call('GET', `/v1/reports/${reportId}/download`, { as });
  return Buffer.from(await (await fetch(new URL(headers.get('location') ?? '', desk.url))).arrayBuffer());
};

/** Grants `owner` the payments' personal columns, and returns a function that ends the grant. */
const grant = async (): Promise<() => Promise<unknown>> => {
  const until = new Date(Date.now() + 3_600_000);
  const body = { table: 'loja.pagamentos', purpose: 'fraude', reason: 'Caso 4711', until };
  const { id } = (await desk.call<{ id: string }>('POST', '/v1/data-access', { as: tokens.owner, body }))
    .body;
  const principal = {
    clientId: 'portal',
    subject: 'renata',
    kind: 'person',
    scopes: new Set(['admin']),
    areas: new Set(['*']),
    clients: new Set<string>(),
  } as const;
  const decide = (decision: 'grant' | 'end') =>
    decideAccess(desk.parts, { principal, requestId: 'req' }, id, decision);

  await decide('grant');
  return () => decide('end');
};

describe("a query's report", () => {
  it('has the whole result in São Paulo days, masked, for Excel or for programs', async () => {
    const queryId = await save(payments);
    const forExcel = await produce(tokens.colleague, { queryId }, { options: { separator: ';' } });
    const asJson = await produce(tokens.colleague, { queryId, values: { minimo: '0' } }, { format: 'json' });

    expect(forExcel).toMatchObject({
      rows: 2,
      unmasked: false,
      fileName: expect.stringMatching(/^pagamentos-de-marco-/),
    });
    expect(String(await fileOf(tokens.colleague, forExcel))).toBe(
      "cpf;uf;valor;dia\r\n***.004.555-**;SP;1250,50;28/02/2026\r\n***.005.666-**;'=RJ;-3,25;02/03/2026\r\n",
    );
    expect(JSON.parse(String(await fileOf(tokens.colleague, asJson)))).toEqual([
      { cpf: '***.004.555-**', uf: 'SP', valor: 1250.5, dia: '2026-02-28' },
    ]);
  });

  it('has the notice of a compared mask in its status, and not in its file', async () => {
    const report = await produce(tokens.colleague, {
      sql: "SELECT count(*) AS n FROM loja.pagamentos WHERE cpf <> ''",
    });

    expect(report.notices).toMatchObject([{ column: 'cpf', pseudonym: 'cpf_pseudonimo' }]);
    expect(String(await fileOf(tokens.colleague, report))).toBe('n\r\n2\r\n');
  });

  it('ends a workbook of several sheets with the notices', async () => {
    const sql =
      "SELECT count(*) AS n FROM loja.pagamentos WHERE cpf <> '' AND valor BETWEEN $minimo AND 5.000";
    const report = await produce(
      tokens.colleague,
      { sql, parameters: payments.parameters },
      { format: 'xlsx' },
    );
    const last = (await readWorkbook(await fileOf(tokens.colleague, report))).at(-1);

    expect(report).toMatchObject({ rows: 1, notices: [{ code: 'masked_column' }, { literal: '5.000' }] });
    expect(last?.sheet).toBe('3. Avisos');
    expect(last?.data.join()).toMatch(/máscara de cpf.*5\.000 foi lido como 5,/);
  });

  it("never gives the author's default CPF to another reader, and a dashboard's file keeps the chart", async () => {
    const values = [gaspar, 'de 012.345.678-90', '1234567890', '11222333000181', '10000000000'];
    const parameters = values.map((value, at) => ({ name: `p${at}`, type: 'text', value }));
    const chart = { axis: 'a', type: 'bars', units: { total: 'reais' } };
    const queryId = await save({ name: 'Cliente', sql: 'SELECT $p0 AS a', parameters, chart });
    const body = { name: 'Cliente', sharedWith: 'CRD01', panels: [{ query: queryId, show: 'table' }] };
    const { id } = (await desk.call<Dashboard>('POST', '/v1/dashboards', { as: tokens.owner, body })).body;
    const open = (as: string, path: string) => desk.call<SavedQuery>('GET', `/v1/${path}`, { as });

    const shared = await open(tokens.colleague, `queries/${queryId}`);
    expect(shared.body.parameters.map(({ value }) => value)).toEqual([null, null, null, ...values.slice(3)]);
    for (const path of [`dashboards/${id}`, `dashboards/${id}/file`]) {
      expect((await open(tokens.owner, path)).text).toContain(gaspar);
      expect((await open(tokens.colleague, path)).text).not.toContain(gaspar);
    }
    expect(JSON.stringify(await produce(tokens.colleague, { queryId }))).not.toContain(gaspar);
    expect((await open(tokens.colleague, `dashboards/${id}/file`)).text).toMatch(/type: bars.*total: reais/s);
    await desk.call('DELETE', `/v1/dashboards/${id}`, { as: tokens.owner });
    await desk.call('DELETE', `/v1/queries/${queryId}`, { as: tokens.owner });
  });

  it("shares an amount that has a CPF's check digits, and names the defaults that stay hidden", async () => {
    const parameters = [
      { name: 'minimo', type: 'integer', value: '480000000' },
      { name: 'cliente', type: 'integer', value: gaspar },
      { name: 'contrato', type: 'text', value: '12345678909' },
      { name: 'busca', type: 'text', value: '12.345.678-90' },
    ];
    const sql = 'SELECT $minimo AS minimo, $cliente AS cliente';
    const queryId = await save({ name: 'Grandes', sql, parameters, sharedWith: 'CRD01' });

    const report = await produce(tokens.colleague, { queryId, values: { contrato: '1' } });

    expect(String(await fileOf(tokens.colleague, report))).toMatch(/^480000000,\r?$/m);
    expect(report.notices).toMatchObject([
      { code: 'hidden_default', parameter: 'cliente' },
      { code: 'hidden_default', parameter: 'busca' },
    ]);
    await desk.call('DELETE', `/v1/queries/${queryId}`, { as: tokens.owner });
  });

  it("keeps the order of 300,000 rows, and shows instants in the query's zone", async () => {
    const sql = "SELECT i, TIMESTAMPTZ '2026-03-01 01:30:00Z' AS em FROM range($n) t(i) ORDER BY i DESC";
    const query = { sql, parameters: [{ name: 'n', type: 'integer', value: '300000' }], timeZone: 'UTC' };
    const report = await produce(tokens.colleague, query, { options: { separator: ';' } });
    const [head, ...lines] = String(await fileOf(tokens.colleague, report))
      .trimEnd()
      .split('\r\n');

    expect([head, lines.length]).toEqual(['i;em (UTC)', 300_000]);
    expect(lines.every((line, at) => line === `${299_999 - at};01/03/2026 01:30:00`)).toBe(true);
  });

  it('is unmasked only by a lake grant, and is not released once the grant has ended', async () => {
    const query = { sql: 'SELECT cpf FROM loja.pagamentos' };
    const supervisor = await desk.token('CRD01', 'lake:read reports:read reports:write reports:unmasked');
    expect((await post(supervisor, query, { unmasked: true })).status).toBe(422);

    const masked = await produce(tokens.owner, query);
    const end = await grant();
    const clear = await produce(tokens.owner, query);
    expect(clear.unmasked).toBe(true);
    expect(String(await fileOf(tokens.owner, clear))).toContain(gaspar);

    await end();
    expect([await downloadStatus(tokens.owner, clear), await downloadStatus(tokens.owner, masked)]).toEqual([
      403, 303,
    ]);
    const audited = await desk.db.query(
      `SELECT FROM trilha_auditoria t WHERE t::text LIKE '%lake.read_personal%' || $1 || '%'`,
      [clear.reportId],
    );
    expect(audited.rowCount).toBe(1);
  });

  it('is not released once its table is closed to the requester', async () => {
    await desk.loadCsv('loja.aberta', 'n\n1\n', '--readers', 'lake');
    const report = await produce(tokens.colleague, { sql: 'FROM loja.aberta' });
    await desk.loadCsv('loja.aberta', 'n\n1\n', '--readers', 'admin');

    expect(await downloadStatus(tokens.colleague, report)).toBe(403);
    expect((await produce(tokens.colleague, { sql: 'FROM loja.aberta' })).failure).toEqual({
      reason: 'query_invalid',
      message: expect.stringContaining('loja.aberta is restricted'),
      table: 'loja.aberta',
    });
  });

  it('has the code of a mistake in its SQL, unless the params would hold a CPF', async () => {
    const failureOf = async (table: string) =>
      (await produce(tokens.colleague, { sql: `FROM loja."${table}"` })).failure;

    expect(await failureOf('nada')).toMatchObject({ code: 'table_unknown', params: { name: 'loja.nada' } });
    expect(await failureOf('900.000.301-63')).toEqual({
      reason: 'query_invalid',
      message: expect.stringContaining('***'),
    });
  });

  it('raises no alert for a mistake in its SQL', async () => {
    const { reportId, failure } = await produce(tokens.colleague, { sql: 'SELECT nada FROM loja.metas' });
    const metrics = new Registry();
    watchRuns({ db: desk.db, metrics, log: desk.parts.log });

    expect(failure?.reason).toBe('query_invalid');
    expect(await metrics.getSingleMetricAsString('lastro_reports_failed')).not.toContain('report="query"');
    expect(await metrics.getSingleMetricAsString('lastro_run_failed')).not.toContain(
      `kind="report",subject="${reportId}"} 1`,
    );
    expect(
      (await desk.db.query('SELECT state, error FROM runs WHERE subject = $1', [reportId])).rows,
    ).toEqual([{ state: 'failed', error: expect.stringContaining('nada') }]);
  });

  it('needs lake:read, which opens no report on orders', async () => {
    const reporter = await desk.token('CRD01', 'reports:read reports:write');
    const both = await desk.token('CRD01', 'lake:read reports:read reports:write');
    const orders = { kind: 'area-orders', parameters: { areaId: 'CRD01' }, format: 'csv', purpose };
    const { reportId } = (await desk.call<Report>('POST', '/v1/reports', { as: both, body: orders })).body;
    const as = tokens.colleague;

    expect((await post(reporter, { sql: 'SELECT 1' })).status).toBe(403);
    expect((await desk.call('POST', '/v1/reports', { as, body: orders })).status).toBe(403);
    // `both` and `as` are tokens of one user, so only the scope keeps this report from the second.
    expect((await desk.call('GET', `/v1/reports/${reportId}`, { as })).status).toBe(403);
    expect((await desk.call('GET', `/v1/reports/${reportId}/download`, { as })).status).toBe(403);
    expect((await desk.call('GET', '/v1/reports', { as })).text).not.toContain(reportId);
  });

  it.each([
    [{ values: { minimo: '1; DROP TABLE x' } }, {}, '/query/values/minimo'],
    [{ values: { maximo: '1' } }, {}, '/query/values/maximo'],
    [{ sql: 'SELECT 1' }, {}, '/query'],
    [{}, { format: 'pdf' }, '/format'],
  ])('refuses %j with %j', async (query, more, pointer) => {
    const refused = await post(tokens.owner, { queryId: await save(payments), ...query }, more);

    expect([refused.status, refused.text]).toEqual([422, expect.stringContaining(`"pointer":"${pointer}"`)]);
  });
});

describe('sharing', () => {
  const status = async (method: string, path: string, as: string, body?: object): Promise<number> =>
    (await desk.call(method, path, { as, body })).status;

  it('lets an area open a query, and only its owner change it', async () => {
    const path = `/v1/queries/${await save(payments)}`;

    expect(await status('GET', path, tokens.colleague)).toBe(200);
    expect(await status('GET', path, tokens.stranger)).toBe(404);
    expect(await status('PUT', path, tokens.colleague, payments)).toBe(403);
    expect(await status('DELETE', path, tokens.colleague)).toBe(403);
    expect(await status('POST', '/v1/queries', tokens.stranger, payments)).toBe(403);

    await status('PUT', path, tokens.owner, { ...payments, sharedWith: null });
    expect(await status('GET', path, tokens.colleague)).toBe(404);
  });

  it('refuses to share a CPF in the text of a query or dashboard, and withholds one that is stored', async () => {
    const { owner, colleague } = tokens;
    const literal = { name: 'Caso', sql: `FROM loja.pagamentos WHERE cpf = '${osvaldo}'` };
    const refused = await desk.call('POST', '/v1/queries', {
      as: owner,
      body: { ...literal, sharedWith: '*' },
    });
    expect(refused.body).toMatchObject({ status: 409, reason: 'cpf_shared' });
    expect(refused.text).not.toContain(osvaldo);

    const [secret, plain] = [await save(literal), await save({ ...payments, sharedWith: null })];
    const showing = (query: string) => ({
      name: 'Caso',
      sharedWith: '*',
      panels: [{ query, show: 'table' }],
    });
    expect(await status('POST', '/v1/dashboards', owner, showing(secret))).toBe(409);
    expect(await status('POST', '/v1/dashboards', owner, { ...showing(plain), about: osvaldo })).toBe(409);

    const body = showing(plain);
    const { id } = (await desk.call<Dashboard>('POST', '/v1/dashboards', { as: owner, body })).body;
    expect(await status('PUT', `/v1/queries/${plain}`, owner, { ...literal, sharedWith: null })).toBe(409);

    await desk.db.query("UPDATE saved_analyses SET shared_with = '*' WHERE id = $1", [secret]);
    expect(await status('GET', `/v1/queries/${secret}`, colleague)).toBe(404);
    expect(await status('GET', `/v1/queries/${secret}`, owner)).toBe(200);

    for (const path of [`dashboards/${id}`, `queries/${secret}`, `queries/${plain}`]) {
      await status('DELETE', `/v1/${path}`, owner);
    }
  });

  it("names the dashboards that show a query, but not the owner's private ones to others", async () => {
    const query = await save({ ...payments, sharedWith: null });
    const create = async (name: string, sharedWith: string | null) => {
      const body = { name, sharedWith, panels: [{ query, show: 'table' }] };
      const { id } = (await desk.call<Dashboard>('POST', '/v1/dashboards', { as: tokens.owner, body })).body;
      return { id, name, sharedWith };
    };
    const seenBy = async (as: string) =>
      new Set((await desk.call<SavedQuery>('GET', `/v1/queries/${query}`, { as })).body.dashboards);
    const [open, closed] = [await create('Aberto', 'CRD02'), await create('Fechado', null)];

    expect(await seenBy(tokens.owner)).toEqual(new Set([open, closed]));
    expect(await seenBy(tokens.stranger)).toEqual(new Set([open]));
    for (const { id } of [open, closed]) await status('DELETE', `/v1/dashboards/${id}`, tokens.owner);
  });

  it("shares a dashboard's own queries with it, and nobody else's", async () => {
    const own = await save({ ...payments, sharedWith: null });
    const foreign = await save(payments, tokens.colleague);
    const panels = [own, foreign].map((query) => ({ query, show: 'table' }));
    const body = { name: 'Loja', sharedWith: 'CRD02', panels };
    const { id } = (await desk.call<Dashboard>('POST', '/v1/dashboards', { as: tokens.owner, body })).body;

    const seen = await desk.call<Dashboard>('GET', `/v1/dashboards/${id}`, { as: tokens.stranger });
    expect(seen.body.queries.map((query) => query.id)).toEqual([own]);
    expect((await post(tokens.stranger, { dashboardId: id }, { format: 'xlsx' })).status).toBe(409);
    expect(await status('DELETE', `/v1/queries/${own}`, tokens.owner)).toBe(409);
    await status('DELETE', `/v1/dashboards/${id}`, tokens.owner);
    expect(await status('GET', `/v1/queries/${own}`, tokens.stranger)).toBe(404);
  });
});

describe('editing', () => {
  const call = <Body>(method: string, path: string, body?: object, headers = {}) =>
    desk.call<Body>(method, `/v1/${path}`, { as: tokens.owner, body, headers });
  const showing = (...queries: string[]) => ({
    name: 'Fechamento',
    sharedWith: 'CRD01',
    panels: queries.map((query) => ({ query, show: 'table' })),
  });

  it('a retry with the same key creates no second query', async () => {
    const post = (body: object) => call<SavedQuery>('POST', 'queries', body, { 'idempotency-key': 'k-1' });
    const [first, retry] = [await post(payments), await post(payments)];

    expect([retry.status, retry.body.id]).toEqual([201, first.body.id]);
    expect((await post({ ...payments, name: 'Outra' })).status).toBe(422);
  });

  it('refuses an edit of an older version, but not its own retry', async () => {
    const shared = showing(await save(payments));
    const { id, version } = (await call<Dashboard>('POST', 'dashboards', shared)).body;
    const put = (change: object) =>
      call('PUT', `dashboards/${id}`, { ...shared, ...change, basedOn: version });

    expect((await put({ sharedWith: null })).status).toBe(200);
    expect((await put({ sharedWith: null })).status).toBe(200);
    expect(await put({ name: 'Outro' })).toMatchObject({ status: 409, body: { reason: 'outdated_version' } });
  });

  it('accepts an edit that adds no fault to a dashboard with two lost queries', async () => {
    const lost = [await save(payments, tokens.colleague), await save(payments, tokens.colleague)];
    const { id } = (await call<Dashboard>('POST', 'dashboards', showing(...lost))).body;
    for (const query of lost) await desk.call('DELETE', `/v1/queries/${query}`, { as: tokens.colleague });
    const put = async (body: object) => (await call('PUT', `dashboards/${id}`, body)).status;

    expect(await put({ ...showing(...lost), sharedWith: null })).toBe(200);
    expect(await put(showing(...lost.slice(1)))).toBe(200);
    expect(await put(showing(...lost))).toBe(422);
  });

  it("refuses a parameter's new type that a dashboard's other panel does not have, and names the dashboard", async () => {
    const [one, other] = [await save(payments), await save(payments)];
    await call('POST', 'dashboards', showing(one, other));

    const parameters = [{ name: 'minimo', type: 'integer', value: '1' }];
    const refused = await call('PUT', `queries/${one}`, { ...payments, parameters });

    expect([refused.status, refused.text]).toEqual([422, expect.stringContaining('Fechamento')]);
    expect((await call<SavedQuery>('GET', `queries/${one}`)).body.parameters[0]?.type).toBe('decimal');
  });
});

describe('a dashboard', () => {
  const yaml = `id: loja
name: Loja
sharedWith: CRD01
panels:
  - { query: loja-total, show: figure }
  - { query: loja-lista, show: table }
queries:
  - id: loja-total
    name: 'Total: [tudo]'
    parameters: [{ name: minimo, type: decimal, value: 0.10 }]
    sql: SELECT sum(valor) AS total FROM loja.pagamentos WHERE valor >= $minimo
  - id: loja-lista
    name: Lista
    parameters: [{ name: minimo, type: decimal, value: -100 }]
    sql: |
      SELECT cpf
      FROM loja.pagamentos WHERE valor >= $minimo
`;
  const apply = async (text: string, ...flags: string[]): Promise<string> =>
    desk.run(dashboardCommand, 'dashboard', 'apply', await desk.file('painel.yaml', text), ...flags);

  it('is applied from YAML, whole or not at all, and its export applies without a change', async () => {
    expect(await apply(yaml, '--dry-run')).toContain('created    dashboard loja');
    await expect(apply(yaml.replace('type: decimal, value: -100', 'type: text'))).rejects.toThrow(
      '/panels/1/query: expected $minimo to be of type decimal',
    );
    await expect(apply(yaml.replace('show: table', 'show: pie'))).rejects.toThrow('/panels/1/show');
    await expect(apply('id: [')).rejects.toThrow('expected YAML');
    expect(await apply(yaml)).toContain('created    query loja-total');

    const exported = await desk.run(dashboardCommand, 'dashboard', 'export', 'loja');
    expect(exported).toContain('value: "0.10"');
    expect((await apply(exported)).match(/^unchanged/gm)).toHaveLength(3);
    expect(await apply(await readFile('examples/dashboards/credito.yaml', 'utf8'))).toContain(
      '/portal/paineis/credito',
    );

    const body = { yaml: exported.replace('name: Lista', 'name: Minha') };
    expect((await desk.call('POST', '/v1/dashboard-files', { as: tokens.colleague, body })).status).toBe(409);
  });

  it('names the query and the dashboard that an edited file leaves behind', async () => {
    const file = (id: string, ...queries: string[]): string =>
      JSON.stringify({
        id,
        name: 'Metas',
        sharedWith: '*',
        panels: queries.map((query) => ({ query, show: 'table' })),
        queries: queries.map((query) => ({ id: query, name: query, sql: 'SELECT 1 AS n' })),
      });
    await apply(file('metas', 'metas-a', 'metas-b'));

    expect(await apply(file('metas', 'metas-a'))).toContain(
      'the query metas-b is no longer on this dashboard',
    );
    expect(await apply(file('metas-2027', 'metas-a'))).toContain('run `lastro dashboard delete metas`');
  });

  it('has a note for a closed panel and states its filters, but fails for a broken panel', async () => {
    await desk.loadCsv('loja.fechada', 'n\n1\n', '--readers', 'areas:CRD02');
    const closed = await save({ name: 'Fechada', sql: 'FROM loja.fechada' });
    const broken = await save({ name: 'Errada', sql: 'SELECT nada FROM loja.metas' });
    const open = await save({
      name: "D'Água",
      sql: 'SELECT meta FROM loja.metas WHERE $de IS NOT NULL AND uf <> $cpf',
      parameters: [
        { name: 'de', type: 'date', value: '2026-12-01' },
        { name: 'cpf', type: 'text', value: null },
      ],
    });
    const reportOf = async (...queries: string[]): Promise<Report> => {
      const body = {
        name: 'Misto',
        sharedWith: '*',
        panels: queries.map((query) => ({ query, show: 'table' })),
      };
      const { id } = (await desk.call<Dashboard>('POST', '/v1/dashboards', { as: tokens.owner, body })).body;
      const values = queries.includes(open) ? { cpf: osvaldo } : {};
      return produce(tokens.colleague, { dashboardId: id, values }, { format: 'xlsx' });
    };

    const report = await reportOf(closed, open);
    expect(
      (await readWorkbook(await fileOf(tokens.colleague, report))).map(({ data }) => data.slice(1)),
    ).toEqual([
      [['Quadro omitido: você não tem acesso aos dados de loja.fechada.']],
      [[10]],
      [
        ['Fechada', 'de', 'não se aplica'],
        ['Fechada', 'cpf', 'não se aplica'],
        ["D'Água", 'de', '01/12/2026'],
        ["D'Água", 'cpf', '***.005.666-**'],
      ],
    ]);
    expect(report.rows).toBe(1);
    expect((await reportOf(closed)).failure?.message).toContain('loja.fechada is restricted');
    expect((await reportOf(broken, open)).failure?.message).toContain('Errada: ');
  });

  it("is scheduled as a workbook with its creator's rights, until one is withdrawn", async () => {
    await apply(yaml);
    const as = await desk.token('CRD01', 'lake:read');
    const schedule = (query: object) =>
      desk.call<ReportSchedule>('POST', '/v1/reports/schedules', {
        as,
        body: {
          every: 'week',
          until: new Date(Date.now() + 30 * 86_400_000),
          report: { kind: 'query', query, format: 'xlsx', purpose },
        },
      });
    const runAt = async (due: string): Promise<string> => {
      await desk.db.query('UPDATE relatorios_programados SET proximo = $1', [due]);
      await submitScheduledReports({ ...desk.parts.reports, log: desk.parts.log });
      return (await desk.db.query('SELECT max(relatorio_id) AS id FROM relatorios')).rows[0].id;
    };

    expect((await schedule({ sql: 'SELECT 1' })).status).toBe(422);
    expect((await schedule({ dashboardId: 'loja', values: { minimo: gaspar } })).status).toBe(422);
    expect((await schedule({ dashboardId: 'loja' })).body).toMatchObject({
      kind: 'query',
      dashboardId: 'loja',
    });

    const report = await finished(as, await runAt('2026-01-05T09:00:00Z'));
    expect(await readWorkbook(await fileOf(as, report))).toEqual([
      { sheet: '1. Total tudo', data: [['total'], [1250.5]] },
      { sheet: '2. Lista', data: [['cpf'], ['***.004.555-**']] },
      {
        sheet: '3. Filtros',
        data: [
          ['consulta', 'filtro', 'valor'],
          ['Total: [tudo]', 'minimo', '0,10'],
          ['Lista', 'minimo', '0,10'],
        ],
      },
    ]);

    const [{ cliente_id: clientId }] = (await desk.db.query('SELECT cliente_id FROM relatorios_programados'))
      .rows;
    await withdrawRight(desk.parts, 'operator', {
      clientId,
      right: { type: 'scope', value: 'lake:read' },
      reason: 'mudou de função',
    });
    const id = await runAt('2026-01-12T09:00:00Z');
    const failure = async () =>
      (await desk.db.query('SELECT motivo_falha FROM relatorios WHERE relatorio_id = $1', [id])).rows[0]
        .motivo_falha ?? undefined;
    expect(await eventually('the report to fail', failure)).toBe('not_allowed');
  });
});

it('the access answer says that a result about the person was read under a grant', async () => {
  const end = await grant();
  const parameters = [{ name: 'cpf', type: 'text', value: osvaldo }];
  const { reportId } = await produce(tokens.owner, {
    sql: 'FROM loja.pagamentos WHERE cpf = $cpf',
    parameters,
  });
  await end();

  const { issuedReports } = await desk.subjectReport(osvaldo);
  expect(issuedReports).toContainEqual(expect.objectContaining({ reportId, unmasked: true }));
});

it('an erasure deletes every stored result that read a table with the person, and no other', async () => {
  const end = await grant();
  const list = await produce(tokens.owner, { sql: 'FROM loja.pagamentos' });
  const total = await produce(
    tokens.owner,
    { sql: 'SELECT count(*) FROM loja.pagamentos' },
    { format: 'parquet' },
  );
  const unrelated = await produce(tokens.owner, { sql: 'FROM loja.metas' });
  await save({ name: 'Um cliente', sql: `FROM loja.pagamentos WHERE cpf = '${gaspar}'` });

  expect(await desk.erase(gaspar, '--dry-run')).toMatchObject({
    reports: expect.arrayContaining([list.reportId, total.reportId]),
  });
  expect(await downloadStatus(tokens.owner, list)).toBe(303);
  await desk.erase(gaspar);

  expect(
    await Promise.all([list, total, unrelated].map((report) => downloadStatus(tokens.owner, report))),
  ).toEqual([410, 410, 303]);
  expect((await desk.placesWith([gaspar])).filter((place) => !place.startsWith('lake '))).toEqual([]);
  await end();
});
