import { expect, it } from 'vitest';
import {
  numberWarning,
  type Parameter,
  parametersIn,
  withSavedDefaults,
  withTyped,
} from '../src/pages/lake/parameters.ts';

const text = (name: string, value: string | null = null): Parameter => ({ name, type: 'text', value });

it.each([
  ['valor>=$x', '1.000', 'decimal', '1000'],
  ['$X < valor', '1.000,50', 'decimal', '1000.50'],
  ['valor BETWEEN 0 AND $x', '2,5', 'decimal', '2.5'],
  ['raiz = $x', '12.345.678', 'text', '12.345.678'],
  ['raiz <> $x', '12.345.678', 'text', '12.345.678'],
  ['agencia >= $x', '0012', 'text', '0012'],
])('a new parameter in %s reads %s as %s', (sql, x, type, value) => {
  expect(withTyped(parametersIn(sql, [], { x }), { x })).toEqual([{ name: 'x', type, value }]);
});

it('a parameter declared as text stays text, and warns of a Brazilian number', () => {
  expect(parametersIn('valor >= $x', [text('x')], { x: '1.000' })).toEqual([text('x')]);
  expect(numberWarning('text', '1.000')).toContain('escreva 1000');
  expect([numberWarning('text', '1000'), numberWarning('decimal', '1.000')]).toEqual([undefined, undefined]);
});

it('saving keeps the saved defaults, unless one is of another type', () => {
  const retyped: Parameter = { name: 'minimo', type: 'decimal', value: '1000' };
  const edited = [text('area', 'CRD02'), text('uf'), text('loja', 'Sé'), retyped];

  expect(withSavedDefaults(edited, [text('area'), text('uf', 'SP'), text('minimo', '1.000')])).toEqual([
    text('area'),
    text('uf', 'SP'),
    text('loja', 'Sé'),
    retyped,
  ]);
});
