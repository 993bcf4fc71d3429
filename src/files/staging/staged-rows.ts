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
  return stage.finish();
};
