import {
  type Change,
  commit,
  currentSchema,
  expiredRowNotices,
  heldCopyNotices,
  keyProperty,
  loadTable,
  markSuperseding,
  recipeProperty,
  replacesProperties,
  type Table,
  TableConflictError,
} from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { sizeOf } from '../platform/io/source.ts';
import { markIncomplete } from '../platform/jobs/outcomes/outcome.ts';
import type { LeasedRun } from '../platform/jobs/runs.ts';
import { journalTableChange } from '../platform/journal/table-changes.ts';
import { messageOf } from '../shared/errors.ts';
import { noticeTexts } from '../shared/notice.ts';
import { sum } from '../shared/sum.ts';
import { plainCount } from '../shared/wording/counted.ts';
import { checkCompleteness } from './completeness/check.ts';
import { guessedOrders } from './completeness/date-orders.ts';
import { type Delivered, describeDelivered } from './completeness/deliveries.ts';
import { rememberPrecedence } from './inputs/precedence.ts';
import { readAs } from './inputs/read-as.ts';
import { zoneIn } from './inputs/schema.ts';
import { type LoadedFile, recordFiles, recordInterval } from './journal.ts';
import { memoryAfter, memoryProperties, memoryProperty } from './memory.ts';
import { countRows, readParts } from './parts.ts';
import { addPersonal, noteLinkChanges, noteMasked, withPersonalColumns } from './personal.ts';
import { inspectFiles, type Reading, type Selection } from './reading.ts';
import { recipeProperties } from './recipe/recipe.ts';
import { recordCopies } from './replacing/copies.ts';
import { fileValues } from './replacing/file-values.ts';
import { heldBackText } from './replacing/held-back.ts';
import { isInListing } from './replacing/outdated.ts';
import { supersededFiles } from './replacing/select.ts';
import { recordedName } from './sources/files.ts';
import { summaryOf } from './summarise.ts';
import type { LoadSummary } from './summary.ts';
import type { Work } from './work.ts';
import { tableChanges } from './writing/changes.ts';
import { keepComments } from './writing/comments.ts';
import { openPartWriter, type WrittenPart } from './writing/data-files.ts';
import { screenLinkedRows } from './writing/late-links.ts';
import { quarantineChange } from './writing/quarantine.ts';
import { applyReaders, narrowReaders } from './writing/readers.ts';
import type { Part } from './writing/relations.ts';
import { planColumns, type SchemaPlan } from './writing/retype.ts';
import { prepareTable } from './writing/target.ts';

/** Plans the changes that give the table the columns of a load. */
export const planOf = ({ request, target }: Work, basis: Table, { schema, recipe }: Reading): SchemaPlan => {
  // Existing rows need a time zone for conversion only if the load keeps them.
  const keepsRows = target.columns.length > 0 && !request.replace;
  return planColumns(basis, schema.columns, (name) =>
    keepsRows ? zoneIn(recipe, request.reader ?? {}, name) : 'UTC',
  );
};

type Written = Delivered & Omit<WrittenPart, 'rows'>;

const writeFiles = async (work: Work, reading: Reading, table: Table): Promise<Written[]> => {
  const write = openPartWriter(work, table);
  const results: Written[] = [];

  for await (const part of readParts(work, reading)) {
    // An upsert writes later, once it knows which file wins each key.
    const { rows, ...written } = work.request.key
      ? { rows: await countRows(work.session, part), data: [], places: [] }
      : await write(part);
    results.push({ ...written, ...(await describeDelivered(work, part, rows)) });
  }
  return results;
};

/**
 * Adds what the table has learned to a load's changes. Each snapshot records the previous recipe and memory, so that
 * `lastro table rollback` can restore them.
 */
const withLearned = (
  { runId, target }: Work,
  table: Table,
  changes: readonly Change[],
  properties: Record<string, string>,
): Change[] => {
  const before = { ...recipeProperties(target.stored), ...memoryProperties(target.memory) };
  const replaced = target.columns.length > 0 && replacesProperties(before);
  return [
    ...changes.map((change) =>
      replaced ? { ...change, summary: { ...change.summary, ...replaced } } : change,
    ),
    { id: `${runId}-recipe`, table, append: [], properties },
  ];
};

