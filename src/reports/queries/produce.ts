import { join } from 'node:path';
import type { Pool } from 'pg';
import {
  configuredPolicies,
  grantedTables,
  guardTables,
  type KeptRead,
  mayRepeatRead,
  noteReads,
  openConfiguredLake,
  openEngine,
  QueryError,
  type ResultStyle,
  recordPersonalRead,
  resultFile,
  stageResult,
} from '../../lake/lake.ts';
import type { Config } from '../../platform/config.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import type { Principal } from '../../platform/http/auth.ts';
import { writeCsv, writeJson, writeNdjson, writeParquet } from '../../platform/io/writers/copy-formats.ts';
import type { OutputFile } from '../../platform/io/writers/report-file.ts';
import { ReportTooLargeError } from '../../platform/io/writers/too-large.ts';
import { writeWorkbook } from '../../platform/io/writers/xlsx.ts';
import { maskText } from '../../shared/mask.ts';
import { hiddenDefaultNotices, type QueryNotice } from '../../shared/wording/query-notices.ts';
import type { ProducedReport, ProduceInput, ProduceOptions, ReportRequest } from '../contract.ts';
import { ReportDeniedError, ReportQueryError } from '../errors.ts';
import { contentTypes, writeHashed } from '../formats/report-file.ts';
import {
  closedPanelNote,
  filtersNote,
  type NamedNotices,
  type Note,
  noteFile,
  noticesNote,
} from './notes.ts';

type Deps = { readonly config: Config; readonly db: Pool };
type Reader = Pick<Principal, 'clientId' | 'subject' | 'scopes' | 'areas'>;
type Sheet = { readonly name: string; readonly timeZone: string; readonly file: OutputFile };

/** A join without its condition must not fill the worker's disk. */
const maxRows = 10_000_000;

const clock = (): Date => new Date();

/** Opens the lake with the policies and the reader's grants as they are now. */
const openFor = async ({ config, db }: Deps, reader: Reader) => {
  const policies = await configuredPolicies(config, db);
  const rights = { ...reader, granted: await grantedTables(db, reader, clock()) };
  const { lake, close } = await openConfiguredLake({ config, pool: db, clock });

  return {
    lake,
    granted: rights.granted,
    guard: (record: Parameters<typeof guardTables>[2]) => guardTables(policies, rights, record),
    [Symbol.asyncDispose]: close,
  };
};

/** Whether the lake would still show a reader all that a stored result was read from. */
export const mayRepeatReads = async (
  deps: Deps,
  reader: Reader,
  reads: readonly KeptRead[],
): Promise<boolean> => {
  await using opened = await openFor(deps, reader);
  const guard = opened.guard(async () => {});

  for (const read of reads) if (!(await mayRepeatRead(opened.lake, guard, read))) return false;
  return true;
};

const styleOf = ({ format, options }: ReportRequest): ResultStyle => {
  if (format === 'xlsx') return 'xlsx';
  if (format === 'parquet') return 'native';
  return options.separator === ';' ? 'excel-csv' : 'text';
};

const write = ({ format, options }: ReportRequest, sheets: readonly Sheet[]): Promise<number> => {
  const [first] = sheets;
  if (!first) throw new Error('expected a query');
  if (format === 'xlsx') return writeWorkbook(sheets, first.file);

  // The text writers know two offsets, and either gives the exact instant.
  const timeZone = first.timeZone === 'America/Sao_Paulo' ? first.timeZone : 'UTC';
  const writers = { csv: writeCsv, json: writeJson, ndjson: writeNdjson, parquet: writeParquet };
  if (format === 'pdf') throw new ReportQueryError('A query has no PDF format.');
  return writers[format](first.file, { ...options, timeZone });
};

/** Makes an error that is the query's own a final failure. Other errors are retried. */
const failureOf = (name: string, error: unknown): unknown => {
  if (!(error instanceof QueryError)) return error;
  if (error.fault === 'query') {
    const message = maskText(`${name}: ${error.message}`).slice(0, 2_000);
    // The params repeat parts of the message, so they are stored only if nothing of it was masked or cut.
    return new ReportQueryError(
      message,
      error.table,
      message.endsWith(error.message) ? error.mistake : undefined,
    );
  }

  return /^out of memory/i.test(error.message)
    ? new ReportTooLargeError(`${name} exceeded the memory limit. Add filters or use fewer groups.`)
    : error;
};

type Guard = ReturnType<typeof guardTables>;

