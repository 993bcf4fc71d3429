// The four results that 0.6.0 got wrong are announced before the upgrade, and their open orders wait for a reviewer.
import assert from 'node:assert/strict';
import { attorney, company, cpfOf, director, paper, rule } from '../mandates/records.ts';
import { cnpjNumber } from '../services/builders/document-numbers.ts';
import { newSite, openLastro, put, until } from './driver.ts';
import { placeLoan, sign } from './loans.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const loan = 'sign_credit_contract';
const [A, B, C] = [...'ABC'].map((name) => director(name));
const anyDirector = rule('*', { diretor: 1 });

const underContract = (name: string, issued: string) =>
  company(
    [director(name, { instrument: issued })],
    [{ ...anyDirector, instrument: issued }],
    paper(issued, { kind: 'contrato_social', issued }),
  );

const companies = Object.entries({
  partners: company(
    [director('A', { role: 'sócia-administradora' }), director('S', { role: 'sócio' })],
    [rule(loan, { sócio: 'all' })],
  ),
  ceiling: company(
    [A, B, C],
    [
      { ...anyDirector, exceptPowers: [loan] },
      rule(loan, { diretor: 'all' }),
      rule('*', { diretor: 2 }, { above: '100.00', prevails: true }),
    ],
  ),
  grantor: company(
    [{ ...A, upTo: '100.00' }, B, attorney('P', 'p')],
    [anyDirector, rule(loan, { procurador: 1 }, { instrument: 'p' })],
    paper('p', { issued: '2024-01-10', grantedBy: [cpfOf('A')] }),
  ),
  contract: underContract('A', '2020-01-01'),
  plain: company([A, B], [anyDirector]),
}).map(([name, record], index) => ({ ...record, name, cnpj: cnpjNumber(index + 1) }));

export const upgradeCorrectedRules = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  await using old = openLastro(installRelease(version), site);
  await using current = openLastro(checkout, site);
  const stop = await old.serve(['up', '--json']);

  const [partners, ceiling, grantor, contract, plain] = companies;
  const overwritten = { ...underContract('B', '2090-07-01'), cnpj: contract.cnpj, name: contract.name };
  for (const stored of [companies, [overwritten]]) {
    put(site, 'mandates.json', { companies: stored });
    await old.text('mandates', 'apply', 'mandates.json');
  }
  const place = ({ cnpj }: { cnpj: string }) => placeLoan(old, cnpj);
  const affected = {
    loses_quorum: await place(partners),
    loses_signer: await place(grantor),
    other_signers: await place(ceiling),
  };
  const unaffected = await place(plain);
  await sign(old, affected.other_signers, cpfOf('A'));

  const check = await current.json('mandates', 'check-upgrade', '--installed', old.root);
  assert.deepEqual(
    check.companies.map(
      ({ name, gains, loses, needsReview }) =>
        `${name}: gains ${gains}; loses ${loses}; review ${needsReview}`,
    ),
    [
      'partners: gains ; loses S; review S',
      'ceiling: gains ; loses A,B,C; review ',
      'grantor: gains ; loses P; review P',
      'contract: gains A; loses ; review ',
    ],
  );
  assert.deepEqual(
    Object.fromEntries(check.orders.map(({ effect, orderKey }) => [effect, orderKey])),
    affected,
  );
  await stop();

  await current.serve(['up', '--json']);
  for (const orderKey of [affected.loses_quorum, affected.loses_signer])
    await until(
      'the hold',
      async () => (await current.http('GET', `/v1/orders/${orderKey}`)).body.hold === 'needs_review',
    );
  assert.notEqual(await sign(current, affected.other_signers, cpfOf('B')), 'signed');
  assert.equal(await sign(current, unaffected, cpfOf('A')), 'signed');

  console.log(`corrected rules of ${version}: announced beforehand, and two orders are on hold`);
};
