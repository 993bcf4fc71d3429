// How a CPF or a CNPJ is shown to a reader who need not compare it with a paper.

const maskOf = (cpf: string): string => `•••.${cpf.slice(3, 6)}.${cpf.slice(6, 9)}-••`;

/** Formats a CNPJ in full, since it is public, and masks a CPF. A CPF that the API has masked keeps its digits. */
export const shownDocument = (text: string): string => {
  const plain = text.replaceAll(/[./-]/g, '');
  if (plain.length === 14) {
    return plain.replace(/^(.{2})(.{3})(.{3})(.{4})(.{2})$/, '$1.$2.$3/$4-$5');
  }
  return plain.length === 11 ? maskOf(plain) : '•••';
};

/** Masks the CPFs in a sentence, with or without their punctuation. */
export const withMaskedCpfs = (text: string): string =>
  text.replaceAll(/\b(\d{3}\.\d{3}\.\d{3}-\d{2}|\d{11})\b/g, shownDocument);