/** What a load has written, none of which is visible before the commit. */
type Staged = {
  readonly basis: Table;
  readonly changes: readonly Change[];
  readonly summary: LoadSummary;
  /** What the run records for its rollback and for later loads. */
  readonly details: object;
  /** The loaded files that have grown or were corrected. */
  readonly earlierVersions: readonly LoadedFile[];
  /** The table's recipe after the load. */
  readonly learned: Reading['recipe'];
  /** True if the load may replace rows or read a file again, which can prevent undoing an earlier deletion. */
  readonly supersedes: boolean;
  readonly unrelatedDeletions: readonly string[] | undefined;
  /** What the journal records about the content of each file that was read. */
  readonly contents: readonly Pick<LoadedFile, 'columnIds' | 'endsMidRow' | 'bytes' | 'dataFiles'>[];
};

const ownColumnIds = ({ metadata }: Table, { names, input }: Part): number[] => {
  const ids = new Map(currentSchema(metadata).fields.map(({ name, id }) => [name, id]));
  return names.slice(0, names.length - input.file.origin.length).flatMap((name) => ids.get(name) ?? []);
};

const dataFilesOf = ({ part: { version }, places }: Written): LoadedFile['dataFiles'] =>
  version?.keptFiles === null ? null : [...(version?.keptFiles ?? []), ...places];

const stage = async (
  work: Work,
  selection: Selection,
  reading: Reading,
  { runId, at }: LeasedRun,
): Promise<Staged> => {
  const { deps, request, target } = work;
  const { schema, oldRows } = reading;

  const prepared = await prepareTable(deps, request.table, target, schema);
  const results = await writeFiles(work, reading, planOf(work, prepared, reading).table);
  const checkKeys = await checkCompleteness(work, selection, reading, results);
  const files = results.map(({ file }) => file);
  const summary = summaryOf(work, selection, reading, files);
  const [parts, data] = [results.map(({ part }) => part), results.flatMap((one) => one.data)];

  const basis = await loadTable(deps.lake, request.table);
  if (basis.metadata['current-schema-id'] !== prepared.metadata['current-schema-id'])
    throw new TableConflictError(`the columns of ${request.table} were changed during the load`);

  const removes = supersededFiles(work, selection.replacement).length > 0 || sum(oldRows?.counts ?? []) > 0;
  const replaced = removes ? oldRows?.condition : undefined;
  const plan = planOf(work, basis, reading);
  const own = await tableChanges(work, basis, plan, {
    schema,
    parts,
    data,
    replaced,
    unchanged: selection.unchanged,
    checkKeys,
  });
  work.step(`committing ${request.table}`);

  const { properties } = basis.metadata;
  const recipe = { before: JSON.stringify(target.stored), after: JSON.stringify(reading.recipe) };
  const isNewRecipe = properties[recipeProperty] !== recipe.after;
  const memory = {
    before: JSON.stringify(target.memory),
    after: JSON.stringify(memoryAfter(target.memory, request)),
  };
  const isNewMemory = properties[memoryProperty] !== memory.after;
  const learned = { [recipeProperty]: recipe.after, [memoryProperty]: memory.after };
  const changes = isNewRecipe || isNewMemory ? withLearned(work, basis, own.changes, learned) : own.changes;
  const guessed = guessedOrders(parts);

  const key = JSON.stringify(schema.key);
  if (request.key && properties[keyProperty] !== key)
    changes.push({ id: `${runId}-key`, table: basis, append: [], properties: { [keyProperty]: key } });

  const rejected = results.filter(({ file }) => file.quarantined > 0).map(({ part }) => part);
  if (rejected.length > 0)
    changes.push(await quarantineChange(work, { table: request.table, runId, at }, rejected));

  return {
    basis,
    changes,
    summary: { ...summary, runId, rows: own.rows ?? summary.rows, updated: own.updated ?? 0 },
    details: {
      ...(isNewRecipe && { recipe }),
      ...(isNewMemory && { memory }),
      ...(Object.keys(guessed).length > 0 && { guessedOrders: guessed }),
    },
    earlierVersions: parts.flatMap(({ version }) => version?.earlier ?? []),
    learned: reading.recipe,
    supersedes:
      removes || Boolean(request.key || request.force) || parts.some(({ version }) => version?.replaces),
    unrelatedDeletions: oldRows?.unrelatedDeletions,
    contents: await Array.fromAsync(results, async (written) => ({
      columnIds: ownColumnIds(plan.table, written.part),
      endsMidRow: written.unendedRow !== undefined,
      bytes: await sizeOf(written.part.input.file.path),
      dataFiles: request.key ? null : dataFilesOf(written),
    })),
  };
};

