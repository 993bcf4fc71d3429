import { expect, it } from 'vitest';
import { withoutParties } from './parties.ts';
import { declaredSubjects } from './subjects.ts';

const parties = { 'de.cpf': { erase: 'delete' }, 'para.cpf': { erase: 'anonymise' } } as const;
const payee = declaredSubjects(
  { personal: new Map([['document', { shown: 'hidden', parties }]]) },
  { fields: [{ name: 'document', type: 'string' }] },
).slice(1);

const de = '"de":{"cpf":"11144477735","nome":"João Sá Filho"}';
const para = '"para":{"cpf":"52998224725","nomeCompleto":"João Sá","chave":"js@example.com"}';

it.each([
  ['"Pgto.JOAO  SA, 529.982.247-25"', '"Pgto.X, X"'],
  ['["Jo\\u00e3o Sá",{"JS@example.com":52998224725}]', '["X",{"X":"X"}]'],
  ['"de João Sá Filho, 11144477735"', '"de João Sá Filho, 11144477735"'],
  ['[1.50,12345678901234567890,NaN,]', '[1.50,12345678901234567890,"NaN"]'],
])('replaces only the removed party in %s', (before, after) => {
  expect(withoutParties(`{${de},${para},"x":${before}}`, payee, () => false, 'X')).toBe(
    `{${de},"para":"X","x":${after}}`,
  );
});
