import { cnpj, cpf } from 'cpf-cnpj-validator';
import { describe, expect, it } from 'vitest';
import { readPowers } from '../src/partners/powers/powers.ts';
import { demoCompanies } from './demo-companies.ts';
import { generateCompanies } from './generated-companies.ts';

const { companies, people } = generateCompanies(7, 300);

describe('generated companies', () => {
  it('generates the same companies for the same seed', () => {
    expect(generateCompanies(7, 50)).toEqual(generateCompanies(7, 50));
    expect(generateCompanies(8, 50)).not.toEqual(generateCompanies(7, 50));
  });

  it('generates valid, unique CPFs and CNPJs, with letters in about a third of the CNPJs', () => {
    expect(companies.filter((company) => !cnpj.isValid(company.cnpj))).toEqual([]);
    expect(people.filter((person) => !cpf.isValid(person.cpf))).toEqual([]);
    const demos = [...demoCompanies().values()];
    const cnpjs = [...companies, ...demos.map(({ company }) => company)].map((company) => company.cnpj);
    const cpfs = [...people, ...demos.flatMap((demo) => demo.people)].map((person) => person.cpf);
    expect(new Set(cnpjs).size).toBe(cnpjs.length);
    expect(new Set(cpfs).size).toBe(cpfs.length);
    const lettered = companies.filter((company) => /[A-Z]/.test(company.cnpj)).length;
    expect(lettered).toBeGreaterThan(60);
    expect(lettered).toBeLessThan(150);
  });

  it('generates signing powers that the partner adapter can parse', () => {
    const power = 'sign_credit_contract';
    const read = companies.map((company) =>
      readPowers(
        {
          cnpj: company.cnpj,
          poder: power,
          representantes: company.representantes,
          grupos: company.grupos,
          regras: company.regras.filter(({ poder }) => poder === power),
        },
        { company: company.cnpj, power },
      ),
    );
    expect(read.every(({ representatives, rules }) => representatives.length > 0 && rules.length >= 3)).toBe(
      true,
    );
    expect(read.some(({ rules }) => rules.some(({ coverage }) => coverage === 'unknown'))).toBe(true);
    expect(
      read.some(({ representatives }) => representatives.some(({ reservations }) => reservations.length > 0)),
    ).toBe(true);
  });

  it('lets some people represent several companies', () => {
    const seats = companies.reduce((sum, { representantes }) => sum + representantes.length, 0);
    expect(seats).toBeGreaterThan(people.length * 1.05);
  });
});
