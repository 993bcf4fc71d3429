// A lending product that calls the desk through a release's own `lastro/client`.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Order } from '../../../src/library/client.ts';
import { type Lastro, put } from '../driver.ts';
import { type Company, cnpjOf } from './companies.ts';
import { type Day, read } from './daily.ts';

export const importLibrary = ({ root }: Lastro, name: 'client' | 'quorum') =>
  import(join(root, `src/library/${name}.ts`));

export const applyMandates = (lastro: Lastro, mandates: object) => {
  put(lastro.site, 'mandates.json', mandates);
  return lastro.json('mandates', 'apply', 'mandates.json');
};

/** Both days use the token of the first. */
const keptToken = async (lastro: Lastro): Promise<string> => {
  if (!existsSync(join(lastro.site.folder, 'token')))
    put(
      lastro.site,
      'token',
      await lastro.text('token', '--area', 'JUR01', '--scope', 'orders:read orders:write'),
    );
  return read(lastro, 'token').trim();
};

export type Lender = Awaited<ReturnType<typeof openLender>>;

export const openLender = async (lastro: Lastro, day: Day) => {
  const { site } = lastro;
  const { createClient } = await importLibrary(lastro, 'client');
  const baseUrl = `http://127.0.0.1:${site.ports.api}`;
  const token = await keptToken(lastro);
  const api = createClient({ baseUrl, token: () => token });

  const loanOf = (company: Company) => ({
    areaId: 'JUR01',
    platform: 'bankline',
    signatureMethod: 'digital',
    power: 'sign_credit_contract',
    amountCents: 10_000_000,
    requester: { type: 'company', document: cnpjOf(company, day) },
  });
  const post = ({ orderKey }: Order, action: string, body: object): Promise<Order> =>
    api(`POST /v1/orders/{orderKey}/${action}`, { path: { orderKey }, body });

  return {
    api,
    loanOf,
    post,
    /** Places the order of a contract. A repeated call returns the same order. */
    place: (company: Company, contract: string = company, fields: object = {}): Promise<Order> =>
      api('POST /v1/orders', {
        query: { wait: 30 },
        idempotencyKey: `${contract}-${day}`,
        body: { ...loanOf(company), contractId: `${contract}-${day}`, ...fields },
      }),
    sign: async (order: Order, ...people: { cpf: string }[]): Promise<string> => {
      const signatures = people.map(({ cpf }) => ({ document: cpf, signedAt: new Date().toISOString() }));
      return (await post(order, 'signatures', { signatures })).state;
    },
    /** Saves an order as NAME.pdf and NAME.json, and the desk's public keys as jwks.json. */
    save: async ({ orderKey }: Order, name: string): Promise<void> => {
      const path = { orderKey };
      const pdf = await api('GET /v1/orders/{orderKey}/document', { path });
      writeFileSync(join(site.folder, `${name}.pdf`), Buffer.from(await pdf.arrayBuffer()));
      put(site, `${name}.json`, await api('GET /v1/orders/{orderKey}', { path }));
      put(site, 'jwks.json', await (await fetch(`${baseUrl}/.well-known/jwks.json`)).text());
    },
  };
};

/** Verifies a saved order offline. Returns the exit code, the status and any reason for a refusal. */
export const verify = async (lastro: Lastro, file: string, jwks = 'jwks.json'): Promise<string> => {
  const { code, stdout, stderr } = await lastro.run('quorum', 'verify', file, '--jwks', jwks, '--json');
  if (!stdout) throw new Error(stderr);

  const { status, code: reason = '' } = JSON.parse(stdout);
  return `${code} ${status} ${reason}`.trim();
};
