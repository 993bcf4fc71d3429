import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { checkEntry } from './check.ts';
import type { Kind } from './schema.ts';

const refusedFields = (kind: Kind, value: object): string[] =>
  checkEntry(kind, value).issues.map(({ path }) => path.join('.'));

const jointly = (given: object) => ({
  template: 'em-conjunto',
  with: { administradores: 'diretor', ...given },
});

it.each<[object, string]>([
  [{ signers: ['diretor'] }, 'signers.0'],
  [{ signers: [null] }, 'signers.0'],
  [{ signers: [[{ diretor: 1 }]] }, 'signers.0'],
  [{ signers: [{ roles: { diretor: 0 } }] }, 'signers.0.roles.diretor'],
  [{ signers: [{ roles: { diretor: 1 }, mandatoy: [cpfNumber(1)] }] }, 'signers.0.mandatoy'],
  [{ signers: [{ mandatory: ['11222333000180'] }] }, 'signers.0.mandatory.0'],
  [{ template: 'em-conjuto' }, 'template'],
  [jointly({ quantos: 2, limite: '10.00' }), 'with.limite'],
  [jointly({ quantos: 0 }), 'with.quantos'],
  [jointly({ quantos: 1.5 }), 'with.quantos'],
  [jointly({}), 'with.quantos'],
])('validation rejects the malformed signing rule %j, and points to the faulty field %s', (rule, field) => {
  const people = [{ cpf: cpfNumber(1), name: 'Ana', role: 'diretor' }];
  const company = { cnpj: cnpjNumber(1), name: 'Aurora', people, rules: [{ power: '*', ...rule }] };
  expect(refusedFields('companies', company)).toEqual([`rules.0.${field}`]);
});

it.each([
  ['100.01', '100.00', ['maxAmount']],
  ['100.00', '100.00', []],
  ['99.00', '100.00', []],
  ['100.00', undefined, []],
])(
  'accepts an area with minimum amount %s and maximum amount %s only if the minimum does not exceed the maximum',
  (minAmount, maxAmount, refused) => {
    expect(refusedFields('areas', { id: 'JUR01', name: 'Jurídico', minAmount, maxAmount })).toEqual(refused);
  },
);

it.each([
  ['conselho', []],
  ['conselo', ['approvals.0.fact']],
])('checks an approval of %s against a rule that goes to review for a missing title', (fact, refused) => {
  const company = {
    cnpj: cnpjNumber(1),
    name: 'Aurora',
    people: [
      { cpf: cpfNumber(1), name: 'Ana', role: 'diretor' },
      { cpf: cpfNumber(2), name: 'Bruno', role: 'presidente' },
    ],
    rules: [{ power: '*', signers: [{ diretor: 'all' }], needs: ['conselho'] }],
    facts: { conselho: 'Aprovação do conselho' },
    approvals: [{ fact, text: 'Ata de 3 de março' }],
  };
  expect(refusedFields('companies', company)).toEqual(refused);
});
