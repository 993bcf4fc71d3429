import { readFile, stat } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import type { Pool } from 'pg';
import { ExpectedError } from '../platform/errors.ts';
import { unreadable } from '../platform/io/source.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';
import { missingKeyNotices, openScreening } from '../platform/privacy/screening.ts';
import type { SuppressionDeps } from '../platform/privacy/suppressions.ts';
import type { Store } from '../platform/store/store.ts';
import { newId } from '../shared/ids.ts';
import { valueAt } from '../shared/json-pointer.ts';
import { loweredBoards } from './doubts/open-readings.ts';
import { type StagedDoubt, stagedDoubts } from './doubts/staged-doubts.ts';
import { mandatesPlace, screenEntry } from './erasure/erased-returns.ts';
import { type FileIssue, fieldOf, type RawEntry } from './file/read.ts';
import { areaWarnings } from './model/area-warnings.ts';
import { checkEntry, documentsUsed, type KeyUse, keysUsed, unknownKey } from './model/check.ts';
import { withoutDoubted } from './model/doubts/doubted-notes.ts';
import { ownDoubtsOf } from './model/doubts/find-doubts.ts';
import { instructionsOf } from './model/incoming.ts';
import { withBuiltIn } from './model/reference-data.ts';
import type { Company, Issue, Kind } from './model/schema.ts';
import { companyWarnings } from './model/warnings.ts';
import { type DocumentFacts, inspectDocument, maxDocumentBytes, putContent } from './store/documents.ts';
import { keepingFormerHolders, type Provenance, readStoredCatalog, rowOf } from './store/records.ts';
import {
  type Counts,
  commitStaged,
  isStagedOutdated,
  keepStagedRestrictions,
  openStaging,
  type StagedDocument,
  stagedCounts,
  stagedDuplicates,
  stagedFiles,
  stagedStale,
  stagedUnknownDocuments,
} from './store/staging.ts';

export type ApplyDeps = { db: Pool; store: Store; clock: () => Date } & Pick<SuppressionDeps, 'personIdKeys'>;

export type ApplyOptions<Preview> = {
  author: string;
  reason?: string | undefined;
  /** The path of the document that supports the change. */
  document?: string | undefined;
  /** Base folder for relative document paths in the entries. */
  folder: string;
  /** False if a partner system defines the powers and platforms, so that their keys cannot be checked. */
  checksKeys: boolean;
  dryRun?: boolean | undefined;
  isCorrection?: boolean | undefined;
  /** Hook that can read the incoming records from the staging table `staged`, before anything is stored. */
  preview?: (db: Db) => Promise<Preview>;
  /** Hook that runs under the mandates write lock. It can abort the commit by throwing. */
  beforeCommit?: (tx: Tx) => Promise<void>;
  signal?: AbortSignal;
};

export type ApplyResult<Preview> =
  | {
      ok: true;
      counts: Partial<Record<Kind, Counts>>;
      warnings: FileIssue[];
      doubts: StagedDoubt[];
      doubtCount: number;
      preview: Preview | undefined;
    }
  | { ok: false; errors: FileIssue[]; errorCount: number };

/**
 * Errors beyond this limit are only counted, so that memory stays bounded for a file in which every entry is
 * wrong.
 */
const maxErrors = 10_000;
const maxWarnings = 100;

/**
 * Stores the records of a mandates file, all or none. Each replaces the stored record with the same key,
 * but keeps the restrictions that it omits; other stored records stay.
 */
