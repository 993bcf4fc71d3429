import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { givenVersion } from '../../../test/models/given-version.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { judge } from './objections.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
});
afterAll(() => desk?.close());

const migration = new URL('../../../migrations/0151_training_comparisons.sql', import.meta.url);

test('the gate keeps the comparisons that earlier releases stored only as text', async () => {
  const withCutOff = (from: number, objections: string[]) =>
    givenVersion(desk.db, { approve: { from } }, objections);
  await givenVersion(desk.db);
  await desk.model('promote', 'giro', '1', '--reason', 'x', '--despite-objections');

  const text = 'it is worse than the champion: AUC 0.610 against 0.720 (± 0.010)';
  const worse = await withCutOff(561, ['uso looks like an identifier', text]);
  const uncompared = await withCutOff(562, [
    'it could not be compared with the champion when it was trained',
  ]);

  await desk.db.query('ALTER TABLE model_versions DROP lacked_comparison, DROP comparison_objections');
  await desk.db.query(await readFile(migration, 'utf8'));

  const { objections, lacksComparison } = await judge(desk.db, worse);
  expect(objections.filter(({ code }) => code === 'recorded')).toEqual([{ code: 'recorded', text }]);
  expect(lacksComparison).toBe(false);
  expect((await judge(desk.db, uncompared)).lacksComparison).toBe(true);

  await expect(desk.db.query('UPDATE model_versions SET lacked_comparison = false')).rejects.toThrow();
});
