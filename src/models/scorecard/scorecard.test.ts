// @module-tag slow
import { afterAll, beforeAll, expect, test } from 'vitest';
import { allRows, type DuckSession, openDuckDb } from '../../platform/duckdb/session.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { outcomeSql } from '../training/outcome.ts';
import { calibrate, probabilityOf } from './calibration.ts';
import { compareScores } from './compare.ts';
import { auc, divergence, divergenceLimit, ks, totalOf, woe } from './counts.ts';
import { fitScorecard, type LearnedVariable } from './fit-scorecard.ts';
import { scoreSql } from './score-sql.ts';
import { binLabel, type Scorecard, scoreOf, type VariableKind } from './scorecard.ts';

let session: DuckSession;
beforeAll(async () => {
  session = await openDuckDb({ threads: 2 });
});
afterAll(() => session.close());

/** Fits a scorecard to a query with a variable `x` and a boolean outcome `bad`. */
const learned = async (people: string, kind: VariableKind) => {
  await session.connection.run(
    `CREATE OR REPLACE TABLE t AS SELECT x, bad AS _mau, 1 AS _peso FROM (${people})`,
  );
  return fitScorecard({ connection: session.connection, relation: 't' }, [{ name: 'x', kind }]);
};

const binsOf = ({ characteristics }: Scorecard) => characteristics[0]?.bins ?? [];
const edgesOf = (card: Scorecard) => binsOf(card).map((bin) => ('upTo' in bin ? bin.upTo : 'missing'));

test('gives a bin without defaults a finite weight of evidence and leaves the other bins unchanged', () => {
  const bins = [
    { good: 40, bad: 0 },
    { good: 50, bad: 10 },
    { good: 10, bad: 10 },
  ];
  const weights = bins.map((bin) => woe(bin, totalOf(bins)));
  expect(weights[0]).toBeCloseTo(2.772589, 6);
  expect(weights[1]).toBeCloseTo(0, 6);
  expect(weights[2]).toBeCloseTo(-1.609438, 6);
});

test('computes a finite, symmetric PSI if a band is empty in one period', () => {
  expect(divergence([50, 50, 0], [40, 40, 20])).toBeCloseTo(0.76396, 6);
  expect(divergence([40, 40, 20], [50, 50, 0])).toBeCloseTo(0.76396, 6);
  expect(divergence([900, 100], [90, 10])).toBeCloseTo(0, 6);
});

test('gives a very high PSI to a variable that becomes mostly missing, and scores missing values with the missing bin', async () => {
  expect(divergence([500, 500, 0], [25, 25, 950])).toBeCloseTo(10.0143, 6);
  const { card } = await learned(
    `SELECT CASE WHEN i % 4 = 0 THEN NULL ELSE i % 50 END::DOUBLE AS x,
       CASE WHEN i % 4 = 0 THEN i % 8 = 0 ELSE i % 10 = 1 END AS bad FROM range(4000) r(i)`,
    'number',
  );
  const missing = binsOf(card).at(-1);
  expect(missing?.woe).toBeCloseTo(Math.log(500 / 3100 / (500 / 900)), 6);
  expect(missing?.points).toBeLessThan(0);
  for (const person of [{ x: null }, { x: Number.NaN }, {}])
    expect(scoreOf(card, person).score).toBe(card.base + (missing?.points ?? 0));
});

test('counts ties as half in the AUC, and returns no AUC for a single class', () => {
  expect(
    auc([
      { good: 0, bad: 1 },
      { good: 1, bad: 1 },
    ]),
  ).toBe(0.75);
  expect(auc([{ good: 7, bad: 3 }])).toBe(0.5);
  expect(ks([{ good: 7, bad: 3 }])).toBe(0);
  expect(auc([{ good: 7, bad: 0 }])).toBeUndefined();
});

