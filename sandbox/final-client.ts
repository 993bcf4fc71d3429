import { createHash } from 'node:crypto';
import { isCnpj } from '../src/shared/cpf-cnpj.ts';
import { isCpf } from '../src/shared/wording/check-digits.ts';

/** The OAuth scopes of a bank customer: access to reports of its own orders, and to its own mandate. */
export const finalClientScopes = ['reports:read', 'reports:write', 'mandates:read', 'mandates:write'];

/** The token request's form parameter that lists the customers' CPFs or CNPJs. */
export const documentsParameter = 'clients';

/**
 * Parses the `clients` form parameter into sorted CPFs and CNPJs. Returns undefined if it is empty or has an
 * invalid one.
 */
export const finalClientDocuments = (text: string): string[] | undefined => {
  const documents = [...new Set(text.split(/[\s,]+/).filter((part) => part !== ''))].sort();
  return documents.length > 0 && documents.every((one) => isCpf(one) || isCnpj(one)) ? documents : undefined;
};

/**
 * Returns the OAuth client id for a set of customers. It is a hash, because client ids are logged and CPFs
 * and CNPJs must not be. The id can be derived for any set, so these clients are not stored.
 */
export const finalClientId = (documents: readonly string[]): string =>
  `client-${createHash('sha256').update(documents.join(',')).digest('hex').slice(0, 16)}`;

export const isFinalClientId = (id: string): boolean => /^client-[0-9a-f]{16}$/.test(id);
