import { createCipheriv, createDecipheriv, createHmac, hkdfSync, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzipSync, gzip } from 'node:zlib';
import type { Pool } from 'pg';
import { z } from 'zod';
import { cpfsIn } from '../../shared/cpf-mentions.ts';
import { newId } from '../../shared/ids.ts';
import type { Config } from '../config.ts';
import { ExpectedError } from '../errors.ts';
import { type Db, transaction } from '../postgres/pool.ts';
import { installationSecret, knownPersonIdKeys } from '../security/installation-secrets.ts';
import type { Store } from '../store/store.ts';
import { findForeignStore, headKey, recentPrefix, requireCurrentDatabase, segmentFolder } from './state.ts';

/**
 * The recovery journal stores, in the object store, the changes that a database restore must not undo. An
 * entry is committed with its change (usually by a trigger), then published in an encrypted segment. See
 * docs/reference/recovery.md.
 */
export type Journal = {
  readonly db: Pool;
  readonly store: Store;
  /** The installation's secret, from which the journal's keys are derived. */
  readonly secret: () => Promise<string>;
  /**
   * Every value of the installation's secret under which journal entries may have been written, before and
   * after its rotations. Default: only `secret`.
   */
  readonly knownSecrets?: () => readonly string[];
};

/** The journal of this installation. Its secret is PERSON_ID_KEY, which is read on first use. */
export const openJournal = (config: Config, db: Pool, store: Store): Journal => {
  let secret: string | undefined;
  return {
    db,
    store,
    secret: async () => (secret ??= await installationSecret(config, db, 'PERSON_ID_KEY')),
    knownSecrets: () => knownPersonIdKeys(config),
  };
};

const entryShape = z.object({
  /** Time by the database's clock, in ISO 8601 with microseconds, so that entries sort as text. */
  at: z.string(),
  kind: z.string(),
  body: z.record(z.string(), z.unknown()),
});

export type JournalEntry = z.output<typeof entryShape>;

/**
 * Adds a journal entry in the transaction that makes the change it describes. The entry survives a database
 * restore once `publishJournal` has returned.
 */
export const addJournalEntry = async (db: Db, kind: string, body: object): Promise<void> => {
  await db.query('INSERT INTO journal_entries (kind, body) VALUES ($1, $2)', [kind, JSON.stringify(body)]);
};

const keyFor = (secret: string, purpose: string): Buffer =>
  Buffer.from(hkdfSync('sha256', secret, '', `lastro journal ${purpose}`, 32));

/** Returns every known value of the installation's secret, to try when decrypting journal entries. */
export const readingSecrets = async (journal: Journal): Promise<readonly string[]> => {
  const known = journal.knownSecrets?.() ?? [];
  return known.length > 0 ? known : [await journal.secret()];
};

/** The key, in hexadecimal, under which journal entries hash CPFs. */
export const subjectKey = (secret: string): string => keyFor(secret, 'subject').toString('hex');

const hasherOf = (secret: string): ((document: string) => string) => {
  const key = keyFor(secret, 'subject');
  return (document) => createHmac('sha256', key).update(document).digest('hex');
};

/**
 * Returns the function that hashes a person's CPF (an HMAC under the current secret), so that new journal
 * entries need not contain the CPF.
 */
export const subjectHasher = async (journal: Journal): Promise<(document: string) => string> =>
  hasherOf(await journal.secret());

/**
 * Returns a function that gives every hash under which a person's CPF may appear in stored journal entries:
 * one for each known value of the secret.
 */
export const subjectHashes = async (journal: Journal): Promise<(document: string) => string[]> => {
  const hashers = (await readingSecrets(journal)).map(hasherOf);
  return (document) => hashers.map((hashOf) => hashOf(document));
};

/**
 * The HMAC keys with which CPFs are hashed in journal entries (`subjectHashes`), with the inner and outer
 * padding of RFC 2104, so that PostgreSQL can compute the same hashes with `sha256`.
 */
export const subjectPads = async (journal: Journal): Promise<{ inner: Buffer; outer: Buffer }[]> =>
  (await readingSecrets(journal)).map((secret) => {
    const block = Buffer.concat([keyFor(secret, 'subject')], 64);
    const padded = (pad: number): Buffer => Buffer.from(block.map((byte) => byte ^ pad));
    return { inner: padded(0x36), outer: padded(0x5c) };
  });

const entrySql = `json_build_object(
  'at', to_char(created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'), 'kind', kind, 'body', body)`;

/** Whether a text has a CPF, or two words in a row, which could be a name. */
export const mayNamePerson = (text: string): boolean =>
  cpfsIn(text).length > 0 || /\p{L}{2}\s+\p{L}{2}/u.test(text);

/** A contract id is free text, and an erasure cannot change the published journal. */
const withoutPersonalContracts = (entry: JournalEntry): JournalEntry => {
  const { contracts } = entry.body;
  if (entry.kind !== 'desk.placed' || !contracts) return entry;

  const impersonal = Object.entries(contracts).filter(([, id]) => !mayNamePerson(String(id)));
  return { ...entry, body: { ...entry.body, contracts: Object.fromEntries(impersonal) } };
};

/**
 * Replaces each `cpf` in the entries' `records` with its keyed hash before publishing. Triggers write the
 * plain CPF, because they do not have the key.
 */
const withoutCpfs = async (journal: Journal, entries: readonly JournalEntry[]): Promise<JournalEntry[]> => {
  const hashOf = await subjectHasher(journal);
  return entries.map(withoutPersonalContracts).map((entry) => {
    const { records } = entry.body;
    if (!Array.isArray(records)) return entry;
    const hashed = records.map(({ cpf, ...record }: { cpf?: string }) =>
      cpf === undefined ? record : { ...record, subject: hashOf(cpf) },
    );
    return { ...entry, body: { ...entry.body, records: hashed } };
  });
};

