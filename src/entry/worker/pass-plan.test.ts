import { expect, it } from 'vitest';
import { type PassTable, planRounds } from './pass-plan.ts';

const of =
  (kind: PassTable['kind']) =>
  (table: string, ...reads: string[]): PassTable => ({ kind, model: { table, reads } });
const [events, pipeline, transform] = [of('consolidation'), of('pipeline'), of('transform')];

const roundsOf = (...tables: PassTable[]): Record<string, number> => Object.fromEntries(planRounds(tables));

it('builds any chain of transforms in the first round', () => {
  const tables = [transform('b', 'a', 'e'), transform('a', 's'), pipeline('s', 'e'), events('e')];

  expect(roundsOf(...tables)).toEqual({ e: 1, s: 1, a: 1, b: 1 });
});

it('runs a pipeline, and its downstream tables, a round after the missing table that it links to', () => {
  const tables = [
    pipeline('s'),
    transform('a', 's'),
    pipeline('t', 'a'),
    transform('b', 't'),
    pipeline('u', 't'),
  ];

  expect(roundsOf(...tables)).toEqual({ s: 1, a: 1, t: 2, b: 2, u: 3 });
});

it('gives every table of a cycle a round', () => {
  expect(Object.keys(roundsOf(transform('a', 'b'), transform('b', 'a')))).toEqual(['a', 'b']);
});
