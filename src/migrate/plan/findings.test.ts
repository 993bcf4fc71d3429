import { expect, it } from 'vitest';
import { nameFindings } from './findings.ts';

const refused = (...names: string[]): string[] =>
  nameFindings('dbo.Cota', names)
    .filter(({ kind }) => kind === 'refused')
    .map(({ words }) => words);

it('rejects and reports names that would collide in PostgreSQL', () => {
  const long = 'percentual da taxa de administração cobrado dos consorciados';
  expect(refused(`${long} entrada`, `${long} entrega`)).toEqual([
    expect.stringContaining(`${long} entrada and ${long} entrega would have one name`),
  ]);
  // The 63rd byte is the first half of a two-byte letter, so the whole letter is truncated.
  const [one, other] = ['é', 'ā'].map((letter) => 'a'.repeat(62) + letter);
  expect(refused(String(one), String(other))).toHaveLength(1);
  expect(refused('Valor Pago', 'ValorPago', 'valor_pago')).toHaveLength(1);
  expect(refused('Valor', 'Taxa', long)).toEqual([]);
});
