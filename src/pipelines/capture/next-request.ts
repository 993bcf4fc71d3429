import type { Window } from '../../platform/ledger/ledger.ts';
import { wallClock } from '../../shared/zones.ts';
import type {
  CustomSource,
  HttpSource,
  Incremental,
  ParentRequest,
  Slice,
} from '../definition/declaration.ts';
import { hasPlaceholder } from '../definition/url-template.ts';
import { PaginationLostError } from '../errors.ts';
import { initialProgress, type Progress } from '../extract/capture-sets.ts';
import type { Capture, PageRead, PageRequest } from '../extract/page-reader.ts';
import { firstPage, type PageState } from '../extract/pagination.ts';
import { listAt } from '../extract/records.ts';
import { valueAt, withNumbersAsText } from '../extract/response.ts';

const overlapMs = ({ overlapSeconds = 60 }: Incremental): number => overlapSeconds * 1_000;

/**
 * Returns the value of `{since}`: the watermark of the last completed window, minus `overlapSeconds`. A
 * backfill uses the start of its window instead, if that is earlier.
 */
export const sinceOf = (
  source: HttpSource | CustomSource,
  { window, watermark, isBackfill }: { window: Window; watermark: string | null; isBackfill?: boolean },
): Date | undefined => {
  if (source.kind !== 'http' || !source.incremental) return undefined;
  const cursor = Date.parse(watermark ?? '');
  const start = window.from.getTime();
  const at = Number.isNaN(cursor) ? start : isBackfill ? Math.min(cursor, start) : cursor;
  // Many APIs refuse fractions of a second.
  return new Date(Math.floor((at - overlapMs(source.incremental)) / 1_000) * 1_000);
};

/**
 * Determines the next page to fetch: the current list's next page, the request for the next record of a
 * parent list (such as the next order's items), or the window's next request. Also returns the captured
 * response to store in bronze.
 * @throws PaginationLostError if a record lacks a value that later requests need
 */
export const nextStep = (
  source: HttpSource | CustomSource,
  request: PageRequest & { readonly openedAt: Date },
  at: Progress,
  read: PageRead,
): { capture: Capture; progress: Progress } => {
  const http = source.kind === 'http' ? source : undefined;
  const parent = request.isParent ? http?.parent : undefined;
  const cursor = http && advanceCursor(http, request, at, read);
  const { plan, children } = at;
  const carried = {
    latest: cursor?.latest,
    partial: at.partial ?? read.partial,
    notice: at.notice ?? read.notice,
    columns: at.columns ?? read.columns,
    layout: at.layout ?? read.layout,
    types: at.types ?? read.types,
    isEveryRow: at.isEveryRow ?? read.isEveryRow,
    snapshotRows: read.snapshotRows,
  };
  const go = (page: PageState | null | undefined, rest?: Progress['children']): Progress =>
    page
      ? { ...page, request: at.request, plan, children: rest, ...carried }
      : { ...initialProgress(plan), request: at.request + 1, ...carried };
  const goThrough = (slices: readonly Slice[], page: PageState | null): Progress =>
    slices.length > 0 ? go(firstPage, { slices, parent: page }) : go(page);
  const capture = cursor ? { ...read.capture, watermark: cursor.watermark } : read.capture;
  // A page of the parent list (such as the orders whose items are requested) is stored in bronze, but its
  // records do not become silver rows, so it counts as 0 records.
  if (parent)
    return {
      capture: { ...capture, records: 0 },
      progress: goThrough(slicesOf(parent, read), read.after ?? null),
    };
  if (read.after || !children) return { capture, progress: go(read.after, children) };
  return { capture, progress: goThrough(children.slices.slice(1), children.parent) };
};

const slicesOf = (parent: ParentRequest, { capture, response }: PageRead): Slice[] => {
  if (!response || !capture.records) return [];
  const records = listAt(withNumbersAsText(response), parent.records).slice(-capture.records);
  const idAt = (record: unknown, path: string): string => {
    const value = valueAt(record, path);
    // Reject an empty id, `.` and `..`: in a URL's path, they would address another resource.
    if (typeof value === 'string' && !['', '.', '..'].includes(value)) return value;
    throw new PaginationLostError(
      `${capture.address}: a record has no id at "${path}" (source.parent.slice)`,
    );
  };
  return records.map((record) =>
    Object.fromEntries(Object.entries(parent.slice).map(([name, path]) => [name, idAt(record, path)])),
  );
};

/**
 * Returns the incremental cursor after a page: the latest change time seen, but never later than the start of
 * the extraction. Without that limit, a record that changes after its page was read could be older than a
 * record on a later page, and the next run would skip it.
 */
const advanceCursor = (
  { incremental, parent }: HttpSource,
  { since, zone, isParent = false, openedAt }: PageRequest & { readonly openedAt: Date },
  at: Progress,
  { capture, response }: PageRead,
): { latest: number; watermark: string } | undefined => {
  if (!incremental || !since) return undefined;
  let latest = at.latest ?? since.getTime() + overlapMs(incremental);
  const hasField = isParent === (parent !== undefined && hasPlaceholder(parent, 'since'));
  const records = hasField ? (response?.records ?? []) : [];
  const times = records.map((record) => timeOf(valueAt(record, incremental.field), incremental, zone));
  // A record without a change time cannot advance the cursor. If no record on a page has one,
  // `incremental.field` or its format is wrong.
  if (times.length > 0 && times.every(Number.isNaN)) {
    throw new PaginationLostError(
      `${capture.address}: no record has a time in the format ${incremental.format ?? 'iso'} at "${incremental.field}" (source.incremental)`,
    );
  }
  for (const time of times) if (time > latest) latest = time;
  return { latest, watermark: new Date(Math.min(latest, openedAt.getTime())).toISOString() };
};

/**
 * Parses a record's change time into milliseconds since 1970. Returns NaN if it is not in the declared
 * format.
 */
const timeOf = (value: unknown, { format = 'iso' }: Incremental, zone: string | undefined): number => {
  const text = String(value);
  if (format !== 'iso')
    return /^\d+(\.\d+)?$/.test(text) ? Number(text) * (format === 'epoch' ? 1_000 : 1) : Number.NaN;
  const [, day, time = '00:00', offset] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d(?::?\d\d)?)?)?$/.exec(text) ?? [];
  const written = Date.parse(`${day}T${time}${offset?.length === 3 ? `${offset}:00` : (offset ?? 'Z')}`);
  if (offset !== undefined || Number.isNaN(written)) return written;
  return written - (wallClock(new Date(written), zone).getTime() - written);
};
