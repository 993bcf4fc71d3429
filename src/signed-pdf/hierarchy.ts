import type { CheckedSignature } from './contract.ts';

/** Brazil's public hierarchies, by the start of their roots' names, which end in a version. */
const roots = {
  'ICP-Brasil': 'Autoridade Certificadora Raiz Brasileira',
  'gov.br': 'Autoridade Certificadora Raiz do Governo Federal do Brasil',
};

/**
 * Returns `ICP-Brasil` or `gov.br` if the signer's certificate chains to such a root in the trust store. The issuer's
 * name is not used, because anyone can choose it.
 */
export const hierarchyOf = ({ certificate }: Pick<CheckedSignature, 'certificate'>): string | undefined =>
  Object.entries(roots).find(([, name]) => certificate?.root?.startsWith(name))?.[0];
