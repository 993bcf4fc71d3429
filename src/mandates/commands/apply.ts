import { dirname } from 'node:path';
import { type ReaderFlags, readerOptions } from '../../files/reader-options.ts';
import { type CliContext, withOpened, write, writeOutput } from '../../platform/cli/context.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { chunksOf } from '../../platform/io/source.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { readRetention } from '../../platform/privacy/retention.ts';
import { knownPersonIdKeys } from '../../platform/security/installation-secrets.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { defineNotice } from '../../shared/notice.ts';
import { sum } from '../../shared/sum.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type ApplyOptions, applyEntries } from '../apply.ts';
import { type Proposed, previewRecords } from '../changes/preview.ts';
import type { Preview } from '../changes/schema.ts';
import type { StagedDoubt } from '../doubts/staged-doubts.ts';
import { type FileIssue, readEntries } from '../file/read.ts';
import { text } from '../model/fields.ts';
import type { SheetOptions } from '../sheet/rows.ts';
import { assumedTexts, readSheet, rowTexts, type Sheet } from '../sheet/sheet.ts';
import { ownsReferenceData } from '../source/sources.ts';
import { readRecords } from '../store/records.ts';
import { type Correction, correctedOrderText, reviewCorrection } from './correct.ts';
import { parseOption } from './options.ts';
import { openSources } from './sources.ts';
import { stagedKeptPowers, stagedProductWarnings } from './staged-warnings.ts';
import { findingLines, previewText } from './text.ts';

export type ApplyCommandOptions = {
  dryRun?: boolean;
  reason?: string;
  document?: string;
  json?: boolean;
  /** Set if the file corrects typing errors. */
  correction?: Correction;
};

/** Runs `lastro mandates apply` and `lastro mandates correct`. */
export const applyCommand = (
  context: CliContext,
  file: string,
  options: ApplyCommandOptions,
): Promise<void> => {
  const name = file === '-' ? 'standard input' : file;
  const entries = readEntries(name, file === '-' ? context.stdin : chunksOf({ name, path: file }));
  return store(context, { name, entries, folder: dirname(file) }, options);
};

const columnsIgnoredNotice = defineNotice({
  code: 'mandates.columns_ignored',
  harmlessBecause:
    'A column that suggests a ceiling, a date or a restriction stops the import until the user maps or ignores it.',
  message: ({ titles }: { titles: readonly string[] }) => `ignored columns: ${titles.join(', ')}`,
});

/** Runs `lastro mandates import`. */
export const importCommand = async (
  context: CliContext,
  file: string,
  options: ApplyCommandOptions &
    ReaderFlags &
    Pick<SheetOptions, 'map' | 'ignore' | 'skipHiddenRows'> & { replace?: boolean },
): Promise<void> => {
  const source = { name: file, path: file };
  const sheet = await readSheet(await context.postgres(), source, { ...options, ...readerOptions(options) });
  const { entries, basedOn, ignoredColumns, notices } = sheet;
  const assumed = assumedTexts(sheet);
  const remarks = [
    ...assumed.map((text) => `${file}: ${text}\n`),
    ...(ignoredColumns.length > 0
      ? [`${file}: warning: ${columnsIgnoredNotice({ titles: ignoredColumns }).message}\n`]
      : []),
    ...notices.map(({ line, message }) => `${file}, line ${line}: warning: ${message}\n`),
  ];
  await write(context.stderr, remarks.join(''));
  const beforeCommit = async (tx: Db): Promise<void> => {
    const keys = Object.keys(basedOn);
    const current = await readRecords(
      tx,
      keys.map((key) => ({ kind: 'companies', key })),
    );
    if (keys.some((key, index) => basedOn[key] !== (current[index]?.version ?? 0)))
      throw new ExpectedError(
        'a company changed while the file was read; nothing was stored. Import it again.',
        1,
      );
  };
  await store(
    context,
    {
      name: file,
      entries,
      folder: dirname(file),
      beforeCommit,
      read: rowTexts(sheet),
      sheet: { assumed, ignoredColumns, notices },
    },
    options,
  );
};

