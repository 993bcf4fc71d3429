import { defineNotice } from '../shared/notice.ts';
import { counted } from '../shared/wording/counted.ts';

export const keyNotStoredNotice = defineNotice({
  code: 'load.key_not_stored',
  harmlessBecause: 'No row was written, and the table keeps its earlier key.',
  message: ({ table, missing }: { table: string; missing: readonly string[] }) =>
    `the key was not stored: ${table} has no column ${missing.join(', ')}`,
});

export const keyDeclaredNotice = defineNotice({
  code: 'load.key_declared',
  harmlessBecause: "It reports that the user's own choice was stored.",
  message: ({ key, table }: { key: readonly (string | undefined)[]; table: string }) =>
    `declared ${key.join(', ')} the key of ${table} for later erasures; its rows are unchanged`,
});

export const personalDeclaredNotice = defineNotice({
  code: 'load.personal_declared',
  harmlessBecause: "It reports that the user's own choice was stored.",
  message: ({ personal, table }: { personal: readonly string[]; table: string }) =>
    `declared ${personal.join(', ')} personal in ${table}`,
});

export const linkDeclaredNotice = defineNotice({
  code: 'load.link_declared',
  harmlessBecause: "It reports that the user's own choice was stored.",
  message: ({ column, via }: { column: string; via: string }) => `linked ${column} to ${via}`,
});

export const retentionDeclaredNotice = defineNotice({
  code: 'load.retention_declared',
  harmlessBecause: "It reports that the user's own choice was stored.",
  message: ({ linked, days, from }: { linked: boolean; days: number; from: string }) =>
    `erasures keep each row${linked ? ' and its linked rows' : ''} for ${counted(days, 'day')} after ${from}`,
});

export const readersChangedNotice = defineNotice({
  code: 'load.readers_changed',
  harmlessBecause: "It reports that the user's own choice was stored.",
  message: ({ table, readers }: { table: string; readers: string }) =>
    `changed the readers of ${table} to ${readers}`,
});

export const linkReplacedNotice = defineNotice({
  code: 'load.link_replaced',
  harmlessBecause: "It reports that the user's own choice was stored.",
  message: ({ name, earlier, via }: { name: string; earlier: string; via: string }) =>
    `replaced the link from ${name} to ${earlier}: erasures now take its codes to be those of ${via}. If they are not, declare ${name}:via=${earlier} again`,
});

export const linkRemovedNotice = defineNotice({
  code: 'load.link_removed',
  harmlessBecause: "It reports that the user's own choice was stored.",
  message: ({ name, earlier }: { name: string; earlier: string | undefined }) =>
    `removed the link from ${name} to ${earlier}; erasures no longer follow it`,
});

export const linkSuggestedNotice = defineNotice({
  code: 'load.link_suggested',
  harmlessBecause:
    "A similar name alone does not show whose rows these are, and following a wrong link would erase other people's.",
  message: ({ column, via, option }: { column: string; via: string; option: string }) =>
    `${column} is named like a code in ${via}: if these rows are those people's, add ${option}, so that access answers, holds and erasures include them`,
});

export const personalDataMaskedNotice = defineNotice({
  code: 'load.personal_data_masked',
  harmlessBecause: 'A mask only withholds values from readers, and the stored rows are unchanged.',
  message: ({ verb, found }: { verb: string; found: readonly string[] }) =>
    `${verb} the personal data in ${found.join(', ')}; --personal COLUMN:clear shows a column`,
});
