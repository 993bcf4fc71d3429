import assert from 'node:assert/strict';
import { cnpjNumber, cpfNumber } from '../../services/builders/document-numbers.ts';
import { queryHome } from '../database.ts';
import { put, until } from '../driver.ts';
import { loanRequest, placeLoan } from '../loans.ts';
import type { Store } from './store.ts';

const cnpj = cnpjNumber(401);

/** Loans above R$ 1,000 need the board, which has approved R$ 5,000. */
const record = {
  cnpj,
  name: 'Boreal S.A.',
  people: [{ cpf: cpfNumber(401), name: 'Nair Prado', role: 'diretor' }],
  facts: { conselho: 'aprovação do Conselho de Administração' },
  rules: [
    { power: '*', allow: [{ diretor: 1 }] },
    { power: '*', above: '1000.00', forbid: true, unless: ['conselho'] },
  ],
  approvals: [
    {
      fact: 'conselho',
      upTo: '5000.00',
      until: new Date(Date.now() + 90 * 86_400_000).toISOString().slice(0, 10),
      powers: ['sign_credit_contract'],
    },
  ],
};

/** What an order has used of a board's approval, and what an order beyond its ceiling asks a reviewer. */
export const approvals: Store = {
  since: '0.7.0',
  isServed: true,

  fill: async (old) => {
    put(old.site, 'inputs/approved.json', { companies: [record] });
    await old.text('mandates', 'apply', 'inputs/approved.json');

    await placeLoan(old, cnpj, { amountCents: 300_000 });
  },

  // Only the earlier release's order keeps this one from fitting.
  read: async ({ site, call }) => {
    const body = loanRequest(cnpj, { amountCents: 250_000 });
    const { orderKey } = await call('POST', '/v1/orders', { body });

    const { waiting } = await until('the decision or the wait for a review', async () => {
      const order = await call('GET', `/v1/orders/${orderKey}`);
      return (order.waiting || /completed|failed/.test(order.status)) && order;
    });
    assert.equal(waiting?.reason, 'needs_review');

    const subjects = await queryHome(site, 'SELECT FROM review_subjects WHERE envelope_id = $1', [orderKey]);
    assert.equal(subjects.length, 1);
  },

  write: async (current) => {
    await placeLoan(current, cnpj, { amountCents: 150_000 });

    const usedSql = 'SELECT sum(amount_cents)::int AS cents FROM approval_uses WHERE company = $1';
    assert.deepEqual(await queryHome(current.site, usedSql, [cnpj]), [{ cents: 450_000 }]);
  },
};
