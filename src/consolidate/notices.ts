import { defineNotice } from '../shared/notice.ts';
import { nounFor, plainCount } from '../shared/wording/counted.ts';

export const stillDeclaredNotice = defineNotice({
  code: 'consolidate.still_declared',
  harmlessBecause: "The file's entry stays in force as its author wrote it.",
  message: ({ table }: { table: string }) =>
    `consolidations.yml declares ${table}, and applies until you remove that entry`,
});

export const domainFailedNotice = defineNotice({
  code: 'consolidate.domain_failed',
  harmlessBecause: 'The domain keeps its rows, its own run is recorded as failed, and a worker retries it.',
  message: ({ failure }: { failure: string }) => failure,
});

export const schemaChangedNotice = defineNotice({
  code: 'consolidate.schema_changed',
  harmlessBecause: 'A schema checks events as they arrive, and the stored events are unchanged.',
  message: ({ table }: { table: string }) =>
    `the schema has changed, and applies only to new events. To check the earlier ones too, while the source still has their files: remove the entry, run lastro table drop ${table} --yes --force --keep-models, and add the entry again`,
});

export const rejectedEventsStayNotice = defineNotice({
  code: 'consolidate.rejected_events_stay',
  harmlessBecause: 'The quarantine keeps the events, and lists them until they are replayed or dismissed.',
  message: ({ table }: { table: string }) =>
    `events that the earlier schema rejected stay in quarantine; to load those that are now valid: lastro quarantine replay --table ${table}`,
});

export const sourceChangedNotice = defineNotice({
  code: 'consolidate.source_changed',
  harmlessBecause: 'No file is loaded twice, and no event is removed.',
  message: ({ source, recognised, removal }: { source: string; recognised: number; removal: string }) =>
    `the source has changed from ${source}: ${plainCount(recognised, 'file was', 'files were')} recognised by name and content, and not loaded again. The earlier events stay${recognised === 0 ? removal : ''}`,
});

export const partitioningKeptNotice = defineNotice({
  code: 'consolidate.partitioning_kept',
  harmlessBecause: 'Partitions change only where rows are stored, not which rows a query returns.',
  message: ({ name, text }: { name: string; text: string }) =>
    `${name} is not partitioned by ${text}, because the readers of its Hive manifests know its present partitions. ` +
    `To change them, run \`lastro table hive ${name} --off\`, consolidate, compact the table, and run \`lastro table hive ${name}\``,
});

export const partitioningChangedNotice = defineNotice({
  code: 'consolidate.partitioning_changed',
  harmlessBecause: 'Partitions change only where rows are stored, not which rows a query returns.',
  message: ({ name, text }: { name: string; text: string }) =>
    `${name} is now partitioned by ${text}; the files of earlier events keep their partitions`,
});

export const allFilesIgnoredNotice = defineNotice({
  code: 'consolidate.all_files_ignored',
  harmlessBecause:
    'The files stay in the source and are not recorded as loaded, so a run with the right format reads them.',
  message: ({ remedy }: { remedy: string }) => `every file was ignored: ${remedy}`,
});

export const someFilesIgnoredNotice = defineNotice({
  code: 'consolidate.some_files_ignored',
  harmlessBecause:
    'The files stay in the source and are not recorded as loaded, so a run with the right format reads them.',
  message: ({ remedy }: { remedy: string }) => `some files were ignored: ${remedy}`,
});

export const sourceEmptyNotice = defineNotice({
  code: 'consolidate.source_empty',
  harmlessBecause: 'There was nothing to load, and the run reports no files.',
  message: ({ source, table }: { source: string; table: string }) =>
    `${source} has never had a file for ${table}; check its name`,
});

export const filesCorrectedNotice = defineNotice({
  code: 'consolidate.files_corrected',
  harmlessBecause: 'It reports a replacement that the run committed, and that a rollback undoes.',
  message: ({ corrected }: { corrected: number }) =>
    `${plainCount(corrected, 'corrected file')} replaced ${nounFor(corrected, 'its', 'their')} earlier rows`,
});

export const fileDeferredNotice = defineNotice({
  code: 'consolidate.file_deferred',
  harmlessBecause: 'The run is reported as incomplete, and the next run reads the file.',
  message: ({ folder, name, message }: { folder: string; name: string; message: string }) =>
    `${folder}${name} was deferred to the next run: ${message}`,
});

export const moreFilesDeferredNotice = defineNotice({
  code: 'consolidate.more_files_deferred',
  harmlessBecause: 'The run is reported as incomplete, and the next run reads the files.',
  message: ({ unread }: { unread: number }) =>
    `${plainCount(unread - 20, 'more file was', 'more files were')} deferred to the next run`,
});

export const wrappedDocumentsNotice = defineNotice({
  code: 'consolidate.wrapped_documents',
  harmlessBecause: 'Each document is stored whole, so a domain can unwrap it later.',
  message: ({ wrapped }: { wrapped: number }) =>
    `${plainCount(wrapped, 'document is a JSON string or array', 'documents are JSON strings or arrays')}, and each is stored as one row; to read the events inside them, use a domain with the line \`-- unwrap: true\` (docs/data/consolidate.md)`,
});

export const logsReadAsJsonNotice = defineNotice({
  code: 'consolidate.logs_read_as_json',
  harmlessBecause: 'Each document is stored whole, as the source wrote it.',
  message: ({ logFiles, logsAdvice }: { logFiles: number; logsAdvice: string }) =>
    `${plainCount(logFiles, 'file was', 'files were')} read as plain JSON; ${logsAdvice}, with a new table`,
});

export const filesOverwrittenNotice = defineNotice({
  code: 'consolidate.files_overwritten',
  harmlessBecause: 'The new documents were loaded, and no stored event was lost.',
  message: ({ rewritten, keptRows }: { rewritten: number; keptRows: string }) =>
    `${plainCount(rewritten, 'file was', 'files were')} overwritten with different content after ${nounFor(rewritten, 'it was', 'they were')} loaded: ${nounFor(rewritten, 'its', 'their')} new documents were loaded. ${keptRows}`,
});

export const offsetSharedNotice = defineNotice({
  code: 'consolidate.offset_shared',
  harmlessBecause: 'Every document is kept.',
  message: ({ conflicts }: { conflicts: number }) =>
    `${plainCount(conflicts, 'document shares', 'documents share')} a Kafka offset with a different document: all are kept. ` +
    'The offsets are estimates, which are wrong if the sink partitions by a field: order changes by a position in the event, such as source.lsn',
});

export const nearLimitNotice = defineNotice({
  code: 'consolidate.near_limit',
  harmlessBecause: 'The batch is still within its limit, and fails without committing if it passes it.',
  message: ({
    batch,
    what,
    used,
    limit,
    advice,
  }: {
    batch: string;
    what: string;
    used: string;
    limit: string;
    advice: string;
  }) => `${batch}: ${what} ${used}, over 80 % of the limit of ${limit}; ${advice}`,
});
