/**
 * What erasures remember. A *suppression* stands for one person's request, and has keyed hashes of the records that the
 * erasure found. Writers consult it through `screening.ts`.
 */

import { createHmac, createSecretKey, hash, type KeyObject } from 'node:crypto';
import { cpfCandidates, cpfPattern } from '../../shared/cpf-mentions.ts';
import { newId } from '../../shared/ids.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { subjectKey } from '../journal/journal.ts';
import type { Db } from '../postgres/pool.ts';
import { knownPersonIdKeys } from '../security/installation-secrets.ts';
import { type NameTest, readNameTest } from './erased-names.ts';
import { personIds, personIdsFromKeys } from './person-ids.ts';

export type SuppressionDeps = {
  readonly db: Db;
  /** Every known value of PERSON_ID_KEY, in hexadecimal. */
  readonly personIdKeys: () => readonly string[];
};

export const suppressionDeps = (
  config: Parameters<typeof knownPersonIdKeys>[0],
  db: Db,
): SuppressionDeps => ({
  db,
  personIdKeys: () => knownPersonIdKeys(config),
});

/** What an erasure did with a record. `keep`: it stayed, under a retention period or a legal hold. */
export type Treatment = 'delete' | 'anonymise' | 'keep';

/** The texts by which one of a person's records is recognised, the most specific first. */
export type Identities = readonly string[];

export type Suppression = {
  readonly id: string;
  readonly reference: string;
  /**
   * Whether writes to the lake filter out the person's new rows as well as the erased ones. False
   * while the person is under a legal hold.
   */
  readonly isBlocked: boolean;
  /** The id of the legal hold, if any, that requires storing the person's new rows despite `--block`. */
  readonly blockSuspendedBy?: string | null;
  /** Whether the person was recorded as a returning customer (`suppression --unblock`) after their last erasure. */
  readonly isUnblocked: boolean;
  /** Whether the person was matched by a code, such as a customer number, from before their erasure. */
  readonly isByErasedCode?: boolean;
  readonly hasEnded: boolean;
  /** Hashes a text together with the person's CPF, so that it can never match somebody else's record. */
  readonly hashOf: (text: string) => string;
  /** Hashes a row's key without the CPF, as `personIdSql` does. */
  readonly keyHashOf: (text: string) => string;
};

/** An erased person, with their suppressions, the newest first. */
export type ErasedPerson = {
  readonly cpf: string;
  readonly suppressions: readonly [Suppression, ...Suppression[]];
};

/**
 * An HMAC for each row would double the time of a load. A CPF is therefore hashed only if its *bucket*, its remainder
 * by this prime, is an erased person's. A thousand CPFs share a bucket, and it is stored under a keyed mask.
 */
export const bucketCount = 999_983;

export const bucketOf = (cpf: string): number => Number(cpf) % bucketCount;

/** Parsing a key takes longer than an HMAC, so callers do it once. */
const parseKey = (key: string): KeyObject => createSecretKey(key, 'hex');

const hmac = (key: KeyObject, text: string): Buffer => createHmac('sha256', key).update(text).digest();

const maskOf = (key: KeyObject, personId = ''): bigint =>
  hmac(key, `bucket ${personId}`).readBigInt64BE() >> 11n;

/** Begins the id of a suppression that was read from the journal. Its person's id is under the journal's key. */
export const journalledPrefix = 'jrn_';

const withJournalKeys = (keys: readonly string[]): string[] => [...keys, ...keys.map(subjectKey)];

/** Every id under which a person's suppressions may be stored. */
export const suppressedIds = (keys: readonly string[], cpf: string): string[] =>
  withJournalKeys(keys).map((key) => personIds(Buffer.from(key, 'hex'))(cpf));

/**
 * Starts the suppression of a request, unless it is running. Call it before erasing.
 * @param key the current PERSON_ID_KEY
 */
