// @module-tag slow
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mintToken } from '../../../sandbox/token.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, eventually, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { startApi } from '../../entry/api.ts';
import { register } from '../../entry/commands/access.ts';
import { openParts } from '../../entry/services.ts';
import type { Authenticate } from './auth.ts';
import { type Withdrawal, watchWithdrawals } from './withdrawals.ts';

let desk: Desk;
const opened = new AsyncDisposableStack();
/** URLs of two API servers that share only the database. */
let apis: string[];

beforeAll(async () => {
  desk = await openDesk({ worker: false });
  opened.defer(desk.close);
  const { config } = desk.parts;
  const parts = await openParts({ config, databaseUrl: desk.databaseUrl }, { service: 'api', works: false });
  opened.defer(parts.close);
  const second = await startApi(parts);
  opened.defer(second.close);
  apis = [desk.url, second.url];
});
afterAll(() => opened.disposeAsync());

const access = async (...args: string[]): Promise<unknown> => {
  const { stdout } = await runCommand(register, ['access', ...args, '--json'], {
    pool: desk.db,
    env: { LASTRO_HOME: desk.home },
  });
  return JSON.parse(stdout) as unknown;
};

const requests: [string, string, object?][] = [
  ['POST', '/v1/orders', orderOf('joint')],
  ['GET', '/v1/orders'],
  ['GET', '/v1/messages'],
  ['POST', '/v1/quorum/decisions', {}],
  ['GET', '/v1/reports'],
];

const allScopes = 'orders:read orders:write quorum:decide reports:read reports:write';

const ask = async (api: string, [method, path, body]: (typeof requests)[number], token: string) => {
  const response = await fetch(`${api}${path}`, {
    method,
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: body && JSON.stringify(body),
  });
  return { status: response.status, text: await response.text() };
};

/** Waits until both APIs respond to a request with `status`. They poll for withdrawals once a second. */
const answered = (status: number, request: (typeof requests)[number], token: string) =>
  eventually(`answers with ${status}`, async () => {
    const answers = await Promise.all(apis.map((api) => ask(api, request, token)));
    return answers.every((answer) => answer.status === status) || undefined;
  });

/** Sends each of the test's requests to each API server with `token`, and returns the HTTP status codes. */
const statuses = async (token: string): Promise<number[]> =>
  Promise.all(
    apis.flatMap((api) => requests.map(async (request) => (await ask(api, request, token)).status)),
  );

describe('access withdrawal', () => {
  it('rejects a withdrawn client on every route and process until its access is restored', async () => {
    const token = await desk.token('CRD01', allScopes);
    const before = await statuses(token);
    expect(before).not.toContain(403);
    expect(before[0]).toBe(201);
    const { id } = (await access('withdraw', 'area-CRD01', '--reason', 'Chave vazada')) as Withdrawal;
    await answered(403, ['GET', '/v1/orders'], token);
    expect(new Set(await statuses(token))).toEqual(new Set([403]));
    const refused = await ask(desk.url, ['POST', '/v1/orders', orderOf('joint')], token);
    expect(refused.text).toContain("this client's permissions were revoked");
    const other = await desk.token('CRD02', 'orders:read');
    expect((await ask(desk.url, ['GET', '/v1/orders'], other)).status).toBe(200);

    expect(await access('list')).toMatchObject([{ id, clientId: 'area-CRD01', reason: 'Chave vazada' }]);
    await access('restore', id);
    const { token: renewed } = await mintToken({
      issuer: desk.sandbox.issuer,
      area: 'CRD01',
      scope: allScopes,
    });
    await answered(200, ['GET', '/v1/orders'], renewed);
    expect(await statuses(renewed)).toEqual(before);
    expect(new Set(await statuses(token))).toEqual(new Set([401]));
    await expect(access('restore', id)).rejects.toThrow(`${id} is not an active withdrawal`);
    const { rows } = await desk.db.query(
      `SELECT acao FROM trilha_auditoria WHERE recurso = $1 ORDER BY quando`,
      [id],
    );
    expect(rows).toEqual([{ acao: 'access.withdraw' }, { acao: 'access.restore' }]);
  });

  it("withdrawing one scope leaves the client's other scopes", async () => {
    const token = await desk.token('CRD01', 'orders:read orders:write');
    const given = ['--scope', 'orders:write', '--reason', 'Contrato encerrado'];
    const { id } = (await access('withdraw', 'area-CRD01', ...given)) as Withdrawal;
    await answered(403, ['POST', '/v1/orders', {}], token);
    expect((await ask(desk.url, ['GET', '/v1/orders'], token)).status).toBe(200);
    await access('restore', id);
    await sleep(1_500);
    await answered(403, ['POST', '/v1/orders', {}], token);
  });

  it.each([
    [['--scope', 'orders:wirte'], 'expected one of orders:read'],
    [['--area', '*'], 'expected the id of an area'],
    [['--document', '12345678900'], 'expected a valid CPF or CNPJ'],
    [['--area', 'CRD01', '--scope', 'admin'], 'found several'],
  ])('refuses to withdraw an invalid right: %s', async (options, words) => {
    await expect(access('withdraw', 'area-CRD01', '--reason', 'x', ...options)).rejects.toThrow(words);
  });
});

describe('withdrawals during a database outage', () => {
  it('keeps enforcing known withdrawals, and picks up new ones when the database is back', async () => {
    const { id } = (await access('withdraw', 'area-CRD01', '--reason', 'Chave vazada')) as Withdrawal;
    let isUnavailable = false;
    const query = (async (...args: Parameters<typeof desk.db.query>) => {
      if (isUnavailable) throw new Error('the database is away');
      return desk.db.query(...args);
    }) as typeof desk.db.query;
    const authenticate: Authenticate = async (clientId = '') => ({
      clientId,
      subject: clientId,
      clients: new Set(),
      scopes: new Set(['orders:read']),
      areas: new Set(['CRD01']),
    });
    const watched = await watchWithdrawals(authenticate, { db: { query }, log: desk.parts.log });
    const scopesOf = async (client: string) => (await watched.authenticate(client)).scopes.size;
    try {
      isUnavailable = true;
      await access('withdraw', 'area-CRD02', '--reason', 'Chave vazada');
      await sleep(1_500);
      expect([await scopesOf('area-CRD01'), await scopesOf('area-CRD02')]).toEqual([0, 1]);
      isUnavailable = false;
      await eventually('the new one', async () => ((await scopesOf('area-CRD02')) === 0 ? true : undefined));
    } finally {
      watched.close();
      await access('restore', id);
    }
  });
});
