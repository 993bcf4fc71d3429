import { writeFile } from 'node:fs/promises';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';

const words = (text: string): string[] => text.split(' ');
const firstNames = words(
  'Maria José Ana João Antônio Francisca Carlos Paulo Lúcia Pedro Helena Marcos Rita Luiz Sandra Otávio Camila',
);
const surnames = words(
  'Silva Santos Oliveira Souza Rodrigues Ferreira Alves Pereira Lima Gomes Costa Ribeiro Martins Prado Lins Sales Teles Viana Rocha',
);
const trades = words(
  'Padaria Comercial Transportes Construtora Agropecuária Indústria Mercado Farmácia Tecnologia Logística Metalúrgica',
);

const pick = (list: readonly string[], n: number): string => list[n % list.length] ?? '';

/**
 * Returns the last day of a person's term of office. The dates are spread over two years, so an eighth of the
 * terms end within 90 days. All directors of a company have the same date.
 */
const lastDayOf = (company: number, person: number): string => {
  const days = 2 + ((person % 5 < 3 ? company : person * 37) % 730);
  return new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
};

/**
 * Returns company `n`, with five people. Names repeat, so a search for a common word matches tens of
 * thousands of records.
 */
export const companyOf = (n: number) => ({
  cnpj: cnpjNumber(n),
  name: `${pick(trades, n)} ${pick(surnames, n)} ${n.toString(36)} Ltda`,
  people: ['diretor', 'diretor', 'diretor', 'procurador', 'procurador'].map((role, index) => {
    const id = n * 5 + index;
    const name = `${pick(firstNames, id)} ${pick(surnames, id)} ${pick(surnames, Math.floor(id / 323))}`;
    return {
      cpf: cpfNumber(id),
      name,
      email: `p${id}@empresa.example`,
      role,
      until: lastDayOf(n, id),
    };
  }),
  rules: [
    { power: '*', upTo: '50000.00', signers: [{ diretor: 1 }] },
    { power: '*', signers: n % 2 === 0 ? [{ diretor: 2 }] : [{ diretor: 2 }, { diretor: 1, procurador: 1 }] },
  ],
});

const area = { id: 'CRD01', name: 'Crédito a Empresas' };

function* asJson(count: number): Generator<string> {
  yield `{"areas": [${JSON.stringify(area)}],\n"companies": [`;
  for (let n = 0; n < count; n++) yield `${n === 0 ? '' : ','}\n${JSON.stringify(companyOf(n))}`;
  yield '\n]}\n';
}

function* asYaml(count: number): Generator<string> {
  const flow = (value: object): string => `      - ${JSON.stringify(value).replace(/"(\w+)":/g, ' $1: ')}\n`;
  yield `areas:\n  - { id: ${area.id}, name: ${area.name} }\ncompanies:\n`;
  for (let n = 0; n < count; n++) {
    const { cnpj, name, people, rules } = companyOf(n);
    yield `  - cnpj: "${cnpj}"\n    name: ${name}\n    people:\n${people.map(flow).join('')}    rules:\n${rules.map(flow).join('')}`;
  }
}

/** Writes a mandates file of the first `count` companies, in the format of its extension. */
export const writeMandates = (path: string, count: number): Promise<void> =>
  writeFile(path, path.endsWith('.json') ? asJson(count) : asYaml(count));
