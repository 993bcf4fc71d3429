import { literalPath } from '../../platform/duckdb/session.ts';
import type { FileFormat } from './format.ts';

export const parquet: FileFormat = {
  label: 'a Parquet file',
  matches: ({ start }) => start.startsWith('PAR1'),
  relation: (path) => `read_parquet(${literalPath(path)}, hive_partitioning = false)`,
};
