/**
 * A suppression keeps a person's erased records from being loaded again. This module lets the data protection officer
 * list the records that arrived after an erasure, block the person's new rows too, or end the suppression.
 */
import { z } from 'zod';
import { Problem } from '../../platform/http/problem.ts';
import { type Journal, publishJournal } from '../../platform/journal/journal.ts';
import { type Backlog, bodiesOf, upsertRows } from '../../platform/journal/replay.ts';
import { requireCurrentDatabase } from '../../platform/journal/state.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { returnOutcomes } from '../../platform/privacy/screening.ts';
import { recordAudit } from '../../platform/security/audit.ts';

const returnSchema = z.object({
  place: z.string().describe('A lake table, or `mandates`.'),
  outcome: z
    .enum(returnOutcomes)
    .describe(
      '`left_out`, `anonymised`: treated as the erasure did. `stored`: another record of the person. `unchecked`: the writer lacked the key, or began before the erasure.',
    ),
  records: z.int().describe('A record counts each time that it arrives.'),
  firstAt: z.string(),
  lastAt: z.string(),
  erasedAt: z
    .string()
    .optional()
    .describe('For `stored` and `unchecked`: when a later erasure left nothing of the person in this place.'),
});

export const suppressionExample = {
  id: 'sup_01K9Z3V7Q8R2M4N6P8S0T2V4W6',
  reference: 'LGPD-118',
  startedAt: '2026-11-03T14:00:00.000Z',
  endedAt: null,
  endedBy: null,
  returns: [
    {
      place: 'credito.clientes',
      outcome: 'left_out',
      records: 2,
      firstAt: '2026-11-04T06:00:00.000Z',
      lastAt: '2026-11-05T06:00:00.000Z',
    },
  ],
};

export const suppressionSchema = z
  .object({
    id: z.string(),
    reference: z.string(),
    startedAt: z.string(),
    lastRunAt: z
      .string()
      .optional()
      .describe('The latest erasure under this reference, if it was run more than once.'),
    endedAt: z.string().nullable(),
    endedBy: z.string().nullable(),
    blockedAt: z
      .string()
      .nullable()
      .optional()
      .describe("Since when the person's new lake rows are kept out too."),
    returns: z.array(returnSchema),
  })
  .meta({ title: 'Suppression', examples: [suppressionExample] });

export type SuppressionView = z.output<typeof suppressionSchema>;

type Filter = {
  readonly id?: string;
  readonly references?: readonly string[] | undefined;
  readonly personIds?: readonly string[] | undefined;
  readonly limit?: number;
};

