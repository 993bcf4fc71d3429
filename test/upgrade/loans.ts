// Orders of companies whose mandates are stored.
import assert from 'node:assert/strict';
import type { Lastro } from './driver.ts';

export const loanRequest = (cnpj: string, fields: object = {}): object => ({
  areaId: 'CRD01',
  platform: 'bankline',
  signatureMethod: 'digital',
  power: 'sign_credit_contract',
  amountCents: 100_000,
  requester: { type: 'company', document: cnpj },
  ...fields,
});

/** Places an order that must have a quorum, and returns its key. */
export const placeLoan = async (lastro: Lastro, cnpj: string, fields: object = {}): Promise<string> => {
  const body = loanRequest(cnpj, fields);
  const { orderKey } = await lastro.call('POST', '/v1/orders', { body });

  assert.equal((await lastro.decided(orderKey)).verdict, 'quorum');
  return orderKey;
};

/** Reports a signature, and returns the order's state. */
export const sign = async (lastro: Lastro, orderKey: string, document: string): Promise<string> => {
  const body = { signatures: [{ document, signedAt: new Date().toISOString() }] };
  return (await lastro.call('POST', `/v1/orders/${orderKey}/signatures`, { body })).state;
};