const maxPreviews = 20;

/** Previews the first changed records of the file, and after them every other changed area. */
const previewStaged = async (
  context: CliContext,
  db: Db,
  isCorrection: boolean,
  only?: 'findings',
): Promise<Preview[]> => {
  const { rows } = await db.query<Proposed>(
    `SELECT tipo AS kind, conteudo::json AS content, coalesce(versao, 0) AS "basedOn"
     FROM (SELECT tipo, conteudo, versao, row_number() OVER (ORDER BY linha) AS place
       FROM staged s LEFT JOIN mandatos m USING (tipo, chave) WHERE m.hash_sha256 IS DISTINCT FROM s.hash_sha256) changed
     WHERE place <= ${maxPreviews} OR tipo = 'areas' ORDER BY place`,
  );
  return withOpened(openSources(context), (sources) =>
    previewRecords(
      { ...sources, only },
      isCorrection ? rows.map((row) => ({ ...row, isCorrection })) : rows,
      new Date(),
    ),
  );
};

const changesUncheckedNotice = defineNotice({
  code: 'mandates.changes_unchecked',
  harmlessBecause:
    'Only the preview is shorter: every record is validated, and its doubts still hold its orders.',
  message: ({ cause }: { cause: string }) => `the changes were not checked in full: ${cause}`,
});

/**
 * Returns the findings that a dry run would print. An expected error, such as a misconfigured partner system, only
 * prints a warning, because the records can still be stored.
 */
const checkStaged = async (context: CliContext, db: Db, isCorrection: boolean): Promise<Preview[]> => {
  try {
    return await previewStaged(context, db, isCorrection, 'findings');
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;

    await write(context.stderr, `warning: ${changesUncheckedNotice({ cause: error.message }).message}\n`);
    return [];
  }
};

type Input = {
  name: string;
  entries: Parameters<typeof applyEntries>[1];
  /**
   * Set if the input is a spreadsheet: how it was read. Errors then name a column, so they are printed
   * without the field's path in the record.
   */
  sheet?: Pick<Sheet, 'ignoredColumns' | 'notices'> & { assumed: string[] };
  /** What the input was read as, for a dry run. */
  read?: string[];
} & Pick<ApplyOptions<never>, 'folder' | 'beforeCommit'>;

/** The areas' evidenceRetentionDays in the stored records, as text to compare. */
const evidenceDaysOf = async (db: Db): Promise<string> =>
  (await readRetention(db))
    .filter(({ source, evidenceRetentionDays }) => source === 'mandates' && evidenceRetentionDays !== null)
    .map(({ areaId, evidenceRetentionDays }) => `${areaId} ${evidenceRetentionDays}`)
    .join();

const retentionNotice =
  'note: evidenceRetentionDays applies to desk orders: a longer period to stored ones too, a shorter one only to new ones. `lastro retention` shows the periods in force, and can shorten them\n';

const doubtSummary = (count: number, shown: number): string => {
  const others =
    count > shown ? ` The first ${shown} are shown; \`lastro mandates worklist\` lists the stored ones.` : '';
  return count > 0
    ? `${plainCount(count, 'doubt')}: signers who have a quorum only by the looser reading wait for review.${others}\n`
    : '';
};

