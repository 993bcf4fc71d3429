import { isUtf8 } from 'node:buffer';
import { isRecord } from '../../platform/columns/json.ts';
import { entriesOf, seriesOf } from '../../platform/columns/series.ts';
import { countedBodies } from '../definition/counted-bodies.ts';

/**
 * Returns the value at a path such as `meta.next`, or undefined. A key that itself contains dots is tried
 * first.
 */
export const at = (value: unknown, path: string): unknown => {
  if (typeof value !== 'object' || value === null) return undefined;
  if (Object.hasOwn(value, path)) return (value as Record<string, unknown>)[path];
  const dot = path.indexOf('.');
  if (dot < 0) return undefined;
  const first = path.slice(0, dot);
  return Object.hasOwn(value, first)
    ? at((value as Record<string, unknown>)[first], path.slice(dot + 1))
    : undefined;
};

/**
 * Returns a response's records: the list at `path`, or without a path the response itself (a list or a single
 * record). A path such as `rates.*` gives the entries of a series.
 * @throws Error if there is no list
 */
export const listAt = (json: unknown, path: string | undefined): unknown[] => {
  const series = seriesOf(path);
  const place = series ? series.path : path;
  const found = place === undefined ? json : at(json, place);
  if (Array.isArray(found)) return found;
  if (series && isRecord(found)) return entriesOf(series, found);
  if (path === undefined && typeof found === 'object' && found !== null) return [found];

  const ofObject = `an object; write '${path}.*' to read each member as a record, or '${path}.*[*]' for parallel lists`;
  const what =
    found === undefined ? 'nothing' : found === null ? 'null' : isRecord(found) ? ofObject : typeof found;
  throw new Error(`expected a list of records${path === undefined ? '' : ` at "${path}"`}, found ${what}`);
};

const utf8 = new TextDecoder('utf-8', { fatal: true });

/** The text of a body. @throws Error for bytes that are not UTF-8 */
export const textOf = (body: Uint8Array): string => utf8.decode(body);

const plainCharacters = String.raw`[^"\\\0-\x1f]*`;
const jsonString = String.raw`"${plainCharacters}(?:\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})${plainCharacters}){0,100}"`;
const member = String.raw`"${plainCharacters}":(?:${jsonString}|-?(?:0|[1-9]\d*)(?:\.\d+)?|true|false|null)`;
const flatRecord = new RegExp(String.raw`\{${member}(?:,${member}){0,500}\}[,\]]`, 'y');

/**
 * The number of records of a response. A compact list of flat objects, which file sources return, is
 * validated without building its objects.
 * @throws Error if the text is not JSON, or has no list
 */
export const countRecords = (body: Uint8Array, path: string | undefined): number => {
  const known = path === undefined ? (countedBodies.get(body) ?? countFlatRecords(body)) : undefined;
  return known ?? listAt(JSON.parse(textOf(body)), path).length;
};

/**
 * How many bytes of a body are decoded at a time. Node stores megabyte-sized strings outside the heap, where only a
 * full garbage collection frees them.
 */
export const textWindowBytes = 96 * 1024;

const countFlatRecords = (body: Uint8Array): number | undefined => {
  const buffer = Buffer.from(body.buffer, body.byteOffset, body.length);
  if (buffer.toString('latin1', 0, 1) !== '[' || !isUtf8(body)) return undefined;

  for (let start = 1, count = 0; ; ) {
    // Latin-1 is enough to check the structure, since JSON's punctuation is ASCII. It also keeps offsets in bytes.
    const text = buffer.toString('latin1', start, start + textWindowBytes);
    let end = 0;

    for (flatRecord.lastIndex = 0; flatRecord.test(text); ) {
      count++;
      end = flatRecord.lastIndex;
      if (text[end - 1] === ']') return start + end === buffer.length ? count : undefined;
    }
    if (end === 0) return undefined;
    start += end;
  }
};
