import { hash } from 'node:crypto';
import type { Db, Tx } from '../platform/postgres/pool.ts';
import type { Alert, Message, Silence } from './contract.ts';
import { activeAlertKey } from './rules/evaluate.ts';
import type { Reading } from './samples/history.ts';

type AlertRow = Omit<Alert, 'acknowledged'> & { readonly by: string | null; readonly at: Date | null };

const readAlerts = async (db: Db, which: string, values: unknown[] = []): Promise<Alert[]> => {
  const { rows } = await db.query<AlertRow>(
    `SELECT alert_id AS id, name, type, severity, labels, annotations, source, state, since, resolved_at AS "resolvedAt",
       acknowledged_by AS by, acknowledged_at AS at, reporters
     FROM alerts ${which}`,
    values,
  );
  return rows.map(({ by, at, ...alert }) => ({
    ...alert,
    acknowledged: by === null || at === null ? null : { by, at },
  }));
};

/** Alerts that may still need a notification, including pending ones. */
export const unclosedAlerts = (db: Db): Promise<Alert[]> =>
  readAlerts(db, 'WHERE NOT settled ORDER BY alert_id');

export const findAlerts = (db: Db, ids: readonly string[]): Promise<Alert[]> =>
  readAlerts(db, 'WHERE alert_id = ANY ($1)', [ids]);

/** The names of the alerts that an Alertmanager has sent, whose rules Lastro does not have. */
export const externalAlertNames = async (db: Db): Promise<string[]> => {
  const { rows } = await db.query<{ name: string }>(
    `SELECT DISTINCT name FROM alerts WHERE source = 'alertmanager'`,
  );
  return rows.map(({ name }) => name);
};

export type AlertFilter = {
  readonly state: 'open' | 'resolved' | 'all';
  readonly type?: Alert['type'] | undefined;
  readonly severity?: Alert['severity'] | undefined;
  /**
   * Limits the result to the alerts of these bank departments (areas), plus alerts without a department; null
   * means all.
   */
  readonly areas: readonly string[] | null;
  /** Cursor: the id of the previous page's last alert. */
  readonly after?: string | undefined;
  readonly limit: number;
};

/** Lists alerts, newest first. Pending alerts are never listed. */
export const listAlerts = (
  db: Db,
  { state, type, severity, areas, after, limit }: AlertFilter,
): Promise<Alert[]> =>
  readAlerts(
    db,
    `WHERE state = ANY ($1) AND ($2::text IS NULL OR type = $2) AND ($3::text IS NULL OR severity = $3)
       AND ($4::text[] IS NULL OR labels->>'area' IS NULL OR labels->>'area' = ANY ($4))
       AND ($5::text IS NULL OR alert_id < $5)
     ORDER BY alert_id DESC LIMIT $6`,
    [statesOf[state], type ?? null, severity ?? null, areas, after ?? null, limit],
  );

const statesOf = { open: ['firing'], resolved: ['resolved'], all: ['firing', 'resolved'] } as const;

const fingerprintOf = (alert: Alert): string => hash('sha256', activeAlertKey(alert)).slice(0, 32);

/**
 * Upserts alerts without changing their acknowledgements. A new alert is skipped if another process has
 * already opened one for the same condition.
 */
export const saveAlerts = async (
  tx: Tx,
  alerts: readonly (Alert & { settled: boolean })[],
): Promise<void> => {
  for (const alert of alerts) {
    const changing = [
      JSON.stringify(alert.annotations),
      alert.state,
      alert.resolvedAt,
      alert.settled,
      alert.reporters ?? [],
    ];
    const { rowCount } = await tx.query(
      'UPDATE alerts SET annotations = $2, state = $3, resolved_at = $4, settled = $5, reporters = $6 WHERE alert_id = $1',
      [alert.id, ...changing],
    );
    if (rowCount === 0)
      await tx.query(
        `INSERT INTO alerts (alert_id, annotations, state, resolved_at, settled, reporters, name, fingerprint, type,
           severity, labels, source, since)
         VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13) ON CONFLICT DO NOTHING`,
        [
          alert.id,
          ...changing,
          alert.name,
          fingerprintOf(alert),
          alert.type,
          alert.severity,
          JSON.stringify(alert.labels),
          alert.source,
          alert.since,
        ],
      );
  }
};

/**
 * Acknowledges a firing alert, or removes the acknowledgement. Returns false if the alert is resolved, or
 * acknowledged by someone other than `from`.
 */
