import { quoted } from '../../platform/io/file-error.ts';
import { defineNotice } from '../../shared/notice.ts';

export const numbersInHeaderNotice = defineNotice({
  code: 'files.numbers_in_header',
  harmlessBecause:
    'A header is the usual reading of a first line. Its cells show as the column names, and a load can be undone.',
  message: () => 'the header has numbers; if that line is data, pass --no-header',
});

export const mergedLabelsNotice = defineNotice({
  code: 'files.merged_labels',
  harmlessBecause: 'Each row gets the label that the sheet shows beside it.',
  message: ({ title }: { title: string }) =>
    `merged cells in column ${quoted(title)} apply to all of their rows`,
});

export const mergedNumbersNotice = defineNotice({
  code: 'files.merged_numbers',
  harmlessBecause: 'The column adds up to the same sum as in the sheet.',
  message: ({ title }: { title: string }) =>
    `merged numbers in column ${quoted(title)} count once, in their first row`,
});
