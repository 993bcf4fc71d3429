import { expect, it } from 'vitest';
import { scriptText } from './batches.ts';

const transactionOf = (length: number, value = ''): string[] => [
  'BEGIN TRANSACTION;',
  ...Array.from({ length }, (_, n) => `INSERT INTO t VALUES (${n}, '${value}');`),
  'COMMIT;',
];

it('a short script is only its statements', () => {
  expect(scriptText(transactionOf(2))).toBe(`${transactionOf(2).join('\n')}\n`);
});

it.each([
  ['many', transactionOf(1_200)],
  ['long', transactionOf(3, 'x'.repeat(2_100_000))],
])(
  '%s statements are divided into batches that each require the end of the previous one',
  (_, statements) => {
    const script = scriptText(statements);
    const boundaries = script.matchAll(
      /^SET CONTEXT_INFO (\w+);\nGO\nIF @@TRANCOUNT = 0 .* <> \1\n {2}THROW/gm,
    );

    expect([...boundaries].map(([, mark]) => Number(mark))).toEqual([1, 2]);
    expect(script.match(/^(BEGIN|INSERT|COMMIT).*/gm)).toEqual(statements);
  },
);
