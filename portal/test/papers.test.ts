import { expect, it } from 'vitest';
import { noAct } from '../src/pages/companies/editor/rows.ts';
import {
  type ByLaws,
  editGrant,
  enterByLaws,
  enterGrant,
  person,
  signersOf,
  type Typed,
} from './paper-entry.ts';

const acts = [
  'operate_account',
  'sign_credit_contract',
  'sign_guarantee',
  'sell_real_estate',
  'encumber_real_estate',
] as const;
const [account, loan, guarantee, sell, encumber] = acts;

const inRole = (role: string, names: string): Typed[] => [...names].map((name) => person(name, { role }));
const allow = (...alternatives: Record<string, string>[]): Typed => ({
  kind: 'allow',
  power: ['*'],
  signers: alternatives.map((one) => ({
    roles: Object.entries(one).map(([role, count]) => ({ role, count })),
  })),
});
const alone = allow({ administrador: '1' });

const limitada = (names: string, ...rules: Typed[]): ByLaws => ({
  people: inRole('administrador', names),
  rules,
});
const board = [
  person('A', { title: 'Diretora-Presidente' }),
  person('B', { title: 'Diretor Financeiro' }),
  person('C', { title: 'Diretor' }),
];
const estatuto = (...rules: Typed[]): ByLaws => ({
  kind: 'estatuto',
  people: board,
  rules,
  answer: 'allowed',
});
const soleOwner: ByLaws = { ...limitada('A', { ...alone, delegable: 'on' }), answer: 'allowed' };

type Paper = {
  text: string;
  byLaws: ByLaws;
  grants?: [holders: string, typed: Typed][];
  /** Who signs `acts` for R$ 200,000, read from the text alone. The mortgage secures the company's own debt. */
  signers: string;
  /** Who signs the mortgage until a reviewer says whose debt it secures, if the paper restricts guarantees. */
  anyMortgage?: string;
};

/** Clauses in the style of public papers, reworded. The signers are model-labelled. */
const papers: Paper[] = [
  {
    text: 'A administração cabe a todos os sócios, que assinam sempre em conjunto.',
    byLaws: { people: inRole('sócio', 'AB'), rules: [allow({ sócio: 'all' })], answer: 'silent' },
    signers: 'A+B | A+B | A+B | A+B | A+B',
  },
  {
    text: 'Os sócios A e B administram a sociedade, em conjunto ou separadamente.',
    byLaws: { people: inRole('sócio', 'AB'), rules: [allow({ sócio: '1' })], answer: 'silent' },
    signers: 'A B | A B | review | review | review',
  },
  {
    text: 'A e B, em conjunto ou separadamente, praticam os atos compreendidos no objeto social.',
    byLaws: { ...limitada('AB', alone), answer: 'silent' },
    signers: 'A B | A B | review | review | review',
  },
  {
    text: 'Cada administrador gere a sociedade sozinho, e pode dispor de imóveis; empréstimos acima de R$ 100 mil exigem dois. Vedado o aval.',
    byLaws: {
      ...limitada(
        'ABC',
        alone,
        { ...allow({ administrador: '2' }), kind: 'require', power: [loan], above: '100.000' },
        { kind: 'forbid', power: [guarantee] },
      ),
      answer: 'allowed',
    },
    signers: 'A B C | A+B A+C B+C | - | A B C | A B C',
    anyMortgage: 'review',
  },
  {
    text: 'A administradora pode abrir e movimentar contas e tomar empréstimos, e nada mais.',
    byLaws: limitada('A', { ...alone, power: [account, loan] }),
    signers: 'A | A | - | - | -',
  },
  {
    text: 'Procuração: R pode tomar o financiamento e dar o imóvel em hipoteca.',
    byLaws: soleOwner,
    grants: [['R', { powers: [loan, encumber], way: 'alone' }]],
    signers: 'A | A R | A | A | A R',
  },
  {
    text: 'Procuração: R movimenta apenas a conta 123-4. Estatuto: procuradores movimentam contas, e dois diretores tomam empréstimos.',
    byLaws: estatuto(
      { ...allow({ procurador: '1' }), power: [account] },
      { ...allow({ diretor: '2' }), power: [loan] },
    ),
    grants: [['R', { powers: [account], way: 'alone', condition: 'Só a conta 123-4.' }]],
    signers: 'review | A+B A+C B+C | - | - | -',
  },
  {
    text: 'Procurações: dois dentre R, S e T tomam empréstimos. Por outra, U os toma junto com um segundo procurador.',
    byLaws: soleOwner,
    grants: [
      ['RST', { powers: [loan], way: 'twoHolders' }],
      ['U', { powers: [loan], way: 'withAttorney' }],
    ],
    signers: 'A | A R+S R+T S+T | A | A | A',
  },
  {
    text: 'Procurações: R movimenta contas sozinha até R$ 50 mil, e S até R$ 300 mil; acima disso, os dois juntos ou com T.',
    byLaws: soleOwner,
    grants: [
      ['R', { powers: [account], way: 'withAttorney', aloneUpTo: '50.000' }],
      ['S', { powers: [account], way: 'withAttorney', aloneUpTo: '300.000' }],
      ['T', { powers: [account], way: 'withAttorney' }],
    ],
    signers: 'A S R+T | A | A | A | A',
  },
  {
    text: 'Estatuto: dois diretores, ou um com um procurador, em qualquer ato. Procuração: R movimenta contas, na forma do estatuto.',
    byLaws: estatuto(allow({ diretor: '2' }, { diretor: '1', procurador: '1' })),
    grants: [['R', { powers: [account], way: 'byLaws' }]],
    signers: 'A+B A+C A+R B+C B+R C+R | A+B A+C B+C | A+B A+C B+C | A+B A+C B+C | A+B A+C B+C',
  },
  {
    text: 'Estatuto: toda a diretoria, em qualquer ato. Procurações: com o Diretor Financeiro, R toma até R$ 500 mil, e S até R$ 100 mil.',
    byLaws: estatuto({ ...allow({ diretor: 'all' }), delegable: 'on' }),
    grants: [
      ['R', { powers: [loan], upTo: '500.000', way: 'withOfficer', cosigner: 'Diretor Financeiro' }],
      ['S', { powers: [loan], upTo: '100.000', way: 'withOfficer', cosigner: 'Diretor Financeiro' }],
    ],
    signers: 'A+B+C | B+R A+B+C | A+B+C | A+B+C | A+B+C',
  },
];

