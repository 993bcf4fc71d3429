import { createReadStream } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { addReaderOptions, type ReaderFlags, readerOptions } from '../../files/reader-options.ts';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { integerOption, positiveOption } from '../../platform/cli/numbers.ts';
import { acceptsOut } from '../../platform/cli/output-option.ts';
import { readersOption } from '../../platform/cli/readers-option.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { openOnce } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { produceOutputFile } from '../../platform/io/output-file.ts';
import { readTextStream } from '../../platform/io/text-file.ts';
import { printNotices } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { isTimeZone } from '../../shared/zones.ts';
import type { Readers } from '../iceberg/governance.ts';

import type { Policies } from '../iceberg/policy-schema.ts';
import type { CopyTarget, QueryOptions } from '../query/engine.ts';
import type { Guard } from '../query/guard.ts';
import type { ExportDeps } from '../results/export-query.ts';
import { installationZone } from '../zone.ts';
import { openCommandLake } from './dependencies.ts';
import { type TextFormat, writers } from './sql-output.ts';

type Options = ReaderFlags & {
  format?: TextFormat | 'parquet';
  engine?: Config['SQL_ENGINE'];
  json?: boolean;
  csv?: boolean;
  output?: string;
  excel?: boolean;
  into?: string;
  replace?: boolean;
  readers?: Readers;
  zone?: string;
  timeout?: number;
  maxRows?: number;
};

const zoneOption = (name: string): string => {
  if (!isTimeZone(name)) throw new InvalidArgumentError('expected a time zone such as America/Sao_Paulo');
  return name;
};

