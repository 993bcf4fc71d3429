// Infers the columns of a large CSV file without splitting every line. A plain line, whose cells look like
// those already seen, cannot change a column's type, only the fraction of values that fit that type. So all
// other records are profiled, plus enough plain lines to keep that fraction meaningful. If the fraction could
// decide a type, the caller profiles all rows. Rows are written to the staging file in the same pass, as long
// as the columns inferred from the first batches stay valid.

import { isTemporal } from '../../platform/columns/rule.ts';
import { FileError } from '../../platform/io/file-error.ts';
import type { Table } from '../reading/table.ts';
import { columnsOf, type TypedOptions } from '../reading/typed-table.ts';
import type { Column } from '../tables/columns.ts';
import { type CsvDialect, firstRows } from '../tables/csv-records.ts';
import type { LinePattern } from '../tables/line-pattern.ts';
import { addValue, comparedLines, emptyProfile, type Profile } from '../tables/profile.ts';
import { isPlainLines, type PlainLines, type Row } from '../tables/rows.ts';
import { type PlainColumn, plainLine } from './plain-lines.ts';
import { isSameReading, openStage, type Stage, type StagedRows, type StageOptions } from './stage.ts';

/** The number of initial batches, of 256 kB each, whose rows are all profiled. */
const firstBatches = 4;
/**
 * Type inference samples one in this many of the lines that match the guessed column types, throughout the
 * file.
 */
const sampleEvery = 500;
/**
 * The number of valid values to sample for each invalid value: twice the ratio at which type inference still
 * keeps a column's type.
 */
const fitsPerMisfit = 40;

const plainColumn = (column: Column, { digits, document }: Profile): PlainColumn => {
  const seen = digits[column.decimal ?? '.'];
  // Until the decimal mark is known, type inference must examine every number with a fraction.
  return { column: { ...column, document }, digits: column.decimal ? seen : { ...seen, scale: 0 } };
};

/**
 * Counts a column's dates and decimal numbers. In a column of such values, a few invalid ones are treated as
 * errors instead of changing its inferred type to text.
 */
const measures = ({ counts, digits, flags }: Profile): number =>
  counts.date + (!flags.code && digits['.'].scale + digits[','].scale > 0 ? counts.number : 0);

const total = ({ counts }: Profile): number => counts.number + counts.date + counts.boolean + counts.text;

/**
 * Returns how many more valid values must be sampled so that a column's invalid ones do not change its
 * inferred type or format.
 */
const shortfall = (profile: Profile): number => {
  const against = (counts: readonly number[]): number =>
    fitsPerMisfit * Math.min(...counts) - Math.max(...counts);
  const [fitting, all] = [measures(profile), total(profile)];
  return Math.max(
    fitting > all / 2 ? against([fitting, all - fitting]) : 0,
    against(Object.values(profile.marks.counts)),
    against(Object.values(profile.orders.counts)),
  );
};

const kindOf = ({ type }: Column): string =>
  type === 'string' || type === 'boolean' ? type : isTemporal(type) ? 'date' : 'number';

/**
 * Whether a column's inferred type or format could be wrong, because type inference skipped lines that
 * matched an earlier guess (`assumed`).
 */
const isInDoubt = (assumed: Column, final: Column, profile: Profile, { purpose }: TypedOptions): boolean => {
  // In a query, one value that does not fit settles that the column is text.
  if (assumed.empty || (purpose === 'query' && final.type === 'string')) return false;
  if (final.type === 'string')
    return !final.declared && measures(profile) > (assumed.type === 'string' ? total(profile) / 10 : 0);
  const hasChanged = (['decimal', 'dateOrder'] as const).some(
    (convention) => assumed[convention] !== undefined && assumed[convention] !== final[convention],
  );
  return hasChanged || kindOf(assumed) !== kindOf(final);
};

