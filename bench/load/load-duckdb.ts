import { DuckDBInstance } from '@duckdb/node-api';

// The baseline: DuckDB converts CSV to Parquet, with the same compression and number of threads as Lastro's
// lake.
// Usage: load-duckdb.ts CSV PARQUET
const [csv, parquet] = process.argv.slice(2);
const connection = await (
  await DuckDBInstance.create(':memory:', { threads: '2', preserve_insertion_order: 'false' })
).connect();
await connection.run(`COPY (FROM read_csv('${csv}')) TO '${parquet}' (FORMAT parquet, COMPRESSION zstd)`);
