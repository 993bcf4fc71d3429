import { defineNotice } from '../../shared/notice.ts';

export const memberSkippedNotice = defineNotice({
  code: 'files.member_skipped',
  harmlessBecause: 'The member has no format that Lastro reads, and stays in its archive.',
  message: ({ fileName, name }: { fileName: string; name: string }) =>
    `${fileName}/${name}: not a data file, skipped`,
});

export const sharedRowsRepeatedNotice = defineNotice({
  code: 'files.shared_rows_repeated',
  harmlessBecause: 'The query shows the rows that the files have, and stores nothing.',
  message: ({ pattern }: { pattern: string }) =>
    `${pattern}: rows that several files share are repeated here; lastro load stores them once`,
});

export const fileReadAsNotice = defineNotice({
  code: 'files.file_read_as',
  harmlessBecause:
    'It reports a usual reading that nothing in the file contradicts, and the file is unchanged.',
  message: ({ name, lines }: { name: string; lines: readonly string[] }) => `${name}: ${lines.join('\n  ')}`,
});