export const startSuppression = async (
  { db, personIdKeys }: SuppressionDeps,
  { cpf, reference, at, key }: { cpf: string; reference: string; at: Date; key: string },
): Promise<void> => {
  const idOf = personIdsFromKeys(key, personIdKeys());
  const ids = [idOf(cpf), ...(idOf.others?.(cpf) ?? [])];
  const masked = BigInt(bucketOf(cpf)) ^ maskOf(parseKey(key), ids[0]);
  const storedIds = suppressedIds([key, ...personIdKeys()], cpf);

  await db.query(
    `WITH indexed AS (
       UPDATE suppressions SET person_ids = $3, masked_bucket = $4 WHERE person_ids && $6 AND masked_bucket IS NULL)
     INSERT INTO suppressions (suppression_id, reference, person_ids, masked_bucket, started_at, blocked_at)
     SELECT $1, $2, $3, $4, $5, (SELECT max(blocked_at) FROM suppressions WHERE person_ids && $6 AND ended_at IS NULL)
     WHERE NOT EXISTS (SELECT FROM suppressions WHERE reference = $2 AND person_ids && $6 AND ended_at IS NULL)`,
    [newId('sup', at), reference, ids, masked, at, storedIds],
  );
  await db.query(
    'UPDATE suppressions SET unblocked_at = NULL WHERE person_ids && $1 AND unblocked_at IS NOT NULL',
    [storedIds],
  );

  // If the person has an ended suppression, copy their known codes, such as customer numbers, to the new one. The rows
  // that linked those codes to the CPF may already be erased, so this erasure could not rediscover them.
  await db.query(
    `INSERT INTO erased_codes (code_id, suppression_id, target, hash, masked_bucket, ownership)
     SELECT DISTINCT ON (1) running.suppression_id || ' ' || hash, running.suppression_id, target, hash, c.masked_bucket, ownership
     FROM erased_codes c JOIN suppressions s USING (suppression_id), suppressions running
     WHERE s.person_ids && $1 AND running.person_ids && $1 AND running.reference = $2 AND running.ended_at IS NULL
       AND EXISTS (SELECT FROM suppressions WHERE person_ids && $1 AND ended_at IS NOT NULL)
     ORDER BY 1, s.started_at DESC ON CONFLICT DO NOTHING`,
    [storedIds, reference],
  );
};

/** The people with a running suppression. */
export type ErasedPeople = {
  /** The ids of the suppressions that were read. */
  readonly ids: readonly string[];
  /**
   * Whether a write to the lake must check legal holds, since a hold can require storing a row that would be dropped.
   * False only if every person has come back, and none is blocked.
   */
  readonly needsHolds: boolean;
  readonly buckets: ReadonlySet<number>;
  /** The opaque ids of those whom an earlier release erased. They have no bucket, so every CPF must be hashed. */
  readonly unindexed: readonly string[];
  readonly keys: readonly string[];
  /** The suppressions whose key this process lacks. */
  readonly unreadable: readonly Pick<Suppression, 'id' | 'reference'>[];
  readonly find: (cpf: string) => ErasedPerson | undefined;
  /** Returns the erased people whose CPF a text contains, in any spelling. */
  readonly namedIn: (text: string) => ErasedPerson[];
  readonly isNameOf: NameTest;
};

const holdOnPersonSql =
  '(SELECT min(hold_id) FROM legal_holds h WHERE released_at IS NULL AND h.person_ids && s.person_ids)';

/** The SQL select list for a `Suppression`. The query must alias `suppressions` as `s`. */
export const suppressionColumns = `suppression_id AS id, reference, ended_at IS NOT NULL AS "hasEnded",
  unblocked_at IS NOT NULL AS "isUnblocked",
  blocked_at IS NOT NULL AND ended_at IS NULL AND ${holdOnPersonSql} IS NULL AS "isBlocked",
  CASE WHEN blocked_at IS NOT NULL THEN ${holdOnPersonSql} END AS "blockSuspendedBy"`;

/** Returns the ids of a person's suppressions, ended ones included. */
export const suppressionIdsOf = async (deps: SuppressionDeps | undefined, cpf: string): Promise<string[]> => {
  const found = await deps?.db.query<{ id: string }>(
    'SELECT suppression_id AS id FROM suppressions WHERE person_ids && $1',
    [suppressedIds(deps.personIdKeys(), cpf)],
  );
  return found?.rows.map(({ id }) => id) ?? [];
};

type Row = Omit<Suppression, 'hashOf' | 'keyHashOf'> & { personId: string; masked: string | null };

/**
 * Reads the people who have a suppression (a stored erasure request) in force, with their ended suppressions too.
 * @param options `withEnded` adds people with only ended ones, so that a load can report storing their records again
 */
