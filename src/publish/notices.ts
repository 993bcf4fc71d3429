import { defineNotice } from '../shared/notice.ts';

export const followersLoseRowsNotice = defineNotice({
  code: 'publish.followers_lose_rows',
  harmlessBecause: 'These tables follow their source, as their definitions state.',
  message: ({ kind, names }: { kind: string; names: readonly string[] }) =>
    `${kind} that lose the removed rows at their next refresh: ${names.join(', ')}`,
});

export const personalColumnsLeftOutNotice = defineNotice({
  code: 'publish.personal_columns_left_out',
  harmlessBecause: 'The copy only withholds personal data, and the lake keeps it.',
  message: ({ source, leftOut }: { source: string; leftOut: readonly string[] }) =>
    `${source}: personal columns left out: ${leftOut.join(', ')}`,
});

export const columnEmptiedNotice = defineNotice({
  code: 'publish.column_emptied',
  harmlessBecause: 'The column has no values left, and stays only so that a view still works.',
  message: ({ name, column }: { name: string; column: string }) =>
    `${name}.${column} is no longer published; it stays null for a view that uses it`,
});

export const tableWithheldNotice = defineNotice({
  code: 'publish.table_withheld',
  harmlessBecause:
    'The copy is empty and reported as withheld, so it shows nothing that its readers may not see.',
  message: ({ source, withheld }: { source: string; withheld: string }) =>
    `${source} is withheld: ${withheld}`,
});

export const tableEmptiedNotice = defineNotice({
  code: 'publish.table_emptied',
  harmlessBecause: 'The table has no rows left, and stays only so that a view still works.',
  message: ({ name, kept }: { name: string; kept: string }) =>
    `${name}.${kept} is no longer published; it stays empty for a view that uses it`,
});
