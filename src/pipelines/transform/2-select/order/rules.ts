import { quoteName } from '../../../../platform/duckdb/session.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import { parentKeyOf } from '../../../definition/parent-key.ts';
import { hasPlaceholder } from '../../../definition/url-template.ts';
import type { CaptureSet } from '../../../extract/capture-sets.ts';
import { list } from '../../workspace.ts';

/**
 * The version columns (`silver.newest`), which order a key's versions across responses. Empty for a source
 * that is a log, whose versions already arrive in order, and for rows that follow the order of their parents.
 */
export const newestOf = (pipeline: Pipeline): readonly string[] => {
  const { silver, source } = pipeline;
  const isLog = source.kind === 'custom' && source.inOrder;
  return isLog || parentKeyOf(pipeline) ? [] : (silver.newest ?? []);
};

/**
 * Whether responses describe the time range that was requested. False for a source that resumes from a saved
 * position, whose responses describe the present.
 */
export const readsByRange = ({ source, windows }: Pipeline, sets: readonly CaptureSet[]): boolean => {
  if ('full' in windows || source.kind === 'stream') return false;
  if (source.kind === 'custom')
    return !source.inOrder && !source.changesOnly && sets.every(({ watermark }) => watermark === null);
  return [source, source.parent].some((request) => request && hasPlaceholder(request, 'from', 'to', 'last'));
};

export type Order = {
  /**
   * The columns that identify the rows to order as versions of one another: the key, plus the id of the fetch
   * (`_set`) if the source returns full lists.
   */
  readonly group: readonly string[];
  readonly newest: readonly string[];
  readonly byRange: boolean;
};

export const isUnrankedSql = (newest: readonly string[]): string =>
  newest.map((column) => `${quoteName(column)} IS NULL`).join(' AND ') || 'true';

/**
 * Sorts observations of keys (`events`) into the source's order. `events` has the columns that `order` names,
 * `_seen_at`, `posicao`, `_line` and the requested time range as `_from` and `_to`. The result adds `_rank`,
 * `_order` and `_since`. The sort criteria are:
 *
 * 1. The `newest` columns. An event without them, such as a deletion with only a key, takes the highest rank
 *    among the events before it.
 * 2. The time range: an event goes before those whose range starts after its own has ended. Overlapping
 *    ranges tie.
 * 3. The fetch time.
 *
 * `_since` is the earliest fetch time of the event and those after it, so a version that arrived late has an
 * empty validity period.
 */
export const orderSql = (events: string, { group, newest, byRange }: Order): string => {
  const over = (order: string): string =>
    `OVER (PARTITION BY ${list(group)} ORDER BY ${order} ROWS UNBOUNDED PRECEDING)`;
  const fetched = '_seen_at, posicao, _line NULLS FIRST';
  const latest = `max(_from) ${over(fetched)}`;
  const range = byRange ? `CASE WHEN ${latest} >= _to THEN _to - 1 ELSE ${latest} END` : '0';
  const ranking = newest.map((column) => `${quoteName(column)} NULLS FIRST`).join(', ');
  const own =
    newest.length === 0
      ? '0'
      : `CASE WHEN NOT (${isUnrankedSql(newest)}) THEN dense_rank() OVER (PARTITION BY ${list(group)} ORDER BY ${ranking}) END`;
  const arrived = `_range NULLS FIRST, ${fetched}`;
  return `SELECT *, min(_seen_at) ${over('_order DESC')} AS _since FROM (
    SELECT *, row_number() OVER (PARTITION BY ${list(group)} ORDER BY _rank, ${arrived}) AS _order FROM (
      SELECT *, coalesce(_own, max(_own) ${over(arrived)}, 0) AS _rank FROM (
        SELECT *, ${range} AS _range, ${own} AS _own FROM ${events})))`;
};
