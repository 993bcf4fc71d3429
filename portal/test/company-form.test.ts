// @module-tag slow
// @module-tag extended
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { MandateCompany, MandateRepresentative, MandateRule } from '../../src/client/openapi.ts';
import { checkEntry } from '../../src/mandates/model/check.ts';
import { companySchema, signersOf } from '../../src/mandates/model/schema.ts';
import { statesOf } from '../../src/mandates/view/ends.ts';
import { roleForTitle } from '../../src/shared/wording/roles.ts';
import {
  addInstrument,
  choicesOf,
  companyFields,
  type EntryList,
  formOf,
  recordOf,
  tables,
  withInstrument,
  withRow,
} from '../src/pages/companies/editor/company-form.ts';
import { isGrant } from '../src/pages/companies/editor/entry-fields.ts';
import {
  appointmentOf,
  endedWith,
  replaced,
  revoked,
  successorOf,
  type Target,
} from '../src/pages/companies/editor/revocation.ts';
import {
  edit,
  type Field,
  fieldsFor,
  newRow,
  type Row,
  rowsIn,
  type Value,
  withValue,
} from '../src/pages/companies/editor/rows.ts';
import { doubtfulRole } from '../src/pages/companies/editor/titles.ts';
import { ana, bia, caio, companies, fullCompany } from './sample-companies.ts';
import { missingPaths } from './schema-fields.ts';

const choices = choicesOf(fullCompany, { powers: [], channels: [], documents: [] });
/** A company with a holding, such as `fullCompany`, cannot count a person twice. */
const cumulative: MandateCompany = {
  cnpj: fullCompany.cnpj,
  name: 'Empresa',
  people: [{ cpf: ana, name: 'Ana', role: 'diretor' }],
  rules: [{ power: '*', signers: [{ roles: { diretor: 1 }, counting: 'cumulative' }] }],
};
const samples = [fullCompany, cumulative, ...fc.sample(companies, { seed: 43, numRuns: 300 })];

const fraction = { diretor: { weight: '2/3' } };

/** The samples with `allow` or `require` in place of `signers`, and without templates. */
const explicitSamples = samples.flatMap((company) =>
  (['allow', 'require'] as const).map((field): MandateCompany => {
    const grants = company.instruments?.filter(({ kind }) => isGrant({ kind })).map(({ id }) => id);
    const rules = company.rules?.flatMap(
      ({ signers, prevails: _prevails, needs, ...rule }): MandateRule[] => {
        if (!signers) return rule.template ? [] : [rule];
        if (grants?.includes(rule.instrument ?? '')) return [{ ...rule, require: signers }];

        const alternatives =
          company === fullCompany
            ? [
                ...signers,
                fraction,
                { roles: fraction, excludesRequester: true },
                { roles: { diretor: { weight: 'majority' } }, excludesRequester: true },
                { roles: { diretor: { weight: 'all' } }, excludesRequester: true },
              ]
            : signers;
        return [
          {
            ...rule,
            [field]: alternatives,
            [field === 'allow' ? 'needs' : 'unless']: needs,
            ...(!rule.for && { delegable: true }),
          },
        ];
      },
    );
    const approvals = company.approvals?.filter(({ fact }) =>
      rules?.some(({ needs, unless }) => (needs ?? unless)?.includes(fact)),
    );
    return { ...company, rules, approvals, confirmedReadings: ['a1b2'] };
  }),
);

const saved = (form: Row): MandateCompany => {
  const { entry, issues } = checkEntry('companies', JSON.parse(JSON.stringify(recordOf(form))));
  expect(issues).toEqual([]);
  return entry?.content as MandateCompany;
};

/**
 * Copies the values that a form row displays into an empty row. A dropdown value is copied only if the
 * dropdown offers it.
 */
const retyped = (fields: readonly Field[], row: Row): Row => {
  const { shown, closed } = fieldsFor(fields, row);
  return [...shown, ...closed.filter(({ isImplied }) => isImplied)].reduce(
    (copy, { name, rows, options, other }) => {
      const value = rows
        ? rowsIn(row.values, name).map((one) => retyped(rows.fields, one))
        : row.values[name];
      const isOffered = typeof options !== 'object' || other || options.some((one) => one.value === value);
      return withValue(copy, name, isOffered ? (value ?? '') : '');
    },
    newRow(fields, row.id),
  );
};

const retypedCompany = (company: MandateCompany): MandateCompany =>
  saved(retyped(companyFields, formOf(company)));

