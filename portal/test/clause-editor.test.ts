import { describe, expect, it } from 'vitest';
import type { MandateCompany, MandateRule } from '../../src/client/openapi.ts';
import { mandateTemplates } from '../../src/mandates/changes/templates.ts';
import { addEntry, formOf, recordOf, withRow } from '../src/pages/companies/editor/company-form.ts';
import { sourceIndexOf, withConversion } from '../src/pages/companies/editor/conversion.ts';
import { withCurrentRules } from '../src/pages/companies/editor/earlier-drafts.ts';
import { openQuestions } from '../src/pages/companies/editor/open-questions.ts';
import { type Row, rowsIn, type Values, withValue } from '../src/pages/companies/editor/rows.ts';
import { ruleWords } from '../src/pages/companies/words/rules.ts';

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

describe('a draft of 0.6.0', () => {
  const row = (id: number, values: Values): Row => ({ id, values, opened: [], edited: ['power'] });
  const signers = [row(1, { roles: [row(1, { count: '1', role: 'procurador' })] })];
  const general = { kind: 'signers', power: ['*'], signers, instrument: 'cs' };
  const powers = ['sign_guarantee', 'sell_real_estate'].map((value) => ({ value, name: value }));
  const installation = { powers, templates: mandateTemplates() };

  const open = (typed: Values[], answers: Values = { guarantees: 'allowed', realEstate: 'allowed' }) => {
    const paper = row(1, { id: 'cs', kind: 'contrato_social', ...answers });
    const rows = typed.map((values, index) => row(index + 1, values));
    const draft = withValue(withValue(formOf(stored), 'instruments', [paper]), 'rules', rows);

    // The page converts at each render, and first before the templates have loaded.
    const form = [{ powers, templates: [] }, installation, installation].reduce(withCurrentRules, draft);
    const record = recordOf(form);
    const questions = openQuestions(record, form, installation).map(
      ({ pointer }) => pointer.split('/rules/')[1],
    );
    return { ...record, form, questions };
  };

  it('keeps its signers, prohibitions and templates, without the fields that its form hid', () => {
    const parameters = {
      'with/administradores': 'diretor',
      'with/excecoes': ['sign_guarantee'],
      'with/outro': '2',
    };
    const { rules: opened, questions } = open([
      { kind: 'signers', power: ['open_account'], signers, needs: ['ata'], upTo: '1.000', prevails: 'true' },
      { kind: 'forbid', power: ['sign_guarantee'], unless: ['ata'], signers },
      { kind: 'isoladamente-exceto', power: ['*'], signers, upTo: '5', ...parameters },
    ]);

    expect(questions).toEqual([]);
    expect(opened).toEqual([
      { ...rule, power: 'open_account', needs: ['ata'], upTo: '1000.00', prevails: true },
      { power: 'sign_guarantee', forbid: true, unless: ['ata'] },
      {
        power: '*',
        template: 'isoladamente-exceto',
        with: { administradores: 'diretor', excecoes: ['sign_guarantee'] },
      },
    ]);
  });

  it.each<[Values, object]>([
    [{ guarantees: 'forbidden' }, { forbid: true }],
    [{ guarantees: 'silent' }, { forbid: true, unless: ['autorização dos sócios'] }],
    [
      { guarantees: 'authorised', guaranteesBy: 'do conselho' },
      { forbid: true, unless: ['autorização do conselho'] },
    ],
    [{ guarantees: 'together' }, { require: [{ procurador: 'all' }] }],
    [
      { guarantees: 'silent', kind: 'procuracao' },
      { forbid: true, binds: 'holders' },
    ],
  ])('turns the answer %j into one clause', (answers, clause) => {
    expect(open([general], answers).rules?.slice(1)).toEqual([
      { power: 'sign_guarantee', instrument: 'cs', ...clause },
    ]);
  });

  it('keeps the long wording of an authorisation', () => {
    const realEstateBy = `de ${'muitos '.repeat(20)}sócios`;

    expect(open([general], { realEstate: 'authorised', realEstateBy })).toMatchObject({
      rules: [rule, { power: 'sell_real_estate', unless: ['cs realEstate'] }],
      facts: { 'cs realEstate': `autorização ${realEstateBy}` },
    });
  });

  it('still asks what was left unanswered, and shows what was typed', () => {
    const blank = {
      ...general,
      power: [''],
      signers: [row(1, { roles: [row(1, { count: '1', role: '' })] })],
    };
    const special = { ...general, power: ['open_account'], needs: ['ata'] };
    const { form, questions } = open([general, special, blank], { guarantees: 'authorised' });
    const [, asked, unfinished] = rowsIn(form.values, 'rules') as [Row, Row, Row];

    expect(questions).toEqual(['1/kind', '2/kind', '2/power', '3/unless', 'realEstate-1']);
    expect(ruleWords(unfinished.stored as MandateRule, {})).not.toMatch(/undefined|NaN/);
    expect(recordOf(withRow(form, 'rules', 2, withValue(asked, 'kind', 'require'))).rules?.[1]).toEqual({
      power: 'open_account',
      instrument: 'cs',
      require: rule.signers,
      needs: ['ata'],
    });
  });
});
