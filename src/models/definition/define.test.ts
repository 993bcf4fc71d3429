import { expect, test } from 'vitest';
import giro from '../../../examples/models/giro-pj.ts';
import { definitionWith, type Edit } from '../../../test/models/edited-model.ts';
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

const [nota, vinculo, table] = ['variables.nota', 'variables.vinculo', 'features.0'];
const feature = `${table}.values.atrasos`;
const setting = (value: unknown, paths: string[]): Edit[] => paths.map((path) => ({ [path]: value }));

const mistakes: Edit[] = [
  ...setting(undefined, [
    'name',
    'about',
    'area',
    'applications',
    'months',
    'variables',
    'approve',
    'customer',
    'features',
  ]),
  ...setting(undefined, [`${nota}.kind`, `${nota}.reason`, `${nota}.source`, 'approve.maxProbability']),
  ...setting(undefined, [`${table}.table`, `${table}.key`, `${table}.knownAt`, `${table}.values`]),
  ...setting(undefined, [`${feature}.aggregate`, `${feature}.days`]),
  ...setting(1, ['promotion', 'monitoring', 'group', 'outOfTime', 'approve.exploration']),
  ...setting(1, [`${nota}.bin`, `${nota}.reasons.lo`, `${table}.maxAge`, `${feature}.filter`]),
  ...setting('x', ['promote', `${nota}.kind`, `${nota}.trend`, `${nota}.unknown`, `${nota}.outOfRange`]),
  ...setting('x', [`${table}.keyType`, `${feature}.aggregate`]),
  ...setting(20, ['approve.from', 'approve.maxProbability', 'approve.explore', 'approve.maxMissing']),
  ...[[700, 500], [500, 500], [['a']]].map((bins) => ({ [`${nota}.bins`]: bins })),
  ...[
    [1, 2],
    [['clt'], ['clt', 'autonomo']],
  ].map((bins) => ({ [`${vinculo}.bins`]: bins })),
  ...['renda', 'Renda', 'vínculo'].map((word) => ({ barred: [word] })),
  { [`${vinculo}.special`]: [9] },
  { [`${vinculo}.outOfRange`]: 'refer' },
  { groups: ['vinculo'] },
  { weight: 'nota' },
  { name: 'Pessoal' },
  { onnx: { file: 'a.onnx' } },
  { 'features.1': definitionWith({}).features[0] },
  { [feature]: { latest: 'valor' } },
  { [feature]: { latest: 'valor', maxAgeDays: 9, days: 5 } },
  { [feature]: { latest: 'valor', maxAgeDays: 9, where: { tipo: 'atraso' } } },
  { [`${feature}.latest`]: 'valor', [`${table}.maxAgeDays`]: 9 },
  { [`${feature}.aggregate`]: 'sum' },
  { [`${feature}.where.tipo`]: [] },
];

test('accepts the definition that the mistakes are made in', () => {
  expect(defineModel(definitionWith({})).name).toBe('pessoal');
});

test.each(mistakes)('refuses the mistake %o', (edit) => {
  expect(() => defineModel(definitionWith(edit))).toThrow('is not valid');
});