it.each(papers)('$text', ({ byLaws, grants = [], signers, anyMortgage }) => {
  const { record, open } = enterByLaws(byLaws);
  expect(open).toEqual([]);

  const whole = grants.reduce((before, [holders, typed]) => enterGrant(before, holders, typed), record);
  expect(signersOf(whole, acts, 200_000, true).join(' | ')).toBe(signers);
  expect(signersOf(whole, [encumber], 200_000)).toEqual([anyMortgage ?? signers.split(' | ').at(-1)]);
});

it('asks before it takes "all acts" for guarantees and real estate', () => {
  const asked = (...power: string[]) => enterByLaws(limitada('AB', alone, { kind: 'forbid', power })).open;

  expect(asked(loan)).toEqual(['guarantees-1', 'realEstate-1']);
  expect(asked(guarantee, sell)).toEqual(['realEstate-1']);
  expect(asked(guarantee, sell, encumber)).toEqual([]);
});

it('preselects no role, kind of clause, act, count or approval', () => {
  const people = [...inRole('diretor', 'A'), person('B')];
  const asked = (rule: Typed) => enterByLaws({ people, rules: [rule] }).open;

  expect(asked({})).toEqual(['role', 'kind', 'power']);
  expect(asked({ kind: 'allow' })).toEqual(['role', 'power', 'count', 'role']);
  expect(asked({ kind: 'approval' })).toEqual(['role', 'power', 'unless']);
});

it('adds a procuração to a record with signers in that spelling, where general powers give only administration', () => {
  const record = {
    ...enterByLaws(soleOwner).record,
    rules: [
      { power: '*', signers: [{ administrador: 1 }] },
      {
        power: ['sign_guarantee', 'sell_real_estate', 'encumber_real_estate'],
        signers: [{ administrador: 1 }],
      },
    ],
  };
  const signers = (typed: Typed) =>
    signersOf(enterGrant(record, 'R', { powers: ['*'], way: 'alone', ...typed }), acts, 200_000, true).join(
      ' | ',
    );

  expect(signers({})).toBe('A R | A | A | A | A');
  expect(signers({ barred: [guarantee, loan] })).toBe('A R | A | A | A R | A R');
});

const withAttorneys = enterByLaws(
  estatuto(allow({ diretor: '2' }, { diretor: '1', procurador: '1' })),
).record;
const directors = 'A+B A+C B+C';

it('records a procuração for other matters in either form, and its holder signs nothing', () => {
  const edited = editGrant(withAttorneys, { powers: [noAct] });
  expect(edited.open).toEqual([]);

  const reopened = editGrant(edited.record, { registry: '2º Tabelionato' }).record;
  for (const record of [edited.record, reopened, enterGrant(withAttorneys, 'R', { powers: [noAct] })])
    expect(signersOf(record, acts, 200_000)).toEqual(acts.map(() => directors));
});

it('asks a new procuração for its acts, and one whose acts are cleared', () => {
  const { record, open } = editGrant(withAttorneys, { powers: [loan] });

  expect(open).toEqual([]);
  expect(editGrant(withAttorneys, {}).open).toEqual(['powers']);
  expect(editGrant(record, { powers: [] }).open).toEqual(['powers']);
});
