import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { findTable, loadTable, parseStatement, scan } from '../../lake/lake.ts';
import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { countSuppressed } from '../../platform/privacy/suppressions.ts';
import type { Notice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Check, Pipeline } from '../definition/declaration.ts';
import { PipelineError } from '../errors.ts';
import { goldInputs } from '../quality/outcomes.ts';
import {
  blockingResults,
  type CheckResult,
  type ChecksRequest,
  type QualityReport,
  runChecks,
} from '../quality/run-checks.ts';
import { sessionQuery } from '../quality/session-query.ts';
import { silverTable } from '../schema/silver-tables.ts';
import type { SilverDeps } from './2-select/lines.ts';
import type { MergedSilver } from './3-merge/merge-lines.ts';
import { checkFailedNotice } from './notices.ts';
import { dropLines, exposeAs, rejectedSql, type Tables } from './workspace.ts';

type CheckDeps = SilverDeps & { readonly clock: () => Date };

/** Whether a check quarantines rows before the merge. All other checks run on the merged result. */
export const quarantines = ({ onFail }: Check): boolean => onFail === 'quarantine';

const failingFile = ({ session }: CheckDeps): string =>
  join(session.folder, `failing-${randomUUID()}.ndjson`);

/**
 * Runs on the incoming rows the quality checks that quarantine failing rows, and moves those rows out of the
 * merge and into its validation errors (`faults`). Returns undefined if there are no such checks.
 * @throws PipelineError if one cannot run
 */
export const quarantineByChecks = async (
  deps: CheckDeps,
  pipeline: Pipeline,
  { lines, dropped, faults }: Tables<'lines' | 'dropped' | 'faults'>,
): Promise<QualityReport | undefined> => {
  const checks = (pipeline.checks ?? []).filter(quarantines);
  if (checks.length === 0) return undefined;
  const { connection } = deps.session;
  return withTables(deps, pipeline, undefined, async () => {
    await connection.run(`CREATE OR REPLACE VIEW live_lines AS SELECT * FROM ${lines} WHERE NOT _deletes`);
    const report = await runChecks(
      { query: sessionQuery(connection), clock: deps.clock },
      {
        table: silverTable(pipeline.name),
        relation: 'live_lines',
        pointer: ['_registro'],
        checks,
        file: failingFile(deps),
      },
    );
    const unrun = report.results.filter(({ outcome, checkedRows }) => outcome === 'error' && checkedRows > 0);
    if (unrun.length > 0) {
      throw new PipelineError(
        `${pipeline.name}: ${unrun.map(shown).join('; ')}; nothing was committed to silver. Correct the check, or remove it`,
      );
    }

    if (report.failing.lines > 0) {
      await connection.run(
        `INSERT INTO ${faults} SELECT CAST(json_extract_string(pointer, '$._registro') AS BIGINT), NULL, 'verificacao', "check" || ': ' || reason, 'linha', NULL
         FROM read_json(${quoteText(report.failing.file)}, format = 'newline_delimited', maximum_object_size = ${Math.max(16_777_216, report.failing.longestLine + 1024)},
           columns = {"check": 'VARCHAR', reason: 'VARCHAR', pointer: 'VARCHAR'})`,
      );
      await dropLines(
        deps.session,
        { dropped },
        `SELECT _line FROM ${lines} WHERE _registro IN (${rejectedSql(faults)})`,
      );
    }
    return report;
  });
};

/** An erased row's values are gone, so `sql` and `reference` checks cannot allow for it. Their failures name it instead. */
const erasureNotesOf = async (
  deps: CheckDeps,
  silver: string,
  checks: readonly Check[],
): Promise<Map<Check, string>> => {
  const notes = new Map<Check, string>();

  for (const check of checks) {
    const tables = await tablesOf(deps, { checks: [check] });
    // Rows that an erasure keeps out of silver are missing from gold too, so report them even if the SQL reads only
    // gold.
    if (check.kind === 'sql') tables.add(silver);

    const missing: string[] = [];
    for (const table of tables) {
      const rows = await countSuppressed(deps.pool, table);
      if (rows > 0) missing.push(`${plainCount(rows, 'row')} of ${table}`);
    }
    if (missing.length > 0)
      notes.set(check, `erasures left out ${missing.join(' and ')}, which must stay out`);
  }
  return notes;
};

const silverRequest = async (
  deps: CheckDeps,
  { name, silver }: Pipeline,
  checks: readonly Check[],
): Promise<ChecksRequest> => ({
  erasedRows: await countSuppressed(deps.pool, silverTable(name)),
  erasureNotes: await erasureNotesOf(deps, silverTable(name), checks),
  table: silverTable(name),
  pointer: [...silver.key, 'captura_id', 'posicao'],
  checks,
  file: failingFile(deps),
});

