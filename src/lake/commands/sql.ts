import { createReadStream } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { integerOption, positiveOption } from '../../platform/cli/numbers.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import type { Config } from '../../platform/config.ts';
import { produceOutputFile } from '../../platform/files/output-file.ts';
import { addReaderOptions, type ReaderFlags, readerOptions } from '../../platform/files/reader-options.ts';
import { readTextStream } from '../../platform/files/text-file.ts';
import type { CopyTarget, QueryOptions } from '../engines/engine.ts';
import type { Guard } from '../engines/guard.ts';
import { guardForTerminal } from '../policies/personal-reads.ts';
import { configuredPolicies } from '../policies/policies.ts';
import { openCommandLake } from './dependencies.ts';
import type { ExportDeps } from './sql-export.ts';
import { type TextFormat, writers } from './sql-output.ts';

type Options = ReaderFlags & {
  format?: TextFormat | 'parquet';
  engine?: Config['SQL_ENGINE'];
  json?: boolean;
  csv?: boolean;
  output?: string;
  timeout?: number;
  maxRows?: number;
};

/** `lastro sql`: one query over lake tables and local files. */
export const addSqlCommand = (program: Command, context: CliContext): void => {
  const command = program
    .command('sql')
    .description('query lake tables and local files with SQL')
    .argument('[query]', 'one SELECT; if omitted, it is read from standard input or a shell starts')
    .addOption(new Option('--format <format>', 'output format').choices(['table', 'json', 'csv', 'parquet']))
    .option('--json', 'print a JSON array of objects')
    .option('--csv', 'print CSV (RFC 4180) with a header')
    .option('--output <file>', 'write a .parquet, .csv or .ndjson file (fastest for large results)')
    .addOption(
      new Option(
        '--engine <engine>',
        'the engine, which also sets the dialect (default: SQL_ENGINE)',
      ).choices(['duckdb', 'trino', 'athena']),
    )
    .option('--timeout <seconds>', 'cancel the query after this time', positiveOption)
    .option(
      '--max-rows <n>',
      'max rows to print or write (default: 1,000 in a table, otherwise all)',
      integerOption(),
    );
  addReaderOptions(command)
    .addHelpText(
      'after',
      `
Name a table as namespace.table (see \`lastro tables\`), or by its name alone if that is unique.
DuckDB also reads local files: FROM 'clients.csv', FROM 'carteira.xlsx', read_parquet('orders/*.parquet').
In JSON, decimals and integers beyond 2^53 are strings; timestamps are ISO 8601 in UTC.

Examples:
  lastro sql "SELECT area_id, count(*) AS n FROM gold.envelopes GROUP BY ALL ORDER BY n DESC"
  lastro sql --json "SELECT * FROM kconnect.events WHERE ingested_at >= DATE '2026-11-01' LIMIT 10" | jq '.[0]'
  lastro sql "SELECT * FROM gold.envelopes AT (VERSION => 5217643380914)"
  lastro sql --engine trino "SELECT * FROM gold.envelopes FOR VERSION AS OF 5217643380914"
  lastro sql --sheet Dezembro "SELECT sum(valor) FROM 'carteira.xlsx'"
  lastro sql --output ordens.parquet "SELECT * FROM ordens.ordens_arquivadas"
  lastro sql --format parquet "SELECT * FROM gold.envelopes" > envelopes.parquet
  lastro sql < query.sql
  lastro sql`,
    )
    .action((query: string | undefined, options: Options) => runSql(context, query, options));
};

