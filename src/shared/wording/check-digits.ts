// The check digits of CPFs and CNPJs, which the portal also needs to find them in a document.

const cpfShape = /^\d{11}$/;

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

const cnpjDigit = (text: string): number => {
  const sum = [...text]
    .reverse()
    .reduce((total, one, place) => total + (one.charCodeAt(0) - 48) * (2 + (place % 8)), 0);
  return ((sum * 10) % 11) % 10;
};

/** Appends the two check digits to the first twelve characters of a CNPJ. */
export const withCnpjDigits = (base: string): string => {
  const first = `${base}${cnpjDigit(base)}`;
  return `${first}${cnpjDigit(first)}`;
};
