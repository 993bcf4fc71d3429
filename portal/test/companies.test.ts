import { expect, it } from 'vitest';
import type { MandateCompany } from '../../src/client/openapi.ts';
import { checkEntry } from '../../src/mandates/model/check.ts';
import { companySchema } from '../../src/mandates/model/schema.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/document-numbers.ts';
import { itemWords } from '../src/pages/companies/mandate-words.ts';
import { formOf, recordOf } from '../src/pages/companies/record-form.ts';

const [ana, bia] = [cpfNumber(1), cpfNumber(2)];
const document = `sha256:${'a'.repeat(64)}`;
const term = { from: '2020-01-01', until: '2030-01-01' };

/** A company whose people, rules and approvals together use every possible field. */
const company = {
  cnpj: cnpjNumber(1),
  name: 'Empresa',
  people: [
    {
      cpf: ana,
      name: 'Ana',
      role: 'diretor',
      email: 'a@example.com',
      phone: '11999990000',
      ...term,
      upTo: '1000.50',
      weight: 3,
      access: false,
      document,
    },
    {
      cpf: bia,
      name: 'Bia',
      role: 'procurador',
      until: '2030-01-01',
      afterTerm: 'stays',
      afterTermUntil: '2031-01-01',
      delegatedBy: { cpf: ana },
      limits: [{ per: 'quarter', upTo: '9.00' }],
      suspended: ['open_account'],
      reservations: ['Só com aval.'],
    },
    { cnpj: cnpjNumber(2), name: 'Holding', role: 'sócia' },
  ],
  rules: [
    {
      power: '*',
      exceptPowers: ['open_account'],
      above: '1.00',
      upTo: '2.00',
      ...term,
      channels: ['mobile'],
      products: ['fx'],
      signers: [{ diretor: 'all' }],
      needs: ['ata'],
      document,
    },
    {
      power: ['open_account'],
      for: cnpjNumber(2),
      signers: [
        {
          roles: { diretor: { weight: 2 } },
          mandatory: [ana],
          notTogether: [[ana, bia]],
          excludesRequester: true,
        },
      ],
    },
    { power: '*', template: 'em-conjunto', with: { administradores: 'diretor', quantos: 2 } },
    { power: 'sign_guarantee', forbid: true, unless: ['ata'] },
    { power: '*', review: true, text: 'Conforme o acordo.' },
    { power: '*', review: true, addsSigners: true, text: 'Ou quem a assembleia indicar.' },
  ],
  approvals: [
    {
      fact: 'ata',
      holds: false,
      upTo: '5.00',
      ...term,
      powers: ['open_account'],
      contract: 'CT-1',
      text: 'Ata 7',
      document,
    },
  ],
  facts: { ata: 'ata da assembleia' },
} as MandateCompany;

it('keeps every field of a record through the form', () => {
  const sent = JSON.parse(JSON.stringify(recordOf(formOf(company, 1))));
  expect(sent).toEqual(company);
  expect(checkEntry('companies', sent).issues).toEqual([]);
});

it.each([
  ['a past day dismisses', { until: '2020-06-30' }, undefined],
  ['an earlier day dismisses', { until: '2029-12-31' }, undefined],
  ['a renewal keeps', { until: '2030-06-30' }, 'stays'],
  ['the user can dismiss', { afterTerm: 'leaves' }, undefined],
  ['the user can keep', { until: '2020-06-30', afterTerm: 'stays' }, 'stays'],
] as const)('%s a representative who stays in office after the term', (_, edit, expected) => {
  const form = formOf(company, 1);
  const sent = recordOf({
    ...form,
    people: form.people.map((row, index) => (index === 1 ? { ...row, ...edit } : row)),
  });
  expect(sent.people?.[1]?.afterTerm).toBe(expected);
  expect(checkEntry('companies', JSON.parse(JSON.stringify(sent))).issues).toEqual([]);
});

it.each([
  ['review', { review: true }],
  ['mayForbid', { review: true, forbid: true }],
  ['addsSigners', { review: true, addsSigners: true }],
] as const)('sends a clause of the kind %s', (kind, fields) => {
  const form = formOf({ rules: [{ power: '*', review: true, addsSigners: true, text: 'Cláusula 7.' }] }, 1);
  const { rules } = recordOf({ ...form, rules: form.rules.map((row) => ({ ...row, kind })) });
  expect(rules).toEqual([{ power: '*', text: 'Cláusula 7.', ...fields }]);
});

it.each(['people', 'rules', 'approvals'] as const)('shows the approver every field of %s', (section) => {
  const items = company[section] as Record<string, unknown>[];
  const isShown = (field: string) =>
    items.some(
      (item) =>
        field in item &&
        itemWords(section, item, {}) !==
          itemWords(section, { ...item, [field]: field in defaults ? defaults[field] : undefined }, {}),
    );
  const defaults: Record<string, unknown> = { power: 'other', fact: 'other' };
  const fields = Object.keys(companySchema.shape[section].unwrap().element.shape);
  // Two rule fields need no text: `id` grants nothing, and `review` is implied by a rule without signers.
  expect(fields.filter((field) => !isShown(field))).toEqual(section === 'rules' ? ['id', 'review'] : []);
});
