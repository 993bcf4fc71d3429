// Rolling back to an old release must work until the new release stores a restriction, such as a revocation,
// that the old release would ignore. After that, the rollback must be refused.
import assert from 'node:assert/strict';
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';
import { type Lastro, newSite, openLastro, put } from './driver.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const cnpj = cnpjNumber(1);

const apply = (lastro: Lastro, ending: object = {}): Promise<string> => {
  const people = [
    { cpf: cpfNumber(1), name: 'Helena', role: 'diretor' },
    { cpf: cpfNumber(2), name: 'Rita', role: 'diretor', ...ending },
  ];
  const rules = [{ power: '*', signers: [{ diretor: 1 }] }];
  const areas = [{ id: 'JUR01', name: 'Jurídico' }];
  put(lastro.site, 'mandates.json', { areas, companies: [{ cnpj, name: 'Aurora', people, rules }] });
  return lastro.text('mandates', 'apply', 'mandates.json');
};

const assertRefused = async (old: Lastro): Promise<void> => {
  const { code, stderr } = await old.run('mandates', 'show', cnpj);
  assert.equal(code, 1);
  assert.match(stderr, /restrictions are stored that this version would ignore/);
};

export const rollBackRestrictions = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  await using old = openLastro(installRelease(version), site);
  await using current = openLastro(checkout, site);
  await using running = openLastro(old.root, site);
  const stop = await running.serve(['up', '--json']);
  const listOrders = async () => (await running.http('GET', '/v1/orders')).status;
  assert.equal(await listOrders(), 200);
  await apply(current);
  assert.match(await old.text('mandates', 'show', cnpj), /Rita/);

  await apply(current, { revokedAt: '2026-01-05T10:00:00-03:00' });
  await assertRefused(old);
  assert.equal(await listOrders(), 200, 'a process that already runs keeps working');
  await stop();
  assert.match((await current.run('schema', 'allow-rollback')).stderr, new RegExp(cnpj));
  await assertRefused(old);

  await apply(current, { until: '2026-01-04' });
  await current.text('schema', 'allow-rollback');
  assert.doesNotMatch(await old.text('mandates', 'show', cnpj), /^ {2}Rita$/m);

  put(site, 'people.csv', `cpf,nome\n${cpfNumber(1)},Helena\n`);
  await current.text(
    'load',
    'people.csv',
    '--table',
    'kept.people',
    '--personal',
    'cpf',
    '--readers',
    'lake',
  );
  await assertRefused(old);
  assert.match((await current.run('schema', 'allow-rollback')).stderr, /kept\.people/);
  console.log(`rollback to ${version}: refused only while it would ignore a restriction`);
};
