import {
  type BindDeps,
  type Change,
  type Dialect,
  lower,
  type SqlFile,
  type SqlModel,
  sqlTokens,
  traceColumns,
} from '../../lake/lake.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import { connectDecimalMacro } from './connect-decimal.ts';

export const grouping = 'ingestion day';

/** Tags a change to the events table with its ingestion day, so that SQL models recompute only that day. */
export const changedDay = (ingestedAt: Date): Pick<Change, 'groups'> => ({
  groups: { [grouping]: [ingestedAt.toISOString().slice(0, 10)] },
});

const payloadSql: Readonly<Record<Dialect, string>> = {
  duckdb: ', TRY_CAST(document AS JSON) AS payload',
  trino: ', try(json_parse(document)) AS payload',
  portable: '',
};

/**
 * Decodes events that were written as JSON strings, and gives each element of an array its own row. It changes only the
 * rows that meet the SQL condition `applies`.
 */
const unwrapped = (events: string, applies = 'true'): string => {
  const decoded = `CASE WHEN ${applies} AND json_type(payload) = 'VARCHAR'
    THEN coalesce(TRY_CAST(payload ->> '$' AS JSON), payload) ELSE payload END`;
  const elements = `CASE WHEN ${applies} AND json_type(payload) = 'ARRAY' THEN json_extract(payload, '$[*]') ELSE [payload] END`;

  return [
    `* REPLACE (${decoded} AS payload)`,
    `* REPLACE (${elements} AS payload)`,
    '* REPLACE (unnest(payload) AS payload), unnest(range(len(payload))) AS element',
    `* REPLACE (${decoded} AS payload)`,
    '* REPLACE (coalesce(CAST(payload AS VARCHAR), document) AS document)',
  ].reduce((from, columns) => `SELECT ${columns} FROM (${from}) e`, events);
};

/** Unwraps the events of some topics, and adds no column, so that a domain's `SELECT *` keeps its columns. */
const unwrappedIn = (events: string, topics: readonly string[]): string =>
  `SELECT * EXCLUDE (element) FROM (${unwrapped(events, `coalesce(topic, '') IN (${topics.map(quoteText).join(', ')})`)}) e`;

/** The relation `events` that a domain reads. See wrapped-topics.ts for `wrapped`. */
export const eventsInput = (
  table: string,
  { unwrap, wrapped = [] }: { unwrap?: boolean; wrapped?: readonly string[] } = {},
): NonNullable<SqlModel['input']> => ({
  name: 'events',
  table,
  macros: connectDecimalMacro,
  filter: (days) =>
    days
      ? [
          { column: 'ingested_at', op: '>=', value: `${days[0]}T00:00:00Z` },
          { column: 'ingested_at', op: '<=', value: `${days.at(-1)}T23:59:59.999999Z` },
        ]
      : [],
  select: (rows, dialect, days) => {
    const day = "CAST(ingested_at AT TIME ZONE 'UTC' AS DATE)";
    const condition = days
      ? `${day} IN (${days.map((each) => `DATE ${quoteText(each)}`).join(', ')})`
      : 'true';

    const events = `SELECT e.*, ${day} AS day${payloadSql[dialect]} FROM ${rows} e WHERE ${condition}`;
    if (unwrap) return unwrapped(events);
    return wrapped.length > 0 ? unwrappedIn(events, wrapped) : events;
  },
});

/** Only a plain copy of a column can be followed through groups and windows, so `day` is traced as one. */
const traceDomain = (
  { lake, session: { connection } }: BindDeps,
  table: string,
  domain: SqlModel,
): ReturnType<typeof traceColumns> => {
  const select = (rows: string): string =>
    `SELECT e.*, ingested_at AS day, document AS payload, position AS element FROM ${rows} e`;
  return traceColumns({ lake, connection }, { sql: domain.sql, input: { ...eventsInput(table), select } });
};

/**
 * Whether a domain can be recomputed one day of ingestion at a time. Its `day` must be that of ingestion, and
 * either be part of its key or be the same in all the events behind a row. In any other domain, a new event
 * can change any row.
 */
export const isByIngestionDay = async (
  deps: BindDeps,
  table: string,
  domain: SqlModel & Pick<SqlFile, 'refresh'>,
): Promise<boolean> => {
  const { sql, key, refresh, zone } = domain;
  if (refresh === 'full' || (refresh && zone === undefined)) {
    return refresh === 'incremental';
  }

  const columns = await traceDomain(deps, table, domain);
  if (!columns) {
    return (key.includes('day') || refresh === 'incremental') && !/\bAS\s+"?day\b/i.test(sql);
  }

  const day = columns.find(({ name }) => name === 'day');
  const isIngestion = (origin: string): boolean => /\bingested_at\W*$/.test(origin);
  // In a time zone, a day that the SQL computes from `ingested_at` is not the UTC day.
  const isLocalDay = zone !== undefined && day?.uses.length !== 0;
  if (!day || isLocalDay || ![...day.copies, ...day.uses].every(isIngestion)) {
    return false;
  }
  return refresh === 'incremental' || key.includes('day') || day.pins.some(isIngestion);
};

/** Whether a domain's result has a column. If its SQL cannot be traced, any name in the SQL counts. */
export const hasColumn = async (
  deps: BindDeps,
  table: string,
  domain: SqlModel,
  column: string,
): Promise<boolean> => {
  const words = sqlTokens(domain.sql).map((text) => text.replaceAll('"', ''));
  const spellings = words.filter((word) => lower(word) === lower(column));
  if (spellings.length > 0 && !spellings.includes(column)) {
    return false;
  }

  const traced = await traceDomain(deps, table, domain);
  return traced ? traced.some(({ name }) => name === lower(column)) : spellings.length > 0;
};
