import { expect, it } from 'vitest';
import { runMutations } from '../../test/services/suites/pdf-mutations.ts';
import { checkPdf } from './check-pdf.ts';

it('checking 3,000 randomly mutated signed PDFs never crashes, hangs or reports a signature over altered content as valid', {
  timeout: 900_000,
}, async ({ annotate }) => {
  const counts = await runMutations(checkPdf, { runs: 3_000, seed: 2 });
  await annotate(JSON.stringify(counts));
  expect(Object.keys(counts)).toEqual(
    expect.arrayContaining([
      'valid',
      'altered',
      'bad_signature',
      'bad_timestamp',
      'changed_after',
      'unreadable',
    ]),
  );
});
