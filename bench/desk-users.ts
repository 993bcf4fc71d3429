// What analysts and clerks do on a benchmark's desk.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { demoCompanies } from '../sandbox/demo-companies.ts';
import { mintToken } from '../sandbox/token.ts';
import { openDuckDb, quoteText } from '../src/platform/duckdb/session.ts';
import type { Desk } from './orders/desk.ts';

/** Gets a path, or posts the body to it. */
type Client = <Result>(path: string, body?: object) => Promise<Result>;

export const clientOf = async (desk: Desk, area: string, scope: string): Promise<Client> => {
  const { token } = await mintToken({ issuer: desk.issuer, home: desk.home, area, scope });
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };

  return async <Result>(path: string, body?: object): Promise<Result> => {
    const response = await fetch(desk.url + path, {
      headers,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    if (!response.ok) throw new Error(`${path} answered ${response.status}: ${await response.text()}`);
    return (await response.json()) as Result;
  };
};

export const runCommand = async (desk: Desk, ...args: string[]): Promise<void> => {
  await promisify(execFile)(process.execPath, ['src/entry/lastro.ts', ...args], {
    env: { ...process.env, ...desk.settings },
  });
};

/** Loads the rows of a DuckDB query with `lastro load` and these flags. */
export const loadRows = async (desk: Desk, select: string, ...flags: string[]): Promise<void> => {
  await using session = await openDuckDb();
  const file = join(session.folder, 'rows.parquet');

  await session.connection.run(`COPY (${select}) TO ${quoteText(file)}`);
  await runCommand(desk, 'load', file, ...flags);
};

/** Places an order in the area CRD02, and returns a function that reads it, already warmed up. */
export const otherAreaReader = async (desk: Desk): Promise<() => Promise<unknown>> => {
  const clerk = await clientOf(desk, 'CRD02', 'orders:read orders:write');
  const { orderKey } = await clerk<{ orderKey: string }>('/v1/orders?wait=10', {
    areaId: 'CRD02',
    platform: 'bankline',
    signatureMethod: 'digital',
    power: 'sign_credit_contract',
    amountCents: 12_500_000,
    requester: { type: 'company', document: demoCompanies().get('joint')?.company.cnpj },
  });

  const readOrder = (): Promise<unknown> => clerk(`/v1/orders/${orderKey}`);
  await readOrder();
  return readOrder;
};
