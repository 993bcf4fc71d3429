import type { z } from 'zod';
import { stateConditions } from '../../orders/orders.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { minIdAt } from '../../shared/ids.ts';
import { endOfDay, startOfDay } from '../../shared/local-days.ts';
import type { signingFiguresSchema } from '../schema.ts';
import { firstThirdOf, type Period, periodBefore } from './period.ts';

type Figures = z.output<typeof signingFiguresSchema>;
type Amounts = Figures['total'];

// An order's key sorts by creation, so a period is a range of the primary key.
const within = 'envelope_id >= $1 AND envelope_id < $2 AND ($3::text[] IS NULL OR area_id = ANY ($3))';

const values = ({ from, to, areas }: Period): unknown[] => [
  minIdAt('ord', new Date(startOfDay(from))),
  minIdAt('ord', new Date(endOfDay(to))),
  areas,
];

/** SQL that counts the orders in each final state, with the same conditions as the order list's filters. */
const outcomes = (['signed', 'withdrawn', 'expired', 'refused'] as const).map(
  (state) =>
    `count(*) FILTER (WHERE ${stateConditions({ state }, (name) => `'${name}'`).join(' AND ')})::int AS ${state}`,
);

const endedUnsigned = `state IN ('withdrawn', 'expired', 'refused', 'cancelled', 'timed_out')`;

/**
 * The period's orders. One that ended unsigned `is_replaced` if its contract has a later order, or one that did not end
 * unsigned.
 */
const periodOrders = `(SELECT *, ${endedUnsigned} AND contrato_id IS NOT NULL
    AND row_number() OVER (PARTITION BY area_id, contrato_id ORDER BY ${endedUnsigned}, envelope_id DESC) > 1 AS is_replaced
  FROM order_states WHERE ${within}) o`;

const amounts = `count(*)::int AS orders,
  coalesce(sum(valor_centavos) FILTER (WHERE NOT is_replaced), 0)::float8 AS "amountCents",
  ${outcomes.join(', ')}, count(*) FILTER (WHERE state = 'not_tracked')::int AS "notTracked",
  count(signing_state)::int AS quorum,
  coalesce(sum(valor_centavos) FILTER (WHERE is_signed), 0)::float8 AS "signedCents"`;

const localDay = (instant: string): string => `(${instant} AT TIME ZONE 'America/Sao_Paulo')::date`;

// A paper has a day but no hour. It counts when it was recorded, if that was on the same day, and otherwise in whole days.
// An order whose papers were all signed by the day it was entered, and recorded later, has no known time.
const signedAt = `(
  SELECT CASE WHEN count(assinada_no_dia) = 0 THEN o.desfecho_em ELSE max(CASE
    WHEN assinada_no_dia IS NULL THEN assinada_em
    WHEN assinada_no_dia = ${localDay('informada_em')} THEN informada_em
    WHEN assinada_no_dia > ${localDay('o.data_criacao')}
      THEN o.data_criacao + (assinada_no_dia - ${localDay('o.data_criacao')}) * interval '1 day' END) END
  FROM assinaturas a WHERE a.envelope_id = o.envelope_id AND motivo_recusa IS NULL)`;

// `greatest` ignores nulls, so an unknown time is filtered out. A file may have been signed before its order was entered.
const timeToSign = (share: number): string => `percentile_disc(${share}) WITHIN GROUP (
  ORDER BY greatest(0, round(1000 * date_part('epoch', signed_at - data_criacao)))) FILTER (WHERE signed_at IS NOT NULL)`;

const totalOf = async (db: Db, period: Period): Promise<Amounts> => {
  // OFFSET 0 keeps the planner from repeating the subquery for each use of its result.
  const { rows } = await db.query<Amounts>(
    `SELECT ${amounts}, ${timeToSign(0.5)} AS "medianMs", ${timeToSign(0.9)} AS "p90Ms"
     FROM ${periodOrders}, LATERAL (SELECT CASE WHEN is_signed THEN ${signedAt} END AS signed_at OFFSET 0) s`,
    values(period),
  );
  if (!rows[0]) throw new Error('expected one row of totals');
  return rows[0];
};

/**
 * Whether the business areas already used Lastro when the period began. Any order in the first third of the period
 * counts as use, because the first day alone may fall on a weekend and have no orders.
 */