export const setAcknowledgement = async (
  tx: Tx,
  id: string,
  { by, at, taken, from }: { by: string; at: Date; taken: boolean; from?: string | undefined },
): Promise<boolean> => {
  const { rowCount } = await tx.query(
    taken
      ? `UPDATE alerts SET acknowledged_by = $2, acknowledged_at = $3
         WHERE alert_id = $1 AND state = 'firing' AND (acknowledged_by IS NULL OR acknowledged_by = $4)`
      : `UPDATE alerts SET acknowledged_by = NULL, acknowledged_at = NULL
         WHERE alert_id = $1 AND state = 'firing' AND acknowledged_by = $2 AND acknowledged_at <= $3`,
    taken ? [id, by, at, from ?? null] : [id, by, at],
  );
  return rowCount === 1;
};

/** Deletes pending alerts that never fired. */
export const dropAlerts = async (tx: Tx, ids: readonly string[]): Promise<void> => {
  if (ids.length > 0)
    await tx.query(`DELETE FROM alerts WHERE alert_id = ANY ($1) AND state = 'pending'`, [ids]);
};

export type StoredMessage = Message & {
  readonly state: 'pending' | 'sent' | 'dead';
  readonly sentAt: Date | null;
};

const readMessages = async (db: Db, which: string, value: unknown): Promise<StoredMessage[]> => {
  const { rows } = await db.query<StoredMessage>(
    `SELECT message_id AS id, receiver, channel, target, alert_name AS "group", reason, begun, ended, planned_at AS at, state,
       sent_at AS "sentAt"
     FROM alert_messages ${which}`,
    [value],
  );
  return rows;
};

/** The messages about these alerts, oldest first. */
export const messagesForAlerts = (db: Db, alertIds: readonly string[]): Promise<StoredMessage[]> =>
  readMessages(db, 'WHERE (begun || ended) && $1 ORDER BY message_id', alertIds);

type FailedDelivery = Pick<StoredMessage, 'receiver' | 'channel' | 'state'> & { readonly error: string };

/** The latest error of each receiver and channel that has not accepted a message about these alerts. */
export const failedDeliveries = async (db: Db, alertIds: readonly string[]): Promise<FailedDelivery[]> => {
  const { rows } = await db.query<FailedDelivery>(
    `SELECT DISTINCT ON (receiver, channel) receiver, channel, state, last_error AS error FROM alert_messages
     WHERE (begun || ended) && $1 AND state <> 'sent' AND last_error IS NOT NULL
     ORDER BY receiver, channel, message_id DESC`,
    [alertIds],
  );
  return rows;
};

/** Returns a message, or undefined if it was already sent or has been deleted. */
export const unsentMessage = async (db: Db, id: string): Promise<StoredMessage | undefined> =>
  (await readMessages(db, `WHERE message_id = $1 AND state <> 'sent'`, id))[0];

/** The messages that wait for delivery, oldest first, each with the number of its next attempt. */
export const pendingMessages = async (db: Db): Promise<{ messageId: string; attempt: number }[]> => {
  const { rows } = await db.query<{ messageId: string; attempt: number }>(
    `SELECT message_id AS "messageId", attempts AS attempt FROM alert_messages WHERE state = 'pending' ORDER BY message_id`,
  );
  return rows;
};

export const deleteMessage = async (db: Db, id: string): Promise<void> => {
  await db.query('DELETE FROM alert_messages WHERE message_id = $1', [id]);
};

/** Replaces the firing alerts that a message reports. */
export const narrowMessage = async (db: Db, id: string, begun: readonly string[]): Promise<void> => {
  await db.query('UPDATE alert_messages SET begun = $2 WHERE message_id = $1', [id, begun]);
};

/** Records the outcome of an attempt to send a message. */
export const recordAttempt = async (
  db: Db,
  id: string,
  { state, error, at }: { state: StoredMessage['state']; error: string | null; at: Date },
): Promise<void> => {
  await db.query(
    `UPDATE alert_messages SET state = $2, attempts = attempts + 1, last_error = $3,
       sent_at = CASE WHEN $2 = 'sent' THEN $4::timestamptz END
     WHERE message_id = $1`,
    [id, state, error, at],
  );
};

/** Inserts messages, and returns the ids of the new ones that are still to be sent. */
export const saveMessages = async (tx: Tx, messages: readonly StoredMessage[]): Promise<string[]> => {
  const added: string[] = [];
  for (const message of messages) {
    const { rowCount } = await tx.query(
      `INSERT INTO alert_messages (message_id, receiver, channel, target, alert_name, reason, begun, ended, planned_at, state,
         sent_at)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) ON CONFLICT DO NOTHING`,
      [
        message.id,
        message.receiver,
        message.channel,
        message.target,
        message.group,
        message.reason,
        message.begun,
        message.ended,
        message.at,
        message.state,
        message.sentAt,
      ],
    );
    if (rowCount === 1 && message.state === 'pending') added.push(message.id);
  }
  return added;
};

