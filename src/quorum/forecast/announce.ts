import { createHash } from 'node:crypto';
import type { Pool } from 'pg';
import { reportOutcome, type ServiceNow } from '../../platform/jobs/incidents.ts';
import { type OutboxDeps, postMessage } from '../../platform/messaging/outbox.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import type { OnNotice } from '../../shared/notice.ts';
import type { Forecast } from './forecast.ts';

/** A company that has no quorum or will lose it, identified by the name of its case. */
export type Loss = { readonly case: string } & Exclude<Forecast, { outlook: 'kept' }>;

export type AnnounceDeps = OutboxDeps & {
  readonly pool: Pool;
  readonly clock: () => Date;
  readonly serviceNow?: ServiceNow | undefined;
  readonly notice: OnNotice;
};

/**
 * Derives a message's id from its content, so that a nightly forecast announces each loss of quorum only
 * once.
 */
const idOf = (areaId: string, { case: name, at, outlook }: Loss): string =>
  `fct_${createHash('sha256')
    .update(JSON.stringify([areaId, name, at, outlook]))
    .digest('hex')
    .slice(0, 26)}`;

/**
 * Notifies a bank department (area) of the companies that lose quorum: sends one `quorum.expiring` message
 * per new loss, and keeps one ServiceNow incident open while any loss remains. Returns the number of new
 * messages.
 */
export const announceLosses = async (
  deps: AnnounceDeps,
  areaId: string,
  losses: readonly Loss[],
): Promise<number> => {
  const at = deps.clock();
  const posted = await transaction(deps.pool, async (tx) => {
    const all = losses.map((loss) => ({ id: idOf(areaId, loss), loss }));
    // Serialises concurrent forecasts for one bank department (area), so that they do not announce a
    // company's loss of quorum twice.
    await tx.query('SELECT pg_advisory_xact_lock(hashtextextended($1, 0))', [`quorum.expiring ${areaId}`]);
    const known = await tx.query<{ id: string }>(
      'SELECT mensagem_id AS id FROM mensagens WHERE mensagem_id = ANY ($1)',
      [all.map(({ id }) => id)],
    );
    const notified = new Set(known.rows.map(({ id }) => id));
    const fresh = all.filter(({ id }) => !notified.has(id));
    for (const { id, loss } of fresh) {
      const type = 'quorum.expiring';
      const body = JSON.stringify({ type, id, areaId, ...loss });
      await postMessage(deps, tx, { id, type, orderKey: id, areaId, body, at, callbackUrl: null });
    }
    return fresh.length;
  });
  const shown = losses.slice(0, 20).map((loss) => `${loss.case} (${loss.at.slice(0, 10)})`);
  const more = losses.length > shown.length ? ` and ${losses.length - shown.length} more` : '';
  await reportOutcome(
    deps,
    {
      id: `lastro:quorum-forecast:${areaId}`,
      part: 'Lastro quorum',
      title: `Companies in ${areaId} are about to lose quorum`,
    },
    { error: losses.length > 0 ? `${shown.join(', ')}${more}` : undefined, docs: 'docs/desk/quorum.md' },
  );
  return posted;
};
