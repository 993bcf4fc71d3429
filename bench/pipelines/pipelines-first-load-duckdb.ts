import { openDuckDb, quoteText } from '../../src/platform/duckdb/session.ts';

// The baseline for pipelines-first-load.ts: DuckDB reads the pages and writes typed, zstd-compressed Parquet.
// Arguments: <pages> <file>
const [pages = '', file = ''] = process.argv.slice(2);
await using session = await openDuckDb();
const [begun, cpu] = [performance.now(), process.cpuUsage()];
await session.connection.run(
  `COPY (FROM read_json(${quoteText(`${pages}/*.json`)}, format = 'array', columns = {id: 'BIGINT', contrato: 'VARCHAR', cliente: 'VARCHAR',
     produto: 'VARCHAR', agencia: 'INT', valor: 'DECIMAL(18,2)', saldo: 'DECIMAL(18,2)', dia: 'DATE', situacao: 'VARCHAR', nota: 'VARCHAR'}))
   TO ${quoteText(file)} (COMPRESSION zstd)`,
);
const { user, system } = process.cpuUsage(cpu);
console.log(
  JSON.stringify({
    times: [{ seconds: (performance.now() - begun) / 1e3, cpuSeconds: (user + system) / 1e6 }],
  }),
);
