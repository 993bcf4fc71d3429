// @module-tag slow
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { attorney, company, cpfOf, director, paper, rule } from '../../../../test/mandates/records.ts';
import { runCommand } from '../../../../test/services/builders/command-line.ts';
import { cnpjNumber } from '../../../../test/services/builders/document-numbers.ts';
import {
  combinationsOf,
  type MandatesDesk,
  openMandatesDesk,
} from '../../../../test/services/builders/mandates.ts';
import { hasPoppler, pagesOf, pdfOf } from '../../../../test/services/builders/presented.ts';
import type { OrderView } from '../../../orders/view/view.ts';
import { loadCommands } from '../../../quorum/cli.ts';
import type { Rulebook } from '../../view/schema.ts';
import type { Company } from '../schema.ts';

let desk: MandatesDesk;
beforeAll(async () => {
  desk = await openMandatesDesk();
});
afterAll(() => desk.close());

const loan = 'sign_credit_contract';
const [A, B] = [director('A'), director('B')];
const byLaws = { id: 'estatuto', kind: 'estatuto', title: 'Estatuto social' } as const;
const twoDirectors = rule('*', { diretor: 2 }, { instrument: 'estatuto', clause: '18' });

const store = async (record: Company, n: number, ...flags: string[]): Promise<string> => {
  const { stdout } = await desk.apply({ companies: [{ ...record, cnpj: cnpjNumber(n) }] }, ...flags);
  return stdout;
};

describe("a loan by attorneys, above the amount that needs the board's approval", () => {
  const fact = 'conselho';
  const record: Company = {
    ...company(
      [A, B, attorney('P', 'p'), attorney('Q', 'p')],
      [
        twoDirectors,
        { ...twoDirectors, above: '50000.00', needs: [fact], prevails: true, clause: '19' },
        rule(loan, { procurador: 2 }, { instrument: 'p' }),
      ],
      byLaws,
      paper('p', { issued: '2020-01-01', upTo: '900000.00', grantedBy: [cpfOf('A'), cpfOf('B')] }),
    ),
    facts: { [fact]: 'aprovação do conselho' },
  };
  const refusal = /Estatuto, cláusula 19.*aprovação do conselho/;

  beforeAll(() => store(record, 2));

  it('shows who could sign by amount before a change is stored', async () => {
    const preview = await store({ ...record, name: 'Aurora S.A.' }, 2, '--dry-run');
    expect(preview).toMatch(/who can sign after this change:.*P \+ Q, with aprovação do conselho/s);
  });

  it("lists the company's permissions, restrictions and limits in Portuguese", async () => {
    const as = await desk.token('*', 'mandates:read');
    const path = `/v1/mandates/companies/${cnpjNumber(2)}`;
    const { body } = await desk.call<{ rulebook: Rulebook }>('GET', path, { as });
    expect(body.rulebook.restrictions).toContainEqual({
      people: [],
      text: expect.stringMatching(/^Todos os atos, acima de R\$\s50.000,00: só com aprovação do conselho/),
      source: 'Estatuto social, cláusula 19',
    });
    expect(body.rulebook.limits).toContainEqual(expect.objectContaining({ people: ['P', 'Q'] }));
  });

  it('is refused with the clause and its remedy if the board said no', async () => {
    await store({ ...record, approvals: [{ fact, holds: false }] }, 3);
    const order = await desk.orderFor(cnpjNumber(3));
    expect(order.verdict).toBe('no_quorum');
    expect(order.parties[0]?.presentation?.restrictions?.[0]?.text).toMatch(refusal);

    const pages = hasPoppler && pagesOf(await pdfOf(desk, order.orderKey, await desk.own()));
    if (pages) expect(pages.join(' ').replaceAll(/\s+/g, ' ')).toMatch(refusal);
  });

  it('waits for the approval, is then signed by the attorneys, and verifies offline', async () => {
    const { orderKey, waiting } = await desk.orderFor(cnpjNumber(2));
    expect(waiting?.reason).toBe('needs_review');

    const as = await desk.own('orders:read orders:write');
    const settlements = [{ kind: 'fact', party: 0, fact, outcome: 'holds' }];
    const review = await desk.call('POST', `/v1/orders/${orderKey}/review`, {
      as: await desk.token('*', 'orders:review orders:read'),
      body: { reason: 'A ata foi lida.', evidence: 'Ata do conselho', settlements },
    });
    expect(review.status, review.text).toBeLessThan(300);
    const decided = await desk.until(orderKey, ({ verdict }) => verdict === 'quorum', { as });
    expect(combinationsOf(decided)).toEqual(['A + B', 'P + Q']);

    const signedAt = new Date().toISOString();
    const body = { signatures: ['P', 'Q'].map((name) => ({ document: cpfOf(name), signedAt })) };
    const signed = await desk.call<OrderView>('POST', `/v1/orders/${orderKey}/signatures`, { as, body });
    expect(signed.body.signingState).toBe('signed');

    const [file, keys] = [join(desk.home, 'order.json'), join(desk.home, 'jwks.json')];
    await writeFile(file, JSON.stringify(decided));
    await writeFile(keys, (await desk.call('GET', '/.well-known/jwks.json', { as: null })).text);
    const verified = await runCommand(
      (await loadCommands()).register,
      ['quorum', 'verify', file, '--jwks', keys],
      { pool: desk.db },
    );
    expect(verified.stdout).toContain('VERIFIED');
  });
});

it('a holder who is removed from a procuração still counts in its number of signers', async () => {
  const holders = ['P', 'Q', 'R'].map((name) => attorney(name, 'p'));
  const rules = [twoDirectors, rule(loan, { procurador: 'all' }, { instrument: 'p' })];
  await store(company([A, B, ...holders], rules, byLaws, paper('p')), 4);
  await store(company([A, B, ...holders.slice(1)], rules, byLaws, paper('p')), 4);
  expect(combinationsOf(await desk.orderFor(cnpjNumber(4)))).toEqual(['A + B']);
});
