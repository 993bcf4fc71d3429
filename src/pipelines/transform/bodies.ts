import { findTable, type Lake, planFiles, scanLocations } from '../../lake/lake.ts';
import type { RowObject } from '../../platform/duckdb/session.ts';
import { freeBytes } from '../../platform/io/free-bytes.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { bronzeTable, readBodies, showCapture } from '../extract/bronze.ts';
import type { IndexedCapture } from '../extract/capture-sets.ts';
import { eventsOfCommits } from '../streams/captured-events.ts';
import type { ReadDeps } from '../table-files.ts';

/** A capture with its body. */
export type Body = IndexedCapture & { readonly body: Uint8Array };

export type BodyDeps = ReadDeps & {
  /** A test's responses, which replace those in bronze. */
  readonly responses?: readonly Body[] | undefined;
};

/** Max bytes of response bodies held in memory at once. */
const groupBytes = 24 * 1024 * 1024;

/**
 * Yields captures with their bodies from bronze, one group at a time. A repeated body is yielded for every
 * capture that has it, because each observation matters for the merge. A body is valid only until the next
 * one is requested.
 */
export async function* bodiesOf(
  deps: BodyDeps,
  { name, source }: Pipeline,
  captures: readonly IndexedCapture[],
): AsyncGenerator<Body> {
  if (deps.responses) {
    yield* deps.responses.filter((each) => captures.some(({ captureId }) => captureId === each.captureId));
    return;
  }

  const isStream = source.kind === 'stream';
  const live = isStream ? new Set<string>() : await liveFiles(deps.lake, name);
  for (const { places, captures: group } of byPlaces(captures, live).flatMap(splitToFit)) {
    const found = isStream
      ? await eventsOfCommits(deps, source.name, group)
      : await storedBodies(deps, places, group);
    for (const capture of group) {
      const bytes = found.get(capture.bodyOf);
      if (!bytes) {
        throw new Error(
          `${bronzeTable(isStream ? source.name : name)}: the response body of ${capture.bodyOf}, fetched at ` +
            `${capture.fetchedAt.toISOString()}, is missing; was the table modified manually?`,
        );
      }
      yield { ...capture, body: bytes };
    }
    if (!isStream) found.forEach(freeBytes);
  }
}

const liveFiles = async (lake: Lake, pipeline: string): Promise<Set<string>> => {
  const table = await findTable(lake, bronzeTable(pipeline));
  return new Set(table ? scanLocations(await planFiles(lake, table)) : []);
};

/** Captures, and the bronze files that may hold their bodies. */
type Group = { readonly places: Iterable<string>; readonly captures: IndexedCapture[] };

/**
 * Groups captures by the bronze files to search for their bodies: the file that they were written to if it is
 * still in the table, otherwise (after compaction) all of the table's files.
 */
const byPlaces = (captures: readonly IndexedCapture[], live: ReadonlySet<string>): Group[] =>
  [...Map.groupBy(captures, ({ file }) => (live.has(file) ? file : undefined))].map(([file, members]) => ({
    places: file === undefined ? live : [file],
    captures: members,
  }));

const storedBodies = async (
  deps: ReadDeps,
  places: Group['places'],
  captures: readonly IndexedCapture[],
): Promise<Map<string, Uint8Array>> => {
  const ids = [...new Set(captures.map(({ bodyOf }) => bodyOf))];
  const found = new Map<string, Uint8Array>();
  for (const place of places)
    for (const [id, bytes] of await readBodies(deps, place, ids)) found.set(id, bytes);
  return found;
};

/** Returns, for display, the bronze row that stores a capture's body, with every column except the body. */
export const responseOf = async (
  deps: ReadDeps,
  { name }: Pipeline,
  capture: IndexedCapture,
): Promise<RowObject | undefined> => {
  for (const { places } of byPlaces([capture], await liveFiles(deps.lake, name))) {
    for (const place of places) {
      const row = await showCapture(deps, place, capture.bodyOf);
      if (row) return row;
    }
  }
  return undefined;
};

/** Splits a group into parts whose bodies fit in memory. */
const splitToFit = ({ places, captures }: Group): Group[] => {
  const parts: Group[] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const capture of captures) {
    bytes += capture.bytes;
    if (bytes > groupBytes) {
      parts.push({ places, captures: [] });
      bytes = capture.bytes;
    }
    parts.at(-1)?.captures.push(capture);
  }
  return parts;
};
