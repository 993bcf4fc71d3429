/** Proposes a pipeline for a database table, from its declared types, key and comments. */

import { uuidNotices } from '../../platform/columns/glue-notice.ts';
import { snakeCase } from '../../platform/columns/names.ts';
import { listSql } from '../../platform/databases/relation.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { databaseAddress } from '../../shared/database-url.ts';
import { messageOf } from '../../shared/errors.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { wallClock } from '../../shared/zones.ts';
import type { DatabaseSourceOptions } from '../database/database-source.ts';
import { silverType } from '../database/source-columns.ts';
import {
  hasRows,
  readRows,
  type SourceTable,
  type TableRequest,
  withTable,
} from '../database/source-table.ts';
import type { SilverColumn } from '../definition/declaration.ts';
import { dayMs } from '../definition/windows.ts';
import { proposedNames } from './columns.ts';
import { personalLines } from './personal.ts';
import { literal } from './propose.ts';
import { describeSchedule } from './schedule-note.ts';

type TableProposal = {
  readonly about: string;
  readonly columns: readonly (readonly [name: string, column: SilverColumn])[];
  readonly key: readonly string[];
  readonly cursor: string | undefined;
  /** Why there is no cursor. */
  readonly reason: string;
  readonly advice: readonly string[];
  /** The lines that declare its personal columns. */
  readonly personal: readonly string[];
};

const sampleRows = 20_000;

/** Names of the time of a row's last change. A time of creation would miss every update. */
const changeTime =
  /(^|_)(updated?|modified|changed|atualiza(d[oa]|cao)|altera(d[oa]|cao)|modifica(d[oa]|cao))(_|$)/;

const findCursor = async (table: SourceTable): Promise<Pick<TableProposal, 'cursor' | 'reason'>> => {
  const times = table.columns.filter(({ type }) => type.startsWith('timestamp'));
  const candidate =
    times.find(({ isSetOnUpdate }) => isSetOnUpdate) ??
    times.find(({ name }) => changeTime.test(snakeCase(name)));
  if (!candidate) return { cursor: undefined, reason: 'no column has the time of the last change' };

  const hasNulls = await hasRows(table, `${candidate.orderSql} IS NULL`);
  return { cursor: hasNulls ? undefined : candidate.name, reason: `${candidate.name} is empty in some rows` };
};

const checkStatedKey = async (
  { name, key, primaryKey, fromSql, query }: SourceTable,
  stated: readonly string[],
): Promise<void> => {
  if (primaryKey.length > 0) {
    if (stated.toSorted().join() === primaryKey.toSorted().join()) return;
    throw new Error(`${name} has the primary key ${primaryKey.join(', ')}; leave --key out`);
  }

  const repeats = await query(
    `SELECT 'x' FROM ${fromSql} GROUP BY ${listSql(key, 'orderSql')} HAVING count(*) > 1 LIMIT 1`,
  );
  if (repeats.length > 0)
    throw new Error(`several rows have the same ${stated.join(', ')}; add a column to --key`);
};

const remarksOn = (
  { name, columns, denied, isComputed, serverZone }: SourceTable,
  cursor: string | undefined,
): string[] => {
  const lacksIndex = !isComputed && columns.some((column) => column.name === cursor && !column.isIndexed);
  return [
    ...(lacksIndex
      ? [`${cursor} has no index, so each run scans ${name}; create one if the table is large`]
      : []),
    ...(denied ? [`this user may read only ${columns.map((column) => column.name).join(', ')}`] : []),
    ...(isComputed
      ? [`the view is evaluated in the server's zone, ${serverZone}; the source's option zone names another`]
      : []),
  ];
};

const describeTable = async (table: SourceTable, statedKey: TableRequest['key']): Promise<TableProposal> => {
  if (statedKey) await checkStatedKey(table, statedKey);

  const needsSample = table.columns.some(({ type }) => type === 'numeric');
  const { records } = await readRows(table, { after: null, limit: needsSample ? sampleRows : 200 });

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

  const { cursor, reason } = await findCursor(table);
  return {
    advice: remarksOn(table, cursor),
    personal: personalLines(
      columns.map(([name, { type }], at) => ({
        name,
        type,
        values: valuesOf(table.columns[at]?.name ?? name),
      })),
    ),
    about: table.comment ?? `Copy of the table ${table.name}`,
    columns,
    key: table.key.map((column) => names[table.columns.indexOf(column)] ?? column.name),
    cursor,
    reason,
  };
};

const definitionText = (
  name: string,
  source: DatabaseSourceOptions,
  { about, columns, key, cursor, personal }: TableProposal,
  zone: string,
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
    ...personal,
    `  zone: '${zone}',`,
    ...reading,
    '  silver: {',
    "    // To leave a column in the database, remove it here and add exclude: ['its_name'] to the source.",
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
  source: Pick<TableRequest, 'url' | 'table' | 'key' | 'exclude'>,
  context: { env: NodeJS.ProcessEnv; signal: AbortSignal; usesGlue: boolean; zone: string },
): Promise<{ text: string; notes: string[] }> => {
  const { url, table, key, exclude } = source;
  const proposal = await withTable({ ...source, nativeTypes: true }, context, (found) =>
    describeTable(found, key),
  ).catch((cause: unknown) => {
    const reason = messageOf(cause instanceof AggregateError ? cause.errors[0] : cause);
    throw new ExpectedError(`--from: cannot read ${databaseAddress(url)} ${table}: ${reason}`, 1, { cause });
  });

  const variable = Object.keys(context.env).find((each) => context.env[each] === url && /^[A-Z]/.test(each));
  const urlFrom = variable ?? `${name.toUpperCase()}_URL`;
  const types = proposal.columns.map(([column, { type }]) => ({ name: column, type }));
  const notes = [
    `key: ${proposal.key.join(', ')}`,
    proposal.cursor
      ? `cursor: ${proposal.cursor}; check that every insert and update sets it`
      : `no cursor, because ${proposal.reason}: each run reads the whole table`,
    `the URL is not written to the file: ${variable ? `set ${urlFrom} for workers too` : `set ${urlFrom} to it, for workers too`}`,
    ...proposal.advice,
    ...(context.usesGlue ? noticeTexts(uuidNotices(types, "declare type: 'string'")) : []),
    ...describeSchedule(proposal.cursor ? 'hour' : 'day', context.zone, new Date()),
  ];
  const options = { urlFrom, table, nativeTypes: true, ...(exclude && { exclude }) };
  return { text: definitionText(name, options, proposal, context.zone), notes };
};
