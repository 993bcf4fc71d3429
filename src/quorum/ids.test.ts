import { expect, test } from 'vitest';
import {
  formatApprovalId,
  formatConditionId,
  formatDelegatedId,
  formatGroupId,
  isConditionId,
  isDelegatedId,
  parseApprovalId,
  parseGroupId,
} from './ids.ts';

test.each([
  ['diretor', { roles: ['diretor'], qualifiers: [] }],
  ['pj1:socio+pj1:socia', { roles: ['pj1:socio', 'pj1:socia'], qualifiers: [] }],
  ['procurador@instrumento-2@gerente', { roles: ['procurador'], qualifiers: ['instrumento-2', 'gerente'] }],
  [
    'diretor@(diretor(a) geral)@matriz',
    { roles: ['diretor'], title: 'diretor(a) geral', qualifiers: ['matriz'] },
  ],
])('the group id %s is formatted and parsed back', (id, parts) => {
  expect(formatGroupId(parts)).toBe(id);
  expect(parseGroupId(id)).toEqual(parts);
});

test('an approval id is formatted and parsed back', () => {
  const parts = { prefix: 'pj1:', version: 12, position: 3 };
  expect(formatApprovalId(parts)).toBe('pj1:v12-aprovacao-3');
  expect(parseApprovalId('pj1:v12-aprovacao-3')).toEqual(parts);
  expect(parseApprovalId('aprovacao-do-conselho')).toBeUndefined();
});

test("a condition's id is told from its rule's", () => {
  expect(formatConditionId('regra-2', 1)).toBe('regra-2/condicao-1');
  expect(['regra-2/condicao-1/issue_credit_note', 'regra-2'].map(isConditionId)).toEqual([true, false]);
});

test("a delegated rule's id is told from its rule's", () => {
  expect([formatDelegatedId('regra-2', 'instrumento-1'), 'regra-2'].map(isDelegatedId)).toEqual([
    true,
    false,
  ]);
});
