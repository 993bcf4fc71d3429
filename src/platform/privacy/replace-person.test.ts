import { expect, it } from 'vitest';
import { replaceInJson, replaceInText, withAliasesIn } from './replace-person.ts';

const person = { cpf: '52998224725', aliases: ['ana lima', 'ana@serra.example'] };

it.each([
  ["cpf NOT IN ('529.982.247-25','111.444.777-35')", "cpf NOT IN ('000.000.000-01','111.444.777-35')"],
  ['cpf IN (52998224725,52998224725,7)', 'cpf IN (00000000001,00000000001,7)'],
  ["nome IN ('ANA LIMA', 'Mariana Lima')", "nome IN ('Pessoa apagada', 'Mariana Lima')"],
  ['ana@serra.example, jo.ana@serra.example', 'apagado@example.invalid, jo.ana@serra.example'],
  ['contrato = 1529982247250', 'contrato = 1529982247250'],
])('replaces only the person in %s', (text, expected) => {
  expect(replaceInText(text, person)).toBe(expected);
});

it("clears the person's entry in a form, with a name that only the form has, and keeps the others", () => {
  const other = { cpf: '11144477735', name: 'Rui Costa', phone: '11 3333-0000', role: 'diretor' };
  const own = { cpf: '529.982.247-25', name: 'Ana Prado', phone: '11 99999-0000', role: 'diretor' };
  const json = JSON.stringify({ reason: 'Eleição de Ana Prado', people: [own, other] });

  expect(JSON.parse(replaceInJson(json, withAliasesIn(json, person)))).toEqual({
    reason: 'Eleição de Pessoa apagada',
    people: [{ cpf: '000.000.000-01', name: 'Pessoa apagada', phone: '', role: 'diretor' }, other],
  });
});