export const readErasedPeople = async (
  deps: SuppressionDeps | undefined,
  { withEnded = false } = {},
): Promise<ErasedPeople> => {
  const found = await deps?.db.query<Row>(
    `SELECT ${suppressionColumns}, person_ids[1] AS "personId", masked_bucket::text AS masked FROM suppressions s
     WHERE ended_at IS NULL OR (suppression_id IN (SELECT suppression_id FROM erased_records) AND ($1 OR EXISTS (
       SELECT FROM suppressions running WHERE running.ended_at IS NULL AND running.person_ids && s.person_ids)))
     ORDER BY ended_at IS NOT NULL, started_at DESC`,
    [withEnded],
  );
  const rows = found?.rows ?? [];
  const known = deps && rows.length > 0 ? deps.personIdKeys() : [];
  const hasJournalled = rows.some(({ id, masked }) => masked === null && id.startsWith(journalledPrefix));
  const keys = hasJournalled ? withJournalKeys(known) : known;

  const parsedKeys = keys.map(parseKey);
  const buckets = new Set<number>();
  const unreadable: Row[] = [];
  for (const row of rows) {
    const { masked, personId } = row;
    if (masked === null) continue;

    // Another key gives a number far outside the range of buckets.
    const unmasked = parsedKeys.map((key) => Number(BigInt(masked) ^ maskOf(key, personId)));
    const bucket = unmasked.find((each) => each >= 0 && each < bucketCount);
    if (bucket !== undefined) buckets.add(bucket);
    else if (!row.hasEnded) unreadable.push(row);
  }

  const unindexed = rows.flatMap(({ masked, personId }) => (masked === null ? [personId] : []));
  const lookUp = openLookup(rows, keys);
  const find = (cpf: string): ErasedPerson | undefined =>
    (unindexed.length > 0 || buckets.has(bucketOf(cpf))) && isCpf(cpf) ? lookUp(cpf) : undefined;

  const namedIn = (text: string): ErasedPerson[] =>
    cpfCandidates(text)
      .flatMap((cpf) => find(cpf) ?? [])
      .filter(({ cpf }) => text === cpf || new RegExp(cpfPattern(cpf)).test(text));

  const needsHolds = rows.some(
    ({ isBlocked, hasEnded, isUnblocked }) => isBlocked || hasEnded || !isUnblocked,
  );
  const isNameOf = await readNameTest(deps?.db, keys);
  return {
    ids: rows.map(({ id }) => id),
    needsHolds,
    buckets,
    unindexed,
    keys,
    unreadable,
    find,
    namedIn,
    isNameOf,
  };
};

/** Returns a function that finds a CPF's suppressions under any key. It returns the same object for the same person. */
const openLookup = (rows: readonly Row[], keys: readonly string[]): ErasedPeople['find'] => {
  const byPersonId = Map.groupBy(rows.entries(), ([, { personId }]) => personId);
  const hashers = keys.map((key) => ({ key: parseKey(key), idOf: personIds(Buffer.from(key, 'hex')) }));
  const people = new Map<string, ErasedPerson>();

  return (cpf) => {
    if (people.has(cpf)) return people.get(cpf);

    const own = hashers.flatMap(({ key, idOf }) => {
      const hashOf = (text: string): string => hmac(key, `record ${cpf} ${text}`).toString('hex', 0, 16);
      return (byPersonId.get(idOf(cpf)) ?? []).map(([rank, row]) => ({
        ...row,
        rank,
        hashOf,
        keyHashOf: idOf,
      }));
    });
    const [newest, ...older] = own.sort((one, other) => one.rank - other.rank);
    if (newest) people.set(cpf, { cpf, suppressions: [newest, ...older] });
    return people.get(cpf);
  };
};

export type ErasedRecord = {
  readonly treatment: Treatment;
  readonly identities: Identities;
  /** Replaces `Suppression.hashOf` for a record that identifies the person by a code, such as a customer number. */
  readonly hashOf?: Suppression['hashOf'];
  /** The texts by which it is recognised if it arrives without the CPF. */
  readonly keys?: readonly string[];
  /** True if the record is left out of its table's row count, because it is an earlier version or is listed twice. */
  readonly isVersion?: boolean;
};

/** Remembers what an erasure is about to do with a person's records in one place. Safe to repeat. */
export const rememberRecords = async (
  db: Db,
  { suppressions: [{ id, hashOf, keyHashOf }] }: ErasedPerson,
  place: string,
  records: readonly ErasedRecord[],
): Promise<void> => {
  // A later batch overrides an earlier one, so a key that a kept record shares is not suppressed.
  for (const treatment of ['delete', 'anonymise', 'keep'] satisfies Treatment[]) {
    const alike = records.filter((record) => record.treatment === treatment);
    const identityHashes = new Set(
      alike.flatMap((record) =>
        record.identities.map((identity) => (record.hashOf ?? hashOf)(`${place} ${identity}`)),
      ),
    );
    const keyHashes = new Set(alike.flatMap(({ keys = [] }) => keys.map(keyHashOf)));
    const hashes = [...identityHashes, ...keyHashes].sort();
    if (hashes.length === 0) continue;

    const count = alike.filter(({ isVersion }) => !isVersion).length;
    await db.query(
      `INSERT INTO erased_records (batch_id, suppression_id, place, treatment, records, hashes)
       VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (batch_id)
       DO UPDATE SET remembered_at = excluded.remembered_at, hashes = excluded.hashes`,
      [hash('sha256', `${id} ${treatment} ${hashes}`), id, place, treatment, count, hashes],
    );
  }
};

