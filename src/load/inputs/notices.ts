import { defineNotice } from '../../shared/notice.ts';

export const percentFormatChangedNotice = defineNotice({
  code: 'load.percent_format_changed',
  harmlessBecause: "The load stops at such a change unless the user states the column's type, as they did.",
  message: ({ name, percent }: { name: string; percent: boolean | undefined }) =>
    `${name} has ${percent ? 'a' : 'no'} % sign, unlike earlier files, and was loaded because of --type: 12% is stored as 0.12, and 12 as 12`,
});

export const conventionOverruledNotice = defineNotice({
  code: 'load.convention_overruled',
  harmlessBecause: "The load follows the user's option, and the recipe is unchanged.",
  message: ({ flag, kept }: { flag: string; kept: string | undefined }) =>
    `${flag} applies to this load only; the recipe keeps ${kept}. See lastro table alter`,
});

export const columnFromFoldersNotice = defineNotice({
  code: 'load.column_from_folders',
  harmlessBecause: 'It adds a column with the values that the paths state, and changes no other.',
  message: ({ name }: { name: string }) => `the column ${name} comes from the folders' names`,
});

export const foldersNotStoredNotice = defineNotice({
  code: 'load.folders_not_stored',
  harmlessBecause:
    'The table keeps its columns, and an append stops before it skips a file that equals one in another such folder.',
  message: ({ table, name }: { table: string; name: string }) =>
    `${table} has no column for the folders ${name}=…; --partitions adds it, as null in earlier rows`,
});

export const removedLineStaysNotice = defineNotice({
  code: 'load.removed_line_stays',
  harmlessBecause:
    'A load with a key only adds and updates rows. It stops if a file has shrunk and a row may be left from it; this file has not shrunk.',
  message: ({ name }: { name: string }) =>
    `if a line was removed from ${name}, its row stays: applying the unchanged files again could undo other changes. To apply them anyway, add --force`,
});

export const filesNotReappliedNotice = defineNotice({
  code: 'load.files_not_reapplied',
  harmlessBecause:
    'As in an append, options hold for the files that a load reads. An option that can only be meant for the earlier files is applied to them, or stops the load.',
  message: () =>
    'some files were loaded with another key, other options, other types or other added columns, and their rows stay as they are. To apply them again, which undoes any correction, add --force',
});

export const precedenceStoredNotice = defineNotice({
  code: 'load.precedence_stored',
  harmlessBecause: "It reports that the user's own choice was stored.",
  message: ({ table, precedence }: { table: string; precedence: string }) =>
    `${table} remembers --precedence ${precedence}`,
});

export const columnKeepsNameNotice = defineNotice({
  code: 'load.column_keeps_name',
  harmlessBecause: 'The values go into the column that the user named.',
  message: ({ column, table, newest }: { column: string; table: string; newest: string }) =>
    `the column ${column} keeps its name; to change it: lastro table alter ${table} --rename ${column}=${newest}`,
});

export const typeKeptNotice = defineNotice({
  code: 'load.type_kept',
  harmlessBecause: 'A value that does not fit the column goes to quarantine, and is not altered.',
  message: ({ name, type, needs }: { name: string; type: string; needs: string }) =>
    `${name} stays ${type}; --evolve widens it to ${needs}`,
});

export const emptyColumnStaysTextNotice = defineNotice({
  code: 'load.empty_column_stays_text',
  harmlessBecause: 'Text stores every value as the file wrote it.',
  message: ({ name, table }: { name: string; table: string }) =>
    `${name} had no values, and stays text; to give it a type: lastro table alter ${table} --type ${name}=TYPE`,
});

export const typeWidenedNotice = defineNotice({
  code: 'load.type_widened',
  harmlessBecause: 'The column takes a type that holds its earlier values, or the one that the user stated.',
  message: ({ name, type, to }: { name: string; type: string; to: string | undefined }) =>
    `the column ${name} changes from ${type} to ${to}`,
});

export const recipeColumnsUnusedNotice = defineNotice({
  code: 'load.recipe_columns_unused',
  harmlessBecause: 'Every column that the files have is still loaded.',
  message: ({ unused }: { unused: string }) => `no file has the recipe's columns ${unused}`,
});
