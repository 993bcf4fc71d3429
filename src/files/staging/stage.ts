import { randomUUID } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { literalPath, quoteText } from '../../platform/duckdb/session.ts';
import { ByteBuffer, viewBytes } from '../../platform/io/byte-buffer.ts';
import type { Assumptions, Table } from '../reading/table.ts';
import { rowReader } from '../reading/typed-table.ts';
import type { Column } from '../tables/columns.ts';
import { cellText, isPlainLines, type PlainLines, type Row, type RowProblem } from '../tables/rows.ts';
import { canonicalColumn, readsDecimalCommas, type StagedColumn, stagedColumn } from './plain-cells.ts';

export type StagedRows = {
  /**
   * SQL relation with the columns `c0`, `c1`…, and with `line` if line numbers were requested. Rows are in
   * the file's order.
   */
  readonly relation: string;
  /**
   * SQL relation of the rows rejected for not fitting the table's columns, with `line`, `reason`, `message`
   * and `cells` (a JSON array).
   */
  readonly rejects: string | undefined;
  readonly assumptions: Assumptions;
};

export type StageOptions = {
  /** The folder for the temporary files. */
  readonly folder: string;
  readonly withLines?: boolean;
  /** Called for each row that is rejected because it does not fit the table's columns. */
  readonly onReject?: (line: number, problem: RowProblem) => void;
};

/** A writer of staging files for DuckDB. Disposing of it before `finish` removes its files. */
export type Stage = AsyncDisposable & {
  readonly write: (batch: readonly (Row | PlainLines)[]) => Promise<void>;
  /** Goes on with another file, whose columns differ only in notation. `lineOffset` is added to its line numbers. */
  readonly beginFile: (columns: readonly Column[], lineOffset: number) => void;
  readonly finish: () => Promise<Omit<StagedRows, 'assumptions'>>;
};

type Syntax = {
  readonly separator: string;
  readonly lineEnding: string;
  readonly hasDecimalCommas?: boolean;
};

/** The bytes that gather before each write, since a write costs more than converting a small file. */
const flushLength = 1024 * 1024;

/** The room for a line number and its separator. */
const maxNumberBytes = 12;

const ownSyntax: Syntax = { separator: ',', lineEnding: '\n' };

