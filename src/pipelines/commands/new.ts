import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { installationZone } from '../../lake/lake.ts';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { registerFile } from '../../platform/cli/registered-files.ts';
import { connectionsOf } from '../../platform/connections/connections.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { writeOutputFile } from '../../platform/io/output-file.ts';
import { databaseKind } from '../../shared/database-url.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { openTransport } from '../extract/http.ts';
import { childTables } from '../sample/child-tables.ts';
import { describeDates } from '../sample/date-windows.ts';
import { probeApi } from '../sample/probe.ts';
import {
  definitionFor,
  literal,
  type Proposal,
  propose,
  proposedWindows,
  readSample,
} from '../sample/propose.ts';
import { proposeForTable } from '../sample/propose-table.ts';
import { parametersOf, parseRequest } from '../sample/request.ts';
import { describeSchedule } from '../sample/schedule-note.ts';

/**
 * The template that `lastro pipeline new` writes. It runs unchanged against the sandbox's daily rates API.
 */
const example = (
  name: string,
  sandboxPort: number,
  zone: string,
): string => `import { definePipeline, secret } from 'lastro';

// A pipeline is one file. docs/data/pipelines.md explains every field.
export default definePipeline({
  // Tables: bronze.${name} (raw responses), silver.${name} (typed rows, the latest per key).
  name: '${name}',
  about: 'one-line description of the source',
  // Who may read the tables: 'admin', 'lake' (every token with lake:read) or { areas: ['CRD01'] }.
  readers: 'admin',
  source: {
    kind: 'http',
    // The default is the sandbox's synthetic rates: replace it with your API. The variable overrides it.
    base: { env: '${name.toUpperCase()}_URL', default: 'http://127.0.0.1:${sandboxPort}/apis/rates' },
    // {from:…} is the start of the range, {last:…} its last day, {to:…} its end (exclusive).
    path: '/v1/rates?from={from:date}&to={last:date}&page={page}&size={limit}',
    headers: {
      // secret() reads a value from the environment; bronze stores only its name.
      // authorization: secret('${name.toUpperCase()}_TOKEN', 'Bearer '),
    },
    // auth: { kind: 'client_credentials', url: { env: …, default: 'https://…/token' }, id: secret(…), secret: secret(…) },
    // none, page, offset, cursor, link or odata. Add total or hasMore if the response has them: it saves calls.
    pagination: { kind: 'page', size: 100 },
    // Path of the list of records in the response.
    records: 'items',
    rateLimit: { requests: 5, perSeconds: 1 },
    retry: { tries: 5 },
  },
  // Time zone of the windows and of the dates in requests.
  zone: '${zone}',
  // One window per day from this date, due once the day has ended. Each request also reloads the previous three days.
  // It runs at 02:00; add cron: '30 6 * * 1-5' to change that.
  windows: [{ every: 'day', from: '2024-01-01', lag: 1, lookback: 3 }],
  silver: {
    // Read values and name new fields as lastro load does.
    rules: 'common',
    columns: {
      // from: path in the record (default: the column's name); format: for dates that are not ISO 8601
      dia: { type: 'date', from: 'date', required: true },
      moeda: { type: 'string', from: 'currency', required: true },
      // Decimals are never rounded: a value with more digits violates the contract.
      taxa: { type: 'decimal(18,6)', from: 'rate', required: true },
    },
    key: ['dia', 'moeda'],
    // evolve, freeze, quarantine_row, quarantine_value
    contract: { columns: 'evolve', types: 'quarantine_row' },
    // The run fails if a larger share of the rows is quarantined.
    budget: { share: 0.05 },
    // Min number of records in a range. A successful response with fewer is treated as a failure.
    expects: () => 0,
  },
  checks: [
    { kind: 'range', column: 'taxa', min: 0, onFail: 'quarantine' },
    { kind: 'unique', columns: ['dia', 'moeda'], onFail: 'stop' },
  ],
  gold: [
    {
      name: '${name}_mensal',
      about: 'Taxa média de cada moeda, por mês',
      // Time zone in which the SQL cuts timestamps into days. Without it: UTC, on DuckDB, Trino or Athena.
      zone: '${zone}',
      sql: \`SELECT moeda, CAST(date_trunc('month', dia) AS DATE) AS mes, count(*) AS dias,
     CAST(avg(taxa) AS DECIMAL(18, 6)) AS media
FROM silver.${name} GROUP BY moeda, CAST(date_trunc('month', dia) AS DATE)\`,
      key: ['moeda', 'mes'],
    },
  ],
  // tables: max age of the newest row, per table or per value of a column (by).
  freshness: { hours: 48, tables: [{ table: 'silver.${name}', column: 'dia', by: 'moeda', hours: 96 }] },
});
`;

export type NewOptions = {
  folder?: string;
  from?: string;
  sourceTable?: string;
  key?: string[];
  exclude?: string[];
  header?: string[];
  keepDates?: boolean;
  print?: boolean;
  json?: boolean;
};

