import { describe, expect, it } from 'vitest';
import {
  attorney,
  company,
  cpfOf,
  director,
  inputFor,
  now,
  paper,
  rule,
  signersIn,
} from '../../../../../test/mandates/records.ts';
import { assuming } from '../../../analysis/conditions.ts';
import type { Company } from '../../schema.ts';
import { companyWarnings } from '../../warnings.ts';

const [loan, guarantee] = ['sign_credit_contract', 'sign_guarantee'];
const [A, B, C, P] = [director('A'), director('B'), director('C'), attorney('P', 'p')];
const who = (record: Company, power: string, reais = 900): string =>
  signersIn(inputFor(record, { power, reais }));
const warningsOf = (record: Company) => companyWarnings(record, new Date(now));

it.each([{ role: 'sócia-administradora' }, { role: 'administrador', title: 'Sócio-administrador' }])(
  '"all partners" goes to review while it leaves out %o',
  (office) => {
    const people = [director('A', office), director('S', { role: 'sócio' })];
    const rules = [rule('*', { [office.role]: 1 }), rule(guarantee, { sócio: 'all' }, { prevails: true })];
    const [record, listed] = [
      company(people, rules),
      company([...people, director('A', { role: 'sócia' })], rules),
    ];

    expect([who(record, loan), who(record, guarantee), who(listed, guarantee)]).toEqual([
      'A',
      'undetermined',
      'A+S',
    ]);
    expect(warningsOf(record)).toMatchObject([{ code: 'title_unconfirmed', path: ['people', 0, 'role'] }]);
  },
);

it('a prevailing ceiling does not ease an act that needs everybody', () => {
  const record = company(
    [A, B, C],
    [
      {
        power: '*',
        template: 'isoladamente-exceto',
        with: { administradores: 'diretor', excecoes: [guarantee] },
      },
      rule('*', { diretor: 2 }, { above: '100.00', prevails: true }),
    ],
  );
  expect([who(record, guarantee, 1), who(record, guarantee), who(record, loan)]).toEqual([
    'A+B+C',
    'A+B+C',
    'A+B A+C B+C',
  ]);
});

describe('an attorney', () => {
  const granted = rule([loan, guarantee], { procurador: 1 }, { instrument: 'p' });
  const by = (grantors: string, more = {}) =>
    paper('p', { issued: '2026-01-10', grantedBy: [...grantors].map(cpfOf), ...more });

  it('is uncertain above the ceiling of a grantor who was needed', () => {
    const grantedBy = (...given: Parameters<typeof by>) =>
      company([{ ...A, upTo: '100.00' }, B, P], [rule('*', { diretor: 1 }), granted], by(...given));

    expect([who(grantedBy('A'), loan, 100), who(grantedBy('A'), loan)]).toEqual(['A B P', 'B']);
    expect(signersIn(assuming(inputFor(grantedBy('A'), { power: loan, reais: 900 })))).toBe('B P');
    expect([who(grantedBy('AB'), loan), who(grantedBy('A', { grantorsConfirmed: true }), loan)]).toEqual([
      'B P',
      'B P',
    ]);
  });

  it("is uncertain for an act that the grantor's rule excepts, unless the grantor has it by another rule", () => {
    const rules = [rule('*', { diretor: 1 }, { exceptPowers: [guarantee] }), granted];
    const record = company([A, P], rules, by('A'));

    expect([who(record, loan), who(record, guarantee)]).toEqual(['A P', 'undetermined']);
    expect(who(company([A, P], rules, by('A', { grantorsConfirmed: true })), guarantee)).toBe('P');
    expect(who(company([A, P], [...rules, rule(guarantee, { diretor: 1 })], by('A')), guarantee)).toBe('A P');
  });

  it('is named, with the remedy, if an upper band makes her uncertain', () => {
    const rules = [
      rule('*', { diretor: 1 }, { upTo: '50.00' }),
      rule('*', { diretor: 2 }, { above: '50.00' }),
      { ...granted, upTo: '900.00' },
    ];

    expect(warningsOf(company([A, B, P], rules, paper('p')))).toMatchObject([
      { code: 'attorney_uncertain', message: expect.stringMatching(/P can sign .*rules\[1\].*"grantedBy"/) },
    ]);
    for (const cured of [by('AB'), paper('p', { grantorsConfirmed: true }), paper('p', { upTo: '50.00' })])
      expect(warningsOf(company([A, B, P], rules, cured))).toEqual([]);
  });
});

it('warns that a clause in words sends to review what an allow permits', () => {
  const rules = [
    { power: '*', allow: [{ diretor: 1 }] },
    { power: loan, review: true, text: 'Empréstimos dependem dos sócios.' },
  ];

  expect(warningsOf(company([A], rules))).toMatchObject([{ code: 'clause_binds', path: ['rules', 1] }]);
});
