import { readFile, stat } from 'node:fs/promises';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { parseExact, valueText } from '../../platform/columns/json.ts';
import { messageOf } from '../../shared/errors.ts';
import type { Pagination } from '../definition/declaration.ts';
import { textOf } from '../extract/records.ts';
import { isObject, type SampleColumn, sampleColumns, sampleKey } from './columns.ts';

/**
 * Settings inferred from a saved response. `records` is the path to the records, or undefined if the JSON
 * root is itself the list or the only record.
 */
export type Proposal = {
  readonly records: string | undefined;
  readonly count: number;
  readonly columns: readonly SampleColumn[];
  readonly key: readonly SampleColumn[] | undefined;
  readonly paging: { readonly query: string; readonly pagination: Pagination } | undefined;
};

const maxBytes = 16 * 1024 * 1024;

/** @throws ExpectedError the file cannot be read, is not JSON, or has no records */
export const readSample = async (file: string): Promise<Proposal> => {
  let json: unknown;
  try {
    if ((await stat(file)).size > maxBytes) throw new Error('it is larger than 16 MiB');
    json = parseExact(textOf(await readFile(file)));
  } catch (error) {
    // Omit the JSON parser's message, which may quote the data.
    const reason =
      error instanceof SyntaxError
        ? `it is not JSON${/ at position \d+/.exec(error.message)?.[0] ?? ''}`
        : messageOf(error);
    throw new ExpectedError(
      `--from: cannot read ${file}: ${reason}; expected one response of the API, as UTF-8 JSON`,
    );
  }
  const proposal = propose(json);
  if (proposal.columns.length > 0) return proposal;
  throw new ExpectedError(
    `--from: ${file} has no records; save a response with at least one object in its list`,
  );
};

type Member = { readonly path: string; readonly value: unknown };

/**
 * Lists the object members of a JSON response with their paths, outermost first, without descending into
 * arrays.
 */
const membersOf = (json: unknown, above = '', depth = 3): Member[] => {
  if (!isObject(json) || depth === 0) return [];
  const own = Object.entries(json).map(([name, value]) => ({ path: `${above}${name}`, value }));
  return [...own, ...own.flatMap(({ path, value }) => membersOf(value, `${path}.`, depth - 1))];
};

const usualList = /(^|\.)(data|items|results|records|value|content|dados|itens)$/i;

const propose = (json: unknown): Proposal => {
  const members = membersOf(json);
  const lists = members.flatMap(({ path, value }) =>
    Array.isArray(value) && value.every(isObject) ? [{ path, rows: value }] : [],
  );
  // An object with an id of its own is one record, whatever lists it contains.
  const list =
    lists.find(({ path }) => usualList.test(path)) ??
    (isObject(json) && 'id' in json ? undefined : lists.toSorted((a, b) => b.rows.length - a.rows.length)[0]);
  const rows: unknown[] = list?.rows ?? (Array.isArray(json) ? json : [json]);
  const columns = sampleColumns(rows);
  const key = sampleKey(columns);
  return {
    records: list?.path,
    count: rows.length,
    columns,
    key,
    paging: list && pagingOf(members, list.path, key),
  };
};

