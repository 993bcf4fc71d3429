import { cnpj } from 'cpf-cnpj-validator';
import { withCnpjDigits } from './wording/check-digits.ts';

// CPFs and CNPJs are handled as upper-case strings that may contain letters, never as numbers. Since 2026 a
// CNPJ may have letters in its first twelve positions (Receita Federal, IN RFB 2.229/2024), and a number
// would lose leading zeros.
const cnpjShape = /^[0-9A-Z]{12}\d{2}$/;

/** Whether the text is a CNPJ: fourteen characters, upper-case, no punctuation, valid check digits. */
export const isCnpj = (text: string): boolean => cnpjShape.test(text) && cnpj.isValid(text);

/**
 * Returns the CNPJ of the head office (establishment 0001) of the company that a branch's CNPJ belongs to.
 */
export const headOfficeOf = (branch: string): string => withCnpjDigits(`${branch.slice(0, 8)}0001`);

const punctuated = /^(?:\d{3}\.\d{3}\.\d{3}|[0-9A-Z]{2}\.[0-9A-Z]{3}\.[0-9A-Z]{3}\/[0-9A-Z]{4})-\d{2}$/;

/** A CPF or CNPJ without its usual punctuation. Any other text is returned unchanged. */
export const withoutPunctuation = (text: string): string =>
  punctuated.test(text) ? text.replaceAll(/[./-]/g, '') : text;