const defaults: Record<string, unknown> = {
  active: true,
  access: true,
  holds: true,
  perOrder: false,
  suspended: false,
  forbid: false,
  review: false,
  addsSigners: false,
  mandatoryCounts: false,
  excludesRequester: false,
  counting: 'distinct',
};

/**
 * Normalises a mandate's defaults, empty lists and shorthand notations, so that equivalent mandates compare
 * equal.
 */
const meaningOf = (company: MandateCompany): unknown =>
  JSON.parse(JSON.stringify(company), (name, value) => {
    if (defaults[name] === value || (typeof value === 'object' && Object.keys(value).length === 0))
      return undefined;
    if (name === 'allow' || name === 'require') return value.map(signersOf);
    return name === 'power' ? [value].flat() : value;
  });

describe('the company form with any valid mandate', () => {
  it('a mandate is unchanged after it is opened in the form and saved', () => {
    for (const company of samples) expect(saved(formOf(company))).toEqual(company);
  });

  it('editing one field of each person, rule and approval keeps all the others, in either spelling', () => {
    for (const company of [...samples, ...explicitSamples.slice(0, 40)])
      for (const list of ['people', 'rules', 'approvals'] as const) {
        const form = formOf(company);
        const rows = rowsIn(form.values, list).map((row) => withValue(row, 'clause', '99'));
        expect(recordOf(withValue(form, list, rows))).toEqual({
          ...company,
          [list]: company[list]?.map((entry) => ({ ...entry, clause: '99' })),
        });
      }
  });

  it('retyping the values that the company form displays for a mandate produces an equivalent mandate', () => {
    for (const company of explicitSamples)
      expect(meaningOf(retypedCompany(company))).toEqual(meaningOf(company));
  });

  it('the company form can express every field and value of the mandates file format', () => {
    const inferred = /^\/rules\/(signers|template|with|prevails)/;
    const missing = missingPaths(companySchema, explicitSamples.map(retypedCompany));
    // The form omits the default `counting: distinct`.
    expect(missing.filter((path) => !inferred.test(path))).toEqual([
      '/rules/allow/counting=distinct',
      '/rules/require/counting=distinct',
    ]);
  });
});

/**
 * Types values into one list entry of the company form, such as a person or a rule, and returns the entry as
 * saved.
 */
const edited = (list: EntryList, index: number, typed: Record<string, Value>) => {
  const form = formOf(fullCompany);
  const row = Object.entries(typed).reduce(
    (before, [name, value]) =>
      edit(before, tables[list].fields.find((one) => one.name === name) as Field, value, choices),
    rowsIn(form.values, list)[index] as Row,
  );
  return recordOf(withRow(form, list, row.id, row))[list]?.[index];
};