const pagingOf = (members: readonly Member[], records: string, key: Proposal['key']): Proposal['paging'] => {
  const find = (names: string, ...kinds: string[]): Member | undefined =>
    members.find(
      ({ path, value }) =>
        new RegExp(`(^|\\.)(${names})$`).test(path.toLowerCase().replaceAll(/[_-]/g, '')) &&
        kinds.includes(valueText(value).kind),
    );
  const total = find('total|totalcount|totalelements|totalitems|totalrecords|totalresults', 'number')?.path;
  const hasMore = find('hasmore|hasnext|hasnextpage', 'boolean')?.path;
  const end = { ...(total && { total }), ...(hasMore && { hasMore }) };
  if (find('@odata\\.(nextlink|context)', 'string'))
    return { query: '?$top={limit}&$skip={offset}', pagination: { kind: 'odata', size: 100 } };
  const next =
    members.find(
      ({ path, value }) => /next/i.test(path) && typeof value === 'string' && /^(https?:\/)?\//.test(value),
    ) ?? find('next|nexturl|nextlink|nextcursor|nexttoken|nextpagetoken|endcursor', 'string', 'null');
  if (
    next &&
    (typeof next.value === 'string' ? /^(https?:|\/)/.test(next.value) : !/cursor|token/i.test(next.path))
  )
    return { query: '', pagination: { kind: 'link', at: next.path, ...end } };
  if (next) return { query: '', pagination: { kind: 'cursor', at: next.path, param: 'cursor', ...end } };
  const token = find('nextpage', 'string');
  if (token) return { query: '', pagination: { kind: 'cursor', at: token.path, param: 'page', ...end } };
  if (find('offset', 'number'))
    return { query: '?offset={offset}&limit={limit}', pagination: { kind: 'offset', size: 100, ...end } };
  const page =
    find('page|currentpage|pagenumber|pagina', 'number') ?? (total ? find('number', 'number') : undefined);
  if (page || total || find('nextpage|totalpages|lastpage|totalpaginas', 'number')) {
    const first = page && valueText(page.value).text === '0' ? { first: 0 } : {};
    return { query: '?page={page}&size={limit}', pagination: { kind: 'page', size: 100, ...first, ...end } };
  }
  if (!hasMore || !key?.[0]) return undefined;
  const at = `${records}.-1.${key[0].path}`;
  return { query: '?limit=100', pagination: { kind: 'cursor', at, param: 'starting_after', hasMore } };
};

/** Formats a value as a TypeScript literal. Strings are escaped, because names come from the sample. */
const literal = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`;
  if (isObject(value))
    return `{ ${Object.entries(value)
      .map(([name, member]) => `${name}: ${literal(member)}`)
      .join(', ')} }`;
  const json = JSON.stringify(value);
  return typeof value === 'string' ? `'${json.slice(1, -1).replaceAll("'", "\\'")}'` : json;
};

/** The text of a pipeline file. It has no value from the sample, only names and types. */
export const definitionFor = (name: string, { records, count, columns, key, paging }: Proposal): string => {
  const newest = columns.find(
    (each) =>
      /^(updated|modified|last_modified|atualizado|alterado)(_at|_em|_on)?$/.test(each.name) &&
      /^(date|timestamp)/.test(each.column.type),
  );
  const variable = name.toUpperCase();
  return `${[
    "import { definePipeline } from 'lastro';",
    '',
    `// Proposed from a sample of ${count} records. docs/data/pipelines.md explains every field.`,
    'export default definePipeline({',
    `  name: '${name}',`,
    "  about: 'one-line description of the source',",
    "  readers: 'admin',",
    '  source: {',
    "    kind: 'http',",
    '    // A response does not show its request: set the address, the path and the names of its parameters.',
    `    base: { env: '${variable}_URL', default: 'https://api.example.invalid' },`,
    `    path: ${literal(`/${name}${paging?.query ?? ''}`)},`,
    `    // headers: { authorization: secret('${variable}_TOKEN', 'Bearer ') },`,
    ...(records === undefined ? [] : [`    records: ${literal(records)},`]),
    paging
      ? `    pagination: ${literal(paging.pagination)},`
      : "    // The sample shows no pagination. For a Link header, add pagination: { kind: 'link' }.",
    '  },',
    '  // Loads the whole list each day, and removes the rows that it lacks.',
    "  windows: { full: true, every: 'day' },",
    '  silver: {',
    "    rules: 'common',",
    '    columns: {',
    ...columns.map(
      (each) =>
        `      ${each.name}: ${literal(each.column)},${each.texts.every((text) => text === null) ? ' // always null in the sample' : ''}`,
    ),
    '    },',
    key
      ? '    // Unique in the sample. Check that it is unique at the source.'
      : '    // Nothing is unique in the sample: name the columns that identify a row.',
    `    key: ${literal(key?.map((each) => each.name) ?? [])},`,
    ...(newest ? [`    newest: ['${newest.name}'],`] : []),
    '  },',
    '});',
  ].join('\n')}\n`;
};
