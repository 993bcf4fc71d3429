import type { MandateRepresentative } from '../../../../../src/client/openapi.ts';

/**
 * Names a representative in an address without revealing the CPF: the entry's position, and a short checksum by which
 * an old link is recognised once somebody else stands there.
 */
export const entryKey = ({ cpf, cnpj = '' }: MandateRepresentative, index: number): string =>
  `${index}-${[...(cpf ?? cnpj)].reduce((sum, character) => (sum * 31 + character.charCodeAt(0)) % 997, 0)}`;
