import { callerKey, type Principal } from '../platform/http/auth.ts';
import { Problem } from '../platform/http/problem.ts';
import type { Tx } from '../platform/postgres/pool.ts';

/** Report quotas per client or portal user, and the lifetimes of files and links. */
export type ReportLimits = {
  /** Maximum number of reports generated at once per client; others wait in the queue. */
  readonly runningPerClient: number;
  /** Maximum number of queued or running reports per client; further requests are rejected. */
  readonly openPerClient: number;
  /**
   * Maximum number of requests per client per day (São Paulo time). Requests that reuse a file do not count.
   */
  readonly dailyPerClient: number;
  readonly retentionHours: number;
  readonly linkSeconds: number;
  /** Maximum age, in seconds, of a file that is reused for an identical request. 0 disables reuse. */
  readonly reuseSeconds: number;
  readonly maxSeconds: number;
};

const zone = 'America/Sao_Paulo';

/**
 * The owner of a report, to whom the request limits apply: an API client, or each individual user of the
 * portal.
 */
export type Owner = Pick<Principal, 'clientId' | 'subject'>;

/**
 * Serialises one owner's requests until the transaction ends, so that concurrent requests cannot exceed a
 * limit.
 */
export const lockOwner = async (tx: Tx, owner: Owner): Promise<void> => {
  await tx.query(`SELECT pg_advisory_xact_lock(hashtextextended('relatorios ' || $1, 6))`, [
    callerKey(owner),
  ]);
};

/**
 * Checks the owner's limits on requests per day and on unfinished reports.
 * @throws Problem `report-limit`, naming the limit and when to retry
 */
export const checkLimits = async (
  tx: Tx,
  { openPerClient, dailyPerClient }: Pick<ReportLimits, 'openPerClient' | 'dailyPerClient'>,
  { clientId, subject }: Owner,
  now: Date,
): Promise<void> => {
  const { rows } = await tx.query<{ open: number; today: number; midnight: Date }>(
    `SELECT
       (SELECT count(*)::int FROM relatorios
        WHERE cliente_id = $1 AND solicitante = $3 AND status_relatorio IN ('na_fila', 'em_andamento')) AS open,
       (SELECT count(*)::int FROM relatorios
        WHERE cliente_id = $1 AND solicitante = $3 AND aproveitado_de IS NULL
          AND criado_em >= date_trunc('day', $2::timestamptz, '${zone}')) AS today,
       date_trunc('day', $2::timestamptz, '${zone}') + interval '1 day' AS midnight`,
    [clientId, now, subject],
  );
  const { open = 0, today = 0, midnight = now } = rows[0] ?? {};
  if (today >= dailyPerClient)
    throw limitReached('daily', dailyPerClient, {
      text: `The limit of ${dailyPerClient} reports per day was reached. It resets at ${midnight.toISOString()}.`,
      retryAfter: Math.max(1, Math.ceil((midnight.getTime() - now.getTime()) / 1_000)),
    });
  if (open >= openPerClient)
    throw limitReached('open', openPerClient, {
      text: `At most ${openPerClient} reports can be queued or running at once. Wait for one to finish, or cancel one.`,
      retryAfter: 30,
    });
};

const limitReached = (
  name: 'daily' | 'open',
  most: number,
  { text, retryAfter }: { text: string; retryAfter: number },
): Problem =>
  new Problem('report-limit', text, {
    headers: { 'retry-after': String(retryAfter) },
    members: { limit: { name, most } },
  });
