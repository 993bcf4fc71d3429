// An open order that had a quorum only by an old release's reading must go on hold, and never end by the upgrade.
import assert from 'node:assert/strict';
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';
import { newSite, openLastro, put, until } from './driver.ts';
import { placeLoan, sign } from './loans.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const cnpj = cnpjNumber(1);
const [rita, tiago] = [cpfNumber(1), cpfNumber(2)];

/** Rita may open accounts and Tiago may borrow. Releases up to 0.4.0 give both powers to both. */
const company = {
  cnpj,
  name: 'Aurora',
  instruments: ['contas', 'credito'].map((id) => ({ id, kind: 'procuracao' })),
  people: [
    { cpf: rita, name: 'Rita', role: 'procurador', instrument: 'contas' },
    { cpf: tiago, name: 'Tiago', role: 'procurador', instrument: 'credito' },
  ],
  rules: [
    { power: 'open_account', signers: [{ procurador: 1 }], instrument: 'contas' },
    { power: 'sign_credit_contract', signers: [{ procurador: 1 }], instrument: 'credito' },
  ],
};

export const upgradeCorrectedMandates = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  await using old = openLastro(installRelease(version), site);
  const stop = await old.serve(['up', '--json']);
  put(site, 'mandates.json', { companies: [company] });
  await old.text('mandates', 'apply', 'mandates.json');
  const byRita = await placeLoan(old, cnpj, { signers: [rita] });
  const byEither = await placeLoan(old, cnpj, { signers: [rita, tiago] });
  await stop();

  await using current = openLastro(checkout, site);
  const { stdout } = await current.run('mandates', 'check-upgrade', '--installed', old.root, '--json');
  assert.deepEqual(JSON.parse(stdout).companies[0].loses, ['Rita', 'Tiago']);

  await current.serve(['up', '--json']);
  assert.equal(await sign(current, byEither, rita), 'on_hold');
  assert.equal(await sign(current, byEither, tiago), 'signed');

  const isHeld = async () => (await current.http('GET', `/v1/orders/${byRita}`)).body.state === 'on_hold';
  await until('the hold', isHeld);
  await current.http('POST', `/v1/orders/${byRita}/revalidate`);
  assert.ok(await isHeld(), 'revalidate must not end the order');
  assert.equal(await sign(current, byRita, rita), 'on_hold');

  assert.match((await current.run('doctor')).stdout, new RegExp(byRita));
  console.log(`corrected mandates of ${version}: the order with a false quorum is on hold`);
};
