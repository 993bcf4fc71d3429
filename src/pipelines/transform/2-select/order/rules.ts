import { quoteName } from '../../../../platform/duckdb/session.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import { hasPlaceholder } from '../../../definition/url-template.ts';
import type { CaptureSet } from '../../../extract/capture-sets.ts';
import { list } from '../../workspace.ts';

/** The columns that order a key's versions across responses. A source that is a log gives them in order already. */
export const newestOf = ({ silver, source }: Pipeline): readonly string[] =>
  source.kind === 'custom' && source.inOrder ? [] : (silver.newest ?? []);

/** Whether a response describes its requested range. A source that continues from a position describes the present. */
export const readsByRange = ({ source, windows }: Pipeline, sets: readonly CaptureSet[]): boolean => {
  if ('full' in windows || source.kind === 'stream') return false;
  if (source.kind === 'custom') return !source.inOrder && sets.every(({ watermark }) => watermark === null);
  return [source, source.parent].some((request) => request && hasPlaceholder(request, 'from', 'to', 'last'));
};

export type Order = {
  /** The columns that group versions: the key, plus the capture set for full lists. */
  readonly group: readonly string[];
  readonly newest: readonly string[];
  readonly byRange: boolean;
};

export const isUnrankedSql = (newest: readonly string[]): string =>
  newest.map((column) => `${quoteName(column)} IS NULL`).join(' AND ') || 'true';

/**
 * Puts events in the source's order. `events` has the columns of `order`, `_seen_at`, `posicao`, `_line` and the requested
 * range as `_from` and `_to`. The result adds `_rank`, `_order` and `_since`.
 *
 * 1. `newest` decides. An event without a value, such as a bare deletion, ranks with the best one before it.
 * 2. Then the range: an event goes before those of ranges that start after its own has ended. Overlapping ranges cannot
 *    be told apart.
 * 3. Then the time of the fetch.
 *
 * `_since` is when the event or a later one was first seen, so a version that arrived late is valid for no time.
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
