import { expect, it } from 'vitest';
import { authorityWords, doubtWords } from './signed-pdf.ts';

it("the signed PDF's headline warns that the signers are only assumed to have held office if the company was registered after they signed", () => {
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

it('tells a reviewer in which other orders the same signature was already used', () => {
  const check = { status: 'valid' as const, code: 'valid' as const, reason: '', caveats: [], signatures: [] };
  expect(doubtWords({ check, standings: [], otherOrders: ['A1', null] })).toContain(
    'já foi usada em uma ordem de outra área e na ordem A1.',
  );
});
