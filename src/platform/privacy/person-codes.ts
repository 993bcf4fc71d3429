/**
 * Stores the codes that stand for a person in the lake, such as a customer number, so that they outlive the row that
 * linked them to the CPF. A code's *target* is the column that issues it, such as `core.clientes.cod_cliente`.
 */

import { hash } from 'node:crypto';
import type { Db } from '../postgres/pool.ts';
import { storedTarget, storedTargets } from './first-names.ts';
import { personIds } from './person-ids.ts';
import { type Suppression, type SuppressionDeps, suppressionColumns } from './suppressions.ts';

/** `shared`: the code is somebody else's too. `reassigned`: it was the person's, and has another owner now. */
export type Ownership = 'own' | 'shared' | 'reassigned';

export type PersonCode = { readonly target: string; readonly code: string; readonly ownership: Ownership };

const bucketDigits = 5;

/**
 * Returns a code's bucket: the start of its MD5. When looking for erased people's codes, comparing buckets rules out
 * most values without computing the slower keyed hash.
 */
const codeBucket = (code: string): number => Number.parseInt(hash('md5', code).slice(0, bucketDigits), 16);

export const codeBucketSql = (code: string): string =>
  `('0x' || left(md5(${code}), ${bucketDigits}))::INTEGER`;

export type Hasher = Suppression['keyHashOf'];

export const hashersOf = ({ personIdKeys }: SuppressionDeps): Hasher[] =>
  personIdKeys().map((key) => personIds(Buffer.from(key, 'hex')));

export const codeHash = (hasher: Hasher, target: string, code: string): string =>
  hasher(`code ${target} ${code}`);

const maskOf = (hasher: Hasher, hashed: string): bigint =>
  BigInt(`0x${hasher(`bucket ${hashed}`).slice(-13)}`);

/** The stored form of a code: its keyed hash, and its `codeBucket` XORed with a mask derived from the secret key. */
type MaskedCode = { readonly hash: string; readonly masked: string };

export const maskedCode = (hasher: Hasher, target: string, code: string): MaskedCode => {
  const hashed = codeHash(hasher, target, code);
  return { hash: hashed, masked: String(BigInt(codeBucket(code)) ^ maskOf(hasher, hashed)) };
};

/**
 * Recovers the MD5 prefix (`codeBucket`) that `maskedCode` hid. Returns undefined if `hasher` has a different key,
 * which shows as a number too large to be such a prefix.
 */
export const unmaskedBucket = (hasher: Hasher, stored: MaskedCode): number | undefined => {
  const bucket = Number(BigInt(stored.masked) ^ maskOf(hasher, stored.hash));
  return bucket < 16 ** bucketDigits ? bucket : undefined;
};

/**
 * Stores keyed hashes of an erased person's codes. If a code is already stored, its ownership is updated.
 * @param options `wasErased` is false if the codes were discovered by a later write, rather than by the erasure
 */
export const rememberCodes = async (
  db: Db,
  { id, keyHashOf }: Suppression,
  codes: readonly PersonCode[],
  { wasErased = true } = {},
): Promise<void> => {
  if (codes.length === 0) return;

  const stored = await storedTargets(db);
  const rows = codes.map(({ target, code, ownership }) => ({
    target: stored(target),
    ownership,
    ...maskedCode(keyHashOf, stored(target), code),
  }));
  await db.query(
    `INSERT INTO erased_codes AS t (code_id, suppression_id, target, hash, masked_bucket, ownership, was_erased)
     SELECT DISTINCT ON (hash) $1::text || ' ' || hash, $1, target, hash, masked, ownership, $3::boolean
     FROM json_to_recordset($2) AS r (target text, hash text, masked bigint, ownership text) ORDER BY hash
     ON CONFLICT (code_id) DO UPDATE SET ownership = excluded.ownership, was_erased = t.was_erased OR excluded.was_erased
     WHERE t.ownership <> excluded.ownership OR t.was_erased < excluded.was_erased`,
    [id, JSON.stringify(rows), wasErased],
  );
};