/**
 * Returns this database's journal entries of one kind that are not yet copied to the object store, oldest
 * first.
 */
export const unpublishedEntries = async (journal: Journal, kind: string): Promise<JournalEntry[]> => {
  const { rows } = await journal.db.query<{ entry: JournalEntry }>(
    `SELECT ${entrySql} AS entry FROM journal_entries WHERE kind = $1 ORDER BY created_at`,
    [kind],
  );
  const entries = rows.map(({ entry }) => entry);
  return entries.length === 0 ? [] : withoutCpfs(journal, entries);
};

const format = 1;
const [ivBytes, tagBytes] = [12, 16];

/**
 * Encrypts a segment (a batch of journal entries). The result is a format byte, the IV, the authentication
 * tag, and the entries' gzipped JSON encrypted with AES-256-GCM. The segment's id is authenticated too.
 */
const seal = async (key: Buffer, id: string, entries: readonly JournalEntry[]): Promise<Buffer> => {
  const iv = randomBytes(ivBytes);
  const cipher = createCipheriv('aes-256-gcm', key, iv).setAAD(Buffer.from(id));
  const sealed = Buffer.concat([
    cipher.update(await promisify(gzip)(JSON.stringify(entries))),
    cipher.final(),
  ]);
  return Buffer.concat([Buffer.of(format), iv, cipher.getAuthTag(), sealed]);
};

/** The entries of a stored segment; undefined if it is damaged or was written with an unknown secret. */
export const readSegment = async (journal: Journal, id: string): Promise<JournalEntry[] | undefined> => {
  const bytes = await (await journal.store.get(`${segmentFolder}${id}`)).bytes();
  for (const secret of await readingSecrets(journal)) {
    const entries = unseal(keyFor(secret, 'encryption'), id, bytes);
    if (entries) return entries;
  }
  return undefined;
};

const unseal = (key: Buffer, id: string, bytes: Uint8Array): JournalEntry[] | undefined => {
  if (bytes[0] !== format) return undefined;
  const [tagAt, dataAt] = [1 + ivBytes, 1 + ivBytes + tagBytes];
  try {
    const decipher = createDecipheriv('aes-256-gcm', key, bytes.subarray(1, tagAt), {
      authTagLength: tagBytes,
    });
    decipher.setAAD(Buffer.from(id)).setAuthTag(bytes.subarray(tagAt, dataAt));
    const json = gunzipSync(Buffer.concat([decipher.update(bytes.subarray(dataAt)), decipher.final()]));
    return z.array(entryShape).parse(JSON.parse(json.toString()));
  } catch {
    return undefined;
  }
};

/**
 * Copies all committed journal entries to the object store, and updates its `journal/head` pointer, so that a
 * restore to any earlier state of the database is detected. With no entries it only updates the pointer (a
 * checkpoint). Safe to run concurrently and to kill.
 * @throws DatabaseBehindError, or ExpectedError for the wrong object store, before anything is written
 */
export const publishJournal = async (journal: Journal): Promise<void> => {
  const { db, store } = journal;
  const key = keyFor(await journal.secret(), 'encryption');
  await requireCurrentDatabase(journal);
  const foreign = await findForeignStore(journal);
  if (foreign !== undefined) throw new ExpectedError(`${foreign}. See docs/runbooks/database-behind.md`, 1);
  // Write the `journal/head` pointer before the segment: restore detection reads the pointer, and could miss
  // a segment stored without it.
  await store.put(headKey, `${await startSegment(db)}\n`);
  await db.query('UPDATE recovery_state SET journal_url = $1 WHERE journal_url IS DISTINCT FROM $1', [
    store.url,
  ]);
  const { rows } = await db.query<{ id: string; entries: JournalEntry[] }>(
    `SELECT segment_id AS id, json_agg(${entrySql} ORDER BY created_at) AS entries
     FROM journal_entries WHERE segment_id IS NOT NULL GROUP BY segment_id ORDER BY min(created_at)`,
  );
  for (const { id, entries } of rows) {
    await store.put(`${segmentFolder}${id}`, await seal(key, id, await withoutCpfs(journal, entries)));
    await db.query('DELETE FROM journal_entries WHERE segment_id = $1', [id]);
  }
};

/**
 * Assigns the unpublished journal entries to a new segment (a batch stored as one object) and returns its id.
 * A segment with only order desk entries (`desk.*`) expires; any other is kept forever.
 */
const startSegment = (db: Pool): Promise<string> =>
  transaction(db, async (tx) => {
    const name = newId('jrn', new Date());
    await tx.query('SELECT FROM recovery_state FOR UPDATE');
    const { rows } = await tx.query<{ id: string }>(
      `WITH segment AS (
         SELECT count(*) = 0 AS checkpoint, CASE WHEN bool_and(kind LIKE 'desk.%')
           THEN $2 || to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24/') || $1 ELSE $1 END AS id
         FROM journal_entries WHERE segment_id IS NULL
       ), assigned AS (UPDATE journal_entries SET segment_id = (SELECT id FROM segment) WHERE segment_id IS NULL)
       INSERT INTO journal_segments (segment_id, checkpoint, may_have_old_erasures)
       SELECT id, checkpoint, false FROM segment RETURNING segment_id AS id`,
      [name, recentPrefix],
    );
    return rows[0]?.id ?? name;
  });
