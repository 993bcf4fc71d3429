import { expect, test } from 'vitest';
import giro from '../../../examples/models/giro-pj.ts';
import { groupsOf, inputsOf } from './declaration.ts';
import { defineModel, modelKit } from './define.ts';

const { checked: _, ...model } = giro(modelKit);
const variable = { kind: 'number', reason: 'x', source: 'x' } as const;

test('rejects and names each variable that is barred by law or by the definition, or that is also listed in `groups`', () => {
  const declared = () =>
    defineModel({
      ...model,
      barred: ['estado_civil'],
      variables: { ...model.variables, cor_raca: variable, estado_civil_titular: variable, uf: variable },
    });
  expect(declared).toThrow(/cor_raca: (cor|raca) is barred/);
  expect(declared).toThrow(/estado_civil_titular: estado_civil is barred/);
  expect(declared).toThrow(/uf: it is a group as well/);
});

test('accepts a variable name that contains a barred word only as a substring', () => {
  expect(defineModel({ ...model, variables: { decoracao: variable, nomeacoes: variable } }).name).toBe(
    'giro_pj',
  );
});

test('names a misspelled or invalid field in the error', () => {
  expect(() => defineModel({ ...model, mouths: 12 } as never)).toThrow(/mouths/);
  expect(() => defineModel({ ...model, months: 0 })).toThrow(/months/);
});

const withVariable = (name, fields) => () =>
  defineModel({ ...model, variables: { ...model.variables, [name]: { ...variable, ...fields } } });

test('a variable whose name suggests a legally barred attribute is accepted with a justification, or if declared protected and so not scored', () => {
  expect(withVariable('tempo_endereco', { protected: false })).toThrow('`justification`');
  expect(
    withVariable('tempo_endereco', { protected: false, justification: 'Months at the address' }),
  ).not.toThrow();
  const { variables } = withVariable('racacor', { kind: 'category', protected: true })();
  expect(inputsOf({ variables }).map(({ name }) => name)).not.toContain('racacor');
  expect(groupsOf({ variables })).toEqual(['racacor']);
});

test.each([
  [{ bins: [2, 1] }, 'ascending edges'],
  [{ bins: [1], trend: 'rising' }, 'cannot have a `trend`'],
  [{ kind: 'category', bins: [['a'], ['a']] }, 'each category once'],
  [{ kind: 'category', special: [9] }, 'is for numbers'],
])(
  'a model variable is rejected if its bins are out of order, repeat a category or conflict with another option: %j',
  (fields, message) => {
    expect(withVariable('x', fields)).toThrow(message);
  },
);