const store = async (
  context: CliContext,
  { name, entries, sheet, read = [], ...input }: Input,
  options: ApplyCommandOptions,
): Promise<void> => {
  const reason =
    options.reason === undefined ? undefined : parseOption('--reason', text(4_000), options.reason);
  const config = context.config();
  const db = await context.postgres();
  const retentionDays = await evidenceDaysOf(db);
  const { dryRun = false, json, document, correction } = options;
  const review = async (staged: Db) => ({
    preview: await (dryRun ? previewStaged : checkStaged)(context, staged, correction !== undefined),
    urgent: [...(await stagedKeptPowers(staged, new Date())), ...(await stagedProductWarnings(staged))],
    corrected: correction && (await reviewCorrection(staged, correction, dryRun)),
  });

  const personIdKeys = () => knownPersonIdKeys(config);
  const result = await withOpened(openConfiguredStore(config), (opened) =>
    applyEntries({ db, store: opened.store, clock: () => new Date(), personIdKeys }, entries, {
      ...input,
      author: localUser(),
      reason,
      document,
      checksKeys: ownsReferenceData(config),
      dryRun,
      isCorrection: correction !== undefined,
      preview: review,
      signal: context.signal,
    }),
  );
  const lines = (issues: readonly FileIssue[], label: string): string =>
    issues
      .map(
        ({ line, field, message }) =>
          `${name}, line ${line}: ${label}${field && !sheet ? `${field}: ` : ''}${message}\n`,
      )
      .join('');
  if (!result.ok) {
    const { errors, errorCount } = result;
    if (json) await writeOutput(context, true, { errors, errorCount }, '');
    const shown = errorCount > errors.length ? ` (the first ${errors.length} are shown)` : '';
    throw new ExpectedError(
      `nothing was stored: ${plainCount(errorCount, 'error')}${shown}\n${lines(errors, '').trimEnd()}`,
    );
  }
  const { counts } = result;
  const { preview: checked = [], urgent = [], corrected } = result.preview ?? {};
  const preview = checked.slice(0, maxPreviews);
  const { doubts, doubtCount } = result;
  const warnings = [...urgent, ...result.warnings];
  // A dry run prints the doubts of the first records within their previews.
  const isPreviewed = ({ cnpj }: StagedDoubt): boolean => dryRun && preview.some(({ key }) => key === cnpj);
  const ofCompanies = doubts
    .filter((doubt) => !isPreviewed(doubt))
    .map((doubt) => ({ ...doubt, field: '', message: `${doubt.name}: ${doubt.field}: ${doubt.message}` }));
  await write(context.stderr, lines(ofCompanies, 'doubt: ') + lines(warnings, 'warning: '));
  // A dry run prints the findings of the first records within their previews.
  await write(
    context.stderr,
    findingLines(checked.slice(dryRun ? maxPreviews : 0), [...warnings, ...doubts]).join('') +
      doubtSummary(doubtCount, doubts.length),
  );
  if (retentionDays !== (await evidenceDaysOf(db))) await write(context.stderr, retentionNotice);
  const changes = sum(Object.values(counts).map(({ created, changed }) => created + changed));
  const output = [
    ...(dryRun ? [...read, ...preview.map(previewText)] : []),
    ...(dryRun && preview.length === maxPreviews && changes > maxPreviews
      ? [`Only the first ${maxPreviews} changes are shown.`]
      : []),
    ...(corrected?.orders.map(correctedOrderText) ?? []),
    ...(corrected?.isWhole === false
      ? ['Not every signed order was examined. The worker checks them all.']
      : []),
    ...Object.entries(counts).map(
      ([kind, { created, changed, unchanged }]) =>
        `${kind}: ${created} new, ${changed} changed, ${unchanged} unchanged`,
    ),
    ...(Object.keys(counts).length === 0 ? ['The file has no entries.'] : []),
    ...(dryRun ? ['Dry run: nothing was stored.'] : []),
  ];
  const findings = checked.flatMap(({ kind, key, findings: own }) =>
    own.filter(({ severity }) => severity !== 'info').map((finding) => ({ kind, key, ...finding })),
  );
  await writeOutput(
    context,
    json,
    {
      dryRun,
      ...counts,
      warnings,
      ...(doubtCount > 0 && { doubts, doubtCount }),
      ...sheet,
      ...(dryRun ? { preview: checked } : findings.length > 0 && { findings }),
      ...(corrected && { correctedOrders: corrected.orders }),
    },
    output.join('\n'),
  );
};
