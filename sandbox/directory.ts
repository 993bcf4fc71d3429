import type { Company, Person } from './company.ts';
import { demoCompanies } from './demo-companies.ts';
import { generateCompanies } from './generated-companies.ts';
import { type CivilStatus, naturalPersons } from './natural-persons.ts';

export type Directory = {
  company(cnpj: string): Company | undefined;
  /**
   * Looks up a person by CPF. `civil` holds civil status data (age, legal capacity, marriage), if any is
   * defined for the person.
   */
  person(cpf: string): (Person & { civil?: CivilStatus }) | undefined;
  /** Lists all companies. `demo` is a demo company's key, or null for a generated company. */
  list(): { cnpj: string; nome: string; demo: string | null; representantes: number }[];
};

/** All companies and people of the sandbox: the predefined demo ones and those generated from the seed. */
export const openDirectory = (seed: number, generated: number): Directory => {
  const demos = [...demoCompanies().values()];
  const { companies, people } = generateCompanies(seed, generated);
  const keyOf = new Map(demos.map(({ key, company }) => [company.cnpj, key]));
  const byCnpj = new Map(
    [...demos.map(({ company }) => company), ...companies].map((one) => [one.cnpj, one]),
  );
  const byCpf = new Map<string, Person & { civil?: CivilStatus }>(
    [...demos.flatMap((demo) => demo.people), ...people, ...naturalPersons()].map((one) => [one.cpf, one]),
  );
  return {
    company: (cnpj) => byCnpj.get(cnpj),
    person: (cpf) => byCpf.get(cpf),
    list: () =>
      [...byCnpj.values()].map(({ cnpj, nome, representantes }) => ({
        cnpj,
        nome,
        demo: keyOf.get(cnpj) ?? null,
        representantes: representantes.length,
      })),
  };
};
