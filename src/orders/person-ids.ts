import { createHmac, createSecretKey } from 'node:crypto';

export type PersonIds = (document: string) => string;

/**
 * Returns a function that derives opaque person ids: `pes_` and 80 bits of an HMAC of the CPF. A person has
 * the same id in every order, so rules can be replayed over stored inputs. A plain hash would be reversible
 * by brute force, since there are only a billion CPFs.
 */
export const personIds = (key: Uint8Array): PersonIds => {
  // Create the key object once: parsing the key for each id takes eight times as long as the hash.
  const secret = createSecretKey(key);
  return (document) => `pes_${createHmac('sha256', secret).update(document).digest('hex').slice(0, 20)}`;
};