const wasInUse = async (db: Db, period: Period): Promise<boolean> => {
  const { from, to, areas } = firstThirdOf(period);
  const { rowCount } = await db.query(
    `SELECT FROM ordens_por_dia
     WHERE dia BETWEEN $1 AND $2 AND ordens > 0 AND ($3::text[] IS NULL OR area_id = ANY ($3)) LIMIT 1`,
    [from, to, areas],
  );
  return rowCount === 1;
};

const groupsOf = async (
  db: Db,
  period: Period,
): Promise<Pick<Figures, 'byArea' | 'byPlatform' | 'byMethod'>> => {
  const { rows } = await db.query<Figures['byArea'][number] & { grouped: string }>(
    `SELECT CASE WHEN area_id IS NOT NULL THEN 'area' WHEN plataforma_id IS NOT NULL THEN 'platform' ELSE 'method' END AS grouped,
       coalesce(area_id, plataforma_id, meio_assinatura_id) AS key, ${amounts}
     FROM ${periodOrders}
     GROUP BY GROUPING SETS ((area_id), (plataforma_id), (meio_assinatura_id)) ORDER BY "signedCents" DESC, key`,
    values(period),
  );
  const by = (wanted: string) => rows.flatMap(({ grouped, ...row }) => (grouped === wanted ? [row] : []));
  return { byArea: by('area'), byPlatform: by('platform'), byMethod: by('method') };
};

const everyStage = {
  stage: `CASE WHEN is_open THEN 'awaiting_signatures' ELSE wait_reason END`,
  condition: 'is_open OR wait_reason IS NOT NULL',
};
const reviewStage = {
  stage: 'wait_reason',
  condition: `wait_reason IS NOT NULL AND wait_reason = 'needs_review'`,
};

const backlogOf = async (
  db: Db,
  { areas }: Period,
  now: Date,
  { stage, condition }: typeof everyStage,
): Promise<Figures['backlog']> => {
  const { rows } = await db.query<Omit<Figures['backlog'][number], 'oldestAt'> & { oldestAt: Date }>(
    `SELECT ${stage} AS stage, count(*)::int AS orders,
       coalesce(sum(valor_centavos), 0)::float8 AS "amountCents", min(data_criacao) AS "oldestAt",
       count(*) FILTER (WHERE data_criacao < $2::timestamptz - interval '7 days')::int AS "olderThanWeek",
       count(recorded_hold)::int AS "onHold"
     FROM order_states WHERE (${condition}) AND ($1::text[] IS NULL OR area_id = ANY ($1))
     GROUP BY 1 ORDER BY 1`,
    [areas, now],
  );
  return rows.map((row) => ({ ...row, oldestAt: row.oldestAt.toISOString() }));
};

// A decision names an expired term as a membership to renew, or as a restriction of validity on the person.
const expiredTermsOf = async (db: Db, period: Period): Promise<Figures['expiredTerms']> => {
  const { rows } = await db.query<Figures['expiredTerms'][number]>(
    `SELECT first_failure AS reason, count(*)::int AS orders FROM order_states o
     WHERE ${within} AND first_failure IN ('no_grouping', 'all_reserved')
       AND EXISTS (SELECT FROM partes p WHERE p.envelope_id = o.envelope_id AND p.veredito = 'no_quorum'
                     AND p.saida ~ '"(renew_membership|validity)"')
     GROUP BY 1 ORDER BY 1`,
    values(period),
  );
  return rows;
};

/**
 * Returns the amounts and the time to sign of the orders created in a period, and what is waiting now. Unlike the
 * other figures, these read the orders themselves, so their cost grows with the orders of the period.
 */
export const signingFigures = async (db: Db, period: Period, now: Date): Promise<Figures> => {
  const [total, previous, isPreviousComplete, groups, backlog, [inReview], expiredTerms] = await Promise.all([
    totalOf(db, period),
    totalOf(db, periodBefore(period)),
    wasInUse(db, periodBefore(period)),
    groupsOf(db, period),
    backlogOf(db, period, now, everyStage),
    backlogOf(db, period, now, reviewStage),
    expiredTermsOf(db, period),
  ]);
  return {
    from: period.from,
    to: period.to,
    total,
    previous,
    isPreviousComplete,
    ...groups,
    backlog,
    inReview,
    expiredTerms,
  };
};
