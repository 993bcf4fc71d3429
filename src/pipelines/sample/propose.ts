import { plainCount } from '../../shared/wording/counted.ts';
import type { Incremental, Pipeline } from '../definition/declaration.ts';
import { formatInstant } from '../definition/url-template.ts';
import { dayMs } from '../definition/windows.ts';
import { type ChildTable, childTables } from './child-tables.ts';
import { isObject, type SampleColumn, sampleColumns, sampleKey } from './columns.ts';
import { type DateWindows, dateWindows, proposedZone } from './date-windows.ts';
import { withSeriesLookback } from './lookback.ts';
import { likelyPaging, type Paging } from './paging.ts';
import { personalLines } from './personal.ts';
import { type SampleRequest, withQuery } from './request.ts';
import { readSampleFile, type Sample } from './sample.ts';

/** The settings inferred from an API's responses. */
export type Proposal = Pick<Sample, 'records' | 'timeField'> & {
  readonly count: number;
  readonly columns: readonly SampleColumn[];
  readonly key: readonly SampleColumn[] | undefined;
  readonly paging: Paging | undefined;
  /** Absent for a saved response. */
  readonly request?: SampleRequest;
  /** What becomes of the dates in the request. */
  readonly dates?: DateWindows | undefined;
};

/** A series is no full list: its earlier entries stay when the API no longer returns them. */
export const proposedWindows = ({ dates, timeField, columns }: Proposal): Pipeline['windows'] => {
  if (dates?.cadence) {
    return [dates.incremental ? dates.cadence : withSeriesLookback(dates.cadence, columns.filter(isTime))];
  }

  const yesterday = formatInstant(new Date(Date.now() - dayMs), 'date', proposedZone);
  return timeField === undefined ? { full: true, every: 'day' } : [{ every: 'day', from: yesterday }];
};

const isTime = ({ column }: SampleColumn): boolean => /^(date|timestamp)/.test(column.type);

const changeTimeOf = (columns: readonly SampleColumn[]): SampleColumn | undefined =>
  columns.filter(isTime).find(({ name }) => changeTime.test(name));

const changeTime =
  /^((last|date|data)_)*(updated|modified|atualizad[oa]|atualizacao|alterad[oa]|alteracao)(_at|_em|_on|_date|_time)?$/;

/** The field for `{since}` to follow: a series' time, the time of change, or the only time that the records have. */
const incrementalOf = (
  columns: readonly SampleColumn[],
  timeField: string | undefined,
): Incremental | undefined => {
  const [onlyTime, another] = columns.filter(isTime);
  const followed =
    columns.find(({ path }) => path === timeField) ??
    changeTimeOf(columns) ??
    (another ? undefined : onlyTime);
  if (!followed || !isTime(followed)) {
    return undefined;
  }

  const { format } = followed.column;
  if (format === 'epoch' || format === 'epoch_ms') {
    return { field: followed.path, format };
  }
  return format === undefined ? { field: followed.path } : undefined;
};

/** Any field of a single record is unique, so one record shows no key. A series is keyed by its time. */
const keyOf = (
  columns: readonly SampleColumn[],
  { rows, timeField }: Pick<Sample, 'rows' | 'timeField'>,
): Proposal['key'] => {
  if (timeField !== undefined) {
    return columns.filter(({ path }) => path === timeField);
  }
  return rows.length > 1 ? sampleKey(columns) : undefined;
};

/** Proposes the columns, the key and the windows for these records. */
export const propose = (
  { rows, ...source }: Pick<Sample, 'rows'> & Pick<Proposal, 'records' | 'timeField' | 'paging' | 'request'>,
  { keepDates }: { keepDates?: boolean } = {},
): Proposal => {
  const { request, timeField } = source;
  const columns = sampleColumns(rows);
  const dates =
    request && dateWindows(request.path, { keepDates, incremental: incrementalOf(columns, timeField) });
  return { ...source, count: rows.length, columns, key: keyOf(columns, { rows, timeField }), dates };
};

/** @throws ExpectedError if the file cannot be read, is not JSON, or has no records */
export const readSample = async (file: string): Promise<Proposal> => {
  const sample = await readSampleFile(file);
  const { records, timeField, rows } = sample;
  return propose({ records, timeField, rows, paging: likelyPaging(sample) });
};

