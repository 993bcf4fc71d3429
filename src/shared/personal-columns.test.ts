import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { cpfEvidence, kindBesideCpfs } from './personal-columns.ts';

const many = (make: (n: number) => string): string[] => Array.from({ length: 200 }, (_, n) => make(n + 1));

it.each([
  ['CPFs', many(cpfNumber)],
  ['one punctuated CPF', ['529.982.247-25']],
  ['CPFs among CNPJs', many((n) => (n % 20 === 0 ? cpfNumber(n) : cnpjNumber(n)))],
])('finds %s in a column of any name', (_, values) => {
  expect(cpfEvidence('titular', values)).toBe('cpfs');
});

it.each([
  ['CNPJs', many(cnpjNumber)],
  ['serial numbers, of which some have valid check digits', many((n) => String(52_998_224_700 + n))],
  ['phone numbers', many((n) => String(11_987_650_000 + n * 37))],
])('does not take %s for CPFs', (_, values) => {
  expect(cpfEvidence('numero', values)).not.toBe('cpfs');
});

it('takes names and contacts for personal beside CPFs, but not the names of things', () => {
  const columns = ['nome', 'nome_cliente', 'email', 'telefone', 'nome_produto', 'uf', 'valor'];

  expect(columns.filter((name) => kindBesideCpfs({ name, isText: true }))).toEqual(columns.slice(0, 4));
});