test('raises the PSI limit for a small sample, so that chance does not trigger an alert', () => {
  const now = [4, 13, 8, 12, 9, 14, 7, 11, 6, 16];
  expect(divergence(new Array(10).fill(10_000), now)).toBeCloseTo(0.145757, 6);
  expect(divergenceLimit(10, 100_000, 100)).toBeCloseTo(0.217, 3);
});

test('bins a two-valued variable by value, gives a dominant value its own bin, and excludes a constant variable', async () => {
  const two = await learned(
    `SELECT CASE WHEN i < 20 THEN 10 ELSE 20 END::DOUBLE AS x,
       CASE WHEN i < 20 THEN i % 2 = 0 ELSE i % 10 = 0 END AS bad FROM range(60) r(i)`,
    'number',
  );
  expect(edgesOf(two.card)).toEqual([10, null, 'missing']);
  expect(binsOf(two.card)[0]?.woe).toBeCloseTo(-1.189584, 6);
  expect(binsOf(two.card)[1]?.woe).toBeCloseTo(1.007641, 6);
  const zeros = await learned(
    `SELECT 0::DOUBLE AS x, i % 10 = 0 AS bad FROM range(700) r(i)
     UNION ALL SELECT i, i % 2 = 0 FROM range(1, 301) r(i)`,
    'number',
  );
  expect(edgesOf(zeros.card)).toEqual([0, null, 'missing']);
  const one = await learned('SELECT 1::DOUBLE AS x, i % 2 = 0 AS bad FROM range(100) r(i)', 'number');
  expect(one.card.characteristics).toEqual([]);
  expect(one.candidates).toEqual([{ variable: 'x', iv: 0, excluded: 'constant' }]);
});

test('scores an unseen category as neutral, and treats 1 and "1" as one category', async () => {
  const { card } = await learned(
    "SELECT ['1', '2', '3'][1 + i % 3] AS x, i % (4 + 3 * (i % 3)) = 0 AS bad FROM range(3000) r(i)",
    'category',
  );
  expect(scoreOf(card, { x: 'new' }).score).toBe(card.base);
  expect(scoreOf(card, { x: 1 }).score).toBe(scoreOf(card, { x: '1' }).score);
  expect(scoreOf(card, { x: '1' }).score).not.toBe(card.base);
});

test('puts a value on a bin edge in the same bin in SQL and TypeScript, even after a JSON round trip', async () => {
  const { card } = await learned(
    'SELECT (i % 10) * 0.1::DOUBLE AS x, i % 10 >= 4 AND i % 20 >= 10 AS bad FROM range(2000) r(i)',
    'number',
  );
  const again = JSON.parse(canonicalJson(card)) as Scorecard;
  const rows = await allRows(session.connection, `SELECT DISTINCT x, ${scoreSql(again)} AS score FROM t`);
  expect(rows).toHaveLength(10);
  for (const { x, score } of rows) expect(scoreOf(again, { x: x as number }).score).toBe(Number(score));
});

test('labels a loan as immature until its 12-month observation period ends, even if it has already defaulted', async () => {
  const rows = await allRows(
    session.connection,
    `SELECT loan, ${outcomeSql({ months: 12, asOf: '2026-02-01' })} AS outcome
     FROM (VALUES ('A', DATE '2025-01-10', DATE '2025-05-01'), ('B', DATE '2025-01-20', NULL),
       ('C', DATE '2025-10-05', DATE '2025-12-20'), ('D', DATE '2025-10-07', NULL), ('E', DATE '2025-11-02', NULL))
       l(loan, data_contrato, data_inadimplencia) ORDER BY loan`,
  );
  expect(rows.map(({ outcome }) => outcome)).toEqual(['mau', 'bom', 'imaturo', 'imaturo', 'imaturo']);
});

const variables: readonly LearnedVariable[] = [
  { name: 'renda', kind: 'number' },
  { name: 'idade', kind: 'number' },
  { name: 'uf', kind: 'category' },
];

