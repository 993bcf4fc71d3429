import { cnpjNumber, cpfNumber } from './document-numbers.ts';

export const person = (n: number, name: string, role = 'diretor', more = {}) => ({
  cpf: cpfNumber(n),
  name,
  role,
  ...more,
});
export const [ana, bia, caio] = [person(1, 'Ana Prado'), person(2, 'Bia Lins'), person(3, 'Caio Sales')];
export const rules = [
  { power: '*', upTo: '50000.00', signers: [{ diretor: 1 }] },
  { power: '*', signers: [{ diretor: 2 }] },
];
/** A company with two directors, who sign alone up to R$ 50,000.00 and together above it. */
export const company = (n: number, more: object = {}) => ({
  cnpj: cnpjNumber(n),
  name: `Empresa ${n}`,
  people: [ana, bia],
  rules,
  ...more,
});
