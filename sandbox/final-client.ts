import { createHash } from 'node:crypto';
import { isCnpj, isCpf } from '../src/shared/cpf-cnpj.ts';

/** The scopes of a bank customer: reports of its own orders, and its own mandate. */
export const finalClientScopes = ['reports:read', 'reports:write', 'mandates:read', 'mandates:write'];

/** The token request's form parameter that lists the customers' CPFs or CNPJs. */
export const documentsParameter = 'clients';

/**
 * Parses that parameter into sorted documents. Returns undefined if it is empty or has an invalid CPF or
 * CNPJ.
 */
export const finalClientDocuments = (text: string): string[] | undefined => {
  const documents = [...new Set(text.split(/[\s,]+/).filter((part) => part !== ''))].sort();
  return documents.length > 0 && documents.every((one) => isCpf(one) || isCnpj(one)) ? documents : undefined;
};

/**
 * Returns the OAuth client id for a set of customers. It is a hash because client ids are logged and
 * documents must not be. Every set of documents has such a client, so none is stored.
 */
export const finalClientId = (documents: readonly string[]): string =>
  `client-${createHash('sha256').update(documents.join(',')).digest('hex').slice(0, 16)}`;

export const isFinalClientId = (id: string): boolean => /^client-[0-9a-f]{16}$/.test(id);

export const finalClientSecret = (id: string): string => `sandbox-${id}`;