/** Returns a guard that also lists the tables that it refuses. */
const noteRefusals =
  (guard: Guard, tables: string[]): Guard =>
  async (read) => {
    try {
      return await guard(read);
    } catch (error) {
      if (error instanceof QueryError && error.fault === 'query') tables.push(read.table);
      throw error;
    }
  };

/**
 * Writes the whole result of a query, or of each of a dashboard's. It runs as `POST /v1/sql` would for the requester:
 * on DuckDB in a child process, with the lake's masks, row filters and grants. A panel that the requester may not read
 * becomes a note, unless that leaves no result.
 * @throws ReportQueryError, ReportTooLargeError; the signal's reason; errors of the lake
 */
export const produceQueryReport = async (
  deps: Deps,
  { request, viewer, requester }: ProduceInput,
  { folder, signal, progress = () => {} }: ProduceOptions,
): Promise<ProducedReport> => {
  if (!request.query || !requester) throw new ReportDeniedError('A query needs a requester.');
  const until = clock().toISOString();
  const areas = new Set(viewer.areas === 'all' ? ['*'] : viewer.areas);

  await using held = new AsyncDisposableStack();
  const { lake, granted, guard } = held.use(
    await openFor(deps, { ...requester, areas, scopes: new Set(viewer.scopes) }),
  );
  const config = { ...deps.config, SQL_ENGINE: 'duckdb' } as const;
  const engine = await openEngine({ lake: async () => lake, config, isolated: true });
  held.defer(engine.close);

  const path = join(folder, `query.${request.format}`);
  const reads: KeptRead[] = [];
  const noticed: NamedNotices[] = [];
  const sheets: Sheet[] = [];
  let expectedRows = 0;
  const output = {
    path,
    signal,
    progress: (rows: number) => progress({ rows: Math.min(rows, expectedRows), expectedRows }),
  };

  let noteRows = 0;
  const addNote = async (name: string, note: Note): Promise<void> => {
    const { connection } = held.use(await openDuckDb({ temporaryParent: folder }));
    sheets.push({ name, timeZone: 'UTC', file: await noteFile(connection, note, output) });
    noteRows += note.rows.length;
  };

  const { statements } = request.query;
  let omitted = 0;
  for (const { name, sql, parameters: named, timeZone } of statements) {
    const trail = { by: requester.subject, requestId: requester.requestId, sql };
    const noting = noteReads(guard(recordPersonalRead({ db: deps.db, clock }, trail)), granted, reads);
    const refused: string[] = [];
    const options = {
      guard: noteRefusals(noting, refused),
      onNotices: (notices: QueryNotice[]) => noticed.push({ name, notices }),
      named,
      timeZone,
      signal,
      rowLimit: maxRows + 1,
    };
    const result = await stageResult({ engine, workFolder: async () => folder }, sql, options).catch(
      (error: unknown) => {
        omitted += 1;
        if (refused.length === 0 || omitted === statements.length) throw failureOf(name, error);
        return null;
      },
    );
    if (!result) {
      await addNote(name, closedPanelNote(refused.join(', ')));
      continue;
    }

    held.use(result);
    if (result.rows > maxRows)
      throw new ReportTooLargeError(`${name} has more than ${maxRows} rows. Add filters, or group them.`);

    expectedRows += result.rows;
    sheets.push({
      name,
      timeZone,
      file: await resultFile(result, { style: styleOf(request), timeZone }, output),
    });
  }

  const filters = filtersNote(statements);
  if (request.format === 'xlsx' && filters.rows.length > 0) await addNote('Filtros', filters);

  const unfilled = statements.map((each) => ({ name: each.name, notices: hiddenDefaultNotices(each) }));
  // A second sheet would rename a single one, which a program may open by its name.
  const warnings = noticesNote([...unfilled, ...noticed]);
  if (request.format === 'xlsx' && sheets.length > 1 && warnings.rows.length > 0)
    await addNote('Avisos', warnings);

  const written = await writeHashed(path, async () => (await write(request, sheets)) - noteRows).catch(
    (error: unknown) => Promise.reject(signal.reason ?? error),
  );
  const contentType = contentTypes[request.format];
  return {
    ...written,
    path,
    expectedRows,
    contentType,
    snapshotId: null,
    coverage: { until, sources: [] },
    reads: reads.map((read, at) =>
      at === 0 ? { ...read, notices: noticed.flatMap(({ notices }) => notices) } : read,
    ),
  };
};
