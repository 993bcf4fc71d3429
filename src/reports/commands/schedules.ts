import type { Pool } from 'pg';
import type { Schedule } from '../../platform/jobs/schedule-text.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { storedHourSql } from '../schedules.ts';

type Row = {
  id: string;
  clientId: string;
  subject: string;
  kind: string;
  format: string;
  every: keyof typeof cronDays;
  hour: number;
  next: Date;
  until: Date;
  error: string | null;
};

/** Cron equivalents of the run days that `../schedules.ts` computes in SQL. */
const cronDays = { day: '* * *', week: '* * 1', month: '1 * *' };

/** The unexpired report schedules of all API clients. */
export const reportSchedules = async (db: Db, now: Date): Promise<Schedule[]> => {
  const { rows } = await db.query<Row>(
    `SELECT programa_id AS id, cliente_id AS "clientId", solicitante AS subject, pedido->>'kind' AS kind, pedido->>'format' AS format,
       cada AS every, ${storedHourSql} AS hour, proximo AS next, ate AS until, falha AS error
     FROM relatorios_programados WHERE ate > $1`,
    [now],
  );
  return rows.map(({ id, clientId, subject, kind, format, every, hour, next, until, error }) => ({
    kind: 'report',
    name: id,
    cron: `0 ${hour} ${cronDays[every]}`,
    timeZone: 'America/Sao_Paulo',
    nextRunAt: next < until ? next : null,
    lastRun: null,
    error,
    details: `${kind} (${format}) for ${subject === clientId ? clientId : `${clientId} (${subject})`}, until ${until.toISOString().slice(0, 10)}`,
  }));
};

/** Removes any client's report schedule and records that in the audit trail. False if it does not exist. */
export const removeReportSchedule = (pool: Pool, id: string, by: string): Promise<boolean> =>
  transaction(pool, async (tx) => {
    const { rowCount } = await tx.query('DELETE FROM relatorios_programados WHERE programa_id = $1', [id]);
    if (rowCount === 0) return false;
    await recordAudit(tx, { at: new Date(), by, action: 'report.schedule.remove', resource: id });
    return true;
  });
