import { dayInBrazil } from '../../../src/shared/brazil-time.ts';
import { headOfficeOf, isCnpj } from '../../../src/shared/cpf-cnpj.ts';
import { cnpjNumber, cpfNumber } from '../builders/document-numbers.ts';

// Test people are named by one letter. A case's expected result is its signer combinations ("AB AC"),
// "review", or the failure reason.

export const cpf = (letter: string): string => cpfNumber(letter.charCodeAt(0));
export const day = (offset: number): string => dayInBrazil(new Date(Date.now() + offset * 86_400_000));
export const of = (role: string, letters: string, more: object = {}) =>
  [...letters].map((name) => ({ cpf: cpf(name), name, role, ...more }));
export const firm = (cnpj: string, role: string, more: object = {}) => ({
  cnpj,
  name: `Empresa ${cnpj}`,
  role,
  ...more,
});
export const signers = (...alternatives: object[]) => ({ power: '*', signers: alternatives });
const template = (name: string, given?: object) => ({ power: '*', template: name, with: given });

type Company = { cnpj: string; name: string; people: object[]; rules: object[] };
export const companies: Company[] = [];
export const company = (people: object[], rules: object[], more: object = {}): string => {
  const cnpj = headOfficeOf(
    cnpjNumber(companies.length).replace(/^.{8}/, String(72_000_000 + companies.length)),
  );
  companies.push({ cnpj, name: `Empresa ${cnpj}`, people, rules, ...more });
  return cnpj;
};
export const branchOf = (cnpj: string): string =>
  Array.from(
    { length: 100 },
    (_, digits) => `${cnpj.slice(0, 8)}0002${String(digits).padStart(2, '0')}`,
  ).find(isCnpj) ?? '';

export const ended = { until: day(-1) };
export const one = signers({ diretor: 1 });
export const two = signers({ diretor: 2 });
export const attorney = signers({ procurador: 1 });
export const partner = signers({ sócia: 1 });
export const monthly = { limits: [{ per: 'month', upTo: '100.00' }] };
const guarantee = { power: 'sign_guarantee' };
export const board = { ...two, above: '1000000.00', needs: ['conselho'] };
export const refusal = { approvals: [{ fact: 'conselho', holds: false }] };
export const clause = {
  power: 'sign_credit_contract',
  review: true,
  text: 'Empréstimos dependem dos sócios.',
};
export const delegate = (more: object = {}) =>
  of('substabelecido', 'S', { delegatedBy: { cpf: cpf('P') }, ...more });
export const delegateSigns = signers({ substabelecido: 1 });
const twoGrants = [
  ...of('procurador', 'P', { from: '2023-01-01', until: '2023-12-31' }),
  ...of('procurador', 'P', { from: day(-30) }),
];
const quotas = (more: object) => [
  ...of('sócio', 'A', { weight: 60, ...more }),
  ...of('sócio', 'B', { weight: 25 }),
  ...of('sócio', 'C', { weight: 15 }),
];
const capital = [template('maioria-do-capital')];
export const directors = of('diretor', 'AB');
export const borrower = company(of('diretor', 'A'), [one]);
const holding = company(of('diretor', 'HI'), [two, { ...guarantee, forbid: true }]);
const closed = company(of('diretor', 'HI'), [two], { active: false });
const byProxy = [partner, { ...signers({ preposto: 1 }), for: holding }];
const middle = company([firm(holding, 'sócia'), ...of('preposto', 'X')], byProxy);
const ceiling = company(of('procurador', 'P', { upTo: '100.00' }), [attorney]);
export const limitedByTemplate = company(
  [...of('procurador', 'P'), ...delegate()],
  [template('procurador-com-alcada', { porAto: '100.00', porMes: '150.00' }), delegateSigns],
);
export const refused = company(directors, [two, board], refusal);
export const withClause = company(directors, [one, clause]);
export const forbidsGuarantees = company(of('diretor', 'G'), [one, { ...guarantee, forbid: true }]);
export const asGuarantor = (document: string) => ({ guarantors: [{ type: 'company', document }] });
export const reais = (amount: number) => ({ amountCents: Math.round(amount * 100) });
export const large = reais(2e6);
export const noAmount = { amountCents: null };

