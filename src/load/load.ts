import {
  keyProperty,
  loadTable,
  parseTableName,
  requireTransactions,
  scan,
  setProperties,
} from '../lake/lake.ts';
import { allRows } from '../platform/duckdb/session.ts';
import { ExpectedError } from '../platform/errors.ts';
import { markIncomplete } from '../platform/jobs/outcomes/outcome.ts';
import { type LeasedRun, runUnderLease } from '../platform/jobs/runs.ts';
import { openScreening } from '../platform/privacy/screening.ts';
import { type Notice, noticeTexts } from '../shared/notice.ts';
import { checkCompleteness } from './completeness/check.ts';
import { type Delivered, describeDelivered } from './completeness/deliveries.ts';
import { rememberPrecedence } from './inputs/precedence.ts';
import { findColumn } from './inputs/schema.ts';
import { loadKind } from './journal.ts';
import { memoryProperties, withMemory } from './memory.ts';
import {
  keyDeclaredNotice,
  keyNotStoredNotice,
  linkDeclaredNotice,
  personalDeclaredNotice,
  readersChangedNotice,
  retentionDeclaredNotice,
} from './notices.ts';
import { countRows, readParts } from './parts.ts';
import { addPersonal, noteLinkChanges, noteUndeclared, withPersonalColumns } from './personal.ts';
import { openSteps } from './progress.ts';
import { fetchFiles, inspectFiles, type Reading, type Selection, selectFiles } from './reading.ts';
import { recordCopies } from './replacing/copies.ts';
import { withoutDamaged } from './replacing/damaged.ts';
import { BrokenDeliveryError, type HeldBack, heldBackText } from './replacing/held-back.ts';
import type { LoadDeps, LoadRequest } from './request.ts';
import { openLoadSession } from './session.ts';
import { databaseName } from './sources/database.ts';
import { sourceLabel } from './sources/files.ts';
import { checkTypedFile } from './sources/typed-files.ts';
import { summaryOf } from './summarise.ts';
import type { LoadSummary } from './summary.ts';
import type { Work } from './work.ts';
import { planOf, writeAndCommit } from './write.ts';
import { screenLinkedRows } from './writing/late-links.ts';
import { applyReaders, readersText } from './writing/readers.ts';
import type { Part } from './writing/relations.ts';
import { retypedRows } from './writing/retype.ts';
import { countTargetRows, dropIfNeverWritten, findTarget } from './writing/target.ts';
import { winningKeys } from './writing/upsert.ts';

export { forgetLoadedFiles } from './journal.ts';
export type { LoadDeps, LoadRequest } from './request.ts';
export { rollbackLoad } from './rollback.ts';
export type { LoadSummary } from './summary.ts';
export { quarantinedDateSql } from './writing/quarantined-dates.ts';

const previewRows = 10;

/** A Parquet file's damaged pages show only when they are read, as an error that names no file. */
const blameDamagedFile = async (work: Work, selection: Selection, error: unknown): Promise<never> => {
  const isUnexplained = !(error instanceof ExpectedError || error instanceof BrokenDeliveryError);
  if (isUnexplained && !work.signal.aborted) {
    await withoutDamaged(work.request, selection, async (file) => {
      if ('format' in file) await checkTypedFile(work.session, file);
    });
  }
  throw error;
};

const withWork = async <Result>(
  deps: LoadDeps,
  given: LoadRequest,
  run: Pick<LeasedRun, 'signal' | 'progress'> & Pick<Work, 'runId'>,
  act: (work: Work, selection: Selection) => Promise<Result>,
): Promise<Result> => {
  const { step, onPercent } = openSteps((name, progress) => {
    run.progress(progress);
    deps.onProgress?.(name, progress);
  });
  const target = await findTarget(deps, given);
  const request = withMemory(given, target.memory);
  await using session = await openLoadSession(deps, run.signal, onPercent);
  const { signal, runId } = run;
  const startWork = async (notices: readonly Notice[]): Promise<Work> => ({
    ...{ deps, request, target, session, signal, runId, step },
    screening: await openScreening(deps.lake.erasures),
    notices: [...notices],
    spellings: new Map(),
  });

  let work = await startWork(target.notices ?? []);
  const fetched = await fetchFiles(work);
  const fetchNotices = [...work.notices];
  const heldBack: HeldBack[] = [];

  while (true) {
    const selection = await selectFiles(work, fetched, heldBack);
    try {
      return await act(work, selection).catch((error: unknown) => blameDamagedFile(work, selection, error));
    } catch (error) {
      if (!(error instanceof BrokenDeliveryError)) throw error;
      heldBack.push(...error.heldBack);
      work = await startWork(fetchNotices);
    }
  }
};

/** For a dry run: fails as the load would if the table's rows do not fit its new types. */
const checkRetyping = async (work: Work, reading: Reading): Promise<void> => {
  const { deps, request, target, session } = work;
  if (target.columns.length === 0 || request.replace) return;
  const basis = await loadTable(deps.lake, request.table);
  const { retyped } = planOf(work, basis, reading);
  if (retyped.length === 0) return;
  using existing = await scan({ ...deps, session }, basis);
  await retypedRows(session, request.table, existing.relation, retyped);
};