test('trains a byte-identical scorecard for any row order and thread count', async () => {
  const cards = new Set<string>();
  for (const [threads, order] of [
    [1, 'i'],
    [2, 'hash(i)'],
    [4, '-i'],
  ] as const) {
    await session.connection.run(`SET threads = ${threads}`);
    await session.connection.run(
      `CREATE OR REPLACE TABLE many AS SELECT i, CASE WHEN hash(i) % 9 > 0 THEN (hash(i, 1) % 9000)::DOUBLE / 7 END AS renda,
         (hash(i, 2) % 60)::DOUBLE AS idade, ['SP', 'RJ', 'MG', 'AC'][1 + (hash(i, 3) % 4)::INT] AS uf, 1 + (hash(i, 4) % 2)::INT AS _peso,
         hash(i, 5) % 100 < 10 + hash(i, 2) % 60 / 3 + (hash(i, 3) % 4) * 5 - hash(i, 1) % 9000 / 900 AS _mau
       FROM range(12000) r(i) ORDER BY ${order}`,
    );
    const { card } = await fitScorecard({ connection: session.connection, relation: 'many' }, variables);
    expect(card.characteristics.map(({ variable }) => variable)).toEqual(['renda', 'idade', 'uf']);
    cards.add(canonicalJson(card));
    const wrong = (
      await allRows(session.connection, `SELECT renda, idade, uf, ${scoreSql(card)} AS score FROM many`)
    ).filter(
      ({ renda, idade, uf, score }) =>
        scoreOf(card, { renda: renda as number, idade: idade as number, uf: uf as string }).score !==
        Number(score),
    );
    expect(wrong).toEqual([]);
  }
  await session.connection.run('SET threads = 2');
  expect(cards.size).toBe(1);
});

test('calibrates probabilities that fall with the score and sum to the observed defaults', () => {
  const scores = [
    { score: 400, good: 0, bad: 5 },
    { score: 500, good: 11, bad: 9 },
    { score: 550, good: 90, bad: 10 },
    { score: 600, good: 50, bad: 0 },
  ];
  const calibration = calibrate(scores, 175);
  if (!calibration) throw new Error('expected a calibration');
  const chances = scores.map(({ score }) => probabilityOf(calibration, score));
  expect(chances).toEqual(chances.toSorted((one, next) => next - one));
  const expected = scores.reduce((sum, { good, bad }, at) => sum + (good + bad) * (chances[at] ?? 0), 0);
  expect(expected).toBeCloseTo(24, 5);
  expect(
    calibrate(
      scores.map(({ score, good }) => ({ score, good, bad: 0 })),
      175,
    ),
  ).toBeUndefined();
});

test('finds a significant AUC difference only if one score is really better', () => {
  const cells = (second: (isBad: boolean, at: number) => number) =>
    Array.from({ length: 2_000 }, (_, at) => {
      const isBad = at % 5 === 0;
      const first = (at * 7) % 100;
      return { scores: [first, second(isBad, at)] as const, isBad, weight: 1, squares: 1 };
    });
  const same = compareScores(cells((_, at) => (at * 11) % 100));
  expect(Math.abs(same?.difference ?? 1)).toBeLessThan(3 * (same?.error ?? 0));
  const better = compareScores(cells((isBad, at) => ((at * 11) % 100) - (isBad ? 30 : 0)));
  expect(better?.difference).toBeGreaterThan(3 * (better?.error ?? 1));
  expect(compareScores(cells(() => 1).filter(({ isBad }) => isBad))).toBeUndefined();
});

test("a computed edge's label has no floating-point noise", () => {
  expect(binLabel([{ upTo: 0.2 * 3 }], 0, {})).toBe('≤ 0.6');
});

test('a printed bin edge hides rounding noise, but keeps the digits that decide a bin', () => {
  const words = { missing: '', others: '', special: '', all: '' };
  const labelOf = (upTo: number) => binLabel([{ upTo, points: 0, good: 1, bad: 1, woe: 0 }], 0, words);

  expect(labelOf(0.1 * 6)).toBe('≤ 0.6');
  expect(Number(labelOf(7_000 / 48_000).slice(2))).toBe(7_000 / 48_000);
});