const isoSql = (column: string): string =>
  `to_char(${column} AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

/** SQL for the first erasure after the return `e` of the suppression `s` that left nothing in its place. */
const erasedAtSql = `
  SELECT min(erased_at) AS erased_at FROM erasure_receipts later
  WHERE e.outcome IN ('stored', 'unchecked') AND later.person_ids && s.person_ids AND later.erased_at > e.last_at
    AND NOT later.outcome->'remaining' ? ('lake ' || e.place)
    AND NOT EXISTS (
      SELECT FROM jsonb_to_recordset(later.outcome->'kept') AS kept (place text) WHERE kept.place = e.place)
    AND NOT EXISTS (
      SELECT FROM jsonb_to_recordset(later.outcome->'keptOnGrounds') AS kept ("table" text) WHERE kept."table" = e.place)`;

const lastRunSql = `
  SELECT max(erased_at) AS at FROM erasure_receipts run
  WHERE run.reference = s.reference AND run.person_ids && s.person_ids HAVING count(*) > 1`;

/** Lists suppressions: first the running ones whose person may be stored again, then the newest. */
export const listSuppressions = async (
  db: Db,
  { id, references, personIds, limit }: Filter,
): Promise<SuppressionView[]> => {
  const { rows } = await db.query<Omit<SuppressionView, 'lastRunAt'> & { lastRunAt: string | null }>(
    `SELECT suppression_id AS id, reference, ${isoSql('started_at')} AS "startedAt", ${isoSql('ended_at')} AS "endedAt",
       ended_by AS "endedBy", ${isoSql('blocked_at')} AS "blockedAt", coalesce(r.returns, '[]') AS returns,
       ${isoSql('last_run.at')} AS "lastRunAt"
     FROM suppressions s LEFT JOIN LATERAL (${lastRunSql}) last_run ON true, LATERAL (
       SELECT max(last_at) FILTER (WHERE outcome IN ('stored', 'unchecked') AND erased_at IS NULL) AS stored_at,
         json_agg(json_strip_nulls(json_build_object('place', place, 'outcome', outcome, 'records', records,
           'firstAt', ${isoSql('first_at')}, 'lastAt', ${isoSql('last_at')},
           'erasedAt', ${isoSql('erased_at')})) ORDER BY place, outcome) AS returns
       FROM erasure_returns e, LATERAL (${erasedAtSql}) again WHERE suppression_id = s.suppression_id) r
     WHERE coalesce(suppression_id = $1, true) AND coalesce(reference = ANY ($2), true) AND coalesce(person_ids && $3, true)
     ORDER BY ended_at IS NOT NULL, r.stored_at DESC NULLS LAST, started_at DESC LIMIT $4`,
    [id, references, personIds, limit],
  );
  return rows.map(({ lastRunAt, ...row }) => ({ ...row, ...(lastRunAt && { lastRunAt }) }));
};

/**
 * Cleans up `erased_records` for ended suppressions. Deletes the hashes of mandates and of records that the erasure
 * kept. The other hashes stay, with a count of 0, so that a load can report that it stored an erased record again.
 */
const forgetEnded = async (db: Db): Promise<void> => {
  const hasEnded = 'suppression_id IN (SELECT suppression_id FROM suppressions WHERE ended_at IS NOT NULL)';
  await db.query(
    `DELETE FROM erased_records WHERE ${hasEnded} AND (treatment = 'keep' OR place = 'mandates')`,
  );
  await db.query(`UPDATE erased_records SET records = 0 WHERE ${hasEnded} AND records > 0`);
};

/**
 * Sets whether the lake filters out an erased person's new rows too, and not only their erased records. Idempotent.
 * @param id the id of the person's active suppression
 */
export const setBlock = async (
  journal: Journal,
  id: string,
  isBlocked: boolean,
  { reason, ...actor }: { by: string; at: Date; reason?: string | undefined },
): Promise<void> => {
  await requireCurrentDatabase(journal);
  await transaction(journal.db, async (tx) => {
    const { rows } = await tx.query<{ reference: string; subject: string }>(
      `UPDATE suppressions SET blocked_at = $2, unblocked_at = $3
       WHERE ended_at IS NULL AND ${isBlocked ? 'blocked_at' : 'unblocked_at'} IS NULL
         AND person_ids && (SELECT person_ids FROM suppressions WHERE suppression_id = $1)
       RETURNING reference, person_ids[1] AS subject`,
      [id, isBlocked ? actor.at : null, isBlocked ? null : actor.at],
    );
    const action = isBlocked ? 'suppression.block' : 'suppression.unblock';
    for (const { reference, subject } of rows)
      await recordAudit(tx, {
        ...actor,
        action,
        resource: reference,
        detail: { subject, ...(reason && { reason }) },
      });
  });
  await publishJournal(journal);
};

/**
 * Ends this suppression and all others of the same person, and lifts any block on their new rows. Idempotent.
 * @throws Problem `not-found`
 */
export const endSuppression = async (
  journal: Journal,
  id: string,
  { reason, ...actor }: { by: string; at: Date; reason: string; requestId?: string },
): Promise<SuppressionView> => {
  await requireCurrentDatabase(journal);
  await transaction(journal.db, async (tx) => {
    const { rows } = await tx.query<{ reference: string; subject: string }>(
      `UPDATE suppressions SET ended_at = $2, ended_by = $3, blocked_at = NULL WHERE ended_at IS NULL
         AND person_ids && (SELECT person_ids FROM suppressions WHERE suppression_id = $1 AND ended_at IS NULL)
       RETURNING reference, person_ids[1] AS subject`,
      [id, actor.at, actor.by],
    );
    await forgetEnded(tx);
    for (const { reference, subject } of rows)
      await recordAudit(tx, {
        ...actor,
        action: 'suppression.end',
        resource: reference,
        detail: { subject, reason },
      });
  });

  const [ended] = await listSuppressions(journal.db, { id });
  if (!ended) throw new Problem('not-found', 'No suppression has that id.');
  await publishJournal(journal);
  return ended;
};

/** Reapplies what a restore undid of the suppressions. One that has ended stays so. */
export const replaySuppressions = async (db: Db, backlog: Backlog): Promise<void> => {
  const tables = {
    'privacy.suppression': { table: 'suppressions', key: 'suppression_id', updateIf: 't.ended_at IS NULL' },
    'privacy.erased-records': { table: 'erased_records', key: 'batch_id' },
    'privacy.erased-code': { table: 'erased_codes', key: 'code_id' },
    'privacy.return': {
      table: 'erasure_returns',
      key: 'return_id',
      updateIf: 't.records <= excluded.records',
    },
  };
  for (const [kind, table] of Object.entries(tables)) await upsertRows(db, table, bodiesOf(backlog, kind));

  await forgetEnded(db);
};
