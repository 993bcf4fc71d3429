import { QueryError } from '../../lake/lake.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { recordsLineage } from '../sql-lineage/sql-lineage.ts';

/** Each column that `silver.sql` copies unchanged under another name, with the declared column that it copies. */
export type RenamedColumns = ReadonlyMap<string, string>;

type Traced = { readonly names: readonly string[]; readonly copied: ReadonlyMap<string, string> };

const traced = new WeakMap<Pipeline['silver'], Traced>();

const trace = async (sql: string, declared: readonly string[]): Promise<Traced> => {
  await using session = await openDuckDb({ threads: 1 });
  const { columns } = await recordsLineage(session.connection, sql, declared);

  const copied = new Map<string, string>();
  for (const { name, origins } of columns) {
    const [origin, another] = origins;
    const source = declared.find((each) => each.toLowerCase() === origin?.column);
    const isCopy = origin?.derivation === 'IDENTITY' && another === undefined;
    if (isCopy && source !== undefined) {
      copied.set(name, source);
    }
  }
  return { names: columns.map(({ name }) => name), copied };
};

/** SQL that cannot be traced has no columns. */
const tracedColumns = async ({ silver }: Pipeline): Promise<Traced> => {
  const declared = Object.keys(silver.columns);
  if (silver.sql === undefined) {
    return { names: declared, copied: new Map(declared.map((name) => [name, name])) };
  }

  const result =
    traced.get(silver) ??
    (await trace(silver.sql, declared).catch((error: unknown) => {
      if (error instanceof QueryError) {
        return { names: [], copied: new Map<string, string>() };
      }
      throw error;
    }));
  traced.set(silver, result);
  return result;
};

/** Returns each column of silver that is an unchanged copy of a declared column, with that column. */
export const copiedColumns = async (pipeline: Pipeline): Promise<ReadonlyMap<string, string>> =>
  (await tracedColumns(pipeline)).copied;

/** Returns the columns that `silver.sql` only renames. */
export const renamedColumns = async (pipeline: Pipeline): Promise<RenamedColumns> =>
  new Map(
    [...(await copiedColumns(pipeline))].filter(
      ([name, source]) => name.toLowerCase() !== source.toLowerCase(),
    ),
  );

/** Returns the columns that the definition gives silver, in their order. */
export const resultColumnNames = async (pipeline: Pipeline): Promise<readonly string[]> =>
  (await tracedColumns(pipeline)).names;
