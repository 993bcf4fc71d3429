import { expect, it } from 'vitest';
import type { MandateCompany } from '../../src/client/openapi.ts';
import { addEntry, formOf, recordOf, withRow } from '../src/pages/companies/editor/company-form.ts';
import { sourceIndexOf, withConversion } from '../src/pages/companies/editor/conversion.ts';
import { withCurrentRules } from '../src/pages/companies/editor/earlier-drafts.ts';
import { openQuestions } from '../src/pages/companies/editor/open-questions.ts';
import { type Row, rowsIn, type Values, withValue } from '../src/pages/companies/editor/rows.ts';

const attorney = { cpf: '90000030163', name: 'Ana', role: 'procurador' };
const rule = { power: '*', signers: [{ procurador: 1 }] };
const stored: MandateCompany = { cnpj: '11222333000181', name: 'Aurora', people: [attorney], rules: [rule] };

const limits = [{ per: 'month' as const, upTo: '9.00' }];
const rules = [
  { id: 'regra-1', power: '*', allow: [{ procurador: 1 }] },
  { id: 'regra-1.2', power: 'sign_guarantee', forbid: true, unless: ['ata'] },
];
const converted = { ...stored, people: [{ ...attorney, limits }], rules, facts: { ata: 'ata dos sócios' } };

it('a conversion keeps what the clerk has already typed', () => {
  const form = addEntry(formOf(stored), 'rules', undefined, { kind: 'forbid', power: ['open_account'] });
  const person = withValue(rowsIn(form.values, 'people')[0] as Row, 'email', 'ana@example.com');

  expect(recordOf(withConversion(withRow(form, 'people', 1, person), stored, converted) as Row)).toEqual({
    ...converted,
    people: [{ ...attorney, limits, email: 'ana@example.com' }],
    rules: [...rules, { power: 'open_account', forbid: true }],
  });
  expect(rules.map((one) => sourceIndexOf(stored, one))).toEqual([0, 0]);
});

it('a conversion is not applied over another version of a rule or person that it changes', () => {
  for (const change of [{ rules: [{ ...rule, upTo: '5.00' }] }, { people: [{ ...attorney, upTo: '5.00' }] }])
    expect(withConversion(formOf({ ...stored, ...change }), stored, converted)).toBeUndefined();
});

it('a draft of 0.6.0 keeps its rules, and asks what a typed list of signers does', () => {
  const row = (id: number, values: Values): Row => ({ id, values, opened: [], edited: ['power'] });
  const signers = [row(1, { roles: [row(1, { count: '1', role: 'procurador' })] })];
  const form = withCurrentRules(
    withValue(formOf(stored), 'rules', [
      { ...row(1, { kind: 'signers', power: ['open_account'], signers }), stored: rule },
      row(2, { kind: 'forbid', power: ['sign_guarantee'], unless: ['ata'] }),
      row(3, { kind: 'signers', power: ['*'], signers }),
    ]),
  );
  const record = recordOf(form);
  expect(openQuestions(record, form, { powers: [] })).toMatchObject([
    { pointer: '/records/companies/0/rules/2/kind' },
  ]);

  const answered = withValue(rowsIn(form.values, 'rules')[2] as Row, 'kind', 'require');
  expect(recordOf(withRow(form, 'rules', 3, answered)).rules).toEqual([
    { ...rule, power: 'open_account' },
    { power: 'sign_guarantee', forbid: true, unless: ['ata'] },
    { power: '*', require: rule.signers },
  ]);
});