/** `lastro sql`: one query over lake tables and local files. */
export const addSqlCommand = (program: Command, context: CliContext): void => {
  const command = acceptsOut(
    effect(program.command('sql'), 'writes', { createsDatabase: 'with-glue', onlyWith: ['into'] }),
  )
    .description('query lake tables and local files with SQL')
    .argument('[query]', 'one SELECT; if omitted, it is read from standard input or a shell starts')
    .addOption(new Option('--format <format>', 'output format').choices(['table', 'json', 'csv', 'parquet']))
    .option('--json', 'print a JSON array of objects')
    .option('--csv', 'print CSV (RFC 4180) with a header')
    .option('--output <file>', 'write an .xlsx, .parquet, .csv or .ndjson file')
    .option('--excel', 'write CSV for a Brazilian Excel: semicolons, decimal commas and day-first dates')
    .addOption(
      new Option(
        '--into <namespace.name>',
        "save the result as a table, with its sources' masks and row filters",
      ).conflicts(['format', 'json', 'csv', 'output', 'excel', 'maxRows']),
    )
    .option('--replace', 'with --into: replace an earlier result')
    .option(...readersOption)
    .addOption(
      new Option(
        '--engine <engine>',
        'the engine, which also sets the dialect (default: SQL_ENGINE)',
      ).choices(['duckdb', 'trino', 'athena']),
    )
    .option(
      '--zone <zone>',
      'the time zone in which the query cuts days, such as America/Sao_Paulo (default: LASTRO_ZONE; UTC on Athena)',
      zoneOption,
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
  lastro sql --zone America/Manaus "SELECT data_criacao::date AS dia, count(*) FROM gold.envelopes GROUP BY ALL"
  lastro sql --sheet Dezembro "SELECT sum(valor) FROM 'carteira.xlsx'"
  lastro sql --output ordens.parquet "SELECT * FROM ordens.ordens_arquivadas"
  lastro sql --output carteira.xlsx "FROM credito.carteira"
  lastro sql --into credito.por_uf "SELECT uf, sum(valor) AS valor FROM credito.carteira GROUP BY uf"
  lastro sql --format parquet "SELECT * FROM gold.envelopes" > envelopes.parquet
  lastro sql < query.sql
  lastro sql`,
    )
    .action((query: string | undefined, options: Options) => runSql(context, query, options));
};

type Target = { readonly file: string; readonly format: CopyTarget['format'] | 'xlsx' | 'excel-csv' };

/** Returns the format for standard output, or the file to write. @throws ExpectedError if the options conflict */
const outputOf = ({ json, csv, excel, output, ...options }: Options) => {
  if ([json, csv, options.format !== undefined, output !== undefined].filter(Boolean).length > 1)
    throw new ExpectedError('expected one of --format, --json, --csv and --output');
  if ((options.replace || options.readers) && options.into === undefined)
    throw new ExpectedError('--replace and --readers need --into');

  const format = json ? 'json' : csv ? 'csv' : (options.format ?? 'table');
  const target = output === undefined ? undefined : toTarget(output, excel);
  const isForPeople = ['table', 'xlsx', 'excel-csv'].includes(target?.format ?? format);
  if (excel && !isForPeople && format !== 'csv')
    throw new ExpectedError('--excel writes CSV; use it alone, or with --output FILE.csv');

  return { format, target };
};

const runSql = async (context: CliContext, query: string | undefined, options: Options): Promise<void> => {
  const { format, target } = outputOf(options);
  const { into, excel } = options;
  const { signal, stdin, stdout, stderr } = context;
  const isInteractive = query === undefined && 'isTTY' in stdin && stdin.isTTY;
  if (isInteractive && (target || into || excel))
    throw new ExpectedError(
      `${into ? '--into' : '--output'}: expected a query as an argument or on standard input; the shell writes no files`,
    );
  if (target?.format === 'csv' && (options.separator || options.decimal || options.encoding))
    await write(
      stderr,
      '--separator, --decimal and --encoding apply to the files read; for the output, see --excel\n',
    );

  await using commandLake = openCommandLake(context);
  try {
    const config = context.config();
    const engineName = options.engine ?? config.SQL_ENGINE;
    const opened = await commandLake.engine(engineName);
    // Athena has no zone for a session.
    const timeZone = options.zone ?? (engineName === 'athena' ? 'UTC' : installationZone(config).name);
    const reading = {
      workFolder: () => workFolder(config.LASTRO_HOME),
      reader: { ...readerOptions(options), defaultZone: timeZone },
      notice: printNotices(stderr),
    };
    const engine =
      engineName === 'duckdb' ? (await import('./sql-files.ts')).withFileReader(opened, reading) : opened;
    const limits = {
      signal,
      localFiles: true,
      timeZone,
      timeoutMs: options.timeout && options.timeout * 1_000,
      // Only DuckDB queries need this guard, which audits reads of columns with personal data. Trino and
      // Athena have their own access control and audit log.
      guard: engineName === 'duckdb' ? terminalGuard(context) : undefined,
    };
    if (options.zone) await write(stderr, `Time zone: ${options.zone}\n`);
    if (isInteractive) {
      const { runShell } = await import('./sql-shell.ts');
      return await runShell(context, { engine, lake: commandLake.lake, format, limits });
    }
    const sql = query === undefined || query === '-' ? await readTextStream(stdin, 'standard input') : query;
    const exporting = { engine, workFolder: reading.workFolder };
    const exportLimits = { ...limits, maxRows: options.maxRows };

    if (into !== undefined) {
      const { guard } = limits;
      if (!guard)
        throw new ExpectedError("--into needs --engine duckdb, which can trace the result's sources");

      const { saveResult } = await import('./results/save.ts');
      const deps = {
        ...exporting,
        lake: await commandLake.lake(),
        pool: await context.postgres(),
        policies: await policiesOf(context),
      };
      await write(
        stdout,
        `${(await saveResult(deps, { ...options, sql, into }, { ...limits, guard })).join('\n')}\n`,
      );
    } else if (target) {
      const { rows, bytes, truncated } = await produceOutputFile(target.file, (file) =>
        exportTo(exporting, sql, { ...target, file }, exportLimits),
      );
      await write(
        stderr,
        `${plainCount(rows, 'row')}, ${plainCount(bytes, 'byte')} written to ${options.output}${truncation(truncated)}\n`,
      );
    } else if (format === 'parquet' || excel) {
      await printFile(context, exporting, sql, excel ? 'excel-csv' : 'parquet', exportLimits);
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

// The writers are loaded on demand, because they load DuckDB.
const exportTo = async (deps: ExportDeps, sql: string, { file, format }: Target, limits: QueryOptions) =>
  format === 'xlsx' || format === 'excel-csv'
    ? (await import('./results/excel.ts')).exportForExcel(deps, sql, { file, format }, limits)
    : (await import('../results/export-query.ts')).exportQuery(deps, sql, { file, format }, limits);

const truncation = (truncated: boolean): string => (truncated ? ', truncated; use --max-rows for more' : '');

const rowCount = (rows: number, truncated: boolean): string =>
  `(${plainCount(rows, 'row')}${truncation(truncated)})\n`;

// A query without tables needs no policies, whose modules load the database's driver.
const policiesOf = async (context: CliContext): Promise<Policies> =>
  (await import('../policies/policies.ts')).configuredPolicies(context.config());

const terminalGuard = (context: CliContext): Guard => {
  const policies = openOnce(() => policiesOf(context));
  return async (read) => {
    const trail = { db: await context.postgres(), clock: () => new Date() };
    const { guardForTerminal } = await import('../policies/personal-reads.ts');
    return guardForTerminal(await policies(), trail)(read);
  };
};

/** Writes a format that cannot be streamed to a file, and copies that to standard output. */
const printFile = async (
  context: CliContext,
  deps: ExportDeps,
  sql: string,
  format: Target['format'],
  limits: QueryOptions,
): Promise<void> => {
  if (format === 'parquet' && 'isTTY' in context.stdout && context.stdout.isTTY)
    throw new ExpectedError(
      '--format parquet cannot write to a terminal; redirect standard output or use --output',
    );

  await using folder = await mkdtempDisposable(join(await deps.workFolder(), 'sql-'));
  const file = join(folder.path, 'result');
  const { rows, truncated } = await exportTo(deps, sql, { file, format }, limits);

  for await (const chunk of createReadStream(file)) await write(context.stdout, chunk as Buffer);
  if (truncated) await write(context.stderr, rowCount(rows, truncated));
};

const toTarget = (file: string, excel = false): Target => {
  const format = (['parquet', 'csv', 'ndjson', 'xlsx'] as const).find((each) =>
    file.toLowerCase().endsWith(`.${each}`),
  );
  if (!format)
    throw new ExpectedError(
      `--output: expected a file that ends in .parquet, .csv, .ndjson or .xlsx, found ${JSON.stringify(file)}`,
    );
  return { file: resolve(file), format: excel && format === 'csv' ? 'excel-csv' : format };
};