/** Names of people who have signed in at the portal, keyed by the `sub` claim of their access tokens. */
export const namesOf = async (db: Db, subjects: readonly string[]): Promise<ReadonlyMap<string, string>> => {
  if (subjects.length === 0) return new Map();
  const { rows } = await db.query<{ usuario_id: string; nome: string }>(
    'SELECT usuario_id, nome FROM usuarios_portal WHERE usuario_id = ANY ($1)',
    [subjects],
  );
  return new Map(rows.map(({ usuario_id, nome }) => [usuario_id, nome]));
};

const silenceColumns =
  'silence_id AS id, match, reason, silenced_by AS by, starts_at AS "from", ends_at AS until';

/** Silences that have not ended at `now`, newest first. */
export const silencesAt = async (db: Db, now: Date): Promise<Silence[]> => {
  const { rows } = await db.query<Silence>(
    `SELECT ${silenceColumns} FROM alert_silences WHERE ends_at > $1 ORDER BY silence_id DESC`,
    [now],
  );
  return rows;
};

export const findSilence = async (db: Db, id: string): Promise<Silence | undefined> => {
  const { rows } = await db.query<Silence>(
    `SELECT ${silenceColumns} FROM alert_silences WHERE silence_id = $1`,
    [id],
  );
  return rows[0];
};

export const insertSilence = async (
  tx: Tx,
  { id, match, reason, by, from, until }: Silence,
): Promise<void> => {
  await tx.query(
    `INSERT INTO alert_silences (silence_id, match, reason, silenced_by, starts_at, ends_at)
     VALUES ($1, $2, $3, $4, $5, $6)`,
    [id, JSON.stringify(match), reason, by, from, until],
  );
};

/** Ends a silence and returns it, or undefined if it was not active. */
export const endSilence = async (tx: Tx, id: string, at: Date): Promise<Silence | undefined> => {
  const { rows } = await tx.query<Silence>(
    `UPDATE alert_silences SET ends_at = $2 WHERE silence_id = $1 AND ends_at > $2 RETURNING ${silenceColumns}`,
    [id, at],
  );
  return rows[0];
};

export const saveReading = async (
  db: Db,
  { instance, service, ms, samples, unread }: Reading,
): Promise<void> => {
  const pairs = samples.map(({ labels, value }) => [labels, String(value)]);
  await db.query(
    `INSERT INTO metric_readings (instance, read_at, samples, service, unread) VALUES ($1, $2, $3, $4, $5)
     ON CONFLICT DO NOTHING`,
    [instance, new Date(ms), JSON.stringify(pairs), service, unread],
  );
};

/** Returns the metric readings of all other processes after `since`, oldest first. */
export const readingsSince = async (db: Db, since: Date, own: string): Promise<Reading[]> => {
  const { rows } = await db.query<Omit<Reading, 'ms' | 'samples'> & { read_at: Date; samples: string }>(
    'SELECT * FROM metric_readings WHERE read_at > $1 AND instance <> $2 ORDER BY read_at',
    [since, own],
  );
  return rows.map(({ read_at, samples, ...reading }) => ({
    ...reading,
    ms: read_at.getTime(),
    samples: (JSON.parse(samples) as [Record<string, string>, string][]).map(([labels, value]) => ({
      labels,
      value: Number(value),
    })),
  }));
};

/** Deletes alerts a year after they ended, with their messages and actions. */
export const pruneAlerts = async (db: Db, now: Date): Promise<void> => {
  await db.query(`DELETE FROM alerts WHERE settled AND resolved_at < $1::timestamptz - interval '1 year'`, [
    now,
  ]);
  await db.query(`DELETE FROM alert_messages WHERE planned_at < $1::timestamptz - interval '1 year'`, [now]);
};

/**
 * Thins out metric snapshots older than ten minutes to one per process every five minutes, because rules with
 * a long lookback need only trends.
 */
export const downsampleReadings = async (
  db: Db,
  { before, now }: { before: Date; now: Date },
): Promise<void> => {
  await db.query(
    `DELETE FROM metric_readings r WHERE read_at < $1 OR (read_at < $2::timestamptz - interval '10 minutes' AND EXISTS (
       SELECT FROM metric_readings e WHERE e.instance = r.instance AND e.read_at < r.read_at
         AND date_bin('5 minutes', e.read_at, 'epoch') = date_bin('5 minutes', r.read_at, 'epoch')))`,
    [before, now],
  );
};
