import { expect, it } from 'vitest';
import { declaredSubjects, unassignedColumns } from './subjects.ts';

const tableOf = (columns: object) => ({
  personal: new Map(Object.entries(columns)),
  fields: Object.keys(columns).map((name) => ({ name, type: 'string' as const })),
});

it('anonymising anybody in a silver row empties its hash, which therefore needs no `with`', () => {
  const table = tableOf({
    cpf: { erase: 'delete', with: ['nome'] },
    avalista: { erase: 'anonymise' },
    nome: {},
    hash_linha: {},
  });

  expect(declaredSubjects(table, table).map(({ own }) => own)).toEqual([
    ['cpf', 'nome', 'hash_linha'],
    ['avalista', 'hash_linha'],
  ]);
  expect(unassignedColumns(table, table.fields)).toEqual([]);
});

it('finds a personal column that was added after both people listed theirs', () => {
  const party = { erase: 'anonymise', with: [] };
  const table = tableOf({ de: party, para: party, email_de: {} });

  expect(unassignedColumns(table, table.fields)).toEqual(['email_de']);
});