/** Makes the erasures in a table apply under its new name. They stay under the old one too, which a restore may bring back. */
export const copyErasedRecords = async (db: Db, from: string, to: string): Promise<void> => {
  await db.query(
    `INSERT INTO erased_records (batch_id, suppression_id, place, treatment, records, hashes, remembered_at, hashed_in)
     SELECT md5(batch_id || $2), suppression_id, $2, treatment, records, hashes, remembered_at, coalesce(hashed_in, place)
     FROM erased_records e WHERE place = $1 AND NOT EXISTS (
       SELECT FROM erased_records WHERE (place, suppression_id, treatment, hashes) = ($2, e.suppression_id, e.treatment, e.hashes))
     ON CONFLICT (batch_id) DO UPDATE SET hashes = excluded.hashes, remembered_at = excluded.remembered_at`,
    [from, to],
  );
};

export type ErasedKey = {
  readonly hash: string;
  readonly treatment: Treatment;
  readonly suppression: Pick<Suppression, 'id' | 'reference'>;
};

/** Returns the keys of a table's erased rows by their `keyHashOf`, each with its latest erasure. */
export const readErasedKeys = async (db: Db, table: string): Promise<Map<string, ErasedKey>> => {
  const { rows } = await db.query<ErasedKey>(
    `SELECT hash, treatment, json_build_object('id', suppression_id, 'reference', reference) AS suppression
     FROM erased_records JOIN suppressions USING (suppression_id), unnest(hashes) hash
     WHERE place = $1 AND ended_at IS NULL AND starts_with(hash, 'pes_') ORDER BY remembered_at`,
    [table],
  );
  return new Map(rows.map((row) => [row.hash, row]));
};

/**
 * Runs an erasure from the lake, and then forgets the records that an earlier run kept and this one did not. They may
 * have left their table meanwhile, and would return without a notice.
 */
export const renewKeptRecords = async <T>(
  db: Db,
  person: ErasedPerson | undefined,
  erase: () => Promise<T>,
): Promise<T> => {
  const { rows } = await db.query<{ now: string }>('SELECT to_json(clock_timestamp()) AS now');
  const result = await erase();

  // The journal records updates, but no deletions.
  await db.query(
    `UPDATE erased_records SET hashes = '{}'
     WHERE suppression_id = ANY ($1) AND treatment = 'keep' AND place <> 'mandates' AND remembered_at < $2`,
    [person?.suppressions.map(({ id }) => id) ?? [], rows[0]?.now],
  );
  return result;
};

/**
 * Returns the latest time, in milliseconds, at which a person may have been erased from a place: 0 if never, and
 * infinity if unknown. An erasure without hashes (of an earlier release, or whose suppression ended) counts everywhere.
 */
export const readErasureTimes = async (
  deps: SuppressionDeps | undefined,
  cpf: string,
): Promise<(place: string) => number> => {
  const ids = suppressedIds(deps?.personIdKeys() ?? [], cpf);
  if (!deps || ids.length === 0) return () => Infinity;

  const { rows } = await deps.db.query<{ place: string | null; at: Date }>(
    `SELECT place, remembered_at AS at FROM suppressions JOIN erased_records USING (suppression_id)
     WHERE person_ids && $1 AND treatment <> 'keep'
     UNION ALL
     SELECT NULL, greatest(started_at, (SELECT max(erased_at) FROM erasure_receipts WHERE person_ids && $1))
     FROM suppressions WHERE person_ids && $1 AND (ended_at IS NOT NULL OR NOT starts_with(suppression_id, 'sup_'))`,
    [ids],
  );
  return (place) =>
    Math.max(0, ...rows.filter((row) => (row.place ?? place) === place).map(({ at }) => at.getTime()));
};

/** The number of rows that a table lacks because of running suppressions. */
export const countSuppressed = async (db: Db, table: string): Promise<number> => {
  const { rows } = await db.query<{ count: number }>(
    `SELECT coalesce(sum(records), 0)::int AS count FROM erased_records WHERE place = $1 AND treatment = 'delete'`,
    [table],
  );
  return rows[0]?.count ?? 0;
};