/** Formats a value as a TypeScript literal. Strings are escaped, because names come from the sample. */
export const literal = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`;
  if (isObject(value))
    return `{ ${Object.entries(value)
      .map(([name, member]) => `${name}: ${literal(member)}`)
      .join(', ')} }`;
  const json = JSON.stringify(value);
  return typeof value === 'string' ? `'${json.slice(1, -1).replaceAll("'", "\\'")}'` : json;
};

const requestLines = (name: string, { request, paging, dates }: Proposal): string[] => {
  const variable = name.toUpperCase();
  const { origin = 'https://api.example.invalid', path = `/${name}` } = request ?? {};
  const address = [
    `    base: { env: '${variable}_URL', default: ${literal(origin)} },`,
    `    path: ${literal(withQuery(path, { ...dates?.query, ...paging?.query }))},`,
  ];
  if (!request)
    return [
      '    // A response does not show its request: set the address and the path, and check its parameters.',
      ...address,
      `    // headers: { authorization: secret('${variable}_TOKEN', 'Bearer ') },`,
    ];

  const headers = Object.entries(request.headers).map(([header, value]) => {
    const code =
      typeof value === 'string' ? literal(value) : `secret(${Object.values(value).map(literal).join(', ')})`;
    return `${literal(header)}: ${code}`;
  });
  return [...address, `    headers: { ${headers.join(', ')} },`];
};

const windowComment = ({ dates, timeField }: Proposal): string => {
  if (dates?.incremental) {
    return '  // Each day, loads what has changed since the last run. The first run begins at this date.';
  }
  if (dates?.cadence) {
    return '  // Loads each day once it has ended, and reloads the lookback days before it.\n  // Raise lookback if a record can appear or change more days than that after its date.';
  }
  return timeField === undefined
    ? '  // Loads the whole list each day, and removes the rows that it lacks.'
    : '  // Loads the series each day, and keeps the entries that it no longer has.';
};

const keyComment = ({ key, count, timeField }: Proposal): string[] => {
  if (!key) {
    const reason = count === 1 ? 'One record shows no key' : 'Nothing is unique in the sample';
    return [`    // ${reason}: name the columns that identify a row.`];
  }
  return timeField === undefined
    ? ['    // Unique in the sample. Check that it is unique at the source.']
    : [];
};

/** Formats SQL as a template literal. It is escaped, because names come from the sample. */
const sqlLiteral = (sql: string): string =>
  `\`${sql.replaceAll(/[\\`]|\$\{/g, '\\$&').replaceAll('\n', '\n        ')}\``;

const childLines = ({ name, list, sql, key, roundingSql }: ChildTable): string[] => [
  '    {',
  `      name: '${name}',`,
  `      about: 'One row for each element of ${list}',`,
  `      sql: ${sqlLiteral(sql)},`,
  `      key: ${literal(key)},`,
  ...(roundingSql
    ? [`      tests: [{ name: 'no number needs a wider type', sql: ${sqlLiteral(roundingSql)} }],`]
    : []),
  '    },',
];

/** The text of a pipeline file. It has no value from the sample, only names and types. */
export const definitionFor = (name: string, proposal: Proposal, zone = proposedZone): string => {
  const { records, count, columns, key, paging, dates } = proposal;
  const newest = changeTimeOf(columns);
  const children = childTables(name, proposal);

  return `${[
    "import { definePipeline, secret } from 'lastro';",
    '',
    `// Proposed from a sample of ${plainCount(count, 'record')}. docs/data/pipelines.md explains every field.`,
    'export default definePipeline({',
    `  name: '${name}',`,
    "  about: 'one-line description of the source',",
    "  readers: 'admin',",
    ...personalLines(columns.map(({ name, column, texts }) => ({ name, type: column.type, values: texts }))),
    '  source: {',
    "    kind: 'http',",
    ...requestLines(name, proposal),
    ...(records === undefined ? [] : [`    records: ${literal(records)},`]),
    ...(dates?.incremental ? [`    incremental: ${literal(dates.incremental)},`] : []),
    paging
      ? `    pagination: ${literal(paging.pagination)},`
      : "    // The sample shows no pagination. For a Link header, add pagination: { kind: 'link' }.",
    '  },',
    `  zone: '${zone}',`,
    windowComment(proposal),
    `  windows: ${literal(proposedWindows(proposal))},`,
    '  silver: {',
    "    rules: 'common',",
    '    columns: {',
    ...columns.map(
      (each) =>
        `      ${each.name}: ${literal(each.column)},${each.texts.every((text) => text === null) ? ' // always null in the sample' : ''}`,
    ),
    '    },',
    ...keyComment(proposal),
    `    key: ${literal(key?.map((each) => each.name) ?? [])},`,
    ...(newest ? [`    newest: ['${newest.name}'],`] : []),
    '  },',
    ...(children.length > 0 ? ['  gold: [', ...children.flatMap(childLines), '  ],'] : []),
    '});',
  ].join('\n')}\n`;
};