export const cases: [title: string, company: string, order: object, expected: string][] = [
  ['a guarantor that may not guarantee', borrower, asGuarantor(forbidsGuarantees), 'forbidden'],
  [
    'a guarantor whose guarantees need all',
    borrower,
    asGuarantor(
      company(of('administrador', 'GH'), [template('isoladamente-exceto', { excecoes: ['sign_guarantee'] })]),
    ),
    'GH',
  ],
  [
    'a guarantor with an attorney for guarantees',
    borrower,
    asGuarantor(company(of('procurador', 'G'), [{ ...attorney, ...guarantee }])),
    'G',
  ],
  [
    'a guarantor with an attorney for loans',
    borrower,
    asGuarantor(company(of('procurador', 'G'), [{ ...attorney, power: 'sign_credit_contract' }])),
    'no_rule',
  ],
  [
    "a guarantor's approval of loans only",
    borrower,
    asGuarantor(
      company(of('diretor', 'G'), [{ ...one, needs: ['ata'] }], {
        approvals: [{ fact: 'ata', powers: ['sign_credit_contract'] }],
      }),
    ),
    'review',
  ],
  [
    "a guarantor's ceiling and an act without an amount",
    borrower,
    { ...asGuarantor(ceiling), ...noAmount, power: 'open_account' },
    'all_reserved',
  ],
  ['a branch', branchOf(borrower), {}, 'A'],
  ['a branch as a representative', company([firm(branchOf(holding), 'sócia')], [partner]), {}, 'HI'],
  ['a loan without an amount under a ceiling', ceiling, noAmount, 'all_reserved'],
  ['a power that declares an amount', ceiling, { ...noAmount, power: 'sell_asset' }, 'all_reserved'],
  ['an act that has no amount', ceiling, { ...noAmount, power: 'open_account' }, 'P'],
  ['a loan without an amount beside an approval above a ceiling', refused, noAmount, 'forbidden'],
  ['an approval beside a general rule', company(directors, [two, board]), large, 'review'],
  [
    'a loan without an amount beside a refusal with a ceiling',
    company(directors, [two, board], {
      approvals: [{ fact: 'conselho' }, { fact: 'conselho', holds: false, upTo: '5000000.00' }],
    }),
    noAmount,
    'forbidden',
  ],
  ['a refusal beside a general rule', refused, large, 'forbidden'],
  ['an amount that needs no approval', refused, reais(1e6), 'AB'],
  [
    'an approval on record',
    company(directors, [one, board], { approvals: [{ fact: 'conselho' }] }),
    large,
    'AB',
  ],
  [
    'a refusal and attorneys',
    company([...directors, ...of('procurador', 'P')], [two, attorney, board], refusal),
    large,
    'forbidden',
  ],
  [
    "a template's approval",
    company(directors, [two, template('com-aprovacao-acima-do-limite', { limite: '1.00' })]),
    large,
    'review',
  ],
  [
    'an approval that lets fewer people sign',
    company(directors, [two, { ...one, needs: ['conselho'] }], refusal),
    {},
    'AB',
  ],
  [
    'an approval for other people',
    company([...directors, ...of('procurador', 'P')], [one, { ...attorney, needs: ['conselho'] }]),
    {},
    'A B',
  ],
  [
    'an approval for the same people in another role',
    company(
      [...directors, ...of('presidente', 'A')],
      [one, { ...signers({ presidente: 1 }), needs: ['conselho'] }],
    ),
    {},
    'review',
  ],
  [
    'an approval of one alternative within a rule',
    company(directors, [signers({ diretor: 2 }, { roles: { diretor: 2 }, needs: ['conselho'] })]),
    {},
    'AB',
  ],
  [
    'an approval for all, among whom is a diretora',
    company(
      [...directors, ...of('diretora', 'C')],
      [one, { ...signers({ diretor: 'all' }), needs: ['conselho'] }],
    ),
    {},
    'review',
  ],
  [
    'an approval for all, among whom is the president',
    company(
      [...directors, ...of('presidente', 'A')],
      [signers({ presidente: 1 }), { ...signers({ diretor: 'all' }), needs: ['conselho'] }],
    ),
    {},
    'review',
  ],
  ['a clause in words beside a general rule', withClause, {}, 'review'],
  ['a clause about another act', withClause, guarantee, 'A B'],
  ['a clause that only adds signers', company(directors, [one, { ...clause, addsSigners: true }]), {}, 'A B'],
  [
    '"all" with diretor and diretora',
    company([...of('diretor', 'A'), ...of('Diretora', 'B')], [signers({ diretor: 'all' })]),
    {},
    'AB',
  ],
  [
    'a majority with administradoras',
    company(
      [...of('administrador', 'A'), ...of('administradoras', 'BC')],
      [template('maioria-dos-administradores')],
    ),
    {},
    'AB AC BC',
  ],
  [
    'a sócia without quotas',
    company([...of('sócio', 'B', { weight: 25 }), ...of('sócia', 'A')], capital),
    {},
    'review',
  ],
  ['the capital of a partner who left', company(quotas(ended), capital), {}, 'no_grouping'],
  [
    'capital that changed hands',
    company([...quotas(ended), ...of('sócio', 'D', { weight: 60, from: day(0) })], capital),
    {},
    'D',
  ],
  ['a director without civil capacity', company(of('diretor', 'Y'), [one]), {}, 'review'],
  ['a director who is a minor', company(of('diretor', 'M'), [one]), {}, 'review'],
  ["a sub-delegate above a template's limit", limitedByTemplate, reais(9e6), 'no_grouping'],
  [
    'a sub-delegate of an ended grant',
    company([...twoGrants, ...delegate({ from: '2023-03-01' })], [delegateSigns]),
    {},
    'no_grouping',
  ],
  [
    'a sub-delegate of the new grant',
    company([...twoGrants, ...delegate({ from: day(-3) })], [delegateSigns]),
    {},
    'S',
  ],
  [
    "a sub-delegate beyond the delegator's rule",
    company([...of('procurador', 'P'), ...delegate()], [{ ...attorney, upTo: '10.00' }, delegateSigns]),
    {},
    'no_grouping',
  ],
  [
    "another company's rule for a holding",
    company([firm(holding, 'controladora'), firm(middle, 'minoritária')], [signers({ controladora: 1 })]),
    {},
    'HI',
  ],
  [
    'a holding that signs differently in two places',
    company([firm(holding, 'sócia'), firm(middle, 'sócia')], [partner]),
    {},
    'HI X',
  ],
  [
    'a closed holding under a rule for it',
    company(
      [firm(closed, 'sócia'), ...of('diretor', 'HI'), ...of('administrador', 'A')],
      [template('socia-pessoa-juridica')],
    ),
    {},
    'no_grouping',
  ],
  ["a holding's own prohibition under a rule for it", middle, guarantee, 'no_grouping'],
  [
    'a prohibition for a holding, of another power',
    company([firm(holding, 'sócia')], [partner, { power: 'close_fx_contract', for: holding, forbid: true }]),
    {},
    'HI',
  ],
  [
    'a former president who is still a director',
    company(
      [
        ...of('presidente', 'A', { from: '2020-01-01', until: '2021-12-31' }),
        ...of('diretor', 'A', { from: '2019-01-01' }),
        ...of('diretor', 'B'),
      ],
      [template('acima-do-limite-com-o-presidente', { limite: '1000.00' })],
    ),
    {},
    'AB',
  ],
];
