// Mandates as the manual of release 0.5.0 spells them. Each day enters the same companies under new CNPJs.
import { cnpjNumber, cpfNumber } from '../../services/builders/document-numbers.ts';
import type { Day } from './daily.ts';

const names = ['Hilda Reis', 'Osmar Luz', 'Alice Mota', 'Breno Sá', 'Gil Paz', 'Sara Paz'];
export const [hilda, osmar, alice, breno, gil, sara] = names.map((name, at) => ({
  cpf: cpfNumber(at + 1),
  name,
  email: `pessoa${at}@example.com`,
}));

export const inDays = (days: number): string =>
  new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);

const loan = 'sign_credit_contract';
const directors = [hilda, osmar].map((person) => ({ ...person, role: 'diretor' }));
const attorney = { ...alice, role: 'procurador', instrument: 'p' };
const procuracao = { id: 'p', kind: 'procuracao', issued: inDays(-300), until: inDays(60) };
const oneDirector = { power: '*', signers: [{ diretor: 1 }] };
const twoDirectors = { power: '*', signers: [{ diretor: 2 }] };
const directorAndAttorney = { diretor: 1, procurador: 1 };
const bothDirectors = [hilda.cpf, osmar.cpf];

/** A company with these by-laws, whose attorney may borrow R$ 500,000 alone. */
const withAttorney = (byLaws: object[], grantedBy?: string[]) => ({
  instruments: [{ ...procuracao, grantedBy }],
  people: [...directors, attorney],
  rules: [...byLaws, { instrument: 'p', power: loan, upTo: '500000.00', signers: [{ procurador: 1 }] }],
});

const companies = {
  plain: {
    people: [...directors, { ...alice, role: 'procurador' }],
    rules: [
      { ...oneDirector, upTo: '50000.00' },
      { power: '*', signers: [{ diretor: 2 }, directorAndAttorney] },
    ],
  },
  soleAttorney: withAttorney([twoDirectors]),
  jointAttorney: {
    instruments: [{ ...procuracao, powers: [loan], upTo: '500000.00' }],
    people: [directors[0], attorney],
    rules: [{ power: '*', signers: [directorAndAttorney] }],
  },
  bands: withAttorney([
    { ...oneDirector, upTo: '50000.00' },
    { ...twoDirectors, above: '50000.00' },
  ]),
  specialClause: withAttorney(
    [oneDirector, { ...twoDirectors, power: loan, above: '50000.00', prevails: true }],
    bothDirectors,
  ),
  reelectedGrantors: {
    ...withAttorney([twoDirectors], bothDirectors),
    people: [...directors.map((director) => ({ ...director, from: inDays(-240) })), attorney],
  },
  formerGrantor: withAttorney([twoDirectors], [hilda.cpf, breno.cpf]),
  board: {
    facts: { conselho: 'aprovação do conselho' },
    people: directors,
    rules: [{ ...twoDirectors, needs: ['conselho'] }],
  },
  endedTerm: { people: [{ ...directors[0], until: inDays(-240) }], rules: [oneDirector] },
  title: {
    people: [{ ...directors[0], title: 'Diretor-Presidente' }, directors[1]],
    rules: [
      oneDirector,
      { power: '*', above: '50000.00', signers: [{ 'Diretor-Presidente': 1, diretor: 1 }], prevails: true },
    ],
  },
  mortgage: {
    people: directors,
    rules: [
      oneDirector,
      { ...twoDirectors, power: 'encumber_real_estate', prevails: true },
      { power: 'sign_guarantee', forbid: true },
    ],
  },
};

export type Company = keyof typeof companies;

export const cnpjOf = (company: Company, day: Day): string =>
  cnpjNumber(100 * day + Object.keys(companies).indexOf(company));

export const recordOf = <Name extends Company>(company: Name, day: Day) => ({
  cnpj: cnpjOf(company, day),
  name: `${company} Ltda`,
  ...companies[company],
});

const married = { born: '1980-01-01', maritalStatus: 'married' };

export const mandatesOf = (day: Day) => ({
  areas: [{ id: 'JUR01', name: 'Jurídico', signingDeadlineDays: 30 }],
  people: [
    { ...gil, ...married, spouse: sara.cpf },
    { ...sara, ...married, spouse: gil.cpf },
  ],
  companies: (Object.keys(companies) as Company[]).map((company) => recordOf(company, day)),
});
