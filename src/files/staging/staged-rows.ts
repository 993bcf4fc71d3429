import { FileError } from '../../platform/io/file-error.ts';
import type { Column } from '../tables/columns.ts';
import type { RowProblem } from '../tables/rows.ts';
import { type Inspected, type InspectOptions, openInput } from './inspect.ts';
import type { DataFile } from './local-files.ts';
import { plainLine } from './plain-lines.ts';
import { isSameReading, openStage, type StagedRows, type StageOptions } from './stage.ts';

export type StageRowsOptions = InspectOptions & {
  readonly stage: StageOptions;
  /** Fail at the first row that does not fit the table's columns, instead of rejecting only that row. */
  readonly strict?: boolean;
  /**
   * The result of calling `inspect` with the same `stage` options. If that call already wrote a staging file
   * with these columns, the input is not read again.
   */
  readonly inspected?: Inspected;
};

/** Writes an input file's rows to a staging file for DuckDB, with these columns. @throws FileError */
export const stageRows = async (
  input: DataFile,
  columns: readonly Column[],
  { inspected, strict, ...options }: StageRowsOptions,
): Promise<StagedRows> => {
  if (inspected?.staged && isSameReading(inspected.columns, columns) && !(strict && inspected.staged.rejects))
    return inspected.staged;
  const fail = (line: number, { code, message }: RowProblem): never => {
    throw new FileError(code, { name: input.name, line }, message);
  };
  await using table = await openInput(input, options);
  await using stage = await openStage(table, columns, {
    ...options.stage,
    ...(strict && { onReject: fail }),
  });
  const plain = columns.map((column) => ({ column }));
  const pattern = table.scan && plainLine(table, plain);
  for await (const batch of table.scan?.batches(() => pattern) ?? table.batches) await stage.write(batch);
  return { ...(await stage.finish()), assumptions: table.assumptions() };
};

/** Files that are staged together are told apart by `line`, which is `fileNumber * linesPerFile` plus the file's line. */
export const linesPerFile = 2 ** 32;

export type FileToStage = {
  readonly input: DataFile;
  readonly fileNumber: number;
  readonly columns: readonly Column[];
  /** The rows that `inspect` kept. Without them, the file is read again. */
  readonly rows: Inspected['rows'];
  readonly options: () => InspectOptions;
};

/**
 * Writes the rows of several small files to one staging file. Their columns must have the same types and time zones.
 * @throws FileError
 */
export const stageTogether = async (
  files: readonly FileToStage[],
  folder: string,
): Promise<Omit<StagedRows, 'assumptions'>> => {
  await using stage = await openStage({}, files[0]?.columns ?? [], { folder, withLines: true });

  for (const { input, fileNumber, columns, rows, options } of files) {
    stage.beginFile(columns, fileNumber * linesPerFile);
    await using table = rows ? undefined : await openInput(input, options());
    for await (const batch of table?.batches ?? [rows ?? []]) await stage.write(batch);
  }
  return await stage.finish();
};
