import { z } from 'zod';
import { isCnpj } from '../../shared/cpf-cnpj.ts';
import { decimalOf, decimalText } from '../../shared/decimal.ts';
import { isLocalDate } from '../../shared/local-days.ts';
import { failsWith } from '../../shared/schema-violations.ts';
import { isStorableText } from '../../shared/storable-text.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { isErasedSeat } from '../../shared/wording/erased-seat.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import { plainDocument } from '../../shared/written/document.ts';

// Each field is normalised as it is parsed, so two spellings of one mandate have the same hash.

const expectedCpf = failsWith({ code: 'cpf', message: 'expected a CPF: 11 digits with valid check digits' });
const expectedCpfOrCnpj = failsWith(violation('cpf_or_cnpj'));
const isCpfOrCnpj = (document: string): boolean => isCpf(document) || isCnpj(document);

export const cpf = z.string().overwrite(plainDocument).refine(isCpf, expectedCpf);

export const cnpj = z
  .string()
  .overwrite(plainDocument)
  .refine(
    isCnpj,
    failsWith({ code: 'cnpj', message: 'expected a CNPJ: 14 characters with valid check digits' }),
  );

export const cpfOrCnpj = z.string().overwrite(plainDocument).refine(isCpfOrCnpj, expectedCpfOrCnpj);

/** Also accepts the placeholder of an erased person. */
const orErasedSeat = (isValid: (document: string) => boolean, error: typeof expectedCpf) =>
  z
    .string()
    .overwrite((given) => (isErasedSeat(given) ? given : plainDocument(given)))
    .refine((document) => isValid(document) || isErasedSeat(document), error);

export const holderCpf = orErasedSeat(isCpf, expectedCpf);
export const grantorDocument = orErasedSeat(isCpfOrCnpj, expectedCpfOrCnpj);

export const text = (max: number) =>
  z
    .string()
    .trim()
    .min(1)
    .max(max)
    .refine(isStorableText, failsWith(violation('characters')));

/**
 * A name must be a single line without control characters, because names appear in e-mail headers and
 * terminal output.
 */
export const name = text(200).refine(
  (given) => !/\p{Cc}/u.test(given),
  failsWith({ code: 'characters', message: 'expected one line without control characters' }),
);

export const key = z
  .string()
  .regex(
    /^[A-Za-z0-9_.-]{1,64}$/,
    failsWith({ code: 'key', message: 'expected a key: 1 to 64 letters, digits, "_", "." or "-"' }),
  );

export const keys = z.array(key).min(1).max(100);

export const day = z
  .string()
  .refine(
    (given) => isLocalDate(given) && given >= '1900' && given < '9999-12-31',
    failsWith({
      code: 'date',
      message: 'expected a date such as 2026-12-31; omit the field for an open term',
    }),
  )
  .describe('A calendar day in São Paulo, inclusive.');

const isInstant = (given: string): boolean =>
  z.iso.datetime({ offset: true }).safeParse(given).success && given >= '1900' && given < '9999';

/** A timestamp, normalised to UTC with milliseconds so that timestamps can be compared as text. */
export const instant = z
  .string()
  .overwrite((given) => (isInstant(given) ? new Date(given).toISOString() : given))
  .refine(isInstant, 'expected an instant with its offset, such as 2026-12-31T14:30:00-03:00');

const canonicalAmount = (given: string): string => {
  // With a decimal comma, dots can only separate thousands.
  const plain = /^\d{1,3}(\.?\d{3})*,\d{2}$/.test(given)
    ? given.replaceAll('.', '').replace(',', '.')
    : given;
  return /^\d{1,13}(\.\d{1,2})?$/.test(plain) ? decimalText(decimalOf(plain, 2) ?? 0n, 2) : given;
};

export const amount = z
  .string()
  .overwrite(canonicalAmount)
  .regex(/^\d{1,13}\.\d{2}$/, failsWith(violation('amount')))
  .describe('Reais, such as "50000.00".');

/** Converts a parsed amount to cents. */
export const centsOf = (parsed: string): number => Number(parsed.replace('.', ''));

export type Fraction = { numerator: number; denominator: number };

/** Parses "2/3", "75%" or "50,5%". Returns undefined unless that is more than nothing and at most the whole. */
export const fractionOf = (given: string): Fraction | undefined => {
  const [, top, bottom] = /^(\d{1,6})\/(\d{1,6})$/.exec(given) ?? [];
  const [, percent, decimals = ''] = /^(\d{1,3})(?:[.,](\d{1,4}))?%$/.exec(given) ?? [];
  const numerator = Number(top ?? `${percent}${decimals}`);
  const denominator = Number(bottom ?? 100 * 10 ** decimals.length);
  return numerator > 0 && numerator <= denominator ? { numerator, denominator } : undefined;
};

export const reaisOf = (cents: number): string => decimalText(BigInt(cents), 2);

export const email = z.email().max(254);

export const phone = z
  .string()
  .overwrite((given) => given.replace(/[\s().-]/g, ''))
  .regex(/^\+?\d{10,15}$/, failsWith(violation('phone')));

export const documentReference = z
  .string()
  .regex(/^sha256:[0-9a-f]{64}$/, 'expected a stored document: "sha256:" and its hash')
  .describe('A supporting document, by its hash.');
