import pg from 'pg';
import { type Db, transaction } from './pool.ts';

type State = { epoca: number; servidor: string | null; newest: string; next: string };

/**
 * Begins a new epoch where the database runs on another server than before, on another of its histories (restored, or
 * promoted after a failover), or has rows from the future of its transaction ids. It is always safe: readers at their
 * cursors get what is left of the old epoch, then the new one. Answers its number, or undefined where none was due.
 *
 * `restored`: begins one in any case. A restore to an earlier time can't be seen from within where a provider keeps the
 * server's identity; `by` has looked, and says so.
 * @throws the server's own error (55P03) where others hold the tables for ten seconds; nothing is changed then
 */
export const ensureEpoch = async (
  pool: pg.Pool,
  restored?: { by: string; reason: string },
): Promise<number | undefined> => {
  const server = await serverOf(pool);
  const due = async (db: Db): Promise<{ state: State; reason: string | undefined }> => {
    const state = await stateOf(db);
    return { state, reason: restored?.reason ?? reasonFor(state, server) };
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
    // Who has written in the old epoch is waited for, so that nothing can be added to it behind a reader.
    await tx.query('SELECT travar_ordem()');
    const { state, reason } = await due(tx);
    // Another process was faster.
    if (reason === undefined) return undefined;
    const epoch = Math.max(state.epoca, Number(BigInt(state.newest) >> 48n)) + 1;
    const { rows } = await tx.query<{ inicio: Date }>(
      'INSERT INTO epocas (epoca, servidor) VALUES ($1, $2) RETURNING inicio',
      [epoch, server],
    );
    await tx.query('SELECT aplicar_epoca()');
    // Loaded only here: every command calls this function, and the audit trail brings the signing library with it.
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

const reasonFor = ({ servidor, newest, next }: State, server: string | null): string | undefined => {
  if (BigInt(newest) >= BigInt(next))
    return 'rows have transaction ids higher than the current one: they were copied from another server';
  if (servidor !== null && server !== null && servidor !== server)
    return `the server has changed from ${servidor}: the database was moved, restored, or failed over`;
  return undefined;
};

/** The server's identity and its timeline, which a restore and a promotion change; null where it does not tell them. */
const serverOf = async (db: Db): Promise<string | null> => {
  try {
    const { rows } = await db.query<{ server: string }>(
      `SELECT system_identifier || '/' || timeline_id AS server FROM pg_control_system(), pg_control_checkpoint()`,
    );
    return rows[0]?.server ?? null;
  } catch (error) {
    // 0A: not supported here; 42: not allowed.
    if (error instanceof pg.DatabaseError && /^(0A|42)/.test(error.code ?? '')) return null;
    throw error;
  }
};

/** Replication (AWS DMS, blue-green deployments) copies rows, and not what their numbers have come to. */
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