/**
 * Adapts a suppression to records that identify the person by a code, such as a customer number, and have no CPF. The
 * returned `hashOf` hashes a text together with that code instead of the CPF. `target` comes from `storedTargets`.
 */
export const boundToCode = (
  suppression: Omit<Suppression, 'hashOf'>,
  { target, code }: Omit<PersonCode, 'ownership'>,
): Suppression => ({
  ...suppression,
  hashOf: (text) => suppression.keyHashOf(`record ${target} ${code} ${text}`).slice('pes_'.length),
});

/** A look-up of erased people's codes in one column, such as `core.clientes.cod_cliente`. */
export type ErasedCodes = {
  readonly buckets: ReadonlySet<number>;
  /** Returns the suppressions of the erased people who had this code, newest first. */
  readonly find: (code: string) => (Suppression & { readonly ownership: Ownership })[];
};

type Row = Omit<Suppression, 'hashOf' | 'keyHashOf'> & { hash: string; masked: string; ownership: Ownership };

/**
 * Reads the hashed codes that these suppressions have in a column. Skips codes that were hashed with a
 * PERSON_ID_KEY which this process lacks.
 */
export const readErasedCodes = async (
  { db, personIdKeys }: SuppressionDeps,
  column: string,
  suppressionIds: readonly string[],
): Promise<ErasedCodes> => {
  const target = await storedTarget(db, column);
  const { rows } = await db.query<Row>(
    `SELECT ${suppressionColumns}, hash, c.masked_bucket::text AS masked, ownership, was_erased AS "isByErasedCode"
     FROM erased_codes c JOIN suppressions s USING (suppression_id)
     WHERE target = $1 AND suppression_id = ANY ($2) AND ownership <> 'reassigned' ORDER BY started_at DESC`,
    [target, suppressionIds],
  );
  const hashers = rows.length > 0 ? hashersOf({ db, personIdKeys }) : [];

  const unmasked = rows.flatMap((row) =>
    hashers.flatMap((keyHashOf) => {
      const bucket = unmaskedBucket(keyHashOf, row);
      return bucket === undefined ? [] : [{ ...row, keyHashOf, bucket }];
    }),
  );
  const byBucket = Map.groupBy(unmasked, ({ bucket }) => bucket);

  return {
    buckets: new Set(byBucket.keys()),
    find: (code) =>
      (byBucket.get(codeBucket(code)) ?? [])
        .filter((row) => row.hash === codeHash(row.keyHashOf, target, code))
        .map((row) => ({ ...boundToCode(row, { target, code }), ownership: row.ownership })),
  };
};

export const hasErasedCodes = async (db: Db): Promise<boolean> =>
  (await db.query('SELECT FROM erased_codes LIMIT 1')).rowCount === 1;

/** A code in plain text. `owner` is the id of the legal hold or unfinished erasure that needs it. */
export type OpenCode = { readonly owner: string; readonly target: string; readonly code: string };

export const storeOpenCodes = async (db: Db, codes: readonly OpenCode[]): Promise<void> => {
  if (codes.length === 0) return;

  await db.query(
    `INSERT INTO open_codes (owner_id, target, code)
     SELECT * FROM json_to_recordset($1) AS r (owner text, target text, code text) ORDER BY 1, 2, 3 ON CONFLICT DO NOTHING`,
    [JSON.stringify(codes)],
  );
};

export const readOpenCodes = async (db: Db, owners: readonly string[]): Promise<OpenCode[]> => {
  const { rows } = await db.query<OpenCode>(
    'SELECT owner_id AS owner, target, code FROM open_codes WHERE owner_id = ANY ($1)',
    [owners],
  );
  return rows;
};

export const forgetOpenCodes = async (db: Db, owners: readonly string[]): Promise<void> => {
  await db.query('DELETE FROM open_codes WHERE owner_id = ANY ($1)', [owners]);
};
