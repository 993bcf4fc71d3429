import { titleKey } from '../../platform/columns/names.ts';
import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { chunksOf, headOf, type Source } from '../../platform/io/source.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import { type Row, tableLimits } from '../tables/rows.ts';
import type { FileFormat } from './format.ts';
import { openJsonRows } from './json-rows.ts';
import { ndjson, openJsonLines } from './ndjson.ts';
import { documentIsOneRowNotice } from './notices.ts';

/**
 * Matches one JSON token: a string, a punctuation mark, or a run of other characters. An unfinished string
 * does not match.
 */
const token = /\s*("[^"\\]*(?:\\[\s\S][^"\\]*)*"|[[\]{},:]|[^\s[\]{},:"]+)/y;

type Listener = {
  /** Called when an array opens, with the keys that lead to it. True if its elements are wanted. */
  readonly wants: (path: readonly string[], hasObjects: boolean) => boolean;
  readonly element: (text: string, line: number) => void;
};

type Level = { readonly close: string; key?: string };

/** Finds the elements of arrays in JSON text, chunk by chunk, holding one element at a time. It checks only the nesting. */
const openScanner = (name: string, { wants, element }: Listener) => {
  const levels: Level[] = [];
  let [text, at, line, previous] = ['', 0, 1, ''];
  let wantedDepth = -1;
  let start: { at: number; line: number } | undefined;
  const fail = (problem: string, code: 'damaged' | 'too-large' = 'damaged'): never => {
    throw new FileError(code, { name, line }, problem);
  };

  const step = (found: string, from: number): void => {
    const isClosing = found === ']' || found === '}';
    if (previous === '[' && wantedDepth < 0 && levels.slice(0, -1).every(({ close }) => close === '}')) {
      const path = levels.slice(0, -1).map(({ key = '""' }) => key.slice(1, -1));
      if (wants(path, found === '{')) wantedDepth = levels.length;
    }
    if (levels.length === wantedDepth) {
      if (found !== ',' && !isClosing) start ??= { at: from, line };
      else if (start) element(text.slice(start.at, from), start.line);
      if (found === ',' || isClosing) start = undefined;
      if (isClosing) wantedDepth = -1;
    }
    const level = levels.at(-1);
    if (found === ':' && level) level.key = previous;
    else if (isClosing && levels.pop()?.close !== found) fail(`invalid JSON: unexpected ${found}`);
    else if (
      (found === '[' || found === '{') &&
      levels.push({ close: found === '[' ? ']' : '}' }) > 2 * tableLimits.depth
    )
      fail(`nested deeper than ${tableLimits.depth} levels`, 'too-large');
    else if (!level && found !== '[' && found !== '{') fail('invalid JSON: expected an array or an object');
    previous = found;
  };

  return (chunk: string, isLast: boolean): void => {
    const kept = start?.at ?? at;
    [text, at] = [text.slice(kept) + chunk, at - kept];
    if (start) start.at = 0;
    for (token.lastIndex = at; ; token.lastIndex = at) {
      const [whole, found] = token.exec(text) ?? [];
      if (whole === undefined || found === undefined) break;
      if (whole !== found) line += whole.split('\n').length - 1;
      at += whole.length;
      step(found, at - found.length);
    }
    if (text.length - (start?.at ?? at) > tableLimits.rowLength)
      fail(`a record is longer than the limit of ${tableLimits.rowLength} characters`, 'too-large');
    if (isLast && (levels.length > 0 || text.slice(at).trim() !== ''))
      fail('the JSON document is cut off; get the file again');
  };
};

async function* textsOf(
  source: Source,
  decoder: ReturnType<typeof openDecoder>,
): AsyncGenerator<[string, boolean]> {
  for await (const chunk of chunksOf(source)) yield [decoder.write(chunk), false];
  yield [decoder.end(), true];
}

const maxSuggested = 3;

/**
 * Says how to get rows from a document that has arrays, other than under a key that is already a column of the
 * table. It judges by the part of the document that could be one row.
 */
const recordsAdvice = async (source: Source, options: RecordOptions): Promise<string | undefined> => {
  const columns = new Set(options.knownHeader?.titles.map(titleKey));
  const lengths = new Map<string, number>();
  let [path, length, hasArrays] = ['', 0, false];
  const scan = openScanner(source.name, {
    wants: (keys, hasObjects) => {
      const isNew = !columns.has(titleKey(keys[0] ?? ''));
      [path, hasArrays] = [keys.join('.'), hasArrays || isNew];
      return hasObjects && isNew;
    },
    element: (text) => void lengths.set(path, (lengths.get(path) ?? 0) + text.length),
  });
  for await (const [text, isLast] of textsOf(source, openDecoder(source.name, options))) {
    scan(text, isLast);
    length += text.length;
    if (length > tableLimits.rowLength) break;
  }

  const [largest, ...others] = [...lengths].sort(([, a], [, b]) => b - a);
  const asText = 'nested values are JSON text, which json_each unpacks in lastro sql';
  if (!largest) return hasArrays ? `it has no array of records for --records, and ${asText}` : undefined;

  const advice = `pass --records ${largest[0]} for a row per element of that array`;
  if (others.length === 0) return advice;

  const listed = others.slice(0, maxSuggested).map(([other]) => other);
  const choice = `${advice}, the largest (others: ${listed.join(', ')}${others.length > maxSuggested ? ', …' : ''})`;
  return 4 * largest[1] > length ? choice : `no array holds most of it, and ${asText}; or ${choice}`;
};

/** Adds the advice to the error of a document that is too large for one row. */
async function* advised(source: Source, batches: Records['batches'], advice: string): AsyncGenerator<Row[]> {
  try {
    yield* batches;
  } catch (error) {
    if (!(error instanceof FileError && error.code === 'too-large')) throw error;
    throw new FileError('too-large', source, `the document is too large for one row; ${advice}`);
  }
}

/** Reads the elements of the array at `path` as rows. Without a path, the whole document is one row. */
const openDocument = (source: Source, path: string | undefined, options: RecordOptions): Records => {
  const decoder = openDecoder(source.name, options);
  const { header, rowOf } = openJsonRows(source.name);
  async function* read(): AsyncGenerator<Row[]> {
    const rows: Row[] = [];
    let [isFound, count] = [false, 0];
    const wants: Listener['wants'] = (keys) => {
      const isWanted = keys.join('.') === (path ?? '');
      isFound ||= isWanted;
      return isWanted;
    };
    const scan = openScanner(source.name, {
      wants,
      element: (text, line) => void rows.push(rowOf(text, line)),
    });
    if (path === undefined) scan('[', false);
    for await (const [text, isLast] of textsOf(source, decoder)) {
      scan(isLast && path === undefined ? `${text}]` : text, isLast);
      count += rows.length;
      // An empty array is normal on a day without records, but has no keys to name the columns, so use the
      // table's known columns.
      if (isLast && path !== undefined && count === 0) header.push(...(options.knownHeader?.columns ?? []));
      yield rows.splice(0);
    }
    if (!isFound)
      throw new FileError('header', source, `no array at ${JSON.stringify(path)}; correct --records`);
  }
  const batches = read();
  return {
    header,
    batches,
    facts: () => ({ format: 'json', encoding: decoder.encoding }),
    [Symbol.asyncDispose]: async () => void (await batches.return(undefined)),
  };
};

const openJson = async (source: Source, options: RecordOptions): Promise<Records> => {
  const { records } = options;
  const decoder = openDecoder(source.name, options);
  const bytes = await headOf(source);
  const head = (decoder.write(bytes) || decoder.end()).trim();
  if (head.startsWith('[')) return openDocument(source, '', options);
  if (records !== undefined && records !== '.') return openDocument(source, records, options);
  const isLines = head === '' || /^\{.*[^[,\s][ \t]*[\r\n]\s*\{/.test(head);
  const advice = isLines || records === '.' ? undefined : await recordsAdvice(source, options);
  const opened =
    isLines || !/[\r\n]/.test(head)
      ? await openJsonLines(source, options)
      : openDocument(source, undefined, options);
  if (advice === undefined) return opened;

  const notes = [documentIsOneRowNotice({ advice })];
  return {
    ...opened,
    batches: advised(source, opened.batches, advice),
    facts: () => ({ ...opened.facts(), notes }),
  };
};

/**
 * The JSON format: an array of objects, a document that contains one, or JSON lines with another file
 * extension.
 */
export const json: FileFormat = {
  label: 'a JSON file',
  matches: (file) => {
    const start = file.start.replaceAll('\0', '').replace(/^[\xef\xbb\xbf\xfe\xff\s]*/, '');
    if (/^(\[\s*(\{|\]\s*$)|\{\s*\n)/.test(start)) return true;
    return !ndjson.matches(file) && (/\.json(\.gz)?$/i.test(file.name) || /^\{\s*"/.test(start));
  },
  open: openJson,
  isSparse: true,
};
