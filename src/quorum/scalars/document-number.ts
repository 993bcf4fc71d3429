import { isCnpj, withoutPunctuation } from '../../shared/cpf-cnpj.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';

/**
 * Whether a string is a CPF or CNPJ with valid check digits, plain or with the usual punctuation. Ids in the
 * quorum contract must be opaque, because they appear in certificates and logs.
 */
export const isDocumentNumber = (text: string): boolean => {
  // Fast path: most ids can be ruled out by their length.
  if (text.length < 11 || text.length > 18) return false;
  const bare = withoutPunctuation(text);
  return isCpf(bare) || isCnpj(bare);
};
