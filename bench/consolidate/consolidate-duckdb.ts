import { DuckDBInstance } from '@duckdb/node-api';

// The DuckDB baseline. Arguments: <how> <folder> <file>. Each tuned variant is the fastest of those tried:
// one or two threads; formats auto, unstructured and newline_delimited; object sizes from 64 KB; with and
// without file names. No variant preserves order or validates its input: one bad file aborts it.
// - manual: the statement from DuckDB's manual
// - columns: explicit columns, which drop other fields; faster with one thread, because two contend
// - documents: each whole document as JSON text, as in Lastro's rows
const [how = 'manual', folder = '', to = ''] = process.argv.slice(2);
// Spill into the benchmark's own folder, because a killed DuckDB leaves gigabytes behind.
const instance = await DuckDBInstance.create(':memory:', { temp_directory: `${to}.tmp` });
const connection = await instance.connect();
const glob = `${folder}/**/*.json`;
const written = `(FORMAT parquet, COMPRESSION zstd, ROW_GROUP_SIZE 20480)`;
if (how === 'manual') {
  await connection.run(
    `COPY (SELECT * FROM read_json('${glob}')) TO '${to}' (FORMAT parquet, COMPRESSION zstd)`,
  );
} else {
  await connection.run('SET preserve_insertion_order = false');
  await connection.run(`SET threads = ${how === 'columns' ? 1 : 2}`);
  const relation =
    how === 'columns'
      ? `read_json('${glob}', format = 'unstructured', filename = true, hive_partitioning = false, maximum_object_size = 65536,
           columns = {id: 'VARCHAR', type: 'VARCHAR', "at": 'VARCHAR', customer: 'JSON', items: 'JSON', sequence: 'JSON',
                      extra: 'JSON', audit: 'JSON', details: 'VARCHAR'})`
      : `read_ndjson_objects('${glob}', filename = true, hive_partitioning = false, maximum_object_size = 65536)`;
  await connection.run(`COPY (SELECT * FROM ${relation}) TO '${to}' ${written}`);
}
