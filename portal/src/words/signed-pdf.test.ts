import { expect, it } from 'vitest';
import { authorityWords } from './signed-pdf.ts';

it('says in the headline that a sufficient authority rests on an assumption', () => {
  const wordsIf = (beforeRecord: boolean) =>
    authorityWords({
      status: 'valid',
      code: 'valid',
      reason: '',
      caveats: [],
      signatures: [],
      authority: 'sufficient',
      beforeRecord,
    });
  expect(wordsIf(false)).toMatchObject({ tone: 'good', details: [] });
  expect(wordsIf(true)).toEqual({
    tone: 'warn',
    title: expect.stringContaining('se já exercia o cargo'),
    details: [expect.stringContaining('Supôs-se')],
  });
});
