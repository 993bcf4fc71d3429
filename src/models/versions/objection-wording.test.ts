import { expect, test } from 'vitest';
import { objectionLine, objectionWords } from './objection-wording.ts';

test('an objection is worded in both languages from its code and values', () => {
  const objection = { code: 'fairness', subject: 'sexo', segment: null, ratio: 0.68, min: 0.8 } as const;
  expect(objectionLine(objection)).toMatch(/sexo is missing are approved 0\.68 times .* \[fairness:sexo\]$/);
  expect(objectionWords(objection)).toContain('sexo = sem valor é aprovado 0,68 vez');
});
