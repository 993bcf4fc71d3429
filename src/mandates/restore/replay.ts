import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import {
  type Journal,
  subjectHashes,
  subjectPads,
  unpublishedEntries,
} from '../../platform/journal/journal.ts';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { lockMandates } from '../store/records.ts';
import { replayEndings } from './endings.ts';
import { guardDelayMs } from './guard.ts';
import { isSubject, recheckOrdersOf } from './unconfirmed.ts';

/**
 * A journal entry that lists changed or confirmed mandates records. `subject` identifies a person by the
 * keyed hash of their CPF. `sha256` is null if an operator confirmed that the record should not exist.
 */
const recordsEntry = z.object({
  records: z.array(
    z.object({
      kind: z.string(),
      key: z.string().optional(),
      subject: z.string().optional(),
      sha256: z.string().nullable(),
    }),
  ),
});

/**
 * A journalled change to a record. For a person who appears in no restored mandate, `key` is the keyed hash
 * of their CPF.
 */
type Change = { kind: string; key: string; sha256: string | null; at: string };

const findPeople = async (journal: Journal): Promise<Map<string, string>> => {
  const hashesOf = await subjectHashes(journal);
  const { rows } = await journal.db.query<{ cpf: string }>(
    "SELECT documento AS cpf FROM pessoas_mandato UNION SELECT chave FROM unconfirmed_mandates WHERE tipo = 'people'",
  );
  return new Map(rows.flatMap(({ cpf }) => hashesOf(cpf).map((hash) => [hash, cpf])));
};

/**
 * Returns the latest journalled state of each record, including confirmations that this database has not yet
 * published.
 */
const newestChanges = async (journal: Journal, backlog: Backlog): Promise<Change[]> => {
  const local = { entries: await unpublishedEntries(journal, 'desk.confirmed') };
  const changes = [
    ...entriesOf(backlog, 'desk.mandates', recordsEntry),
    ...entriesOf(backlog, 'desk.confirmed', recordsEntry),
    ...entriesOf(local, 'desk.confirmed', recordsEntry),
  ]
    .sort((one, next) => one.at.localeCompare(next.at))
    .flatMap(({ records, at }) => records.map((record) => ({ ...record, at })));
  const people = changes.some(({ subject }) => subject) ? await findPeople(journal) : undefined;
  // Rotating the hash key changes a person's hash, so identify a person by CPF if it is known.
  const newest = new Map<string, Change>();
  for (const { subject = '', key = people?.get(subject) ?? subject, ...change } of changes)
    newest.set(`${change.kind} ${key}`, { ...change, key });
  return [...newest.values()];
};

/**
 * The record kinds whose lost changes block orders. Lost changes to powers, platforms and signature methods
 * are only reported, because every order reads them.
 */
const heldKinds = ['areas', 'companies', 'people'];

type Compared = Change & { id: string | null; isLost: boolean; isStored: boolean };

const compareSql = `
  WITH change AS (
    SELECT c.*, m.registro_id AS id, c.sha256 IS DISTINCT FROM m.hash_sha256 AND c.sha256 IS NOT NULL AS "isLost",
      m.chave IS NOT NULL AS "isStored"
    FROM json_to_recordset($1) AS c (kind text, key text COLLATE "C", sha256 text, at text)
      LEFT JOIN mandatos m ON (m.tipo, m.chave) = (c.kind, c.key)
  ), held AS (
    INSERT INTO unconfirmed_mandates AS u (tipo, chave, hash_sha256, changed_at)
    SELECT kind, key, sha256, at::timestamptz FROM change WHERE "isLost" AND kind = ANY ($2)
    ON CONFLICT (chave, tipo) DO UPDATE SET hash_sha256 = excluded.hash_sha256, changed_at = excluded.changed_at
      WHERE u.changed_at < excluded.changed_at
  ), settled AS (
    DELETE FROM unconfirmed_mandates u USING change c
    WHERE (u.tipo, u.chave) = (c.kind, c.key) AND NOT "isLost" AND u.changed_at < c.at::timestamptz
  )
  SELECT * FROM change WHERE "isLost"`;

/**
 * Stores the HMAC keys in the database, so that SQL can match a CPF to an unconfirmed person who is known
 * only by the keyed hash of their CPF.
 */
const storeSubjectKeys = async (tx: Tx, journal: Journal): Promise<void> => {
  for (const { inner, outer } of await subjectPads(journal))
    await tx.query('INSERT INTO lost_subject_keys VALUES ($1, $2) ON CONFLICT DO NOTHING', [inner, outer]);
};

const undoneOf = ({ kind, key, id, at, isStored }: Compared): Undone => {
  const what = `${isStored ? 'changed' : 'created'} (${kind})`;
  const waits = heldKinds.includes(kind)
    ? '; its orders wait until it is entered again or confirmed'
    : '; enter it again';
  return {
    area: kind === 'areas' ? key : null,
    kind: 'mandate',
    id: kind === 'people' ? `person-${id ?? 'new'}` : key,
    at,
    reapplied: false,
    text: `${what}${waits}`,
  };
};

/**
 * Reapplies revocations, rejections and unsubscriptions, and marks each record whose latest change is missing
 * as unconfirmed. The changes themselves are not reapplied: the journal has only their hashes, and a restore
 * is often made to undo one. Idempotent.
 */
export const replayMandates = async (journal: Journal, backlog: Backlog): Promise<Undone[]> => {
  const lost = await transaction(journal.db, async (tx) => {
    await lockMandates(tx);
    const changes = await newestChanges(journal, backlog);
    const { rows } = await tx.query<Compared>(compareSql, [JSON.stringify(changes), heldKinds]);
    if (rows.some(isSubject)) await storeSubjectKeys(tx, journal);
    return rows;
  });
  if (lost.length > 0) {
    // Wait for the cache in `guardUnconfirmed` to expire. Until then a worker may assume that no record is
    // unconfirmed, and leave the orders signable.
    await sleep(guardDelayMs);
    await recheckOrdersOf(journal.db, lost);
  }
  return [...lost.map(undoneOf), ...(await replayEndings(journal.db, backlog))];
};
