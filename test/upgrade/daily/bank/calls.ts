// How a bank's daily run calls Lastro: by plain HTTP and commands, with the tokens of four callers.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Lastro, put, until } from '../../driver.ts';
import type { Version } from '../../releases.ts';
import type { Script } from '../../scripts.ts';
import { type Day, daily, read, words } from '../daily.ts';

const reports = 'reports:read reports:write';
const callers = {
  system: ['area-JUR01', `orders:read orders:write orders:contacts models:decide ${reports}`],
  staff: ['staff-JUR01', `lake:read mandates:read mandates:write ${reports}`],
  admin: ['staff-bank', `admin lake:read mandates:read mandates:approve privacy:read orders:read ${reports}`],
  operator: ['staff-bank', 'ops:read ops:write'],
};

const openCaller = ({ site }: Lastro, [id, scope]: string[]) => {
  let token: string | undefined;
  const signIn = async (): Promise<string> => {
    const form = { grant_type: 'client_credentials', client_id: id, client_secret: `sandbox-${id}`, scope };
    const url = `http://127.0.0.1:${site.ports.sandbox}/oidc/token`;
    return (await (await fetch(url, { method: 'POST', body: new URLSearchParams(form) })).json())
      .access_token;
  };

  /** Sends a POST if there is a body, and otherwise a GET. */
  const send = async (path: string, body?: object, headers = {}) => {
    token ??= await signIn();
    const response = await fetch(`http://127.0.0.1:${site.ports.api}${path}`, {
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
      headers: {
        authorization: `Bearer ${token}`,
        ...(body && { 'content-type': 'application/json' }),
        ...headers,
      },
    });

    const bytes = Buffer.from(await response.arrayBuffer());
    const isJson = /[/+]json/.test(response.headers.get('content-type') ?? '');
    return {
      status: response.status,
      headers: response.headers,
      body: isJson ? JSON.parse(String(bytes)) : bytes,
    };
  };

  const call = async (...request: Parameters<typeof send>) => {
    const { status, body } = await send(...request);
    assert.ok(status < 300, `${request[0]}: ${status} ${JSON.stringify(body).slice(0, 400)}`);
    return body;
  };

  return {
    send,
    call,
    /** Returns a query's rows as lines of comma-separated values. */
    sql: async (sql: string): Promise<string[]> => (await call('/v1/sql', { sql })).rows.map(String),
    columns: async (table: string): Promise<string[]> =>
      (await call('/v1/sql', { sql: `SELECT * FROM ${table}` })).columns.map(({ name }) => name),
    report: async (request: object) => {
      const { reportId } = await call('/v1/reports', { purpose: 'Fechamento do dia', ...request });
      const path = `/v1/reports/${reportId}`;
      await until('the report', async () => (await call(path)).finishedAt);
      return { ...(await call(path)), file: await call(`${path}/download`) };
    },
  };
};

const openBank = (lastro: Lastro, day: Day) => ({
  lastro,
  day,
  system: openCaller(lastro, callers.system),
  staff: openCaller(lastro, callers.staff),
  admin: openCaller(lastro, callers.admin),
  operator: openCaller(lastro, callers.operator),
  cli: (line: string, ...more: string[]) => lastro.json(...words(line), ...more),
  write: (path: string, content: unknown) => put(lastro.site, path, content),
  /** Computes and saves a value on day 1 (before the upgrade), and returns the saved value on day 2 (after it). */
  fromFirstDay: async (name: string, compute: () => unknown) => {
    if (day === 1) put(lastro.site, `kept/${name}.json`, [await compute()]);
    return JSON.parse(read(lastro, `kept/${name}.json`))[0];
  },
});

export type Bank = ReturnType<typeof openBank>;

/** Defines a step that runs before and after the upgrade. `first` and `second` are the expected results. */
export const step = (
  run: (bank: Bank) => Promise<unknown>,
  first: unknown,
  second: unknown = first,
): Script => daily((lastro, day) => run(openBank(lastro, day)), first, second);

/**
 * A step whose result changed incompatibly, so the expected result depends on the release that runs it. The
 * upgrade guide tells users how to adapt.
 */
export const changedStep = (
  run: (bank: Bank) => Promise<unknown>,
  results: Partial<Record<Version, unknown>> & { later: unknown },
): Script =>
  step(async (bank) => {
    const { version } = JSON.parse(readFileSync(join(bank.lastro.root, 'package.json'), 'utf8'));
    const found = await run(bank);
    return isDeepStrictEqual(found, results[version] ?? results.later) ? 'as documented' : found;
  }, 'as documented');

/** Waits until an alert of this name is open, and returns it. */
export const awaitAlert = ({ operator }: Bank, name: string) =>
  until(`the alert ${name}`, async () => {
    const { items } = await operator.call('/v1/alerts');
    return items.find((alert) => alert.name === name);
  });

export const startsAsPdf = (bytes: Buffer): boolean => bytes.toString('latin1', 0, 5) === '%PDF-';
