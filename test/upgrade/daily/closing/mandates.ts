// Companies whose partners or directors have changed, as the manual of release 0.7.0 spells them.
import { cnpjNumber, cpfNumber } from '../../../services/builders/document-numbers.ts';
import { alice, breno, gil, hilda, inDays, osmar } from '../companies.ts';

const left = { until: inDays(-200) };
const came = { from: inDays(-199) };
const allPartners = { sócio: 'all' };

const director = (person: object, term = {}) => ({ ...person, role: 'diretor', ...term });
const partner = (person: object, weight: number, term = {}) => ({
  ...person,
  role: 'sócio',
  weight,
  ...term,
});
const company = (number: number, signers: object, people: object[]) => ({
  cnpj: cnpjNumber(number),
  name: `Empresa ${number} Ltda`,
  people,
  rules: [{ power: '*', allow: [signers] }],
});

const plain = company(1, { presidente: 1, diretor: 1 }, [
  { ...hilda, role: 'presidente' },
  director(osmar),
  director(alice),
]);

export const companies = {
  plain,
  powerless: company(2, { diretor: 2 }, [director(hilda)]),
  soldToBuyer: company(3, allPartners, [
    partner(hilda, 40),
    partner(osmar, 60, left),
    partner(alice, 60, came),
  ]),
  soldToPartner: company(4, allPartners, [
    partner(hilda, 40, left),
    partner(hilda, 100, came),
    partner(osmar, 60, left),
  ]),
  /** Two partners took Alice's quotas, and their weights were raised from 40 without a date. */
  raisedInPlace: company(5, allPartners, [partner(hilda, 50), partner(osmar, 50), partner(alice, 20, left)]),
  smallerBoard: company(6, { diretor: 'all' }, [
    director(hilda),
    director(osmar),
    director(alice, left),
    { ...breno, role: 'conselheiro' },
  ]),
  subsidiary: company(7, allPartners, [
    partner({ cnpj: plain.cnpj, name: plain.name }, 70),
    partner(breno, 30),
  ]),
};

/** `raisedInPlace` with the amendment that states its capital. Release 0.7.0 refuses this field. */
export const withCapital = {
  ...companies.raisedInPlace,
  instruments: [{ id: 'alteracao', kind: 'contrato_social', issued: came.from, ...came, capital: 100 }],
};

/** A company like `raisedInPlace`, in which each raised weight has a dated entry. */
export const withDatedWeights = company(8, allPartners, [
  ...[hilda, osmar].flatMap((person) => [partner(person, 40, left), partner(person, 50, came)]),
  partner(alice, 20, left),
]);

export const unknownGuarantor = {
  document: cpfNumber(92),
  name: 'Ivo Novo',
  birthDate: '1980-01-01',
  email: 'ivo@example.com',
  maritalStatus: 'unmarried',
};

export const mandates = {
  areas: [
    { id: 'JUR01', name: 'Jurídico' },
    { id: 'credito.pj', name: 'Crédito PJ' },
  ],
  people: [{ ...gil, born: '1970-01-01', maritalStatus: 'single' }],
  companies: Object.values(companies),
};
