import { expect, it } from 'vitest';
import { companySchema } from '../../src/mandates/model/schema.ts';
import { missingOf } from '../src/pages/companies/missing-documents.ts';
import { combinationLines } from '../src/pages/companies/words/combinations.ts';
import { itemWords } from '../src/pages/companies/words/entries.ts';
import { findingWords } from '../src/pages/companies/words/findings.ts';
import { namesWith } from '../src/pages/companies/words/phrases.ts';
import { ruleWords } from '../src/pages/companies/words/rules.ts';
import { fullCompany } from './sample-companies.ts';

it.each(['instruments', 'people', 'rules', 'approvals'] as const)(
  "the summary that the approver of a company change sees includes every meaningful field of the company's %s",
  (section) => {
    const explicit = ['allow', 'require'].map((field) => ({
      power: '*',
      [field]: [{ diretor: 1 }],
      delegable: true,
    }));
    const items: Record<string, unknown>[] = [
      ...(fullCompany[section] ?? []),
      ...(section === 'rules' ? explicit : []),
    ];
    const isShown = (field: string) =>
      items.some(
        (item) =>
          field in item &&
          itemWords(section, item, {}) !==
            itemWords(section, { ...item, [field]: field in defaults ? defaults[field] : undefined }, {}),
      );
    const defaults: Record<string, unknown> = { power: 'other', fact: 'other', kind: 'outro' };
    const fields = Object.keys(companySchema.shape[section].unwrap().element.shape);
    // A rule's `id` grants nothing.
    expect(fields.filter((field) => !isShown(field))).toEqual(section === 'rules' ? ['id'] : []);
  },
);

it('the approver can tell a rule that prevails from one that adds signers and from one that does not say', () => {
  const rule = { power: '*', signers: [{ diretor: 2 }] };
  const texts = [true, false, undefined].map((prevails) => itemWords('rules', { ...rule, prevails }, {}));
  expect(new Set(texts).size).toBe(3);
});

it.each([
  ['the same person under a new name renews', { cpf: '52998224725', name: 'Ana Lima Reis' }, 0],
  ['another person of the same name does not renew', { cpf: '11144477735', name: 'Ana Lima' }, 1],
])('a current term of office of %s an expired one', (_, current, missing) => {
  const people = [{ cpf: '52998224725', name: 'Ana Lima' }, current];
  const company = {
    record: { people: people.map((person) => ({ ...person, role: 'diretor' })) },
    facts: [{ id: 'conselho', text: 'aprovação do conselho', isOnRecord: false }],
    signing: [{ outcome: 'nobody' }],
    states: { people: [{ state: 'expired', until: '2026-04-30' }, { state: 'in_force' }] },
  };
  expect(missingOf(company)).toHaveLength(missing);
});

it.each([
  ['AB AC BC', ['dois entre A, B e C']],
  ['A B C', ['A, B ou C, isoladamente']],
  ['A BC BD CD', ['A, isoladamente', 'dois entre B, C e D']],
  ['AB AC AD', ['A, com um entre B, C e D']],
  ['AB AC BC AR BR CR AS BS CS', ['dois entre A, B e C', 'um entre A, B e C, com um entre R e S']],
  ['AB BC CD', ['A e B', 'B e C', 'C e D']],
  ['AA AB AB', ['A e A', 'A e B', 'A e B']],
])('states the combinations %s as rules only where nothing is added or lost', (sets, lines) => {
  expect(combinationLines(sets.split(' ').map((set) => [...set])).map(({ text }) => text)).toEqual(lines);
});

it('the approver reads names and dates, not identifiers', () => {
  const document = `sha256:${'a'.repeat(64)}`;
  const id = 'instrumento-542668';
  const names = {
    [document]: 'procuração.pdf',
    [`instrument ${id}`]: 'Procuração',
    [`until ${id}`]: '2030-01-15',
  };
  const holder = { cpf: '52998224725', name: 'Ana', role: 'procurador', instrument: id };

  expect(itemWords('instruments', { id, kind: 'procuracao', until: '2030-01-15', document }, names)).toBe(
    'Procuração · até 15/01/2030 · documento “procuração.pdf”',
  );
  expect(itemWords('people', holder, names)).toBe(
    'Ana (529.982.247-25) · procurador · termina com o instrumento, em 15/01/2030 · Procuração',
  );
});

it('a warning about a representative starts with their name', () => {
  const finding = {
    severity: 'warning',
    code: 'grant_remains',
    field: 'people[2].role',
    message: '',
  } as const;
  expect(findingWords(finding, { 'people[2]': 'Rita Sales' })).toMatch(/^Rita Sales: Esta pessoa continua/);
});

it('a warning about a granted act starts with its name', () => {
  const finding = {
    severity: 'warning',
    code: 'grant_act_uncovered',
    field: 'instruments[1]',
    power: 'issue_cheque',
    message: '',
  } as const;
  expect(findingWords(finding, { issue_cheque: 'Emitir cheque' })).toMatch(
    /^Emitir cheque: A procuração outorga/,
  );
});

it('a general rule of a power of attorney does not read as wider than the paper', () => {
  const names = namesWith({}, { instruments: [{ id: 'p', kind: 'procuracao', powers: ['open_account'] }] });
  const rule = { power: '*', instrument: 'p' };

  expect(ruleWords({ ...rule, signers: [{ procurador: 1 }] }, names)).toMatch(/^Atos da procuração: /);
  expect(ruleWords({ ...rule, require: [{ procurador: 2 }] }, names)).toMatch(/^Atos da procuração: /);
  expect(ruleWords({ ...rule, forbid: true }, names)).toMatch(/^Todos os atos: /);
});
