import { expect, it } from 'vitest';
import type { Company } from '../model/schema.ts';
import { companyChangedSince } from './changed-since.ts';

const ana = { cpf: '90000000094', name: 'Ana', role: 'diretor', from: '2020-01-01', until: '2030-01-01' };
const bia = { cpf: '90000000175', name: 'Bia', role: 'procurador' };
const grant = { id: 'p', kind: 'procuracao', from: '2024-03-01' } as const;
const granted = { instruments: [grant], people: [ana, { ...bia, instrument: 'p' }] };
const company: Company = { cnpj: '11222333000181', name: 'Aurora', people: [ana] };

const instant = (day: string): number => Date.parse(`${day}T00:00:00-03:00`);
const edited = '2026-06-01';

it.each<[string, Partial<Company>[], string | null]>([
  ['a new e-mail address', [{ people: [{ ...ana, email: 'a@aurora.example' }] }], edited],
  [
    'a new e-mail address after many versions',
    [...Array(70).fill({}), { people: [{ ...ana, email: 'a@aurora.example' }] }],
    edited,
  ],
  ['a renewal before the term ends', [{ people: [{ ...ana, until: '2032-01-01' }] }], edited],
  ['a new person without a start', [{ people: [ana, bia] }], edited],
  ['a new name after a backdated edit', [granted, { ...granted, name: 'Aurora Ltda' }], edited],
  ['a backdated end', [{ people: [{ ...ana, until: '2025-05-01' }] }], '2025-05-01'],
  ['an end that is undone', [{ people: [{ ...ana, until: '2025-05-01' }] }, {}], '2025-05-01'],
  ['a later start', [{ people: [{ ...ana, from: '2024-01-01' }] }], '2020-01-01'],
  ['a new instrument with a start', [granted], '2024-03-01'],
  [
    'a revoked instrument',
    [granted, { ...granted, instruments: [{ ...grant, revokedAt: '2025-02-01T03:00:00Z' }] }],
    '2025-02-01',
  ],
  ['the first version', [], null],
])('finds when %s first changes a power', (_, edits, day) => {
  const versions = [{}, ...edits].map((edit, index) => ({
    content: { ...company, ...edit },
    storedAt: index === edits.length ? instant(edited) : instant('2023-01-01') + index,
  }));

  expect(companyChangedSince(versions)).toBe(day ? instant(day) : -Infinity);
});