export const applyEntries = async <Preview>(
  { db, store, clock, personIdKeys }: ApplyDeps,
  entries: AsyncIterable<RawEntry | FileIssue> | Iterable<RawEntry | FileIssue>,
  options: ApplyOptions<Preview>,
): Promise<ApplyResult<Preview>> => {
  const support = options.document === undefined ? null : await readDocument(options.document);
  if (support && 'problem' in support) throw new ExpectedError(`${options.document}: ${support.problem}`);
  using staging = await openStaging(db);
  const catalog = await readStoredCatalog(staging.db);
  const screening = await openScreening({ db: staging.db, personIdKeys });
  const known = withBuiltIn(catalog);
  const setting = { powers: known.powers, now: clock(), caller: 'apply' };
  const errors: FileIssue[] = [];
  const warnings: FileIssue[] = [];
  let errorCount = 0;
  const refuse = (issue: FileIssue): void => {
    if (errorCount++ < maxErrors) errors.push(issue);
  };
  // Check unknown power, platform and signature method keys at the end, because the file may define a key
  // after using it.
  const undefinedKeys: (KeyUse & FileIssue)[] = [];

  for await (const raw of entries) {
    options.signal?.throwIfAborted();
    if (!('kind' in raw)) {
      refuse(raw);
      continue;
    }
    const located = ({ path, message }: Issue): FileIssue => ({
      line: raw.lineOf(path),
      field: fieldOf(path),
      message: raw.explain?.({ path, message }).message ?? message,
    });
    const cited = await resolveDocuments(raw, options.folder, (issue) => refuse(located(issue)));
    const { entry: given, issues } = checkEntry(raw.kind, raw.value, clock());
    for (const issue of issues) refuse(located(issue));
    for (const use of options.checksKeys ? keysUsed(given?.content ?? Object(raw.value)) : [])
      if (undefinedKeys.length < maxErrors && unknownKey(known, use))
        undefinedKeys.push({ ...use, ...located({ ...use, message: '' }) });
    if (!given) continue;

    const { entry, notices } = await screenEntry(screening, given, clock());
    warnings.push(...notices.map(({ message }) => ({ line: raw.line, field: '', message })));
    if (!entry) continue;

    if (entry.kind === 'powers' || entry.kind === 'platforms' || entry.kind === 'signatureMethods')
      known[entry.kind].push(entry.content);
    if (entry.kind === 'companies' && warnings.length < maxWarnings)
      warnings.push(...notesOn(entry.content, raw, setting.now));
    if (entry.kind === 'areas') {
      warnings.push(...areaWarnings(entry.content).map(located));
    }
    const row = rowOf(options.isCorrection ? entry : await keepingFormerHolders(staging.db, entry));
    const documents = cited.filter(({ sha256 }) => row.conteudo.includes(sha256));
    const named =
      support && !options.dryRun
        ? [...documents, { line: 0, sha256: support.sha256, file: support }]
        : documents;
    await staging.add(
      row,
      raw.line,
      named.map((one) => ({ ...one, party: row.chave })),
      instructionsOf(raw.value, given),
    );
  }
  await staging.finish();

  for (const use of undefinedKeys) {
    const message = unknownKey(known, use);
    if (message) refuse({ line: use.line, field: use.field, message });
  }
  for (const { line, first } of await stagedDuplicates(staging.db))
    refuse({ line, field: '', message: `this record is already listed at line ${first}` });
  for (const line of await stagedUnknownDocuments(staging.db))
    refuse({
      line,
      field: 'document',
      message: 'no document with this hash is stored; give the path of the file',
    });
  const kept = await keepStagedRestrictions(staging.db);
  for (const { line, given, stored } of await stagedStale(staging.db))
    refuse({
      line,
      field: 'version',
      message: `this record was edited from version ${given}, but version ${stored} is stored; export it again and repeat the edit, or write "version: ${stored}" to replace that version`,
    });
  if (errorCount > 0) return { ok: false, errors: errors.sort((a, b) => a.line - b.line), errorCount };

  warnings.push(
    ...missingKeyNotices(screening.unreadable).map(({ message }) => ({ line: 1, field: '', message })),
  );
  warnings.unshift(...kept.map(({ line, message }) => ({ line, field: '', message })));
  const found = {
    warnings,
    ...(await stagedDoubts(staging.db, setting, options)),
    preview: await options.preview?.(staging.db),
  };
  if (options.dryRun) return { ok: true, counts: await stagedCounts(staging.db), ...found };
  for await (const { sha256, path } of stagedFiles(staging.db)) {
    const bytes = await readFile(path);
    const facts = inspectDocument(bytes, path);
    if ('problem' in facts || facts.sha256 !== sha256)
      throw new ExpectedError(`${path} changed while it was read; nothing was stored`, 1);
    await putContent({ db: staging.db, store }, sha256, bytes);
  }
  options.signal?.throwIfAborted();
  const provenance = (at = clock()): Provenance => ({
    id: newId('chg', at),
    at,
    author: options.author,
    approver: null,
    reason: options.reason ?? null,
    document: support?.sha256 ?? null,
    isCorrection: options.isCorrection,
  });
  const beforeCommit = async (tx: Tx): Promise<void> => {
    await options.beforeCommit?.(tx);
    if (await isStagedOutdated(tx))
      throw new ExpectedError(
        'a record changed while the file was read; nothing was stored. Apply it again.',
        1,
      );
    await screening.record(tx, mandatesPlace);
  };
  return { ok: true, counts: await commitStaged(staging.db, provenance, beforeCommit), ...found };
};

const notesOn = (content: Company, raw: RawEntry, now: Date): FileIssue[] => {
  const record = { content, version: 0 };
  const notes = companyWarnings(content, now).map(({ code, path, message }) => ({
    code,
    line: raw.lineOf(path),
    field: fieldOf(path),
    message: raw.explain?.({ path, message }).message ?? message,
  }));
  const doubts =
    notes.length > 0 ? ownDoubtsOf(record).map(({ code, path }) => ({ code, field: fieldOf(path) })) : [];

  return [...withoutDoubted(notes, doubts), ...loweredBoards(record, now)].map((note) => ({
    line: 'line' in note ? note.line : raw.line,
    field: note.field,
    message: note.message,
  }));
};

const readDocument = async (
  path: string,
): Promise<(DocumentFacts & { path: string }) | { problem: string }> => {
  try {
    const found = await stat(path);
    if (!found.isFile() || found.size > maxDocumentBytes)
      return { problem: 'expected a file of at most 20 MB' };
    const facts = inspectDocument(await readFile(path), basename(path));
    return 'problem' in facts ? facts : { ...facts, path };
  } catch (error) {
    return { problem: unreadable(path, error).message };
  }
};

/** Replaces each supporting document's file path in the incoming record with the hash of that file. */
const resolveDocuments = async (
  { value, line }: RawEntry,
  folder: string,
  refuse: (issue: Issue) => void,
): Promise<Omit<StagedDocument, 'party'>[]> => {
  const found: Omit<StagedDocument, 'party'>[] = [];
  for (const { text, path } of documentsUsed(value)) {
    if (text.startsWith('sha256:')) {
      found.push({ line, sha256: text.slice('sha256:'.length), file: null });
      continue;
    }
    const file = await readDocument(resolve(folder, text));
    if ('problem' in file) refuse({ path, message: file.problem });
    else found.push({ line: 0, sha256: file.sha256, file });
    // Use a placeholder hash for an unreadable file, so that schema validation does not report the same field
    // again.
    const sha256 = 'problem' in file ? '0'.repeat(64) : file.sha256;
    Reflect.set(valueAt(value, path.slice(0, -1)) as object, path.at(-1) ?? '', `sha256:${sha256}`);
  }
  return found;
};