const openProfiler = (name: string, table: Table, dialect: CsvDialect, options: TypedOptions) => {
  const profiles = table.header.map(emptyProfile);
  const assumed = new Map<string, readonly Column[]>();
  let wanted = 0;
  const addRow = ({ cells, line, problem }: Row): void => {
    if (!problem) for (const [at, profile] of profiles.entries()) addValue(profile, cells[at], line);
  };
  const addSample = (lines: PlainLines): void => {
    const compared = Math.min(lines.count, comparedLines + 1 - lines.line);
    wanted += Math.max(compared, lines.count / sampleEvery);
    const sample = wanted < 1 ? [] : firstRows(lines, Math.floor(wanted), dialect);
    wanted -= sample.length;
    for (const row of sample) addRow(row);
  };
  return {
    add: (batch: readonly (Row | PlainLines)[]): void => {
      for (const item of batch)
        if (isPlainLines(item)) addSample(item);
        else addRow(item);
    },
    /** Infers the columns. Returns undefined while a column is ambiguous, since later rows may resolve it. */
    decide: (): Column[] | undefined => {
      try {
        return columnsOf(name, table, profiles, options);
      } catch (error) {
        if (error instanceof FileError && error.code === 'ambiguous') return undefined;
        throw error;
      }
    },
    /**
     * Records a provisional guess of the columns, and returns the pattern of the lines that match it, which
     * type inference may skip.
     */
    assume: (columns: readonly Column[]): LinePattern => {
      const plain = columns.map((column, at) => plainColumn(column, profiles[at] as Profile));
      const pattern = plainLine(table, plain);
      assumed.set(JSON.stringify(columns, ['type', 'decimal', 'dateOrder', 'empty']), columns);
      const typed = profiles.filter((_, at) => columns[at]?.type !== 'string');
      wanted = Math.max(wanted % 1, ...typed.map(shortfall));
      return pattern;
    },
    isSettled: (final: readonly Column[]): boolean =>
      final.every((column, at) =>
        assumed
          .values()
          .every((columns) => !isInDoubt(columns[at] as Column, column, profiles[at] as Profile, options)),
      ),
  };
};

/**
 * Infers the table's columns from a sample of its rows. Returns undefined if the result could differ from
 * that of profiling every row.
 * @throws FileError
 */
export const scanProfile = async (
  name: string,
  table: Table,
  options: TypedOptions & { readonly stage?: StageOptions },
): Promise<{ columns: Column[]; staged?: StagedRows } | undefined> => {
  const { scan } = table;
  if (!scan) return undefined;
  const profiler = openProfiler(name, table, scan.dialect, options);
  await using cleanup = new AsyncDisposableStack();
  let staging: { stage: Stage; columns: readonly Column[] } | undefined;
  let first: (readonly (Row | PlainLines)[])[] | undefined = [];
  let pattern: LinePattern | undefined;
  for await (const batch of scan.batches(() => pattern)) {
    profiler.add(batch);
    if (first && first.push(batch) < firstBatches) continue;
    if (!first && batch.every(isPlainLines)) {
      // Such lines change no type. Whatever their samples add is judged with the next other record, or at the end.
      await staging?.stage.write(batch);
      continue;
    }

    let columns = profiler.decide();
    if (first && columns && options.stage)
      staging = { stage: cleanup.use(await openStage(table, columns, options.stage)), columns };
    if (staging && !(columns && isSameReading(staging.columns, columns))) staging = undefined;
    await staging?.stage.write(first?.flat() ?? batch);
    first = undefined;
    // The staging file's writer recognises only the null markers and currency signs that were known when it was
    // opened.
    const known = staging?.columns;
    if (known)
      columns = columns?.map((column, at) => ({
        ...column,
        missing: known[at]?.missing,
        currency: known[at]?.currency,
      }));
    pattern = columns && profiler.assume(columns);
  }
  const columns = profiler.decide();
  if (!columns || !profiler.isSettled(columns)) return undefined;

  const staged =
    staging && isSameReading(staging.columns, columns) ? await staging.stage.finish() : undefined;
  return { columns, staged: staged && { ...staged, assumptions: table.assumptions() } };
};
