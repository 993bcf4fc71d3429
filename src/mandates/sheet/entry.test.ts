import { expect, it } from 'vitest';
import type { Representative } from '../model/schema.ts';
import { entryOf, renewalOf } from './entry.ts';
import { matchTerms } from './terms.ts';

const stored: Representative = { cpf: '90000030163', name: 'Rita', role: 'procurador', until: '2026-12-20' };
const row = (values: object) => ({
  line: 2,
  values: { cpf: stored.cpf, name: 'Rita', role: 'procurador', ...values },
});
const isNamed = (role: string): boolean => role === 'procurador';

it('a renewal inherits the restrictions of the latest term, unless a cell clears them', () => {
  const restrictions = { upTo: '1000.00', suspended: true, reservations: ['Só com o diretor'] };
  const base = renewalOf({}, [{ ...stored, from: '2026-01-01', ...restrictions }, stored]);
  const renewal = row({ from: '2026-12-21' });
  expect(entryOf(renewal, base, isNamed)).toEqual({ ...renewal.values, ...restrictions });
  expect(entryOf(row({ upTo: undefined }), base, isNamed)).not.toHaveProperty('upTo');
});

it('a new term keeps a title only if its row repeats it', () => {
  const terms = [{ ...stored, role: 'diretor', title: 'Presidente' }];
  expect(['diretor', 'presidente'].map((role) => renewalOf({}, terms, role)?.title)).toEqual([
    undefined,
    'Presidente',
  ]);
});

it('a row that spells a role in another grammatical gender updates the stored entry for that role', () => {
  const context = { name: 'a.csv', today: '2026-06-01' };
  const company = { cnpj: '11222333000181', name: 'Aurora', people: [stored] };
  const ended = row({ role: 'Procuradora', until: '2026-05-01' });
  expect(matchTerms(company, [ended], context).get(ended)).toBe(stored);
  expect(matchTerms(company, [ended, row({})], context).has(ended)).toBe(false);
  expect(entryOf(ended, stored, isNamed)).toEqual({ ...stored, until: '2026-05-01' });
  expect(entryOf(row({}), { ...stored, role: 'procuradora' }, isNamed).role).toBe('procurador');
});

it("a spreadsheet row clears a representative's right to stay in office after their term only if it moves the term's end earlier", () => {
  const staying: Representative = { ...stored, afterTerm: 'stays' };
  expect(entryOf(row({ until: '2026-05-01' }), staying, isNamed)).not.toHaveProperty('afterTerm');
  expect(entryOf(row({ until: stored.until }), staying, isNamed)).toEqual(staying);
});

it("a spreadsheet cell with one free-text reservation does not overwrite a representative's several stored reservations", () => {
  const entry = entryOf(row({ reservations: ['b'] }), { ...stored, reservations: ['a', 'b'] }, isNamed);
  expect(entry.reservations).toEqual(['a', 'b']);
});
