// If a feature's table is no longer loaded, every customer seems to have had no late payment. The values cannot show
// that, so the table's newest row does.

import { allRows, type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { Features } from '../definition/features.ts';
import { dayNumber } from '../months.ts';
import type { QueryResult } from '../queries.ts';
import { instantSql } from './join-sql.ts';

/** A feed has stopped once its newest row is this many times as old as its usual gap between rows. */
const maxUsualGaps = 3;

/** The limits of the days that a window may lack. A weekly load is never late, and a monthly one may be for a short window. */
const tolerance = { min: 7, max: 35 };

/** The age in days that a table's newest row may have in any case. A stated `maxAgeDays` is that age. */
const toleratedDays = ({ values, maxAgeDays: tableAge }: Features): number =>
  Math.min(
    ...Object.values(values).map(
      ({ days = 0, maxAgeDays = tableAge }) =>
        maxAgeDays ?? Math.min(tolerance.max, Math.max(tolerance.min, days)),
    ),
  );

/** The lake query for the times at which a table's rows became known, as `findFeedEnd` reads them. */
export const knownTimesSql = ({ table, knownAt }: Features): string =>
  `SELECT DISTINCT ${quoteName(knownAt)} AS _conhecido FROM ${table.split('.').map(quoteName).join('.')}`;

export type FeedEnd = {
  readonly table: string;
  /** The day of the newest row; null if there is none. */
  readonly lastDay: string | null;
  /** The `dayNumber` of the last day on which the table counts as current. */
  readonly currentUntil: number;
};

/** Finds until when a feature's table is current. The usual gap is that of 19 in 20 of its last 365 days with rows. */
export const findFeedEnd = async (
  { connection }: DuckSession,
  features: Features,
  { relation, columns }: QueryResult,
  today: string,
): Promise<FeedEnd> => {
  const day = `(${instantSql('_conhecido', columns.get('_conhecido') ?? '')} AT TIME ZONE 'America/Sao_Paulo')::DATE`;
  const [row] = await allRows(
    connection,
    `WITH dias AS (SELECT DISTINCT ${day} AS dia FROM (SELECT DISTINCT _conhecido FROM ${relation})),
       ultimos AS (FROM dias WHERE dia <= DATE ${quoteText(today)} ORDER BY dia DESC LIMIT 365)
     SELECT max(dia)::VARCHAR AS ultimo, quantile_disc(intervalo, 0.95) AS usual
     FROM (SELECT dia, dia - lag(dia) OVER (ORDER BY dia) AS intervalo FROM ultimos)`,
  );

  const { table } = features;
  const lastDay = row?.['ultimo'];
  if (typeof lastDay !== 'string') {
    return { table, lastDay: null, currentUntil: 0 };
  }

  const allowed = Math.max(toleratedDays(features), maxUsualGaps * Number(row?.['usual']));
  return { table, lastDay, currentUntil: dayNumber(lastDay) + allowed };
};

export const hasStoppedOn = ({ currentUntil }: FeedEnd, day: string): boolean =>
  dayNumber(day) > currentUntil;

/** The SQL equivalent of `hasStoppedOn`, for an instant. */
export const hasStoppedSql = ({ currentUntil }: FeedEnd, instant: string): string =>
  `(${instant} AT TIME ZONE 'America/Sao_Paulo')::DATE > DATE '1970-01-01' + ${currentUntil}`;
