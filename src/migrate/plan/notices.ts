import { defineNotice } from '../../shared/notice.ts';

export const textNotConvertedNotice = defineNotice({
  code: 'migrate.text_not_converted',
  harmlessBecause: 'The proof compares each value, and fails if one differs.',
  message: ({ name, type, conversionAdvice }: { name: string; type: string; conversionAdvice: string }) =>
    `${name} is text, which "targetType" does not convert. \`validate\` fails unless each value is spelled as PostgreSQL prints a ${type}. ${conversionAdvice}.`,
});

export const viewLeftBehindNotice = defineNotice({
  code: 'migrate.view_left_behind',
  harmlessBecause: "A view has no rows of its own, and the plan's document lists it as left behind.",
  message: ({ name, words, advice }: { name: string; words: string; advice: string }) =>
    `${name}: ${words}. ${advice}.`,
});

export const newIndexesNotice = defineNotice({
  code: 'migrate.new_indexes',
  harmlessBecause: 'The proof compares every row, whichever indexes the target has.',
  message: ({ indexes }: { indexes: readonly string[] }) =>
    `The source has new indexes: ${indexes.join(', ')}. \`lastro migrate plan --update\` adds them.`,
});

export const tablesUnplannedNotice = defineNotice({
  code: 'migrate.tables_unplanned',
  harmlessBecause: 'The cutover stops until each table is included or excluded.',
  message: ({ unplanned }: { unplanned: string }) => `${unplanned}.`,
});

export const fileDoubtNotice = defineNotice({
  code: 'migrate.file_doubt',
  harmlessBecause: 'No proof passes until the finding is fixed or accepted.',
  message: ({ words }: { words: string }) => words,
});

export const keyRepeatedNotice = defineNotice({
  code: 'migrate.key_repeated',
  harmlessBecause:
    "JSON's usual reading takes the last value, and the proof compares the target with the source.",
  message: ({ path, pointer, message }: { path: string; pointer: string; message: string }) =>
    `${path}, at ${pointer}: ${message}. Only its last value counts.`,
});