describe('editing a person, rule or instrument in the company form', () => {
  it("clears a representative's contact details when the CPF is changed to another person's", () => {
    const { email, phone, ...office } = fullCompany.people?.[0] ?? {};
    expect([email, phone]).not.toContain(undefined);
    expect(edited('people', 0, { name: 'Caio', cpf: caio })).toEqual({ ...office, name: 'Caio', cpf: caio });
    expect(edited('people', 0, { email: 'c@example.com', cpf: caio })).toMatchObject({
      email: 'c@example.com',
    });
    expect(edited('people', 0, { name: 'Ana Lima', cpf: ana })).toMatchObject({ email, phone });
  });

  it.each([
    ['a past day dismisses', { until: '2020-06-30' }, undefined],
    ['an earlier day dismisses', { until: '2029-12-31' }, undefined],
    ['a renewal keeps', { until: '2030-06-30' }, 'stays'],
    ['the user can dismiss', { afterTerm: '' }, undefined],
    ['the user can keep', { until: '2020-06-30', afterTerm: 'stays' }, 'stays'],
  ])(
    'editing the term of a representative who is set to stay in office after it either keeps or clears that setting: %s the representative',
    (_, typed, expected) => {
      const { afterTerm, afterTermUntil } = edited('people', 1, typed) as MandateRepresentative;
      expect([afterTerm, afterTermUntil]).toEqual([expected, expected && '2031-01-01']);
    },
  );

  it("proposes a role for a new representative's title, and leaves a stored role alone", () => {
    const { fields } = tables.people;
    const title = fields.find(({ name }) => name === 'title') as Field;
    const proposed = (typed: string) =>
      edit(newRow(fields, 1, { role: 'sócio' }), title, typed, choices).values.role;
    expect(['Diretora Financeira', 'Tesoureiro'].map(proposed)).toEqual(['diretor', 'tesoureiro']);
    expect(edited('people', 1, { title: 'Diretora Financeira' })).toMatchObject({ role: 'procurador' });
  });

  it.each([
    'Diretor-Presidente',
    'Vice-Presidente',
    'Sócia Administradora',
    'diretora',
    'Presidente do Conselho',
  ])('asks about the role %s exactly if the server doubts it', (role) => {
    const rules = [{ power: '*', signers: [{ diretor: 1, administrador: 1 }] }];
    expect(doubtfulRole(newRow(tables.people.fields, 1, { role }), { ...fullCompany, rules })).toBe(
      roleForTitle(role, ['diretor', 'administrador']),
    );
  });

  it('drops the values of fields that no longer apply to a rule', () => {
    expect(edited('rules', 3, { kind: 'forbid' })).toEqual({ power: 'sign_guarantee', forbid: true });
    expect(edited('rules', 2, { kind: 'forbid' })).toEqual({ power: '*', forbid: true });
    expect(edited('rules', 0, { power: ['sign_guarantee'] })).not.toHaveProperty('exceptPowers');
  });

  it.each([{ upTo: '1.50' }, { weight: 'três' }])(
    'sends the unparseable value %j to the API, so that it is rejected rather than dropped',
    (typed) => {
      const people = [edited('people', 0, typed as Record<string, string>)];
      const { issues } = checkEntry('companies', { ...fullCompany, people });
      expect(issues.map(({ path }) => path.at(-1))).toEqual(Object.keys(typed));
    },
  );

  it('updates the entries that cite a legal instrument when its id changes, and removes them when the instrument is removed', () => {
    const form = formOf(fullCompany);
    const first = rowsIn(form.values, 'instruments')[0] as Row;
    const renamed = saved(withInstrument(form, first, withValue(first, 'id', 'cs')));
    expect(JSON.stringify(renamed)).toBe(JSON.stringify(renamed).replaceAll('"contrato"', ''));
    expect(withInstrument(form, first, withValue(first, 'id', 'procuracao'))).toBe(form);
    const { people, approvals } = recordOf(withInstrument(form, first));
    expect([people?.map(({ name }) => name), approvals]).toEqual([['Bia', 'Holding'], undefined]);
  });
});

