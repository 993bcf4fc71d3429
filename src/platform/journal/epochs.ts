import pg from 'pg';
import { type Db, transaction } from '../postgres/pool.ts';

type State = { epoca: number; servidor: string | null; newest: string; next: string };
type Restored = { by: string; reason: string };

/**
 * Starts a new epoch if the database is on another server or timeline (restored, or promoted after a
 * failover), or has rows with future transaction ids. This is always safe: cursors read the rest of the old
 * epoch, then the new one. Returns the new epoch's number, or undefined if none was needed.
 *
 * `restored` forces a new epoch, for a point-in-time restore that cannot be detected because the provider
 * keeps the server's identity. `by` is the operator who reports it.
 * @throws the server's error 55P03 if the tables stay locked for ten seconds; nothing is changed
 */
export const ensureEpoch = (pool: pg.Pool, restored?: Restored): Promise<number | undefined> =>
  startEpochIfDue(pool, { restored });

/**
 * Moves a restored database past the epochs that were started after the restored time, unless it is past them already.
 * Otherwise message cursors from those epochs would skip new messages, and their audit seals would look like tampering.
 */
export const skipLostEpochs = async (pool: pg.Pool, lost: readonly number[]): Promise<void> => {
  if (lost.length > 0) await startEpochIfDue(pool, { lastLost: Math.max(...lost) });
};

export const currentEpoch = async (db: Db): Promise<number> => (await stateOf(db)).epoca;

const startEpochIfDue = async (
  pool: pg.Pool,
  { restored, lastLost = -1 }: { restored?: Restored | undefined; lastLost?: number },
): Promise<number | undefined> => {
  const server = await serverOf(pool);
  const due = async (db: Db): Promise<{ state: State; reason: string | undefined }> => {
    const state = await stateOf(db);
    return { state, reason: restored?.reason ?? reasonFor(state, server, lastLost) };
  };
  if ((await due(pool)).reason === undefined) {
    await pool.query('UPDATE epocas SET servidor = $1 WHERE servidor IS NULL AND $1::text IS NOT NULL', [
      server,
    ]);
    return undefined;
  }
  await advanceIdentities(pool);
  return transaction(pool, async (tx) => {
    await tx.query("SET LOCAL lock_timeout = '10s'");
    // Wait for the old epoch's writers, so that no row can be added to it behind a reader's cursor.
    await tx.query('SELECT travar_ordem()');
    const { state, reason } = await due(tx);
    // Another process has already started the new transaction-id epoch.
    if (reason === undefined) return undefined;
    const epoch = Math.max(state.epoca, lastLost, Number(BigInt(state.newest) >> 48n)) + 1;
    const { rows } = await tx.query<{ inicio: Date }>(
      'INSERT INTO epocas (epoca, servidor) VALUES ($1, $2) RETURNING inicio',
      [epoch, server],
    );
    await tx.query('SELECT aplicar_epoca()');
    // Imported lazily: every CLI command calls this function, and the audit module also loads the signing
    // library.
    const { recordAudit } = await import('../security/audit.ts');
    await recordAudit(tx, {
      at: rows[0]?.inicio ?? new Date(),
      by: restored?.by ?? 'lastro',
      action: 'database.epoch',
      resource: `epoch ${epoch}`,
      detail: { reason, server },
    });
    return epoch;
  });
};

const stateOf = async (db: Db): Promise<State> => {
  const { rows } = await db.query<State>(
    `SELECT epoca, servidor,
       greatest((SELECT max(transacao) FROM mensagens), (SELECT max(transacao) FROM trilha_auditoria), 0)::text AS newest,
       ((epoca::bigint << 48) + pg_snapshot_xmax(pg_current_snapshot())::text::bigint)::text AS next
     FROM epocas ORDER BY epoca DESC LIMIT 1`,
  );
  if (!rows[0]) throw new Error('the table epocas is empty');
  return rows[0];
};

const reasonFor = (
  { epoca, servidor, newest, next }: State,
  server: string | null,
  lastLost: number,
): string | undefined => {
  if (epoca <= lastLost) return `the database had reached epoch ${lastLost} before it was restored`;
  if (BigInt(newest) >= BigInt(next))
    return 'rows have transaction ids higher than the current one: they were copied from another server';
  if (servidor !== null && server !== null && servidor !== server)
    return `the server has changed from ${servidor}: the database was moved, restored, or failed over`;
  return undefined;
};

/**
 * SQL for the server's WAL timeline id. After a replica is promoted, `pg_control_checkpoint()` can show the old id for
 * minutes, so `pg_control_recovery()` is read too. That call is skipped on Aurora, which restricts such functions.
 */
export const timelineSql = `greatest(
  (SELECT timeline_id FROM pg_control_checkpoint()),
  CASE WHEN to_regproc('aurora_version') IS NULL THEN (SELECT min_recovery_end_timeline FROM pg_control_recovery()) END)`;

/**
 * Returns the server's system identifier and timeline, which a restore or promotion changes, or null if it
 * does not expose them.
 */
const serverOf = async (db: Db): Promise<string | null> => {
  try {
    const { rows } = await db.query<{ server: string }>(
      `SELECT system_identifier || '/' || ${timelineSql} AS server FROM pg_control_system()`,
    );
    return rows[0]?.server ?? null;
  } catch (error) {
    // SQLSTATE class 0A: the server does not support these functions. Class 42: the role may not call them.
    // Aurora refuses them with 55000.
    if (error instanceof pg.DatabaseError && /^(0A|42|55000)/.test(error.code ?? '')) return null;
    throw error;
  }
};

/**
 * Advances identity sequences past their columns' highest values. Replication (AWS DMS, blue-green
 * deployments) copies rows but not sequences.
 */
const advanceIdentities = async (db: Db): Promise<void> => {
  const { rows } = await db.query<{ advance: string }>(
    `SELECT format('SELECT setval(%L, newest) FROM (SELECT max(%I) AS newest FROM %s) t
                    WHERE newest > (SELECT last_value FROM %s)', sequence, attname, attrelid::regclass, sequence) AS advance
     FROM (SELECT attname, attrelid, pg_get_serial_sequence(attrelid::regclass::text, attname) AS sequence
           FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
           WHERE attidentity <> '' AND relnamespace = current_schema()::regnamespace) identities`,
  );
  for (const { advance } of rows) await db.query(advance);
};