const field = (value: string | null): string =>
  value === null ? '' : /["\r\n,;|\t\ufeff]|^ /.test(value) ? `"${value.replaceAll('"', '""')}"` : value;

/** Creates a temporary CSV file with a known dialect and types, so that DuckDB needs no auto-detection. */
const openStagingFile = async (
  folder: string,
  columns: readonly (readonly [name: string, type: string])[],
  { separator, lineEnding, hasDecimalCommas }: Syntax,
) => {
  const path = join(folder, `${randomUUID()}.csv`);
  const file = await open(path, 'wx', 0o600);
  // The buffer is reused for each batch, because a new one each time makes garbage collection expensive (see
  // `blocksOf`).
  const output = new ByteBuffer(0);
  let longest = 0;
  let isKept = false;
  const add = (content: string | Buffer): void => {
    longest = Math.max(longest, content.length);

    output.reserve(3 * content.length);
    const { buffer, length } = output;
    output.length +=
      typeof content === 'string' ? buffer.write(content, length) : content.copy(buffer, length);
  };

  /** Puts each line's number before it, as one more cell. */
  const addNumbered = ({ line, count, content }: PlainLines): void => {
    const bytes = viewBytes(typeof content === 'string' ? Buffer.from(content) : content);
    // A string with one character for each byte is searched several times faster than the bytes.
    const searched = bytes.buffer.toString('latin1');
    const separatorByte = separator.charCodeAt(0);
    longest = Math.max(longest, searched.length + maxNumberBytes);

    output.reserve(searched.length + count * maxNumberBytes);
    for (let at = 0, from = 0; at < count; at++) {
      const to = searched.indexOf('\n', from) + 1;
      output.putInteger(line + at);
      output.putByte(separatorByte);
      output.putBytes(bytes, from, to);
      from = to;
    }
  };

  return {
    addLines: add,
    addNumbered,
    addRow: (values: readonly (string | null)[]): void => add(values.map(field).join(separator) + lineEnding),
    flush: async (minLength = 1): Promise<void> => {
      if (output.length < minLength) return;

      await file.writeFile(output.written());
      output.length = 0;
    },
    isEmpty: (): boolean => longest === 0,
    relation: (): string => {
      isKept = true;
      const maxLine = Math.max(1 << 20, 4 * longest);
      const types = columns.map(([name, type]) => `${name}: '${type}'`);
      const marks = hasDecimalCommas ? `, decimal_separator = ',', thousands = '.'` : '';
      return `read_csv(${literalPath(path)}, auto_detect = false, header = false, delim = ${quoteText(separator)},
        quote = '"', escape = '"', new_line = '${lineEnding === '\n' ? '\\n' : '\\r\\n'}', hive_partitioning = false,
        max_line_size = ${maxLine}, buffer_size = ${4 * maxLine}, columns = {${types.join(', ')}}${marks})`;
    },
    [Symbol.asyncDispose]: async (): Promise<void> => {
      await file.close();
      if (!isKept) await rm(path, { force: true });
    },
  };
};

const rejectColumns = [
  ['line', 'BIGINT'],
  ['reason', 'VARCHAR'],
  ['message', 'VARCHAR'],
  ['cells', 'VARCHAR'],
] as const;

/**
 * Opens a writer that puts a table's rows in a staging file for DuckDB, with these columns. Lines accepted by
 * the fast path are copied as they are; other rows are converted.
 */
export const openStage = async (
  table: Pick<Table, 'scan' | 'layout'>,
  columns: readonly Column[],
  options: StageOptions,
): Promise<Stage> => {
  const { folder, onReject } = options;
  const { scan, layout } = table;
  const syntax: Syntax = scan
    ? { ...scan.dialect, hasDecimalCommas: readsDecimalCommas(columns, scan.dialect.separator) }
    : ownSyntax;
  // Off the fast CSV path, always write line numbers: without one, a row with a single null would be an empty
  // line.
  const withLines = options.withLines || !scan;
  const staged = columns.map(
    (column): StagedColumn =>
      scan ? stagedColumn(column, syntax.hasDecimalCommas) : canonicalColumn(column),
  );
  const trailing = Array<null>(scan ? (layout?.rawWidth ?? 0) - columns.length : 0).fill(null);
  const declared = [...staged, ...trailing].map((one, at) => [`t${at}`, one?.type ?? 'VARCHAR'] as const);
  await using opened = new AsyncDisposableStack();
  const good = opened.use(
    await openStagingFile(folder, withLines ? [['line', 'BIGINT'], ...declared] : declared, syntax),
  );
  const bad = opened.use(await openStagingFile(folder, rejectColumns, ownSyntax));
  let current = { read: rowReader(columns), lineOffset: 0 };

  const addRow = (row: Row): void => {
    const { cells, values, problem } = current.read(row);
    const line = current.lineOffset + row.line;
    if (problem) {
      onReject?.(line, problem);
      bad.addRow([String(line), problem.code, problem.message, JSON.stringify(cells.map(cellText))]);
      return;
    }
    const written = values.map((value, at) => value && (staged[at]?.write?.(value) ?? value));
    good.addRow([...(withLines ? [String(line)] : []), ...written, ...trailing]);
  };

  const values = staged.map(({ value }, at) => `${value(`t${at}`)} AS c${at}`);
  const files = opened.move();
  return {
    write: async (batch) => {
      for (const item of batch) {
        if (!isPlainLines(item)) addRow(item);
        else if (withLines) good.addNumbered(item);
        else good.addLines(item.content);
      }
      await good.flush(flushLength);
      await bad.flush(flushLength);
    },
    beginFile: (own, lineOffset) => {
      current = { read: rowReader(own), lineOffset };
    },
    finish: async () => {
      await good.flush();
      await bad.flush();
      return {
        relation: `(SELECT ${[...(withLines ? ['line'] : []), ...values].join(', ')} FROM ${good.relation()})`,
        rejects: bad.isEmpty() ? undefined : bad.relation(),
      };
    },
    [Symbol.asyncDispose]: () => files.disposeAsync(),
  };
};

/** Whether two column lists parse rows identically, so that rows staged with one are valid for the other. */
export const isSameReading = (a: readonly Column[], b: readonly Column[]): boolean => {
  const readingOf = (columns: readonly Column[]): string => JSON.stringify(columns, readingKeys);
  return readingOf(a) === readingOf(b);
};

const readingKeys: (keyof Column)[] = [
  'title',
  'type',
  'decimal',
  'dateOrder',
  'timeZone',
  'errorsAsNull',
  'centuryStart',
  'document',
  'scientific',
];