/** In one transaction, commits the rows, records the files, adds the load to the pipeline ledger and ends the run. */
const commitLoad = (
  work: Work,
  selection: Selection,
  staged: Staged,
  run: LeasedRun,
): Promise<LoadSummary> => {
  const { basis, changes, summary, earlierVersions } = staged;
  const { table, mode, rows, updated, quarantined } = summary;
  const { runId, fence } = run;
  const files = selection.fresh.map((file, at) => ({
    name: recordedName(file.name),
    fingerprint: file.fingerprint,
    sourceZone: 'sourceZone' in file ? file.sourceZone : null,
    values: fileValues(selection.recipe, file),
    columnIds: staged.contents[at]?.columnIds ?? null,
    endsMidRow: staged.contents[at]?.endsMidRow ?? null,
    bytes: staged.contents[at]?.bytes ?? null,
    dataFiles: staged.contents[at]?.dataFiles ?? null,
  }));
  const counts = { files: files.length, rows, updated, quarantined };
  const typed = quarantined > 0 ? summary.columns : [];
  const reading = {
    key: work.request.key,
    readAs: readAs(work.request, selection.recipe, staged.learned, typed),
  };

  const using = { files: work.deps.files, session: work.session };

  return commit(work.deps, { fence, id: runId, runId, using }, changes, async (tx, { snapshots }) => {
    const snapshotId = snapshots[table];
    await recordFiles(tx, basis, {
      runId,
      snapshotId,
      superseded: [...supersededFiles(work, selection.replacement), ...earlierVersions],
      isByChoice: ({ name }) =>
        mode === 'append' || (mode === 'replace-by' && !isInListing(work.request, name)),
      files,
    });
    await recordCopies(tx, work, selection, runId);
    if (staged.supersedes) await markSuperseding(tx, table, runId, staged.unrelatedDeletions);
    work.notices.push(...(await work.screening.record(tx, table)));

    await recordInterval(tx, table, run, { ...counts, snapshotId: snapshotId ?? null });
    await journalTableChange(tx, {
      table,
      runId,
      action: work.target.columns.length === 0 ? 'create' : 'load',
      text: `${runId} loaded ${plainCount(rows, 'row')}; load its files again`,
    });
    await markIncomplete(tx, runId, selection.heldBack.map(heldBackText));
    await run.finish(tx, {
      counts,
      details: { mode, snapshotId, tableUuid: basis.metadata['table-uuid'], ...staged.details, ...reading },
    });
    return { ...summary, snapshotId: snapshotId ?? null };
  });
};

/** Reads the selected files, writes their rows and commits them. */
export const writeAndCommit = async (
  asked: Work,
  selection: Selection,
  run: LeasedRun,
): Promise<LoadSummary> => {
  const { runId, fence } = run;
  const reading = await inspectFiles(asked, selection);
  const work = await withPersonalColumns(asked, reading.schema.columns);
  const { deps, request } = work;

  const staged = await stage(work, selection, reading, run);
  await selection.checkUnchanged();
  run.signal.throwIfAborted();

  await screenLinkedRows(work, staged.basis);

  // Restrict access before the commit and grant new access after it, so that a killed load exposes no data.
  await narrowReaders(deps, request, fence);
  await addPersonal(deps.lake, staged.basis, request.personal, reading.schema.columns);
  noteLinkChanges(work, staged.basis);
  const committed = await commitLoad(work, selection, staged, run);
  run.progress({ done: committed.rows, unit: 'rows' });

  await applyReaders(deps, request, fence).catch((cause: unknown) => {
    const problem = `${runId} loaded the rows, but could not open ${request.table} to its new readers`;
    throw new ExpectedError(`${problem}: ${messageOf(cause)}`, 1, { cause });
  });
  await noteMasked(work, staged.basis);
  await rememberPrecedence(work);
  await keepComments(deps.lake, request.table, reading);
  work.notices.push(...(await heldCopyNotices(deps, request.table)));
  if (deps.policies && committed.snapshotId) {
    const lakeDeps = { ...deps, policies: deps.policies, session: work.session };
    work.notices.push(...(await expiredRowNotices(lakeDeps, staged.basis, committed.snapshotId)));
  }
  return { ...committed, notices: noticeTexts(work.notices) };
};
