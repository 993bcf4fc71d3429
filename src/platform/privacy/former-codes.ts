/**
 * Remembers who owned a code, such as a customer number, after the row that linked the two has left the lake. For
 * example, a source may drop a former customer but keep their contracts, which an erasure must still find. Codes and
 * owners are stored as keyed hashes that can be followed in a chain: CPF → customer number → contract number.
 */

import type { Db } from '../postgres/pool.ts';
import { storedTarget, storedTargets } from './first-names.ts';
import { codeHash, type Hasher, hashersOf, maskedCode, unmaskedBucket } from './person-codes.ts';
import type { SuppressionDeps } from './suppressions.ts';

/**
 * The owner of a code. For a person or company, `code` is their CPF or CNPJ root, formatted like a legal hold's key.
 * The owner can also be another code, as a customer number owns a contract number; `target` is then the owner's column.
 */
export type CodeOwner = { readonly target?: string | undefined; readonly code: string };

const hashOf = (
  hasher: Hasher,
  stored: (target: string) => string,
  { target = 'document', code }: CodeOwner,
): string => codeHash(hasher, stored(target), code);

/** Returns a function that hashes a code with every known value of PERSON_ID_KEY. */
export const codeHashing = async (deps: SuppressionDeps): Promise<(code: CodeOwner) => string[]> => {
  const stored = await storedTargets(deps.db);
  const hashers = hashersOf(deps);
  return (code) => hashers.map((hasher) => hashOf(hasher, stored, code));
};

export const storeFormerCodes = async (
  db: Db,
  hasher: Hasher,
  target: string,
  codes: readonly { code: string; owner: CodeOwner }[],
): Promise<void> => {
  const stored = await storedTargets(db);
  const rows = codes.map(({ code, owner }) => ({
    owner: hashOf(hasher, stored, owner),
    ...maskedCode(hasher, stored(target), code),
  }));
  await db.query(
    `INSERT INTO former_codes (owner_hash, hash, target, masked_bucket)
     SELECT owner, hash, $1, masked FROM json_to_recordset($2) AS r (owner text, hash text, masked bigint)
     ORDER BY 1, 2 ON CONFLICT DO NOTHING`,
    [stored(target), JSON.stringify(rows)],
  );
};

/**
 * Looks up the codes, such as customer numbers, that these owners once had in the column `target`. Returns the codes'
 * keyed hashes, and their MD5 prefixes (`buckets`) for use as a cheap first filter.
 */
export const readFormerCodes = async (
  deps: SuppressionDeps,
  target: string,
  ownerHashes: readonly string[],
): Promise<{ hashes: Set<string>; buckets: Set<number> }> => {
  const { rows } = await deps.db.query<{ hash: string; masked: string }>(
    'SELECT hash, masked_bucket::text AS masked FROM former_codes WHERE target = $1 AND owner_hash = ANY ($2)',
    [await storedTarget(deps.db, target), ownerHashes],
  );
  const buckets = hashersOf(deps).flatMap((hasher) =>
    rows.flatMap((row) => unmaskedBucket(hasher, row) ?? []),
  );
  return { hashes: new Set(rows.map(({ hash }) => hash)), buckets: new Set(buckets) };
};

/**
 * Returns the subset of `hashes` whose code once belonged to somebody, erased or not, other than the person `except`.
 */
export const readClaimedHashes = async (
  db: Db,
  target: string,
  hashes: readonly string[],
  except?: { ownerHashes: readonly string[]; suppressionIds: readonly string[] },
): Promise<Set<string>> => {
  if (hashes.length === 0) return new Set();

  const { rows } = await db.query<{ hash: string }>(
    `SELECT hash FROM former_codes WHERE target = $1 AND hash = ANY ($2) AND owner_hash <> ALL ($3)
     UNION ALL
     SELECT hash FROM erased_codes WHERE target = $1 AND hash = ANY ($2) AND suppression_id <> ALL ($4) AND ownership = 'own'`,
    [await storedTarget(db, target), hashes, except?.ownerHashes ?? [], except?.suppressionIds ?? []],
  );
  return new Set(rows.map(({ hash }) => hash));
};

export const hasHashedCodes = async (db: Db, target: string): Promise<boolean> => {
  const { rowCount } = await db.query(
    'SELECT 1 FROM former_codes WHERE target = $1 UNION ALL SELECT 1 FROM erased_codes WHERE target = $1 LIMIT 1',
    [await storedTarget(db, target)],
  );
  return rowCount === 1;
};