const runSql = async (
  context: CliContext,
  query: string | undefined,
  { json, csv, ...options }: Options,
): Promise<void> => {
  if ([json, csv, options.format !== undefined, options.output !== undefined].filter(Boolean).length > 1) {
    throw new ExpectedError('expected one of --format, --json, --csv and --output');
  }
  const format = json ? 'json' : csv ? 'csv' : (options.format ?? 'table');
  const target = options.output === undefined ? undefined : toTarget(options.output);
  const { signal, stdin, stdout, stderr } = context;
  const isInteractive = query === undefined && 'isTTY' in stdin && stdin.isTTY;
  if (isInteractive && target)
    throw new ExpectedError(
      '--output: expected a query as an argument or on standard input; the shell writes no files',
    );
  await using commandLake = openCommandLake(context);
  try {
    const config = context.config();
    const engineName = options.engine ?? config.SQL_ENGINE;
    const opened = await commandLake.engine(engineName);
    const reading = {
      workFolder: () => workFolder(config.LASTRO_HOME),
      reader: readerOptions(options),
      notice: (text: string) => void stderr.write(`${text}\n`),
    };
    const engine =
      engineName === 'duckdb' ? (await import('./sql-files.ts')).withFileReader(opened, reading) : opened;
    const limits = {
      signal,
      localFiles: true,
      timeoutMs: options.timeout && options.timeout * 1_000,
      // Only DuckDB queries need this guard, which audits reads of columns with personal data. Trino and
      // Athena have their own access control and audit log.
      guard: engineName === 'duckdb' ? await terminalGuard(context) : undefined,
    };
    if (isInteractive) {
      const { runShell } = await import('./sql-shell.ts');
      return await runShell(context, { engine, lake: commandLake.lake, format, limits });
    }
    const sql = query === undefined || query === '-' ? await readTextStream(stdin, 'standard input') : query;
    const exporting = { engine, workFolder: reading.workFolder };
    const exportLimits = { ...limits, maxRows: options.maxRows };
    if (target) {
      const { exportQuery } = await loadExport();
      const { rows, bytes, truncated } = await produceOutputFile(target.file, (file) =>
        exportQuery(exporting, sql, { file, format: target.format }, exportLimits),
      );
      await write(
        stderr,
        `${rows} rows, ${bytes} bytes written to ${options.output}${truncation(truncated)}\n`,
      );
    } else if (format === 'parquet') {
      if ('isTTY' in stdout && stdout.isTTY)
        throw new ExpectedError(
          '--format parquet cannot write to a terminal; redirect standard output or use --output',
        );
      await copyParquet(context, exporting, sql, exportLimits);
    } else {
      const maxRows = options.maxRows ?? (format === 'table' ? 1_000 : undefined);
      const batches = engine.query(sql, { ...limits, maxRows });
      const { rows, truncated } = await writers[format](batches, (text) => write(stdout, text));
      if (truncated || format === 'table') await write(stderr, rowCount(rows, truncated));
    }
  } catch (error) {
    throw signal.aborted ? new ExpectedError('the query was interrupted', 1) : error;
  }
};

// Loaded on demand, because it loads DuckDB.
const loadExport = () => import('./sql-export.ts');

const truncation = (truncated: boolean): string => (truncated ? ', truncated; use --max-rows for more' : '');

const rowCount = (rows: number, truncated: boolean): string =>
  `(${rows} ${rows === 1 ? 'row' : 'rows'}${truncation(truncated)})\n`;

const terminalGuard = async (context: CliContext): Promise<Guard> => {
  const policies = await configuredPolicies(context.config());
  return async (read) => {
    const trail = { db: await context.postgres(), clock: () => new Date() };
    return guardForTerminal(policies, trail)(read);
  };
};

/** Parquet has its index at the end, so the file is written whole and then copied to standard output. */
const copyParquet = async (
  context: CliContext,
  deps: ExportDeps,
  sql: string,
  limits: QueryOptions,
): Promise<void> => {
  await using folder = await mkdtempDisposable(join(await deps.workFolder(), 'sql-'));
  const file = join(folder.path, 'answer.parquet');
  const { exportQuery } = await loadExport();
  const { rows, truncated } = await exportQuery(deps, sql, { file, format: 'parquet' }, limits);
  for await (const chunk of createReadStream(file)) await write(context.stdout, chunk as Buffer);
  if (truncated) await write(context.stderr, rowCount(rows, truncated));
};

const toTarget = (file: string): CopyTarget => {
  const format = (['parquet', 'csv', 'ndjson'] as const).find((each) =>
    file.toLowerCase().endsWith(`.${each}`),
  );
  if (!format)
    throw new ExpectedError(
      `--output: expected a file that ends in .parquet, .csv or .ndjson, found ${JSON.stringify(file)}`,
    );
  return { file: resolve(file), format };
};
