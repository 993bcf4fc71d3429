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
const seats = (...alternatives: Record<string, string>[]): Typed => ({
  kind: 'signers',
  signers: alternatives.map((one) => ({
    roles: Object.entries(one).map(([role, count]) => ({ role, count })),
  })),
});
const says = (guarantees: string, realEstate = guarantees): Typed => ({
  guarantees,
  realEstate,
  ...(guarantees === 'authorised' && { guaranteesBy: 'de quem o documento indica' }),
  ...(realEstate === 'authorised' && { realEstateBy: 'de quem o documento indica' }),
});

const limitada = (names: string, kind: string, answers: Typed, ...more: Typed[]): ByLaws => ({
  people: inRole('administrador', names),
  rules: [{ kind }, ...more],
  answers,
});
const board = [
  person('A', { title: 'Diretora-Presidente' }),
  person('B', { title: 'Diretor Financeiro' }),
  person('C', { title: 'Diretor' }),
];
const estatuto = (answers: Typed, ...rules: Typed[]): ByLaws => ({
  kind: 'estatuto',
  people: board,
  rules,
  answers,
});
const soleOwner = limitada('A', 'isoladamente', says('allowed'));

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
    text: 'A e B administram isoladamente. Não podem obrigar a sociedade por terceiros, nem vender ou gravar imóveis, sem que o outro sócio autorize.',
    byLaws: limitada('AB', 'isoladamente', says('authorised')),
    signers: 'A B | A B | review | review | review',
  },
  {
    text: 'A e B, em conjunto ou separadamente, praticam os atos compreendidos no objeto social.',
    byLaws: limitada('AB', 'isoladamente', says('silent')),
    signers: 'A B | A B | review | review | review',
  },
  {
    text: 'A sócia única A administra sozinha e pode vender ou hipotecar imóveis. Avais e fianças são proibidos.',
    byLaws: limitada('A', 'isoladamente', says('forbidden', 'allowed')),
    signers: 'A | A | - | A | A',
    anyMortgage: 'review',
  },
  {
    text: 'Qualquer administrador assina só. Imóveis e garantias a terceiros pedem a assinatura de todos.',
    byLaws: limitada('ABC', 'isoladamente', says('together')),
    signers: 'A B C | A B C | A+B+C | A+B+C | A+B+C',
  },
  {
    text: 'A e B assinam sempre juntos, inclusive quanto a imóveis. É nula a fiança dada em nome da sociedade.',
    byLaws: limitada('AB', 'todos-em-conjunto', says('forbidden', 'allowed')),
    signers: 'A+B | A+B | - | A+B | A+B',
    anyMortgage: 'review',
  },
  {
    text: 'Cada administrador gere a sociedade sozinho; empréstimos acima de R$ 100 mil exigem dois. Vedado o aval.',
    byLaws: limitada('ABC', 'isoladamente', says('forbidden', 'silent'), {
      ...seats({ administrador: '2' }),
      power: [loan],
      above: '100.000',
      prevails: 'true',
    }),
    signers: 'A B C | A+B A+C B+C | - | review | review',
  },
  {
    text: 'A administra só. Vender ou onerar imóveis cabe a sócios com a maioria do capital: B tem 60 quotas, C e D, 20 cada.',
    byLaws: {
      people: [
        ...inRole('administrador', 'A'),
        ...Object.entries({ B: '60', C: '20', D: '20' }).map(([name, weight]) =>
          person(name, { role: 'sócio', weight }),
        ),
      ],
      rules: [
        seats({ administrador: '1' }),
        { ...seats({ sócio: 'weight majority' }), power: [sell, encumber], prevails: 'true' },
      ],
      answers: says('silent', 'own'),
    },
    signers: 'A | A | review | B | B',
    anyMortgage: 'review',
  },
  {
    text: 'A administradora pode abrir e movimentar contas e tomar empréstimos, e nada mais.',
    byLaws: {
      people: inRole('administrador', 'A'),
      rules: [{ kind: 'isoladamente', power: [account, loan] }],
    },
    signers: 'A | A | - | - | -',
  },
  {
    text: 'Obrigam a companhia dois diretores. Ao conselho compete autorizar garantias e a alienação ou oneração de imóveis.',
    byLaws: estatuto(says('authorised'), seats({ diretor: '2' })),
    signers: 'A+B A+C B+C | A+B A+C B+C | review | review | review',
  },
  {
    text: 'Em qualquer ato, até de garantia ou sobre imóveis, assina a Diretora-Presidente sozinha, ou dois diretores.',
    byLaws: estatuto(says('allowed'), seats({ 'Diretora-Presidente': '1' }, { diretor: '2' })),
    signers: 'A B+C | A B+C | A B+C | A B+C | A B+C',
  },
  {
    text: 'Assinam dois diretores. Para vender imóveis, um deles é a Presidente; para onerá-los, quaisquer dois. Vedadas as fianças.',
    byLaws: estatuto(says('forbidden', 'allowed'), seats({ diretor: '2' }), {
      ...seats({ 'Diretora-Presidente': '1', diretor: '1' }),
      power: [sell],
      prevails: 'true',
    }),
    signers: 'A+B A+C B+C | A+B A+C B+C | - | A+B A+C | A+B A+C B+C',
    anyMortgage: 'review',
  },
  {
    text: 'O presidente representa a associação, e movimenta contas com o tesoureiro. Imóveis dependem da assembleia.',
    byLaws: {
      kind: 'estatuto',
      people: [...inRole('presidente', 'A'), ...inRole('tesoureiro', 'B')],
      rules: [
        seats({ presidente: '1' }),
        { ...seats({ presidente: '1', tesoureiro: '1' }), power: [account], prevails: 'true' },
      ],
      answers: says('silent', 'authorised'),
    },
    signers: 'A+B | A | review | review | review',
  },
  {
    text: 'Procuração: R pode tomar o financiamento e dar o imóvel em hipoteca.',
    byLaws: soleOwner,
    grants: [['R', { powers: [loan, encumber], way: 'alone' }]],
    signers: 'A | A R | A | A | A R',
  },
  {
    text: 'Procuração: R recebe amplos e gerais poderes para gerir os negócios da outorgante.',
    byLaws: soleOwner,
    grants: [['R', { powers: ['*'], way: 'alone' }]],
    signers: 'A R | A | A | A | A',
  },
  {
    text: 'Procuração: R tem amplos poderes, inclusive para vender e onerar imóveis, mas não presta aval nem toma empréstimos.',
    byLaws: soleOwner,
    grants: [['R', { powers: ['*'], barred: [guarantee, loan], way: 'alone' }]],
    signers: 'A R | A | A | A R | A R',
    anyMortgage: 'A',
  },
  {
    text: 'Procuração: R movimenta apenas a conta 123-4. Estatuto: a diretoria só toma empréstimos, por dois diretores.',
    byLaws: estatuto({}, { ...seats({ diretor: '2' }), power: [loan] }),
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
    byLaws: estatuto(says('allowed'), { kind: 'dois-diretores-ou-diretor-com-procurador' }),
    grants: [['R', { powers: [account], way: 'byLaws' }]],
    signers: 'A+B A+C A+R B+C B+R C+R | A+B A+C B+C | A+B A+C B+C | A+B A+C B+C | A+B A+C B+C',
  },
  {
    text: 'Estatuto: toda a diretoria, em qualquer ato. Procurações: com o Diretor Financeiro, R toma até R$ 500 mil, e S até R$ 100 mil.',
    byLaws: estatuto(says('allowed'), { kind: 'todos-em-conjunto' }),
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

it('asks before it takes "all acts" for guarantees and real estate, or a special clause for one more option', () => {
  const special = { ...seats({ administrador: 'all' }), power: [sell] };

  expect(enterByLaws(limitada('AB', 'isoladamente', {})).open).toEqual(['guarantees', 'realEstate']);
  expect(enterByLaws(limitada('AB', 'isoladamente', says('silent', 'own'), special)).open).toEqual([
    'realEstate',
    'prevails',
  ]);
});

const withAttorneys = enterByLaws(
  estatuto(says('allowed'), { kind: 'dois-diretores-ou-diretor-com-procurador' }),
).record;
const directors = 'A+B A+C B+C';

it('records a procuração for other matters in either form, and its holder signs nothing', () => {
  const edited = editGrant(withAttorneys, { powers: [noAct] });
  expect(edited.open).toEqual([]);

  const reopened = editGrant(edited.record, { registry: '2º Tabelionato' }).record;
  for (const record of [edited.record, reopened, enterGrant(withAttorneys, 'R', { powers: [noAct] })])
    expect(signersOf(record, acts, 200_000)).toEqual(acts.map(() => directors));
});

it('asks a new or edited procuração for its acts, but not one that is untouched or being revoked', () => {
  const silent = { ...says('silent'), loans: 'silent', otherActs: 'silent' };
  const general = editGrant(withAttorneys, { powers: ['*'], ...silent });
  const borrower = editGrant(withAttorneys, { powers: ['*'], ...silent, loans: 'allowed' });
  const withR = 'A+B A+C A+R B+C B+R C+R';

  expect(editGrant(withAttorneys, silent).open).toEqual(['powers']);
  expect(general.open).toEqual([]);
  expect(signersOf(general.record, [account, loan, sell], 1)).toEqual([withR, directors, directors]);
  expect(signersOf(borrower.record, [loan, 'issue_cheque'], 1)).toEqual([withR, directors]);

  expect(editGrant(general.record, {}).open).toEqual([]);
  expect(editGrant(general.record, { revokedAt: '2026-02-01T12:00:00.000Z' }).open).toEqual([]);
  expect(editGrant(general.record, { until: '2030-01-01' }).open).toEqual(['powers']);
});

it('names the act that a rule of its own leaves out', () => {
  const sale = { kind: 'forbid', power: [sell] };
  const { violations } = enterByLaws(limitada('AB', 'isoladamente', says('silent', 'own'), sale));

  expect(violations.map(({ text }) => text)).toEqual([
    expect.stringContaining('Nenhuma regra cita “Onerar imóvel”'),
  ]);
});

it('asks whose authorisation a clause needs, and keeps its words for the reviewer', () => {
  const answers = { guarantees: 'authorised', realEstate: 'authorised' };
  const long =
    'de sócios que representem ao menos três quartos do capital social, reunidos em assembleia convocada para esse fim';
  const entered = (more: Typed) => enterByLaws(limitada('AB', 'isoladamente', { ...answers, ...more }));
  expect(entered({}).open).toEqual(['guaranteesBy', 'realEstateBy']);

  const { record } = entered({ guaranteesBy: 'todos os demais sócios', realEstateBy: long });
  const asked = record.rules?.flatMap(({ unless = [] }) => unless.map((id) => record.facts?.[id] ?? id));
  expect(asked).toEqual(['autorização (todos os demais sócios)', `autorização ${long}`]);
  expect(signersOf(record, [guarantee, sell], 1)).toEqual(['review', 'review']);
});
