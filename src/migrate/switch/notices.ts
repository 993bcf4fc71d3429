import { defineNotice } from '../../shared/notice.ts';

export const baselineNotStoredNotice = defineNotice({
  code: 'migrate.baseline_not_stored',
  harmlessBecause: 'A rollback then saves more rows, never fewer.',
  message: ({ cause }: { cause: string }) =>
    `A rollback will save whole transformed tables, because their certified rows could not be stored: ${cause}`,
});

export const transformedTableChangedNotice = defineNotice({
  code: 'migrate.transformed_table_changed',
  harmlessBecause: 'Repeating the switch writes nothing in the table.',
  message: ({ change }: { change: string }) => `${change}.`,
});

export const transformedTableReleasedNotice = defineNotice({
  code: 'migrate.transformed_table_released',
  harmlessBecause:
    "The rollback stops first, unless the table's rows were saved or the user accepted their loss.",
  message: ({ change, copy }: { change: string; copy: string }) =>
    `${change}${copy}. The next run overwrites it.`,
});
