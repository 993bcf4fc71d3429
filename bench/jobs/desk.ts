import { demoCompanies } from '../../sandbox/demo-companies.ts';
import { mintToken } from '../../sandbox/token.ts';
import { createClient, type NewOrder } from '../../src/library/client.ts';
import { decide, parseInput } from '../../src/library/quorum.ts';
import { clientOf } from '../desk-users.ts';
import { copied, filesOf, series, type Workload } from './site.ts';

const cooperative: Workload = {
  shape: 'members of one board',
  size: 30,
  prepare: async ({ desk, lastro, path, write }, size) => {
    const ids = series(size, (at) => `member${at}`);
    const alternatives = [{ id: 'two', requires: [{ group: 'board', min: 2 }] }];
    const quorumCase = {
      version: 2,
      at: '2026-11-22T12:00:00-03:00',
      act: { power: 'sign_credit_contract', amountCents: 100_000, channel: 'bankline' },
      requiresChannelAccess: false,
      people: ids.map((id) => ({ id })),
      groups: [{ id: 'board', members: ids.map((person) => ({ person })) }],
      rules: [
        { id: 'statute', power: 'sign_credit_contract', version: 1, coverage: 'complete', alternatives },
      ],
    };
    await write({ 'case.json': JSON.stringify(quorumCase) });
    const api = await clientOf(desk, 'CRD01', 'quorum:decide');

    const inProcess = async (): Promise<unknown> => {
      const parsed = parseInput(quorumCase);
      if (!parsed.ok) throw new Error('the case is invalid');
      return decide(parsed.input);
    };
    return [
      {
        job: 'quorum decide',
        via: 'command',
        run: () => lastro(/verdict/, 'quorum', 'decide', path('case.json')),
      },
      { job: 'quorum decide', via: 'HTTP', run: () => api('/v1/quorum/decisions', quorumCase) },
      { job: 'quorum decide', via: 'library', run: inProcess },
    ];
  },
};

const orders: Workload = {
  shape: 'orders, one at a time',
  size: 20,
  prepare: async ({ desk, env, lastro }, size) => {
    const cnpj = demoCompanies().get('joint')?.company.cnpj ?? '';
    const orderOf = (contractId: string): NewOrder => ({
      areaId: 'CRD01',
      contractId,
      platform: 'bankline',
      signatureMethod: 'digital',
      power: 'sign_credit_contract',
      amountCents: 100_000,
      requester: { type: 'company', document: cnpj },
    });
    const eachOrder = (prefix: string, place: (order: NewOrder) => Promise<unknown>) => () =>
      Array.fromAsync(
        series(size, (at) => orderOf(prefix + at)),
        place,
      );

    const scope = 'orders:read orders:write';
    const api = await clientOf(desk, 'CRD01', scope);
    const { token } = await mintToken({ issuer: desk.issuer, home: desk.home, area: 'CRD01', scope });
    const client = createClient({ baseUrl: desk.url, token: () => token });
    Object.assign(env, { LASTRO_URL: desk.url, LASTRO_TOKEN: token });

    const choices = [
      '--power',
      'sign_credit_contract',
      '--platform',
      'bankline',
      '--signature-method',
      'digital',
    ];

    await desk.db.query('CREATE TABLE floor_orders (id text PRIMARY KEY, body jsonb)');
    const inserted = (prefix: string) =>
      eachOrder(prefix, (order) =>
        desk.db.query('INSERT INTO floor_orders VALUES ($1, $2)', [order.contractId, order]),
      );

    return [
      {
        job: 'place and decide',
        via: 'HTTP',
        run: eachOrder('H', (order) => api('/v1/orders?wait=30', order)),
        floor: inserted('H'),
      },
      {
        job: 'place and decide',
        via: 'library',
        run: eachOrder('L', (body) => client('POST /v1/orders', { query: { wait: 30 }, body })),
        floor: inserted('L'),
      },
      {
        job: 'place one more',
        via: 'command',
        run: () =>
          lastro(/quórum/, 'order', 'place', cnpj, '--area', 'CRD01', '--amount', '1000', ...choices),
      },
    ];
  },
};

const archive: Workload = {
  shape: 'orders over three years',
  size: 500,
  prepare: async (site, size) => {
    const { desk, env, lastro, path, serve } = site;
    const { url } = await serve('orders', '--count', String(size));
    Object.assign(env, {
      AWS_ENDPOINT_URL_DYNAMODB: new URL(String(url)).origin,
      AWS_ACCESS_KEY_ID: 'x',
      AWS_SECRET_ACCESS_KEY: 'x',
    });

    const api = await clientOf(desk, 'CRD01', 'reports:read reports:write');
    const request = {
      kind: 'area-orders',
      parameters: { areaId: 'CRD01' },
      format: 'csv',
      purpose: 'Auditoria',
    };
    const flags = ['--param', 'areaId=CRD01', '--purpose', 'Auditoria', '--out', path('orders.csv')];
    const table = filesOf(site, 'ordens.ordens_arquivadas');
    const floor = copied(site, `FROM ${table} WHERE area_id = 'CRD01'`);

    return [
      {
        job: 'archive run',
        via: 'command',
        run: () => lastro(/archived and verified/, 'archive', 'run'),
        floor: copied(site, `FROM ${table}`),
      },
      {
        job: "an area's report",
        via: 'command',
        run: () => lastro(/^/, 'report', 'new', request.kind, ...flags),
        floor,
      },
      { job: "an area's report", via: 'HTTP', run: () => api('/v1/reports?wait=10', request), floor },
    ];
  },
};

export const deskWorkloads: readonly Workload[] = [cooperative, orders, archive];
