import { createHmac, createSecretKey } from 'node:crypto';

export type PersonIds = ((document: string) => string) & {
  /** A person's ids under the other keys that the installation has had. */
  readonly others?: (document: string) => string[];
};

/**
 * Returns a function that derives opaque person ids: `pes_` and 80 bits of an HMAC of the CPF. A person has
 * the same id in every order, so rules can be replayed over stored inputs. A plain hash would be reversible
 * by brute force, since there are only a billion CPFs.
 * @param otherKeys the keys from before rotations
 */
export const personIds = (key: Uint8Array, otherKeys: readonly Uint8Array[] = []): PersonIds => {
  const others = otherKeys.map(idsUnder);
  return Object.assign(idsUnder(key), { others: (document: string) => others.map((idOf) => idOf(document)) });
};

const idsUnder = (key: Uint8Array): ((document: string) => string) => {
  // Create the key object once: parsing the key for each id takes eight times as long as the hash.
  const secret = createSecretKey(key);
  return (document) => `pes_${createHmac('sha256', secret).update(document).digest('hex').slice(0, 20)}`;
};

/** The person ids of an installation, from its PERSON_ID_KEY and all values of it that are known, in hexadecimal. */
export const personIdsFromKeys = (current: string, known: readonly string[]): PersonIds =>
  personIds(
    Buffer.from(current, 'hex'),
    known.flatMap((key) => (key === current ? [] : [Buffer.from(key, 'hex')])),
  );
