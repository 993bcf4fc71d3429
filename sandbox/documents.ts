/** The check digit by modulo 11, as for CPF and CNPJ: weights from the right, starting at 2. */
const checkDigit = (values: readonly number[], highestWeight: number): number => {
  let sum = 0;
  for (let index = 0; index < values.length; index++) {
    const fromRight = values.length - 1 - index;
    sum += (values[index] ?? 0) * (2 + (fromRight % (highestWeight - 1)));
  }
  const rest = sum % 11;
  return rest < 2 ? 0 : 11 - rest;
};

const complete = (base: string, highestWeight: number): string => {
  // A letter's value is its ASCII code minus 48 (Receita Federal, alphanumeric CNPJ of 2026). Digits keep
  // their value.
  const values = [...base].map((character) => character.charCodeAt(0) - 48);
  const first = checkDigit(values, highestWeight);
  return `${base}${first}${checkDigit([...values, first], highestWeight)}`;
};

/** Returns a valid CPF by appending check digits to a number below 10^9. */
export const cpfOf = (number: number): string => complete(String(number).padStart(9, '0'), 11);

/** Returns a valid CNPJ by appending check digits to twelve digits or upper-case letters. */
export const cnpjOf = (base: string): string => complete(base, 9);
