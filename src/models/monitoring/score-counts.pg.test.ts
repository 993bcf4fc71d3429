import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LakeFixture, openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { commit } from '../../lake/lake.ts';
import { replaceScoreCounts, writeScoreCounts } from './score-counts.ts';

let desk: LakeFixture;
beforeAll(async () => {
  desk = await openLakeFixture();
});
afterAll(() => desk.close());

it('the monitoring table counts each applicant once in the total and once in their segment, even if the segment column is null', async () => {
  await desk.session.connection.run(`CREATE TABLE pessoas AS SELECT DATE '2026-01-01' AS _mes, 'bom' AS _resultado,
    10::DOUBLE AS _valor, 1::DOUBLE AS _amostra, uf FROM (VALUES ('SP'), ('SP'), (NULL)) p (uf)`);
  const deps = desk as unknown as Parameters<typeof writeScoreCounts>[0];
  const model = { name: 'giro', area: 'CRD01', groups: ['uf'], variables: {} } as unknown as Parameters<
    typeof writeScoreCounts
  >[1];
  const add = await writeScoreCounts(deps, model, { number: 1, scores: { score: '500', isFresh: 'true' } });
  await commit({ lake: deps.lake, pool: desk.database.pool }, { fence: 'none' }, [
    replaceScoreCounts(model, add),
  ]);
  const sql = 'SELECT grupo, pessoas FROM t ORDER BY grupo NULLS FIRST';
  expect(await desk.rows('gold.monitor_modelos', {}, sql)).toEqual([
    { grupo: null, pessoas: '3' },
    { grupo: 'uf=', pessoas: '1' },
    { grupo: 'uf=SP', pessoas: '2' },
  ]);
});
