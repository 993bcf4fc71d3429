// A hold on an area keeps after an upgrade what the release that placed it promised, until a person narrows it.
import assert from 'node:assert/strict';
import { cpfNumber } from '../services/builders/document-numbers.ts';
import { type Lastro, newSite, openLastro, put } from './driver.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const cpf = cpfNumber(1);

const loadInstalments = (lastro: Lastro): Promise<string> => {
  put(lastro.site, 'parcelas.csv', `cpf,parcela,valor\n${cpf},1,500\n${cpf},2,500\n`);
  return lastro.text('load', 'parcelas.csv', '--table', 'credito.parcelas', '--personal', 'cpf:delete');
};

const holdArea = (lastro: Lastro, area: string): Promise<string> =>
  lastro.text('archive', 'hold', area, '--reason', 'Processo 123');

const rowsAfterErasure = async (lastro: Lastro): Promise<number> => {
  const { stdout } = await lastro.run('erase', cpf, '--reference', 'L1');
  assert.match(stdout, /credito\.parcelas/);

  const count = await lastro.text('sql', "SELECT 'rows=' || count(*) AS n FROM credito.parcelas");
  return Number(/rows=(\d+)/.exec(count)?.[1]);
};

export const upgradeBroadHolds = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  await using old = openLastro(installRelease(version), site);
  await using current = openLastro(checkout, site);
  await loadInstalments(old);
  await holdArea(old, 'CRD01');
  assert.equal(await rowsAfterErasure(old), 2);

  await current.text('schema', 'upgrade');
  assert.match((await current.run('doctor')).stdout, /legal hold on CRD01/);
  assert.equal(await rowsAfterErasure(current), 2);

  await current.text('hold', 'CRD01', '--narrow');
  assert.equal(await rowsAfterErasure(current), 0);
  console.log(`holds of ${version}: keep rows without an area until they are narrowed`);
};

export const upgradeNarrowHold = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  await using old = openLastro(installRelease(version), site);
  await using current = openLastro(checkout, site);
  await loadInstalments(old);
  await holdArea(old, 'CRD01');

  await current.text('schema', 'upgrade');
  assert.equal(await rowsAfterErasure(current), 0);
  console.log(`a hold of ${version}: keeps only its area's records`);
};
