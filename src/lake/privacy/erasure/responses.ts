import { blobValue } from '@duckdb/node-api';
import { isRecord, jsonText, parseExact, valueText } from '../../../platform/columns/json.ts';
import { entriesOf, type Series, seriesOf } from '../../../platform/columns/series.ts';
import type { DuckSession } from '../../../platform/duckdb/session.ts';
import { cpfPattern } from '../../../shared/cpf-mentions.ts';
import type { SourceLayout } from '../../iceberg/governance.ts';
import { rawColumns } from '../../layouts/layouts.ts';
import { anonymiseRecord } from './anonymous-record.ts';
import { personTest, type SoughtPerson } from './matching.ts';
import { isLink, type Subject } from './subjects.ts';

const stored = rawColumns.responses;

export const valueAt = (value: unknown, path: string): unknown => {
  if (!isRecord(value)) return undefined;
  const members = new Map<string, unknown>(Object.entries(value));
  const dot = path.indexOf('.');
  if (members.has(path) || dot < 0) return members.get(path);
  return valueAt(members.get(path.slice(0, dot)), path.slice(dot + 1));
};

/** The text at a path such as `cliente.cpf` of a parsed record. */
export const textAt = (record: unknown, path: string): string | null => valueText(valueAt(record, path)).text;

/** The CPF or code that a parsed record has for an identifying column. */
export const subjectText = (record: unknown, { field, fallbacks = [] }: Subject): string | null =>
  fallbacks.reduce((text, path) => text ?? textAt(record, path), textAt(record, field));

/** Returns a response with a list of the series' entries in the series' place. A pipeline reads the same records from it. */
const withSeriesAsList = (parsed: unknown, series: Series): unknown => {
  const object = series.path === undefined ? parsed : valueAt(parsed, series.path);
  if (!isRecord(object) || Array.isArray(object)) return parsed;

  const replace = (value: unknown): unknown => {
    if (value === object) return entriesOf(series, object);
    if (!isRecord(value)) return value;
    return Array.isArray(value)
      ? value.map(replace)
      : Object.fromEntries(Object.entries(value).map(([name, member]) => [name, replace(member)]));
  };

  try {
    return replace(parsed);
  } catch {
    // Bronze also keeps refused responses, which may have no series.
    return parsed;
  }
};

/**
 * Returns a JSON response without the records that match `isRemoved`, or undefined if none match.
 * @param path the path of the response's records. If the top-level object itself matches, only
 * this list is kept.
 * @param isRemoved may instead change the record, and return `edited`. `isListed` is false for the records' parts
 * and their envelope.
 */
export const editResponse = (
  body: string,
  path: string | undefined,
  isRemoved: (record: unknown, isListed: boolean) => boolean | 'edited',
): string | undefined => {
  let parsed: unknown;
  try {
    parsed = parseExact(body);
  } catch {
    // The response is not valid JSON, so it is left unchanged. The search for the CPF that follows the
    // erasure reports it.
    return undefined;
  }

  const series = seriesOf(path);
  const records = series ? series.path : path;
  if (series) parsed = withSeriesAsList(parsed, series);

  const list = records === undefined ? parsed : valueAt(parsed, records);
  let isChanged = false;
  const stays = (record: unknown, isListed: boolean): boolean => {
    const outcome = isRemoved(record, isListed);
    isChanged ||= outcome !== false;
    return outcome !== true;
  };
  const prune = (value: unknown): unknown => {
    if (!isRecord(value)) return value;
    if (Array.isArray(value)) return value.filter((record) => stays(record, value === list)).map(prune);
    return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, prune(member)]));
  };

  const keepsEnvelope = stays(parsed, !Array.isArray(list));
  const pruned = prune(parsed);
  if (!keepsEnvelope)
    return records === undefined ? '[]' : jsonText({ [records]: valueAt(pruned, records) ?? [] });
  return isChanged ? jsonText(pruned) : undefined;
};

/**
 * Returns a JSON response without the records that have the CPF in one of these fields, or undefined if
 * nothing was removed. Other people's records stay even if they mention the person, because the silver table
 * is rebuilt from them.
 */
export const withoutRecords = (body: string, fields: readonly string[], cpf: string): string | undefined => {
  const pattern = new RegExp(cpfPattern(cpf));
  return editResponse(body, undefined, (record) =>
    fields.some((field) => pattern.test(textAt(record, field) ?? '')),
  );
};

/** A row of a pipeline's bronze table: one API response. `at`: when it was fetched, in epoch ms. */
export type Response = {
  readonly id: string;
  readonly body: string;
  readonly slice: Readonly<Record<string, string>>;
  readonly address: string;
  readonly at: number;
};

/** Returns the changed fields of a response, or undefined to leave it unchanged. */
export type ResponseEdit = (
  response: Response,
) => Partial<Pick<Response, 'body' | 'slice' | 'address'>> | undefined;

/** The placeholder that replaces an erased CPF in a stored request's parameters and URL. */
export const erasedSlice = 'apagado';

type Request = Pick<Response, 'slice' | 'address'>;

/**
 * Redacts the named parameters of a request, also in its URL. A short value must match a whole token, so redacting `1`
 * leaves `/v1/` and `10` alone.
 */
