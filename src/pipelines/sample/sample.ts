import { readFile, stat } from 'node:fs/promises';
import { parseExact } from '../../platform/columns/json.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { messageOf } from '../../shared/errors.ts';
import { type Member, membersOf } from '../extract/envelope.ts';
import { listAt, textOf } from '../extract/records.ts';
import { isObject, sampleColumns, sampleKey } from './columns.ts';
import { findSeries } from './series.ts';

/** One response of an API. */
export type Sample = {
  /** The path of the records, or undefined if the response is itself the list or the only record. */
  readonly records: string | undefined;
  /** If the records are the entries of a series: the field that has their date or time. */
  readonly timeField?: string;
  /** The records, with their numbers as they were written. */
  readonly rows: readonly unknown[];
  /** The paths of the fields that tell the records apart. */
  readonly keyPaths: readonly string[];
  readonly envelope: readonly Member[];
  readonly headers: Readonly<Record<string, string>>;
};

const usualList = /^(data|items|results|records|value|content|dados|itens|resultados?)$/i;

const isList = (value: unknown): value is unknown[] => Array.isArray(value) && value.every(isObject);

const locateRecords = (json: unknown): Pick<Sample, 'records' | 'timeField' | 'envelope'> => {
  // Some APIs answer with a pair: the paging fields, then the records.
  if (Array.isArray(json) && json.length === 2 && isObject(json[0]) && isList(json[1]))
    return { records: '1', envelope: membersOf(json[0], '0.') };

  const members = membersOf(json);
  const lists = members.flatMap(({ value, ...member }) =>
    isList(value) && member.name !== 'links' ? [{ ...member, length: value.length }] : [],
  );
  const usual = lists.find(({ name }) => usualList.test(name));
  const [longest] = lists.toSorted((a, b) => b.length - a.length);

  const series = usual ? undefined : findSeries(json);
  if (series && series.length >= (longest?.length ?? 0))
    return { records: series.records, timeField: series.timeField, envelope: members };

  // An object with an id of its own is one record, whatever lists it contains.
  const list = usual ?? (isObject(json) && 'id' in json ? undefined : longest);
  return { records: list?.path, envelope: list ? members : [] };
};

const unreadable = (source: string, error: unknown): ExpectedError => {
  // Omit the JSON parser's message, which may quote the data.
  const reason =
    error instanceof SyntaxError
      ? `it is not JSON${/ at position \d+/.exec(error.message)?.[0] ?? ''}`
      : messageOf(error);
  return new ExpectedError(
    `--from: cannot read ${source}: ${reason}; expected one response of the API, as UTF-8 JSON`,
  );
};

/** The records of a response, with their numbers as they were written. */
export const exactRows = (body: Uint8Array, records: string | undefined): unknown[] =>
  listAt(parseExact(textOf(body)), records);

/** @throws ExpectedError if the body is not JSON, or has no records */
export const parseSample = (source: string, body: Uint8Array, headers: Sample['headers'] = {}): Sample => {
  let found: Omit<Sample, 'keyPaths' | 'headers'>;
  try {
    const located = locateRecords(JSON.parse(textOf(body)));
    found = { ...located, rows: exactRows(body, located.records) };
  } catch (error) {
    throw unreadable(source, error);
  }

  const columns = sampleColumns(found.rows);
  if (columns.length === 0)
    throw new ExpectedError(
      `--from: ${source} has no records; use a response with at least one object in its list`,
    );
  return { ...found, headers, keyPaths: sampleKey(columns)?.map(({ path }) => path) ?? [] };
};

/** @throws ExpectedError if the file cannot be read, is not JSON, or has no records */
export const readSampleFile = async (file: string): Promise<Sample> => {
  let body: Uint8Array;
  try {
    if ((await stat(file)).size > 16 * 1024 * 1024) throw new Error('it is larger than 16 MiB');
    body = await readFile(file);
  } catch (error) {
    throw unreadable(file, error);
  }
  return parseSample(file, body);
};
