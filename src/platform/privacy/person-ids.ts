import { createHmac, createSecretKey, hash } from 'node:crypto';
import { type Journal, readingSecrets } from '../journal/journal.ts';

export type PersonIds = ((document: string) => string) & {
  /** Returns a person's opaque ids under the installation's other known values of PERSON_ID_KEY. */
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

/**
 * Returns the function that derives person ids, given the current PERSON_ID_KEY and all known values of that
 * key, in hexadecimal.
 */
export const personIdsFromKeys = (current: string, known: readonly string[]): PersonIds =>
  personIds(
    Buffer.from(current, 'hex'),
    known.flatMap((key) => (key === current ? [] : [Buffer.from(key, 'hex')])),
  );

/**
 * Returns a person's opaque ids, one for each value of PERSON_ID_KEY that the installation has had, the
 * current one first.
 */
export const idsOfPerson = async (journal: Journal, cpf: string): Promise<string[]> => {
  const idOf = personIdsFromKeys(await journal.secret(), await readingSecrets(journal));
  return [idOf(cpf), ...(idOf.others?.(cpf) ?? [])];
};

/**
 * Builds DuckDB SQL that derives the same id as `personIds`. DuckDB has no HMAC function, so the SQL follows
 * RFC 2104. The key goes in the parameters `$1` and `$2`, because an error message may quote the SQL.
 */
export const personIdSql = (cpf: string, key: Uint8Array): { sql: string; parameters: string[] } => {
  const block = Buffer.concat([key.length > 64 ? hash('sha256', key, 'buffer') : key], 64);
  return {
    sql: `'pes_' || left(sha256(unhex($2::VARCHAR) || unhex(sha256(unhex($1::VARCHAR) || encode(${cpf})))), 20)`,
    parameters: [0x36, 0x5c].map((pad) => Buffer.from(block.map((byte) => byte ^ pad)).toString('hex')),
  };
};
