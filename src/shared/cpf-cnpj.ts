import { cnpj } from 'cpf-cnpj-validator';

// CPFs and CNPJs are handled as upper-case strings that may contain letters, never as numbers. Since 2026 a
// CNPJ may have letters in its first twelve positions (Receita Federal, IN RFB 2.229/2024), and a number
// would lose leading zeros.
const cpfShape = /^\d{11}$/;
const cnpjShape = /^[0-9A-Z]{12}\d{2}$/;

/**
 * Computes the CPF check digit that follows `digits`: modulo 11, with weights descending to 2 (Receita
 * Federal, IN RFB 2.172/2024).
 */
const checkDigit = (digits: string): number => {
  const sum = [...digits].reduce(
    (total, digit, place) => total + Number(digit) * (digits.length + 1 - place),
    0,
  );
  return ((sum * 10) % 11) % 10;
};

/**
 * Whether the text is a CPF: eleven digits without punctuation, with valid check digits, and not all the
 * same. The check in `cpf-cnpj-validator` is not used because it rejects the valid 12345678909.
 */
export const isCpf = (text: string): boolean =>
  cpfShape.test(text) &&
  !/^(\d)\1*$/.test(text) &&
  checkDigit(text.slice(0, 9)) === Number(text[9]) &&
  checkDigit(text.slice(0, 10)) === Number(text[10]);

/** Whether the text is a CNPJ: fourteen characters, upper-case, no punctuation, valid check digits. */
export const isCnpj = (text: string): boolean => cnpjShape.test(text) && cnpj.isValid(text);

const cnpjDigit = (text: string): number => {
  const sum = [...text]
    .reverse()
    .reduce((total, one, place) => total + (one.charCodeAt(0) - 48) * (2 + (place % 8)), 0);
  return ((sum * 10) % 11) % 10;
};

/**
 * Returns the CNPJ of the head office (establishment 0001) of the company that a branch's CNPJ belongs to.
 */
export const headOfficeOf = (branch: string): string => {
  const base = `${branch.slice(0, 8)}0001`;
  const first = `${base}${cnpjDigit(base)}`;
  return `${first}${cnpjDigit(first)}`;
};

const punctuated = /^(?:\d{3}\.\d{3}\.\d{3}|[0-9A-Z]{2}\.[0-9A-Z]{3}\.[0-9A-Z]{3}\/[0-9A-Z]{4})-\d{2}$/;

/** A CPF or CNPJ without its usual punctuation. Any other text is returned unchanged. */
export const withoutPunctuation = (text: string): string =>
  punctuated.test(text) ? text.replaceAll(/[./-]/g, '') : text;
