/** Proposes a pipeline for a database table, from its declared types, key and comments. */
import { ExpectedError } from '../../platform/cli/errors.ts';
import { fittingDecimal } from '../../platform/columns/database-type.ts';
import { snakeCase } from '../../platform/columns/names.ts';
import { databaseAddress } from '../../shared/database-url.ts';
import { messageOf } from '../../shared/errors.ts';
import { wallClock } from '../../shared/zones.ts';
import type { ChangeRecord } from '../cdc/change-record.ts';
import type { SilverColumn } from '../definition/declaration.ts';
import { dayMs } from '../definition/windows.ts';
import { personalAdvice, proposedNames } from '../sample/columns.ts';
import { literal } from '../sample/propose.ts';
import { withTable } from './database-source.ts';
import { hasRows, readRows, type SourceColumn, type TableReader } from './table-reader.ts';

type TableProposal = {
  readonly about: string;
  readonly columns: readonly (readonly [name: string, column: SilverColumn])[];
  readonly key: readonly string[];
  readonly cursor: string | undefined;
  /** Why there is no cursor. */
  readonly reason: string;
  readonly advice: readonly string[];
};

const zone = 'America/Sao_Paulo';
const sampleRows = 20_000;

/** Names of the time of a row's last change. A time of creation would miss every update. */
const changeTime =
  /(^|_)(updated?|modified|changed|atualiza(d[oa]|cao)|altera(d[oa]|cao)|modifica(d[oa]|cao))(_|$)/;

const silverType = ({ name, type }: SourceColumn, sample: readonly ChangeRecord[]): SilverColumn['type'] => {
  if (type === 'binary' || type === 'uuid' || type === 'time') return 'string';
  if (type !== 'numeric') return type;

  const digits = sample.map((record) =>
    String(record[name] ?? '')
      .replace('-', '')
      .split('.'),
  );
  const whole = digits.reduce((most, [before = '']) => Math.max(most, before.length), 0);
  const scale = digits.reduce((most, [, after = '']) => Math.max(most, after.replace(/0+$/, '').length), 0);
  return fittingDecimal(whole, scale);
};

const findCursor = async (table: TableReader): Promise<Pick<TableProposal, 'cursor' | 'reason'>> => {
  const times = table.columns.filter(({ type }) => type.startsWith('timestamp'));
  const candidate =
    times.find(({ isSetOnUpdate }) => isSetOnUpdate) ??
    times.find(({ name }) => changeTime.test(snakeCase(name)));
  if (!candidate) return { cursor: undefined, reason: 'no column has the time of the last change' };

  const hasNulls = await hasRows(table, `${candidate.orderSql} IS NULL`);
  return { cursor: hasNulls ? undefined : candidate.name, reason: `${candidate.name} is empty in some rows` };
};

const describeTable = async (table: TableReader): Promise<TableProposal> => {
  const needsSample = table.columns.some(({ type }) => type === 'numeric');
  const { records } = await readRows(table, {
    order: table.key,
    after: null,
    limit: needsSample ? sampleRows : 200,
  });

  const names = proposedNames(table.columns.map(({ name }) => name));
  const columns = table.columns.map((column, at) => {
    const name = names[at] ?? column.name;
    const from = name === column.name ? {} : { from: column.name };
    return [
      name,
      { type: silverType(column, records), ...from, ...(column.comment && { doc: column.comment }) },
    ] as const;
  });
  const valuesOf = (name: string): unknown[] => records.map((record) => record[name]);

  return {
    advice: table.columns.flatMap(({ name }, at) => personalAdvice(names[at] ?? name, valuesOf(name))),
    about: table.comment ?? `Copy of the table ${table.name}`,
    columns,
    key: table.key.map((column) => names[table.columns.indexOf(column)] ?? column.name),
    ...(await findCursor(table)),
  };
};

const definitionText = (
  name: string,
  source: { urlFrom: string; table: string },
  { about, columns, key, cursor }: TableProposal,
): string => {
  const yesterday = wallClock(new Date(Date.now() - dayMs), zone)
    .toISOString()
    .slice(0, 10);
  const reading = cursor
    ? [
        `  // Each hour, reads the rows whose cursor has grown. The overlap must exceed the longest transaction.`,
        `  source: databaseSource(${literal({ ...source, cursor, overlap: '10 minutes' })}),`,
        `  windows: [{ every: 'hour', from: '${yesterday}' }],`,
        '  // A cursor does not show deleted rows. This compares the whole table once a day, and raises an alert.',
        "  checks: [{ kind: 'source' }],",
      ]
    : [
        '  // Reads the whole table each day, and removes the rows that it lacks.',
        `  source: databaseSource(${literal(source)}),`,
        "  windows: { full: true, every: 'day' },",
      ];

  return `${[
    "import { databaseSource, definePipeline } from 'lastro';",
    '',
    '// docs/data/databases.md explains this file.',
    'export default definePipeline({',
    `  name: '${name}',`,
    `  about: ${literal(about)},`,
    "  readers: 'admin',",
    `  zone: '${zone}',`,
    ...reading,
    '  silver: {',
    '    columns: {',
    ...columns.map(([columnName, column]) => `      ${columnName}: ${literal(column)},`),
    '    },',
    `    key: ${literal(key)},`,
    '  },',
    '});',
  ].join('\n')}\n`;
};

/**
 * Returns the text of a pipeline file, and what to tell its user. The file names a variable instead of the URL: the
 * one that already holds it, if any does.
 * @throws ExpectedError if the table cannot be read or has no primary key
 */
export const proposeForTable = async (
  name: string,
  source: { url: string; table: string },
  context: { env: NodeJS.ProcessEnv; signal: AbortSignal },
): Promise<{ text: string; notes: string[] }> => {
  const { url, table } = source;
  const proposal = await withTable(source, context, describeTable).catch((cause: unknown) => {
    const reason = messageOf(cause instanceof AggregateError ? cause.errors[0] : cause);
    throw new ExpectedError(`--from: cannot read ${databaseAddress(url)} ${table}: ${reason}`, 1, { cause });
  });

  const variable = Object.keys(context.env).find((each) => context.env[each] === url && /^[A-Z]/.test(each));
  const urlFrom = variable ?? `${name.toUpperCase()}_URL`;
  const notes = [
    `key: ${proposal.key.join(', ')}`,
    proposal.cursor
      ? `cursor: ${proposal.cursor}; check that every insert and update sets it`
      : `no cursor, because ${proposal.reason}: each run reads the whole table`,
    `the URL is not written to the file: ${variable ? `set ${urlFrom} for workers too` : `set ${urlFrom} to it, for workers too`}`,
    ...proposal.advice,
  ];
  return { text: definitionText(name, { urlFrom, table }, proposal), notes };
};
