import { expect, test } from 'vitest';
import { smallArtefact } from '../../../test/models/given-version.ts';
import { scoreOf } from '../scorecard/scorecard.ts';
import { decide } from './decide.ts';
import { explain, reasonsOf } from './reasons.ts';

const bad = scoreOf(smallArtefact.card, { atrasos: 3, uso: 0.9 });
const decideFor = (applicationId: string, amountCents: number | null = 500_00) =>
  decide(smallArtefact, { applicationId, amountCents }, bad.score);

test('explains a refusal with the variables that cost the most points first', () => {
  expect(bad.score).toBe(445);
  expect(decideFor('a')).toMatchObject({ isApproved: false, propensity: 0.1 });
  const reasons = reasonsOf(smallArtefact, { atrasos: 3, uso: 0.9 }, bad.parts, { isRefused: true });
  expect(explain({ isApproved: false, isReferred: false, reviewed: null }, reasons)).toBe(
    'O pedido foi recusado. O valor de “Atrasos nos últimos 12 meses” é alto (3). O valor de “Uso do limite” é alto (0,9).',
  );
});

test('approves a deterministic tenth of the low-amount applications below the cut-off for exploration, and no high-amount ones', () => {
  const explored = Array.from({ length: 2_000 }, (_, at) => decideFor(`p-${at}`)).filter(
    ({ isExplored }) => isExplored,
  );
  expect(explored.length).toBeGreaterThan(150);
  expect(explored.length).toBeLessThan(250);
  const first =
    Array.from({ length: 100 }, (_, at) => `p-${at}`).find((id) => decideFor(id).isExplored) ?? '';
  expect(decideFor(first)).toMatchObject({ isApproved: true, isExplored: true });
  for (const amount of [1_000_01, null])
    expect(decideFor(first, amount)).toMatchObject({ isApproved: false, isExplored: false, propensity: 0 });
});

test('gives an applicant with no known values the average score', () => {
  const { score } = scoreOf(smallArtefact.card, { atrasos: null, uso: null });
  expect(score).toBe(560);
  expect(decide(smallArtefact, { applicationId: 'a', amountCents: null }, score)).toMatchObject({
    isApproved: true,
    isExplored: false,
    propensity: 1,
  });
});