/** Reads and checks everything that `load` would, and changes nothing. @throws ExpectedError as `load` does */
export const previewLoad = (deps: LoadDeps, request: LoadRequest): Promise<LoadSummary> =>
  withWork(
    deps,
    request,
    { signal: request.signal ?? new AbortController().signal, progress: () => {}, runId: null },
    async (asked, selection) => {
      if (selection.fresh.length === 0) return { ...summaryOf(asked, selection, {}, []), preview: [] };
      const { session } = asked;
      await session.connection.run('SET preserve_insertion_order = true');
      const reading = await inspectFiles(asked, selection);
      const { schema } = reading;
      await checkRetyping(asked, reading);
      const work = await withPersonalColumns(asked, schema.columns);

      const delivered: Delivered[] = [];
      const preview: Record<string, string | null>[] = [];
      const parts: Part[] = [];
      for await (const part of readParts(work, reading)) {
        parts.push(part);
        delivered.push(await describeDelivered(work, part, await countRows(session, part)));
        const first = `SELECT COLUMNS(*)::VARCHAR FROM ${part.rows} LIMIT ${previewRows - preview.length}`;
        if (preview.length < previewRows)
          preview.push(...((await allRows(session.connection, first)) as typeof preview));
        const present = schema.columns.filter(({ name }) => part.names.includes(name));
        if (parts.length === 1) await noteUndeclared(work, part.rows, present);
      }

      const checkKeys = await checkCompleteness(work, selection, reading, delivered);
      await checkKeys();
      if (schema.key.length > 0) await winningKeys(work, { ...selection, parts }, schema.key);
      if (reading.oldRows?.counts.some((count) => count > 0)) {
        // Imported only here, to keep the start of an ordinary load short.
        const { followerNotices, followersOf } = await import('../publish/publish.ts');
        work.notices.push(...followerNotices(await followersOf(deps.pool, request.table)));
      }
      work.notices.push(...work.screening.notices());
      const files = delivered.map(({ file }) => file);
      const summary = summaryOf(work, selection, reading, files);
      return { ...summary, ...(request.replace && { rowsBefore: await countTargetRows(work) }), preview };
    },
  );

const declareKey = async (
  { deps: { lake }, request: { table }, target, notices }: Work,
  names: readonly string[],
): Promise<void> => {
  const missing = names.filter((name) => !findColumn(target.columns, name));
  if (missing.length > 0) {
    notices.push(keyNotStoredNotice({ table, missing }));
    return;
  }

  const key = names.map((name) => findColumn(target.columns, name)?.name);
  const { properties } = (await loadTable(lake, table)).metadata;
  if (properties[keyProperty] === JSON.stringify(key)) return;

  await setProperties(lake, table, { [keyProperty]: JSON.stringify(key) });
  notices.push(keyDeclaredNotice({ key, table }));
};

/**
 * Finishes a load whose files were all loaded before, or held back. It writes no rows, but still sets the table's read
 * permissions, key and personal-data columns.
 */
const loadNothing = async (asked: Work, selection: Selection, run: LeasedRun): Promise<LoadSummary> => {
  await markIncomplete(asked.deps.pool, run.runId, selection.heldBack.map(heldBackText));
  const summary = { ...summaryOf(asked, selection, {}, []), runId: run.runId, updated: 0 };
  if (asked.target.columns.length === 0) return summary;

  const work = await withPersonalColumns(asked, asked.target.columns);
  const { deps, request, notices } = work;
  if (request.personal) {
    const before = await loadTable(deps.lake, request.table);
    await screenLinkedRows(work, before);
    await addPersonal(deps.lake, before, request.personal);
    notices.push(personalDeclaredNotice({ personal: Object.keys(request.personal), table: request.table }));
    for (const [column, { via }] of Object.entries(request.personal))
      if (via) notices.push(linkDeclaredNotice({ column, via }));
    if (request.retain) {
      const { days, from, linked = true } = request.retain;
      notices.push(retentionDeclaredNotice({ linked, days, from }));
    }
    noteLinkChanges(work, before);
  }
  if (request.key && !request.isModeInherited) await declareKey(work, request.key);
  await rememberPrecedence(work);
  if (request.changedFiles !== work.target.memory.changedFiles) {
    const memory = { ...work.target.memory, changedFiles: request.changedFiles };
    await setProperties(deps.lake, request.table, memoryProperties(memory));
  }
  if (request.readers && (await applyReaders(deps, request, run.fence)))
    notices.push(readersChangedNotice({ table: request.table, readers: readersText(request.readers) }));

  await recordCopies(deps.pool, work, selection, run.runId);
  return { ...summary, notices: noticeTexts(notices) };
};

/**
 * Loads files, or a database's table or query, into a lake table, which is created if it does not exist. The
 * rows, the quarantined rows, the list of loaded files, the ledger and the end of the run are one commit: a
 * load that fails or is killed changes no rows, grants no read access and can be run again.
 * @throws ExpectedError if an input cannot be read or is ambiguous, or if too many rows are rejected
 * @throws LeaseHeldError if another load holds the table
 */
export const load = async (deps: LoadDeps, request: LoadRequest): Promise<LoadSummary> => {
  const { from, table, signal, retryArguments } = request;
  parseTableName(table);
  requireTransactions(deps.lake, 'a load');
  const source = 'url' in from ? databaseName(from) : sourceLabel(from);
  const input = retryArguments && { table, arguments: retryArguments };
  return runUnderLease(
    { pool: deps.pool, clock: deps.lake.clock, signal },
    { kind: loadKind, subject: table, source, input },
    (run) =>
      withWork(deps, request, run, async (work, selection) => {
        if (selection.fresh.length === 0) return loadNothing(work, selection, run);
        try {
          return await writeAndCommit(work, selection, run);
        } catch (error) {
          // If the lease was lost, another run may own the table by now. Leaving an empty table does not
          // affect the next load.
          if (!run.signal.aborted) await dropIfNeverWritten(deps, table).catch(() => {});
          throw error;
        }
      }),
  );
};
