import { isCnpj } from '../cpf-cnpj.ts';
import { isCpf } from '../wording/check-digits.ts';

export type DocumentKind = 'cpf' | 'cnpj';

const lengths = { cpf: 11, cnpj: 14 } as const;
const checks = { cpf: isCpf, cnpj: isCnpj } as const;

/** A CPF or CNPJ as typed or pasted, in upper case and without punctuation or spaces. It is not validated. */
export const plainDocument = (text: string): string => text.replace(/[\s./\-‐-―\u200b]/g, '').toUpperCase();

/**
 * The valid CPF or CNPJ that a text stands for, or undefined. If `kind` is known, for example from a column's title,
 * the leading zeros that a spreadsheet dropped are restored. Without it nothing is guessed: 00123456797 is a valid CPF,
 * and with three more zeros it is also a valid CNPJ.
 */
export const readDocument = (text: string, kind?: DocumentKind): string | undefined => {
  const plain = plainDocument(text);
  if (kind === undefined) return isCpf(plain) || isCnpj(plain) ? plain : undefined;
  const whole = /^\d{3,}$/.test(text.trim()) ? plain.padStart(lengths[kind], '0') : plain;
  return checks[kind](whole) ? whole : undefined;
};

/**
 * The spellings in which a client's id may be stored: a CPF or CNPJ with or without punctuation, any other id
 * unchanged.
 */
export const documentSpellings = (id: string): string[] => {
  if (isCpf(id)) return [id, id.replace(/(...)(...)(...)(..)/, '$1.$2.$3-$4')];
  return isCnpj(id) ? [id, id.replace(/(..)(...)(...)(....)(..)/, '$1.$2.$3/$4-$5')] : [id];
};
