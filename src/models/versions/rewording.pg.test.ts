// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { applicants, csvOf } from '../../../test/models/applicants.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { pendingChanges } from './approvals.ts';
import { findVersion, readProvenance } from './versions.ts';

const fileOf = (count: number, seed: number) =>
  csvOf(applicants(count, { seed }).map(({ renda, atrasos, mau }) => ({ renda, atrasos, mau })));

let desk: Awaited<ReturnType<typeof openModelDesk>>;
let declaration: ModelDeclaration;

const promoteAs = (person: string, version: string, ...flags: string[]) => {
  vi.stubEnv('LASTRO_RUN_BY', person);
  return desk.model('promote', 'r', version, '--reason', 'committee', ...flags);
};

beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  await desk.load('c.r', fileOf(700, 1));
  await desk.text('new', 'r', '--from', 'c.r', '--target', 'mau');
  await desk.model('train', 'r');

  ({ declaration } = await readProvenance(desk.db, await findVersion(desk.db, 'r', '1')));
  declaration = { ...declaration, promote: 'two_people' };
  await desk.define(declaration);
  await desk.model('train', 'r');
  for (const person of ['ana', 'bia']) await promoteAs(person, '2', '--despite-objections');
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await desk?.close();
});

test('a rewording keeps the scores and the overruled objections, and still needs two people', async () => {
  const { variables } = JSON.parse(await readFile(join(desk.folder, 'r.request.json'), 'utf8'));
  const apply = () => desk.apply('r', { ...variables, renda: 500, atrasos: 5 });
  const { score } = await apply();
  await desk.tick();
  expect(await desk.text('monitor', 'r')).toMatch(/too little to measure.*1 decision.*30 are needed/s);

  await desk.load('c.r', fileOf(100, 2));
  expect(await desk.text('monitor', 'r')).toMatch(/100 applications, .* PSI \d.*AUC 0\.\d+ \(predicted/);
  declaration.variables.atrasos.reasons = { high: 'Há atrasos recentes.' };
  await desk.define(declaration);
  expect(await desk.text('reword', 'r')).toMatch(/already overruled.*promote r 3/s);

  for (const _ of [1, 2]) expect(await promoteAs('ana', '3')).toMatchObject({ status: 'requested' });
  expect(await pendingChanges(desk.db, 'r')).toMatchObject([
    { overruled: [{ code: 'few-defaults' }, { code: 'low-auc' }] },
  ]);
  expect(await promoteAs('bia', '3')).toMatchObject({ status: 'applied' });

  const decision = await apply();
  expect(decision).toMatchObject({ version: 3, score });
  expect(JSON.stringify(decision.reasons)).toContain('Há atrasos recentes.');
  expect(await desk.text('reproduce', 'r', '3')).toContain('byte for byte');
});

test('a version trained on other rows inherits no overruling', async () => {
  await desk.model('train', 'r');
  await expect(promoteAs('ana', '4')).rejects.toThrow('--overrule few-defaults');
});

test('a change beyond the wording is refused by name', async () => {
  await desk.define({ ...declaration, promote: 'person' });
  await expect(desk.text('reword', 'r')).rejects.toThrow(/more than the wording.*promote/);
});