/** Runs checks on the tables as they are committed. Silver must exist. */
export const checkCommitted = async (
  deps: CheckDeps,
  pipeline: Pipeline,
  checks: readonly Check[],
  source?: ChecksRequest['source'],
): Promise<QualityReport> => {
  const request = { ...(await silverRequest(deps, pipeline, checks)), source };
  using silver = await scan(deps, await loadTable(deps.lake, request.table));

  return await withTables(deps, { ...pipeline, checks }, { rows: async () => silver.relation }, () =>
    runChecks({ query: sessionQuery(deps.session.connection), clock: deps.clock }, request),
  );
};

/**
 * Runs the non-quarantine checks on the merged, uncommitted silver. Returns undefined if there are none or
 * nothing changed.
 */
export const checkSilver = async (
  deps: CheckDeps,
  pipeline: Pipeline,
  merged: MergedSilver,
): Promise<QualityReport | undefined> => {
  const checks = (pipeline.checks ?? []).filter(
    (check) => !quarantines(check) && check.kind !== 'source' && goldInputs(pipeline, check).length === 0,
  );
  if (checks.length === 0 || !merged.changed) return undefined;
  const table = silverTable(pipeline.name);
  const request = await silverRequest(deps, pipeline, checks);
  const references = checks.flatMap((check) => (check.kind === 'reference' ? [check.table] : []));
  // SQL checks run in the local DuckDB session: they use its dialect, and only there can the silver table's
  // name refer to the uncommitted rows.
  if (merged.remoteRows && !checks.some(({ kind }) => kind === 'sql') && !references.includes(table)) {
    await deps.lake.cluster?.publish(references);
    const { query, relation } = await merged.remoteRows();
    return runChecks({ query, clock: deps.clock }, { ...request, relation });
  }
  return withTables(deps, pipeline, merged, () =>
    runChecks({ query: sessionQuery(deps.session.connection), clock: deps.clock }, request),
  );
};

/** Enforces the blocking checks. @throws PipelineError if one failed or could not run */
export const requireQuality = (pipeline: Pipeline, report: QualityReport): void => {
  const stopping = blockingResults(report);
  if (stopping.length > 0) {
    throw new PipelineError(
      `${pipeline.name}: ${stopping.map(shown).join('; ')}; nothing was committed to silver`,
    );
  }
};

const shown = ({ name, outcome, expected, found }: CheckResult): string =>
  `check "${name}" ${outcome === 'error' ? 'could not be run' : 'failed'}: expected ${expected}, found ${found ?? 'nothing'}`;

/** Returns a message for each data quality check in the report that failed or could not be run. */
export const qualityNotices = (report: QualityReport | undefined): Notice[] =>
  (report?.results ?? [])
    .filter(({ outcome }) => outcome !== 'pass')
    .map((result) => checkFailedNotice({ result: shown(result) }));

/**
 * Runs `work` with session views of the tables that the checks reference. Silver's view shows the rows of
 * `merged`.
 */
const withTables = async <T>(
  deps: CheckDeps,
  pipeline: Pipeline,
  merged: Pick<MergedSilver, 'rows'> | undefined,
  work: () => Promise<T>,
): Promise<T> => {
  const { session, lake } = deps;
  const own = silverTable(pipeline.name);
  using held = new DisposableStack();
  const views: string[] = [];
  const show = async (name: string, select: string): Promise<void> => {
    views.push(name.split('.').map(quoteName).join('.'));
    await exposeAs(session, name, select);
  };
  const rowsOf = async (name: string): Promise<string | undefined> => {
    const table = await findTable(lake, name);
    return table ? held.use(await scan(deps, table)).relation : undefined;
  };
  try {
    if (merged) await show(own, `SELECT * FROM ${await merged.rows()}`);
    for (const name of await tablesOf(deps, pipeline)) {
      const rows = name === own ? undefined : await rowsOf(name);
      if (rows !== undefined) await show(name, `SELECT * FROM ${rows}`);
    }
    return await work();
  } finally {
    for (const view of views) await session.connection.run(`DROP VIEW IF EXISTS ${view}`).catch(() => {});
  }
};

/** The tables that these checks name. */
export const tablesOf = async (
  { session }: CheckDeps,
  { checks = [] }: Pick<Pipeline, 'checks'>,
): Promise<Set<string>> => {
  const names = new Set<string>();
  for (const check of checks) {
    if (check.kind === 'reference') names.add(check.table);
    if (check.kind !== 'sql') continue;
    // Ignore parse errors here; running the check reports them as an `error` result.
    const parsed = await parseStatement(session.connection, check.sql).catch(() => undefined);
    for (const { namespace, table } of parsed?.tables ?? []) names.add(`${namespace}.${table}`);
  }
  return names;
};
