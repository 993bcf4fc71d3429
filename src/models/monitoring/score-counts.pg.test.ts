import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LakeFixture, openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { commit } from '../../lake/lake.ts';
import { writeScoreCounts } from './score-counts.ts';

let desk: LakeFixture;
beforeAll(async () => {
  desk = await openLakeFixture();
});
afterAll(() => desk.close());

it('the monitoring tables count each applicant once in the total and once in their segment, even if the segment column is null', async () => {
  await desk.session.connection.run(`CREATE TABLE pessoas AS SELECT DATE '2026-01-01' AS _mes, 'bom' AS _resultado,
    10::DOUBLE AS _valor, 1::DOUBLE AS _amostra, uf FROM (VALUES ('SP'), ('SP'), (NULL)) p (uf)`);
  const deps = desk as unknown as Parameters<typeof writeScoreCounts>[0];
  const model = { name: 'giro', area: 'CRD01', groups: ['uf'], variables: {} } as unknown as Parameters<
    typeof writeScoreCounts
  >[1];
  const changes = await writeScoreCounts(deps, model, {
    number: 1,
    scores: { score: '500', isFresh: 'true' },
  });
  await commit({ lake: deps.lake, pool: desk.database.pool }, { fence: 'none' }, changes);

  expect(await desk.rows('gold.monitor_modelos', {}, 'SELECT pessoas FROM t')).toEqual([{ pessoas: '3' }]);
  expect(
    await desk.rows('gold.monitor_grupos', {}, 'SELECT grupo, categoria, pessoas FROM t ORDER BY 3'),
  ).toEqual([
    { grupo: 'uf', categoria: null, pessoas: '1' },
    { grupo: 'uf', categoria: 'SP', pessoas: '2' },
  ]);
});
