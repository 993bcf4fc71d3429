import { defineNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';

export const replacedFileSkippedNotice = defineNotice({
  code: 'load.replaced_file_skipped',
  harmlessBecause: 'The user replaced this content, and the table keeps the replacement.',
  message: ({
    name,
    replacedContent,
    replaceBy,
  }: {
    name: string;
    replacedContent: string;
    replaceBy: readonly string[] | undefined;
  }) =>
    `${name} is skipped: it has ${replacedContent}. To bring its rows back, name it${replaceBy ? ' and the other files of its day or partition' : ''}, with --force`,
});

export const replacedContentRestoredNotice = defineNotice({
  code: 'load.replaced_content_restored',
  harmlessBecause: 'The user asked to replace the rows with this file, and a rollback undoes the load.',
  message: ({ name, replacedContent }: { name: string; replacedContent: string }) =>
    `${name} brings back ${replacedContent}`,
});

export const missingFileKeptNotice = defineNotice({
  code: 'load.missing_file_kept',
  harmlessBecause: 'No row is removed because a file is absent.',
  message: ({ values, files, missing }: { values: string; files: number; missing: string | undefined }) =>
    `${values} keeps the rows of ${plainCount(files, 'file')} that the input lacks (${missing}). To remove them, load only the files of that value, with --replace-by and --force`,
});

export const removedGroupKeptNotice = defineNotice({
  code: 'load.removed_group_kept',
  harmlessBecause: 'No row is removed because a file is absent.',
  message: ({ shown, table }: { shown: string; table: string }) =>
    `the input no longer has the files of ${shown}. Their rows stay, unless you remove them with lastro table delete ${table} --where`,
});

export const fileAddedToGroupNotice = defineNotice({
  code: 'load.file_added_to_group',
  harmlessBecause:
    'The group has exactly the rows of the files that the input has for it, and a rollback undoes the load.',
  message: ({ values, oldName, addedName }: { values: string; oldName: string; addedName: string }) =>
    `${values} has the rows of both ${oldName} and ${addedName}. If one corrects the other, load only the right one with --replace-by and --force`,
});
