import type { Pool } from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import { addJournalEntry } from '../../platform/journal/journal.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { lockMandates } from '../store/records.ts';

/** A record whose latest change a restore undid. */
export type Unconfirmed = {
  readonly kind: string;
  /** The record's key, or the keyed hash of a person's CPF if the restore also lost the CPF. */
  readonly key: string;
  /** When the change that the restore undid was originally made. */
  readonly changedAt: Date;
  /** The version that is stored; null if the restore lost the whole record. */
  readonly version: number | null;
};

const selectSql = `SELECT tipo AS kind, chave AS key, changed_at AS "changedAt", m.versao AS version,
    m.hash_sha256 AS sha256, m.registro_id AS id
  FROM unconfirmed_mandates LEFT JOIN mandatos m USING (tipo, chave)`;

type Row = Unconfirmed & { sha256: string | null; id: string | null };

const withoutInternals = ({ sha256: _, id: __, ...record }: Row): Unconfirmed => record;

type RecordKey = Pick<Unconfirmed, 'kind' | 'key'>;

/** Whether the key is a person's keyed hash instead of a CPF. */
export const isSubject = ({ kind, key }: RecordKey): boolean => kind === 'people' && key.length === 64;

/** Whether a restore undid the latest change to one of these areas, companies or people. */
const isAnyUnconfirmed = async (db: Db, keys: readonly string[]): Promise<boolean> => {
  const { rowCount } = await db.query(
    'SELECT FROM unconfirmed_mandates WHERE chave IN (SELECT unnest(with_subjects($1))) LIMIT 1',
    [keys],
  );
  return rowCount === 1;
};

const countUnconfirmed = async (db: Db): Promise<number> =>
  (await db.query<{ count: number }>('SELECT count(*)::int FROM unconfirmed_mandates')).rows[0]?.count ?? 0;

/**
 * Runs `read`, and says whether its result depends on an unconfirmed record. It reads again if any record was released
 * meanwhile, because the result may then lack the very change that released it.
 * @param read returns its result, and the keys of the areas, companies and people that it depends on
 */
export const readWithConfirmation = async <Value>(
  db: Db,
  read: () => Promise<{ value: Value; keys: readonly string[] }>,
): Promise<{ value: Value; isUnconfirmed: boolean }> => {
  for (;;) {
    const before = await countUnconfirmed(db);
    const { value, keys } = await read();

    const isUnconfirmed = await isAnyUnconfirmed(db, keys);
    if (isUnconfirmed || (await countUnconfirmed(db)) === before) return { value, isUnconfirmed };
  }
};

const journalField = (record: RecordKey): string => {
  if (record.kind !== 'people') return 'key';
  return isSubject(record) ? 'subject' : 'cpf';
};

/** Lists the unconfirmed records, oldest change first. Orders that depend on them wait. */
export const listUnconfirmed = async (db: Db): Promise<Unconfirmed[]> =>
  (await db.query<Row>(`${selectSql} ORDER BY changed_at, chave`)).rows.map(withoutInternals);

/** Queues a recheck of the open orders of these companies and people, as any change to their records does. */
export const recheckOrdersOf = async (db: Db, records: readonly RecordKey[]): Promise<void> => {
  const keys = records.flatMap(({ kind, key }) =>
    (kind === 'companies' || kind === 'people') && !isSubject({ kind, key }) ? [key] : [],
  );
  await db.query('INSERT INTO mudancas_a_propagar (documento) SELECT unnest($1::text[])', [keys]);
};

/**
 * Confirms that the stored versions of the records are correct, in one transaction, and returns the records.
 * @throws ExpectedError if a key does not belong to an unconfirmed record
 */
export const confirmRecords = (
  db: Pool,
  keys: readonly string[] | 'all',
  { by, at, reason }: { by: string; at: Date; reason: string },
): Promise<Unconfirmed[]> =>
  transaction(db, async (tx) => {
    await lockMandates(tx);
    if (keys !== 'all') await tx.query('SELECT identify_lost_people($1)', [keys]);
    const { rows } = await tx.query<Row>(`${selectSql} WHERE $1::text[] IS NULL OR chave = ANY ($1)`, [
      keys === 'all' ? null : keys,
    ]);
    const found = new Set(rows.map(({ key }) => key));
    const unknown = keys === 'all' ? -1 : keys.findIndex((key) => !found.has(key));
    if (unknown >= 0)
      throw new ExpectedError(
        `key ${unknown + 1} is not an unconfirmed record, so nothing was confirmed; see \`lastro mandates unconfirmed\``,
        1,
      );
    if (rows.length === 0) return [];
    await tx.query('DELETE FROM unconfirmed_mandates WHERE chave = ANY ($1)', [[...found]]);
    await recheckOrdersOf(tx, rows);
    await addJournalEntry(tx, 'desk.confirmed', {
      records: rows.map(({ kind, key, sha256 }) => ({
        kind,
        [journalField({ kind, key })]: key,
        sha256,
      })),
    });
    for (const { kind, key, id, version } of rows) {
      const resource = kind === 'people' ? `person-${id ?? 'new'}` : key;
      await recordAudit(tx, {
        at,
        by,
        action: 'mandate.confirm',
        resource,
        detail: { kind, version, reason },
      });
    }
    return rows.map(withoutInternals);
  });
