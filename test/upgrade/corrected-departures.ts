// Release 0.7.0 misjudged who can sign in some cases, such as after a partner left or a signer died. Checks that
// `mandates check-upgrade` reports those companies, and that an affected open order needs review after the upgrade.
import assert from 'node:assert/strict';
import { company, cpfOf, director } from '../mandates/records.ts';
import { cnpjNumber } from '../services/builders/document-numbers.ts';
import { newSite, openLastro, put, until } from './driver.ts';
import { placeLoan, sign } from './loans.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const partner = (name: string, more: object = {}) => director(name, { role: 'sócio', weight: 50, ...more });
const allOf = (role: string) => [{ power: '*', allow: [{ roles: { [role]: 'all' as const } }] }];

const companies = Object.entries({
  holding: company([director('A')], allOf('diretor')),
  quotas: company([partner('A'), partner('B', { until: '2024-05-31' })], allOf('sócio')),
  capacities: company(
    [partner('A'), { cnpj: cnpjNumber(1), name: 'holding', role: 'sócio', weight: 50 }],
    allOf('sócio'),
  ),
  death: company([director('A'), director('D')], [{ power: '*', allow: [{ roles: { diretor: 1 } }] }]),
}).map(([name, record], index) => ({ ...record, name, cnpj: cnpjNumber(index + 1) }));

export const upgradeCorrectedDepartures = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  await using old = openLastro(installRelease(version), site);
  await using current = openLastro(checkout, site);
  const stop = await old.serve(['up', '--json']);

  put(site, 'mandates.json', { companies, people: [{ cpf: cpfOf('D'), name: 'D', deceased: true }] });
  await old.text('mandates', 'apply', 'mandates.json');
  const [holding, quotas, capacities] = companies;
  const unaffected = await placeLoan(old, holding.cnpj);
  const affected = await placeLoan(old, quotas.cnpj);

  const check = await current.json('mandates', 'check-upgrade', '--installed', old.root);
  assert.deepEqual(
    check.companies.map(
      ({ name, gains, loses, needsReview }) =>
        `${name}: gains ${gains}; loses ${loses}; review ${needsReview}`,
    ),
    [
      'quotas: gains ; loses A; review A',
      'capacities: gains A; loses ; review ',
      'death: gains ; loses D; review ',
    ],
  );
  assert.deepEqual(
    check.orders.map(({ effect, orderKey }) => [effect, orderKey]),
    [['loses_quorum', affected]],
  );
  assert.match(check.companies[0].remedies[0], /already includes them.*"from: 2024-06-01".*"capital"/);
  await stop();

  await current.serve(['up', '--json']);
  await until(
    'the hold',
    async () => (await current.http('GET', `/v1/orders/${affected}`)).body.hold === 'needs_review',
  );
  assert.equal(await sign(current, unaffected, cpfOf('A')), 'signed');

  const shared = await placeLoan(current, capacities.cnpj);
  assert.equal(await sign(current, shared, cpfOf('A')), 'signed');
  console.log(`corrected departures of ${version}: announced beforehand, and one order is on hold`);
};
