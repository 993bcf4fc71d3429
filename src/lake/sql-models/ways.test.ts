import { expect, it } from 'vitest';
import { describeWays, type Facts, isOpen, planWays } from './ways.ts';

const [obstacle, hazard, pitfall, doubt] = ['avg', 'wide arithmetic', 'NaN', 'top ten'];

it.each<[Facts, string]>([
  [{ needsDuckDb: true, dialect: 'portable' }, 'duckdb'],
  [{ dialect: 'trino' }, 'as-written'],
  [{ isRejectedByDuckDb: true }, 'as-written'],
  [{ isRejectedByDuckDb: true, hasZone: true }, 'duckdb'],
  [{ dialect: 'portable', hazard }, 'as-written'],
  [{ dialect: 'portable', hasZone: true, obstacle, translation: 'preferred' }, 'translated duckdb'],
  [{ translation: 'preferred' }, 'translated as-written duckdb'],
  [{ translation: 'preferred', pitfall }, 'translated duckdb'],
  [{ translation: 'preferred', pitfall, hazard }, 'translated duckdb'],
  [{ translation: 'preferred', obstacle }, 'translated duckdb'],
  [{ translation: 'reserved' }, 'as-written'],
  [{ translation: 'reserved', pitfall }, 'translated duckdb'],
  [{ translation: 'reserved', hazard }, 'translated duckdb'],
  [{ translation: 'reserved', obstacle }, 'duckdb'],
  [{}, 'as-written'],
  [{ pitfall }, 'duckdb'],
  [{ hazard }, 'duckdb'],
  [{ obstacle }, 'duckdb'],
  [{ translation: 'preferred', obstacle, doubt }, 'duckdb'],
  [{ pitfall, doubt }, 'duckdb'],
  [{ hazard, doubt }, 'duckdb'],
])('a model with %j is tried in the ways: %s', (facts, expected) => {
  expect(planWays(facts).map(({ way }) => way)).toEqual(expected.split(' '));
});

it('sends no model as written once a guard has fired', () => {
  const [, ...fallbacks] = planWays({ translation: 'preferred' });

  expect(fallbacks.filter((way) => isOpen(way, 'guard'))).toMatchObject([{ way: 'duckdb' }]);
});

it('describes each fallback with its cause, and the risk of a portable model', () => {
  expect(describeWays(planWays({ translation: 'preferred', pitfall }))).toEqual([
    'if a value needs DuckDB or the engine fails: built on DuckDB',
  ]);
  expect(describeWays(planWays({ dialect: 'portable', doubt }))).toEqual([
    'sent as written, although it has top ten',
  ]);
});
