import type { MandateRepresentative } from '../../../../../src/client/openapi.ts';
import type { List } from '../editor/company-form.ts';

/**
 * Names a representative in an address without revealing the CPF: the entry's position, and a short checksum by which
 * an old link is recognised once somebody else stands there.
 */
export const entryKey = ({ cpf, cnpj = '' }: MandateRepresentative, index: number): string =>
  `${index}-${[...(cpf ?? cnpj)].reduce((sum, character) => (sum * 31 + character.charCodeAt(0)) % 997, 0)}`;

/** Identifies a line of the editor, also in a URL. A stored entry's row has its position from 1 as its id. */
export const lineKey = (list: List, id: number): string => `${list}-${id}`;
