/** Appends both check digits. The weights start at 2 on the right and wrap after `maxWeight`. */
const withCheckDigits = (base: string, maxWeight: number): string => {
  const digitOf = (digits: string): number => {
    const sum = [...digits]
      .reverse()
      .reduce((total, digit, n) => total + Number(digit) * (2 + (n % (maxWeight - 1))), 0);
    return ((sum * 10) % 11) % 10;
  };
  const first = `${base}${digitOf(base)}`;
  return `${first}${digitOf(first)}`;
};

/** Returns the nth synthetic CPF. `cnpjNumber` does the same for CNPJs. */
export const cpfNumber = (n: number): string => withCheckDigits(String(810_000_000 + n), 11);
export const cnpjNumber = (n: number, branch = 1): string =>
  withCheckDigits(`${81_000_000 + n}${String(branch).padStart(4, '0')}`, 9);
