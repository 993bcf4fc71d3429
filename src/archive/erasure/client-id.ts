import { plainDocument, readDocument } from '../../shared/written/document.ts';

/**
 * Whether a stored id is the client's. A valid CPF or CNPJ is the same however either side punctuates it; any other id
 * must be equal.
 */
export const isClient = (stored: string | undefined, clientId: string): boolean =>
  stored === clientId ||
  (stored !== undefined &&
    plainDocument(stored) === plainDocument(clientId) &&
    readDocument(clientId) !== undefined);
