import { unknownOptions } from '../../shared/unknown-options.ts';
import { tableSource, tableSourceOptions } from '../database/database-source.ts';
import type { SourceDatabase } from '../database/source-table.ts';
import type { CustomSource } from '../definition/declaration.ts';

export type CursorSourceOptions = SourceDatabase & {
  /** `schema.table`; without a schema it is `public`. It needs a primary key. */
  readonly table: string;
  /** A column that grows with every insert and update: `atualizado_em`, or a number from a sequence. */
  readonly cursor: string;
  /**
   * How far before the watermark the next read starts: `10 minutes` for a time, `1000` for a number. A row
   * gets its value when written but is visible only on commit, so choose more than the longest transaction.
   */
  readonly overlap: string;
  /** Max rows per page. Default 20,000. */
  readonly pageRows?: number;
};

/** Reads a PostgreSQL table incrementally by an increasing column, as `databaseSource` does with a `cursor`. */
export const pgCursorSource = (options: CursorSourceOptions): CustomSource => ({
  ...tableSource(options),
  name: `postgres rows ${options.table} by ${options.cursor} less ${options.overlap}`,
  definitionErrors: unknownOptions('pgCursorSource', options, tableSourceOptions),
});