const proposeFrom = async (
  context: CliContext,
  name: string,
  options: { from: string; header: readonly string[]; keepDates?: boolean },
): Promise<Proposal> => {
  const scheme = /^([a-z][\w+:]+):\/\//i.exec(options.from)?.[1];
  if (scheme === undefined) return readSample(options.from);
  // The rest of an unknown URL is not shown, because it may have a password.
  if (!/^https?$/i.test(scheme))
    throw new ExpectedError(`--from: expected a file, https://, postgres:// or mysql://, found ${scheme}://`);

  const request = parseRequest(name, options, context.env);
  const transport = openTransport(Object.values(connectionsOf(context.config()).sources));
  return withOpened(Promise.resolve(transport), async ({ send }) => {
    const { path, ...probed } = await probeApi(send, request, context.signal);
    return propose({ ...probed, request: { ...request, path } }, options);
  });
};

const describeKey = ({ key, count, timeField }: Proposal): string => {
  if (!key) {
    return `${count === 1 ? 'one record shows no key' : 'no key was found'}: name the columns that identify a row in silver.key`;
  }

  const columns = key.map(({ name }) => name).join(', ');
  return timeField === undefined
    ? `key: ${columns}, unique in ${plainCount(count, 'record')}; check that it is unique in the whole list`
    : `a series of ${plainCount(count, 'entry', 'entries')}: one row for each ${columns}`;
};

/** Says what was proposed, and what is left to do before the first run. */
const describe = (proposal: Proposal, env: NodeJS.ProcessEnv): string[] => {
  const { request, paging, count, dates, timeField } = proposal;
  const keyLine = describeKey(proposal);
  if (!request)
    return [keyLine, 'set its base and path, and check the pagination; with --from URL, Lastro does both'];

  const unset = Object.entries(request.secrets).filter(([variable, value]) => env[variable] !== value);
  const exposed = [...parametersOf(request.path).keys()].filter((name) =>
    /(key|token|secret|password|senha)$/i.test(name),
  );
  return [
    ...(paging ? [`pagination, tested on two pages: ${literal(paging.pagination)}`] : []),
    ...(paging || timeField !== undefined
      ? []
      : [`no second page was found: check that the list has only ${plainCount(count, 'record')}`]),
    keyLine,
    ...(dates ? describeDates(dates) : []),
    ...unset.map(([variable]) => `credentials are not written to the file: set ${variable}, for workers too`),
    ...exposed.map(
      (name) => `the parameter ${name} is stored in the file and in bronze; if it is a secret, use --header`,
    ),
  ];
};

/** Returns the text of the pipeline's file, and what to tell its user. */
const draft = async (
  context: CliContext,
  name: string,
  { from, sourceTable: table, key, exclude, keepDates, header = [] }: NewOptions,
): Promise<{ text: string; notes: string[]; windows?: Pipeline['windows'] }> => {
  const isDatabase = from !== undefined && databaseKind(from) !== undefined;
  if (isDatabase !== (table !== undefined))
    throw new ExpectedError(
      'a database needs both options, as in --from postgres://reader@db/erp --source-table public.contratos',
    );
  if (!isDatabase && (key || exclude))
    throw new ExpectedError('--key and --exclude need a database in --from');

  const zone = installationZone(context.config()).name;
  const schedule = describeSchedule('day', zone, new Date());
  if (from === undefined)
    return { text: example(name, context.config().LASTRO_SANDBOX_PORT, zone), notes: schedule };
  if (table !== undefined)
    return proposeForTable(
      name,
      { url: from, table, key, exclude },
      { ...context, zone, usesGlue: context.config().LAKE_CATALOG !== 'jdbc' },
    );

  const proposal = await proposeFrom(context, name, { from, header, keepDates });
  const children = childTables(name, proposal).map(
    (child) => `gold.${child.name}: one row for each element of ${child.list}`,
  );
  return {
    text: definitionFor(name, proposal, zone),
    notes: [...describe(proposal, context.env), ...children, ...schedule],
    windows: proposedWindows(proposal),
  };
};

/** `lastro pipeline new` */
export const newCommand = async (context: CliContext, name: string, options: NewOptions): Promise<void> => {
  const { folder, print, json } = options;
  if (!/^[a-z][a-z0-9_]{0,60}$/.test(name)) {
    throw new ExpectedError(
      `expected a name of lower-case letters, digits and _, found ${JSON.stringify(name)}`,
    );
  }

  const target = resolve(folder ?? context.config().LASTRO_PIPELINES ?? 'pipelines');
  const { text, notes, windows } = await draft(context, name, options);
  if (print) return writeOutput(context, json, { pipeline: name, content: text, windows }, text.trimEnd());

  const file = join(target, `${name.replaceAll('_', '-')}.ts`);
  await mkdir(target, { recursive: true });
  await writeOutputFile(file, text, { replace: false }).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'EEXIST'
      ? new ExpectedError(`${file} already exists; nothing was written`, 1)
      : error;
  });
  await registerFile(context, 'pipelines', file);

  const lines = [`wrote ${file}`, ...notes, `next: lastro pipeline run ${name}`];
  await writeOutput(context, json, { pipeline: name, file, windows }, lines.join('\n'));
};
