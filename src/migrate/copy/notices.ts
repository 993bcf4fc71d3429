import { defineNotice } from '../../shared/notice.ts';

export const statementsRemainNotice = defineNotice({
  code: 'migrate.statements_remain',
  harmlessBecause:
    'Lastro cannot tell what else relies on these objects, so it drops none of them, and the proof still compares every row.',
  message: ({ lines }: { lines: readonly string[] }) =>
    `The plan's files no longer have these statements, but this target keeps their effect, which a fresh one lacks. Undo them yourself, for example with REVOKE or DROP:${lines.join('')}`,
});

export const blocksNotRepeatedNotice = defineNotice({
  code: 'migrate.blocks_not_repeated',
  harmlessBecause:
    'Running a block twice could repeat its effect, and the proof still compares every copied row.',
  message: () =>
    'The DO, CALL and SELECT statements of ddl/ and views/ do not run again for the objects that the update recreates.',
});

export const fileEditUnappliedNotice = defineNotice({
  code: 'migrate.file_edit_unapplied',
  harmlessBecause: 'The target is unchanged, and no proof passes until the edit is applied.',
  message: ({ unapplied }: { unapplied: string }) => unapplied,
});

export const rangeRestagedNotice = defineNotice({
  code: 'migrate.range_restaged',
  harmlessBecause: 'The new file has the checksum that was recorded for the lost one.',
  message: ({ url, objectKey }: { url: string; objectKey: string }) =>
    `${url}/${objectKey} was missing or damaged, and has been staged again.`,
});
