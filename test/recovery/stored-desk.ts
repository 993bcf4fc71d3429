import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mintToken } from '../../sandbox/token.ts';
import type { OrderView } from '../../src/orders/view/view.ts';
import { type ApiResponse, type Desk, isDecided, isWaiting } from '../services/builders/desk.ts';
import type { Installation } from './installation.ts';

/** Companies with one director each, who signs alone. */
export const companies = {
  aurora: { cnpj: '11222333000181', cpf: '90000030163' },
  limited: { cnpj: '70000001000111', cpf: '90000030244' },
  other: { cnpj: '70000002000166', cpf: '90000030325' },
};
export type Company = (typeof companies)[keyof typeof companies];

export const yearlyLimitCents = 100_000;

/**
 * Returns a mandates file with the bank department (area) JUR01 and the test companies. `suspended` suspends
 * or reinstates the director of the company Aurora.
 */
export const mandatesOf = ({ suspended = false, notify = false } = {}) => {
  const company = ({ cnpj, cpf }: Company, terms: object = {}) => ({
    cnpj,
    name: `Empresa ${cnpj} Ltda`,
    rules: [{ power: '*', signers: [{ diretor: 1 }] }],
    people: [{ cpf, name: 'Helena Prado', email: 'helena@aurora.example', role: 'diretor', ...terms }],
  });
  return {
    areas: [{ id: 'JUR01', name: 'Jurídico', notify }],
    companies: [
      company(companies.aurora, { suspended }),
      company(companies.limited, { limits: [{ per: 'year', upTo: '1000.00' }] }),
      company(companies.other),
    ],
  };
};

/** Runs `lastro mandates apply`. */
export const applyMandates = async (site: Installation, mandates: object): Promise<void> => {
  const file = join(site.folder, 'mandates.json');
  await writeFile(file, JSON.stringify(mandates));
  await site.lastro('mandates', 'apply', file);
};

export const orderBody = ({ cnpj }: Company, amountCents = 100) => ({
  areaId: 'JUR01',
  platform: 'bankline',
  signatureMethod: 'digital',
  power: 'sign_credit_contract',
  amountCents,
  requester: { type: 'company', document: cnpj },
});

export type AreaClient = {
  /** Places an order, and waits until it is decided or has to wait. */
  readonly order: (company: Company, amountCents?: number, contractId?: string) => Promise<OrderView>;
  readonly place: (company: Company) => Promise<OrderView>;
  readonly read: (orderKey: string) => Promise<ApiResponse<OrderView>>;
  readonly post: (orderKey: string, action: string, body?: object) => Promise<ApiResponse<OrderView>>;
  readonly sign: (orderKey: string, company: Company) => Promise<ApiResponse<OrderView>>;
  readonly withdraw: (orderKey: string) => Promise<ApiResponse<OrderView>>;
};

/** Returns an API client that authenticates as the application of the bank department (area) JUR01. */
export const areaClient = async (desk: Desk): Promise<AreaClient> => {
  const scope = 'orders:read orders:write';
  const { token: as } = await mintToken({
    issuer: desk.sandbox.issuer,
    area: 'JUR01',
    isStored: true,
    scope,
  });
  const post: AreaClient['post'] = (key, action, body) =>
    desk.call('POST', `/v1/orders/${key}/${action}`, { as, body });
  return {
    place: (company) => desk.place(orderBody(company), { as }),
    order: async (company, amountCents, contractId) => {
      const { orderKey } = await desk.place({ ...orderBody(company, amountCents), contractId }, { as });
      return desk.until(orderKey, (order) => isDecided(order) || isWaiting(order), { as });
    },
    read: (key) => desk.call('GET', `/v1/orders/${key}`, { as }),
    post,
    sign: (key, { cpf }) =>
      post(key, 'signatures', { signatures: [{ document: cpf, signedAt: new Date().toISOString() }] }),
    withdraw: (key) => post(key, 'withdraw', { reason: 'Suspeita de fraude no contrato' }),
  };
};
