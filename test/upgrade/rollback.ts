// Upgrades a release's home, works on it, and goes back to that release by the steps of the manual.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';
import { type Lastro, newSite, openLastro, put, words } from './driver.ts';
import { placeLoan, sign } from './loans.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const cnpj = cnpjNumber(1);
const directors = [cpfNumber(1), cpfNumber(2)];

const company = {
  cnpj,
  name: 'Aurora Ltda',
  people: directors.map((cpf, at) => ({ cpf, name: `Diretor ${at + 1}`, role: 'diretor' })),
  rules: [{ power: '*', allow: [{ diretor: 2 }] }],
};

const erased = cpfNumber(101);

const files = {
  'mandates.json': { companies: [company] },
  'clientes.csv': `codigo,cpf\nC1,${erased}\nC2,${cpfNumber(102)}\n`,
  'saldos-1.csv': 'conta,saldo\nA,10.50\nB,20.50\n',
  'saldos-2.csv': 'conta,saldo\nB,25.00\nC,30.00\n',
};

const loadBalances = ({ text }: Lastro, day: number): Promise<string> =>
  text(...words(`load saldos-${day}.csv --table banco.saldos --key conta`));

const balancesOf = ({ rows }: Lastro): Promise<string[]> =>
  rows('SELECT conta, saldo FROM banco.saldos ORDER BY 1');

/** Returns the key of a half-signed order. */
const workBeforeUpgrade = async (old: Lastro): Promise<string> => {
  const stop = await old.serve(['up', '--json']);
  await old.text('mandates', 'apply', 'mandates.json');
  const orderKey = await placeLoan(old, cnpj);
  await sign(old, orderKey, directors[0]);

  await loadBalances(old, 1);
  await old.text(...words('load clientes.csv --table core.clientes --key codigo --personal cpf:delete'));
  await stop();
  return orderKey;
};

/** Returns the key of a new order. */
const workAfterUpgrade = async (current: Lastro): Promise<string> => {
  const stop = await current.serve(['up', '--json']);
  const orderKey = await placeLoan(current, cnpj);

  await loadBalances(current, 2);
  await current.text(...words('table maintain banco.saldos'));
  await current.text('erase', erased, '--reference', 'LGPD-1');
  await current.text(...words(`hold ${cnpj} --reason Processo-1`));
  await current.text(...words('access withdraw area-CRD02 --reason vazamento'));
  await stop();
  return orderKey;
};

/** Runs the manual's commands for the embedded database with the old release, and returns their output. */
const followManual = ({ root, site }: Lastro): string => {
  const page = readFileSync(join(checkout, 'docs/operations/upgrading.md'), 'utf8');
  const section = page.slice(page.indexOf('## Rolling back'));
  const blocks = [...section.matchAll(/```sh\n(.*?)```/gs)].map(([, block]) => block);

  const script = blocks
    .filter((block) => !block.includes('pg_restore'))
    .join('')
    .replaceAll('npx lastro', `"${process.execPath}" "${join(root, 'src/entry/lastro.ts')}"`);
  return execFileSync('sh', ['-ec', script], { cwd: site.folder, env: site.env, encoding: 'utf8' });
};

export const rollBack = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  Object.assign(site.env, { LASTRO_SANDBOX_PIPELINES: 'false', BCB_SGS_URL: '' });
  await using old = openLastro(installRelease(version), site);
  await using current = openLastro(checkout, site);
  for (const [path, content] of Object.entries(files)) {
    put(site, path, content);
  }
  put(site, 'inputs/pipelines/.keep', '');

  const halfSigned = await workBeforeUpgrade(old);
  const lostOrder = await workAfterUpgrade(current);

  const refusal = await old.run('tables');
  assert.notEqual(refusal.code, 0);
  assert.match(refusal.stderr, /upgraded by a newer lastro/);

  const output = followManual(old);
  assert.match(output, /The database and the object store agree\.\s*$/);
  assert.ok(
    output.includes(lostOrder) && /LOST +table banco\.saldos/.test(output),
    `the losses are not listed:\n${output}`,
  );

  await old.serve(['up', '--json']);
  rmSync(join(site.env.LASTRO_HOME, 'postgres.upgraded'), { recursive: true });
  assert.equal((await old.json('audit', 'verify')).intact, true);

  // What was taken away after the upgrade stays away.
  assert.deepEqual(await old.rows('SELECT codigo FROM core.clientes'), ['C2']);
  assert.match(await old.text('hold'), /Processo-1/);
  assert.equal((await old.http('GET', '/v1/orders', { area: 'CRD02' })).status, 403);

  // The work from before the upgrade is back, and goes on.
  assert.equal(await sign(old, halfSigned, directors[1]), 'signed');
  assert.deepEqual(await balancesOf(old), ['A,10.50', 'B,20.50']);
  await loadBalances(old, 2);
  assert.deepEqual(await balancesOf(old), ['A,10.50', 'B,25.00', 'C,30.00']);

  console.log(
    `rollback to ${version}: it refuses the upgraded database, and works again after the manual's steps`,
  );
};
