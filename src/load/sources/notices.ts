import { join } from 'node:path';
import { defineNotice } from '../../shared/notice.ts';

export const zoneKeptNotice = defineNotice({
  code: 'load.zone_kept',
  harmlessBecause: "The new rows are evaluated as the table's earlier rows were.",
  message: ({ serverZone }: { serverZone: string }) =>
    `evaluated in UTC, like the table's earlier rows, but the server's zone is ${serverZone}; pass --source-zone server --replace to change that, or --source-zone UTC to keep it`,
});

export const zoneChangedNotice = defineNotice({
  code: 'load.zone_changed',
  harmlessBecause:
    "The zone is the one that the user stated, or the server's own, and the earlier rows are unchanged.",
  message: ({ now, before }: { now: string | undefined; before: string | undefined }) =>
    `evaluated in ${now}, but the table's earlier rows in ${before}; see --replace`,
});

export const columnsDeniedNotice = defineNotice({
  code: 'load.columns_denied',
  harmlessBecause: "The load has every column that the source's owner lets this user read.",
  message: ({ name, columns }: { name: string; columns: readonly string[] }) =>
    `${name}: this user may read only ${columns.join(', ')}`,
});

export const exportReadAsJsonNotice = defineNotice({
  code: 'load.export_read_as_json',
  harmlessBecause: 'Each item is stored whole, as the export wrote it.',
  message: ({ folder }: { folder: string | undefined }) =>
    `${folder} is a DynamoDB export: for a column per attribute, load that folder with --format dynamodb, into a table of its own`,
});

export const otherFilesSkippedNotice = defineNotice({
  code: 'load.other_files_skipped',
  harmlessBecause: "The files have no data format's extension, and are not recorded as loaded.",
  message: ({ folder, listed, names }: { folder: string; listed: readonly string[]; names: number }) =>
    `${folder}: skipped ${listed.join(', ')}${names > 5 ? ', …' : ''}; name a file to load it anyway`,
});

export const stagedFilesSkippedNotice = defineNotice({
  code: 'load.staged_files_skipped',
  harmlessBecause: 'The job has not committed these files, and a later load reads them once it has.',
  message: ({ staged }: { staged: readonly string[] }) =>
    `${staged[0]}${staged.length > 1 ? ` and ${staged.length - 1} more` : ''}: skipped, as the output of an unfinished job`,
});

export const hiddenFilesSkippedNotice = defineNotice({
  code: 'load.hidden_files_skipped',
  harmlessBecause: 'Spark and Hive skip hidden folders too, and the files are not recorded as loaded.',
  message: ({ hidden }: { hidden: readonly string[] }) =>
    `${hidden[0]}${hidden.length > 1 ? ` and ${hidden.length - 1} more` : ''}: skipped, in a hidden folder; name the folder to load it`,
});

export const subfolderSkippedNotice = defineNotice({
  code: 'load.subfolder_skipped',
  harmlessBecause:
    'A folder stands for its own files, and those of the subfolder are not recorded as loaded.',
  message: ({ path, folder }: { path: string; folder: string }) =>
    `${path}: skipped; use a pattern such as '${join(folder, '**/*.csv')}' for subfolders`,
});

export const nestedAsJsonNotice = defineNotice({
  code: 'load.nested_as_json',
  harmlessBecause: 'The text has every member of the value, and SQL can read each of them.',
  message: () => 'nested values stored as JSON text',
});

export const zeroDatesNotice = defineNotice({
  code: 'load.zero_dates',
  harmlessBecause: 'MySQL stores a zero date where a column has no date, which is what null means.',
  message: ({ zeros }: { zeros: number }) => `0000-00-00 is null, in ${zeros} of the rows`,
});
