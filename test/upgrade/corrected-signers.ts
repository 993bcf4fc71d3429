// What 0.5.0 permitted wrongly is announced before the upgrade, and afterwards waits for a reviewer.
import assert from 'node:assert/strict';
import { dayInBrazil } from '../../src/shared/brazil-time.ts';
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';
import { type Lastro, newSite, openLastro, put, until } from './driver.ts';
import { placeLoan, sign } from './loans.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const daysAgo = (days: number): string => dayInBrazil(new Date(Date.now() - days * 86_400_000));

const [alba, bento, paula, saulo] = [cpfNumber(1), cpfNumber(2), cpfNumber(3), cpfNumber(4)];
const directors = [
  { cpf: alba, name: 'Alba', role: 'diretor', instrument: 'estatuto' },
  { cpf: bento, name: 'Bento', role: 'diretor', instrument: 'estatuto' },
];
const byLaws = { id: 'estatuto', kind: 'estatuto' };
const twoDirectors = { power: '*', signers: [{ diretor: 2 }], instrument: 'estatuto' };

/** Release 0.5.0 lets Paula and her own sub-delegate sign as two attorneys. */
const delegating = {
  cnpj: cnpjNumber(1),
  name: 'Aurora',
  instruments: [byLaws, { id: 'p', kind: 'procuracao', powers: ['sign_credit_contract'] }],
  people: [
    ...directors,
    { cpf: paula, name: 'Paula', role: 'procurador', instrument: 'p' },
    { cpf: saulo, name: 'Saulo', role: 'procurador', delegatedBy: { cpf: paula } },
  ],
  rules: [{ ...twoDirectors, signers: [{ diretor: 2 }, { procurador: 2 }] }],
};

/** Release 0.5.0 counts a signature that Alba made before the ata that elects her. */
const electing = {
  cnpj: cnpjNumber(2),
  name: 'Boreal',
  instruments: [byLaws, { id: 'ata', kind: 'ata', issued: daysAgo(10) }],
  people: [{ ...directors[0], instrument: 'ata' }, directors[1]],
  rules: [twoDirectors],
};

const plain = {
  cnpj: cnpjNumber(3),
  name: 'Cerrado',
  instruments: [byLaws],
  people: directors,
  rules: [twoDirectors],
};

const placeOrders = async (old: Lastro): Promise<Record<string, string>> => {
  put(old.site, 'mandates.json', { companies: [delegating, electing, plain] });
  await old.text('mandates', 'apply', 'mandates.json');

  const orders = {
    loses_quorum: await placeLoan(old, delegating.cnpj, { signers: [paula, saulo] }),
    loses_signer: await placeLoan(old, delegating.cnpj),
    would_be_refused: await placeLoan(old, delegating.cnpj),
    loses_signature: await placeLoan(old, electing.cnpj),
    unaffected: await placeLoan(old, plain.cnpj),
  };

  await sign(old, orders.would_be_refused, paula);
  assert.equal(await sign(old, orders.would_be_refused, saulo), 'signed');
  await sign(old, orders.unaffected, alba);
  const body = { signatures: [{ document: alba, signedOn: daysAgo(40) }] };
  const early = await old.http('POST', `/v1/orders/${orders.loses_signature}/signatures`, { body });
  assert.equal(early.body.signing.signatures[0].counts, true);
  return orders;
};

export const upgradeCorrectedSigners = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  await using old = openLastro(installRelease(version), site);
  await using current = openLastro(checkout, site);
  const stop = await old.serve(['up', '--json']);
  const { unaffected = '', ...affected } = await placeOrders(old);

  const schema = await old.text('schema', 'status');
  const { companies, orders } = await current.json('mandates', 'check-upgrade', '--installed', old.root);
  assert.deepEqual(
    companies.map(({ name, gains, loses }) => [name, gains, loses]),
    [['Aurora', [], ['Paula', 'Saulo']]],
  );
  assert.deepEqual(Object.fromEntries(orders.map(({ effect, orderKey }) => [effect, orderKey])), affected);
  assert.equal(await old.text('schema', 'status'), schema, 'the check must not upgrade the database');
  await stop();

  await current.serve(['up', '--json']);
  const stateOf = async (orderKey: string) =>
    (await current.http('GET', `/v1/orders/${orderKey}`)).body.state;
  const { would_be_refused: signed = '', ...held } = affected;
  for (const orderKey of Object.values(held))
    await until(
      'the hold',
      async () => (await current.http('GET', `/v1/orders/${orderKey}`)).body.hold === 'needs_review',
    );

  assert.equal(await stateOf(signed), 'signed');
  assert.equal(await sign(current, unaffected, bento), 'signed');
  console.log(`corrected signers of ${version}: announced beforehand, and three orders are on hold`);
};
