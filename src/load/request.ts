import type { Pool } from 'pg';
import type { InspectOptions } from '../files/files.ts';
import type { FileCache, Lake, PersonalColumn, Policies, TableDefinition } from '../lake/lake.ts';
import type { Progress } from '../platform/jobs/runs.ts';
import type { S3Options } from '../platform/store/s3.ts';
import type { OriginOptions } from './recipe/origin.ts';
import type { Recipe } from './recipe/recipe.ts';
import type { DatabaseSource } from './sources/database.ts';

export type LoadDeps = {
  readonly pool: Pool;
  readonly lake: Lake;
  readonly files: FileCache;
  /** Folder for downloads, unpacked archives and staged rows. */
  readonly workFolder: string;
  /** Access policies. If given, a load warns about CPF columns that are not declared personal. */
  readonly policies?: Policies;
  /** Whether the lake's tables are in Glue, where Athena reads them. */
  readonly usesGlue?: boolean;
  readonly s3?: S3Options;
  readonly stdin?: AsyncIterable<Uint8Array>;
  readonly onProgress?: (step: string, progress: Progress) => void;
};

export type LoadRequest = OriginOptions & {
  /** Files, folders, patterns, `s3://` addresses or `-`; or a database's table or query. */
  readonly from: readonly string[] | DatabaseSource;
  /** Each source is the folder of a DynamoDB export. Default: each file's format is detected. */
  readonly format?: 'dynamodb';
  readonly table: string;
  /** Add the rows. Without this or another mode, the load takes the table's; see memory.ts. */
  readonly append?: boolean;
  /** Set once the load has taken its table's mode. */
  readonly isModeInherited?: boolean;
  /** In an append, what a loaded file is if it has changed and not only grown. Default: the table's answer. */
  readonly changedFiles?: 'correction' | 'delivery' | undefined;
  /** Read every sheet that has the header of the open one. */
  readonly allSheets?: boolean;
  /** Replace the table's rows instead of appending. */
  readonly replace?: boolean;
  /** Replace the rows that have the same values in these columns. */
  readonly key?: readonly string[];
  /** With `key`, which of a folder's files wins a key. Default: the table's, or `name`. See inputs/precedence.ts. */
  readonly precedence?: 'name' | 'arrival' | undefined;
  /**
   * Replace the rows that have the input's values in these columns, which come from file names, folders or constants.
   */
  readonly replaceBy?: readonly string[];
  /** Hold back a replaced table, day or partition that would lose more than this percentage of its rows. Default: 50. */
  readonly maxShrink?: number;
  /** Maps a column's old title to its new one. Files with either title fill the same column. */
  readonly rename?: Readonly<Record<string, string>>;
  /** A recipe to use instead of the table's stored one. */
  readonly recipe?: Recipe;
  /** Whether to add columns for `name=value` folders. Default: only to a new table. */
  readonly partitions?: boolean;
  /**
   * Accept a file that lacks columns of the table, and widen the column types of a table that
   * has no stored recipe.
   */
  readonly evolve?: boolean;
  /** Load files even if they were loaded before or would be held back, and let `replace` empty the table. */
  readonly force?: boolean;
  /** Fail the load if more rows than this would be quarantined. Default: see `maxRejected`. */
  readonly maxQuarantined?: number;
  /** Load a file even if its totals line disagrees with its rows. */
  readonly ignoreTotals?: boolean;
  readonly readers?: TableDefinition['readers'];
  /** Personal columns to add to those that the table already declares. */
  readonly personal?: Readonly<Record<string, Partial<PersonalColumn>>> | undefined;
  /** The period for the columns that `personal` declares with `erase`, or else for those declared so before. */
  readonly retain?: PersonalColumn['retain'];
  readonly reader?: InspectOptions;
  /** The zone of times without an offset in a column of a declared type, if nothing else gives one. Default: UTC. */
  readonly defaultZone?: string;
  /**
   * The `lastro load` arguments with which `lastro runs retry` repeats this load; absent if it cannot be
   * repeated.
   */
  readonly retryArguments?: readonly string[];
  readonly signal?: AbortSignal;
};