export const withoutParameters = ({ slice, address }: Request, names: readonly string[]): Request => {
  const spellings = names
    .flatMap((name) => slice[name] || [])
    .flatMap((value) => [value, encodeURIComponent(value)]);
  const without = (text: string, value: string): string =>
    value.length >= 11
      ? text.replaceAll(value, erasedSlice)
      : text.replace(
          new RegExp(`(?<![A-Za-z0-9.])${value.replace(/\W/g, '\\$&')}(?![A-Za-z0-9])`, 'g'),
          erasedSlice,
        );

  return {
    slice: { ...slice, ...Object.fromEntries(names.map((name) => [name, erasedSlice])) },
    address: spellings.reduce(without, address),
  };
};

/** Removes or anonymises the person's records in a response, and removes their CPF and codes from its request. */
export const personEdit = (
  subjects: readonly Subject[],
  layout: SourceLayout,
  person: SoughtPerson,
): ResponseEdit => {
  const { records, slices = {}, parent = {} } = layout;
  const pattern = new RegExp(cpfPattern(person.cpf));
  const isPerson = personTest(person);

  const editRecord = (record: unknown, isListed: boolean): boolean | 'edited' => {
    // Match codes only in top-level records: the `id` of a nested object may identify something else.
    const theirs = subjects.filter(
      (each) => (isListed || !isLink(each)) && isPerson(each, subjectText(record, each)),
    );
    if (theirs.length === 0) {
      return false;
    }

    const wrapped = records === undefined ? undefined : valueAt(record, records);
    const wrapsOneRecord = wrapped !== undefined && !Array.isArray(wrapped);
    return isListed && !wrapsOneRecord && anonymiseRecord(record, theirs, layout) ? 'edited' : true;
  };

  const editParent = (body: string): string | undefined => {
    const byCpf = withoutRecords(body, Object.values(parent), person.cpf);
    const hasCode = (record: unknown): boolean =>
      subjects.filter(isLink).some((link) => {
        const path = parent[slices[link.column] ?? ''];
        return path !== undefined && isPerson(link, textAt(record, path));
      });

    return editResponse(byCpf ?? body, undefined, hasCode) ?? byCpf;
  };

  const editBody = (body: string, isParent: boolean): string | undefined =>
    isParent ? editParent(body) : editResponse(body, records, editRecord);

  return ({ body, slice, address }) => {
    const isOwnParameter = (name: string): boolean =>
      subjects.some((subject) => slices[subject.column] === name && isPerson(subject, slice[name]));
    const named = Object.keys(slice).filter(
      (name) => pattern.test(slice[name] ?? '') || isOwnParameter(name),
    );
    const isParent = Object.keys(parent).some((name) => !(name in slice));

    // An empty body is safe to store: the silver build reads it as a response without records.
    const edited = named.some(isOwnParameter) ? '' : editBody(body, isParent);
    if (named.length === 0) return edited === undefined ? undefined : { body: edited };
    return { body: edited ?? body, ...withoutParameters({ slice, address }, named) };
  };
};

/** Reads the bronze rows that match `condition` one at a time, because a body may be many megabytes. */
export async function* responsesIn(
  { connection }: DuckSession,
  relation: string,
  condition: string,
): AsyncGenerator<Response> {
  await connection.run(`CREATE OR REPLACE TABLE found_responses AS
    SELECT ${stored.id}, ${stored.body}, ${stored.slice}, ${stored.address}, epoch_ms(${stored.arrivedAt})
    FROM ${relation} WHERE ${condition}`);
  const ids = await connection.runAndReadAll('SELECT rowid FROM found_responses');
  for (const [rowid] of ids.getRows()) {
    const read = await connection.runAndReadAll(`FROM found_responses WHERE rowid = ${rowid}`);
    const [id, bytes, slice, address, at] = read.getRowsJS()[0] ?? [];
    yield {
      id: String(id),
      body: new TextDecoder().decode(bytes as Uint8Array),
      slice: JSON.parse(String(slice)) as Response['slice'],
      address: String(address),
      at: Number(at),
    };
  }
}

/**
 * Edits the API responses in the bronze rows that match `condition`, and keeps the edited copies in a DuckDB
 * working table. Returns the number of changed rows, and SQL for all rows with the edits applied.
 */
export const stageResponses = async (
  session: DuckSession,
  { relation, condition }: { relation: string; condition: string },
  edit: ResponseEdit,
): Promise<{ select: string; rows: number }> => {
  const { connection } = session;
  await connection.run(
    'CREATE OR REPLACE TABLE erased_responses (id VARCHAR, body BLOB, slice VARCHAR, address VARCHAR)',
  );
  let rows = 0;
  for await (const response of responsesIn(session, relation, condition)) {
    const changed = edit(response);
    if (!changed) continue;
    const { id, body, slice, address } = { ...response, ...changed };
    await connection.run('INSERT INTO erased_responses VALUES ($1, $2, $3, $4)', [
      id,
      blobValue(Buffer.from(body)),
      JSON.stringify(slice),
      address,
    ]);
    rows++;
  }

  const edited = (['body', 'slice', 'address'] as const).map(
    (part) => `coalesce(e.${part}, t.${stored[part]}) AS ${stored[part]}`,
  );
  const select = `(SELECT t.* REPLACE (${edited})
    FROM ${relation} t LEFT JOIN (SELECT DISTINCT ON (id) * FROM erased_responses) e ON e.id = t.${stored.id})`;
  return { select, rows };
};