describe('revoking and replacing representatives and instruments', () => {
  const record: MandateCompany = {
    ...fullCompany,
    instruments: [
      { id: 'p', kind: 'procuracao', until: '2029-12-31' },
      { id: 's', kind: 'substabelecimento', delegatedFrom: 'p' },
    ],
    people: [
      { cpf: ana, name: 'Ana', role: 'procurador', until: '2019-12-31' },
      {
        cpf: ana,
        name: 'Ana',
        role: 'procurador',
        from: '2020-01-01',
        instrument: 'p',
        phone: '11999990000',
        upTo: '5.00',
      },
      { cpf: bia, name: 'Bia', role: 'procurador', from: '2021-01-01', delegatedBy: { cpf: ana } },
      { cpf: caio, name: 'Caio', role: 'procurador', from: '2021-01-01', delegatedBy: { cpf: bia } },
    ],
    rules: [{ power: '*', signers: [{ procurador: 1 }], instrument: 's' }],
    approvals: [],
  };

  const viewOf = (company: MandateCompany) => ({
    record: company,
    states: statesOf(companySchema.parse(company), new Date('2026-05-10T17:00:00Z')),
  });
  const endedBy = (target: Target) =>
    endedWith(viewOf(record), target, viewOf(revoked(record, target, '2026-05-10T17:00:00Z')).states);

  it('lists the instruments, people and rules that lapse when an instrument or a representative is revoked, at any depth of delegation', () => {
    const { instruments, people, rules } = endedBy({ list: 'instruments', indexes: [0] });
    expect([instruments, people, rules]).toEqual([
      record.instruments?.slice(1),
      record.people?.slice(1),
      record.rules,
    ]);
    expect(endedBy({ list: 'people', indexes: [1] }).people).toEqual(record.people?.slice(2));
    expect(endedBy({ list: 'people', indexes: [0] }).people).toEqual([]);
  });

  it.each([
    ['2026-05-10', '2026-05-10T17:00:00.000Z'],
    ['2026-06-01', '2026-06-01T00:00:00-03:00'],
  ])(
    "a successor who starts on %s inherits the predecessor's office, but not their contact details or appointing instrument",
    (from, at) => {
      const office = successorOf(viewOf(record), 1, '2026-05-10');
      const successor = { ...office, cpf: caio, name: 'Caio', from } as MandateRepresentative;
      expect(replaced(record, 1, { successor, now: new Date('2026-05-10T17:00:00Z') }).people).toEqual([
        ...(revoked(record, { list: 'people', indexes: [1] }, at).people ?? []),
        {
          cpf: caio,
          name: 'Caio',
          role: 'procurador',
          from,
          until: '2029-12-31',
          upTo: '5.00',
        },
      ]);
    },
  );

  const withAna = (change: Partial<MandateRepresentative>): MandateCompany => ({
    ...record,
    people: record.people?.map((entry, index) => (index === 1 ? { ...entry, ...change } : entry)),
  });

  it("an attorney's successor is bound by the same acts, ceiling and rules", () => {
    const bounds = { kind: 'procuracao' as const, powers: ['open_account'], upTo: '9.00' };
    const rule = { power: '*', signers: [{ procurador: 2 }] };
    const before = {
      ...record,
      instruments: [{ id: 'p', ...bounds }],
      rules: [{ ...rule, instrument: 'p' }],
    };
    const after = replaced(before, 1, {
      successor: { cpf: caio, name: 'Caio', role: 'procurador' },
      instrument: { id: 'n', ...appointmentOf(before, 1) },
      now: new Date('2026-05-10'),
    });
    expect([after.instruments?.[1], after.rules?.[1]]).toEqual([
      { id: 'n', ...bounds },
      { ...rule, instrument: 'n' },
    ]);
  });

  it('the successor of one of several attorneys who must all sign does not sign alone', () => {
    const before = {
      ...record,
      rules: [{ power: '*', signers: [{ procurador: 'all' as const }], instrument: 'p' }],
    };
    const { rules } = replaced(before, 1, {
      successor: { cpf: caio, name: 'Caio', role: 'procurador' },
      instrument: { id: 'n', kind: 'procuracao' },
      now: new Date('2026-05-10'),
    });
    expect(rules?.[1]).toEqual({
      power: '*',
      instrument: 'n',
      review: true,
      addsSigners: true,
      text: expect.any(String),
    });
  });

  it('replacing a representative never postpones a revocation that is already scheduled', () => {
    const revokedAt = '2026-05-20T15:00:00.000Z';
    const successor = { cpf: caio, name: 'Caio', role: 'procurador', from: '2026-06-01' };
    const { people } = replaced(withAna({ revokedAt }), 1, { successor, now: new Date('2026-05-10') });
    expect(people?.[1]?.revokedAt).toBe(revokedAt);
  });

  it("a representative's successor inherits the list of acts that the predecessor could not sign, but not a full suspension", () => {
    const offered = (company: MandateCompany) => successorOf(viewOf(company), 1, '2026-05-10');
    expect(offered(withAna({ suspended: ['sign_guarantee'] })).suspended).toEqual(['sign_guarantee']);
    expect(offered(withAna({ suspended: true })).suspended).toBeUndefined();
  });

  it.each([
    ['p', { kind: 'procuracao' }],
    ['s', { kind: 'substabelecimento', delegatedFrom: 'p' }],
    [undefined, { kind: 'ata' }],
  ])(
    'suggests the same kind of instrument for a successor as appointed the predecessor, or meeting minutes if none did: %s gives %j',
    (instrument, offered) => {
      expect(appointmentOf(withAna({ instrument }), 1)).toEqual(offered);
    },
  );

  it("does not give a removed instrument's identifier to a new one", () => {
    const instruments = [{ id: 'instrumento-1', kind: 'procuracao' as const }];
    const form = formOf({ ...record, instruments });
    const emptied = withInstrument(form, rowsIn(form.values, 'instruments')[0] as Row);
    const [added] = recordOf(addInstrument(emptied, 'procuracao')).instruments ?? [];
    expect(added?.id).toMatch(/^instrumento-\d{6}$/);
  });
});

it('an emptied revocation, suspension or closure is lifted explicitly, because the API keeps an omitted one', () => {
  const person = { cpf: '52998224725', name: 'Ana', role: 'diretor' };
  const company = { cnpj: '11444777000161', name: 'Serra Azul Ltda' };
  const form = formOf({
    ...company,
    active: false,
    people: [{ ...person, revokedAt: '2026-03-02T13:00:00.000Z', suspended: true }],
  });
  const [row] = rowsIn(form.values, 'people');

  const emptied = withValue(withValue(row, 'revokedAt', ''), 'suspended', []);
  const record = recordOf(withValue(withRow(form, 'people', row.id, emptied), 'active', false));

  expect(record).toEqual({
    ...company,
    active: true,
    people: [{ ...person, revokedAt: false, suspended: false }],
  });
  expect(checkEntry('companies', record).issues).toEqual([]);
});
