import { defineNotice } from '../../shared/notice.ts';

export const describedColumnMissingNotice = defineNotice({
  code: 'plans.described_column_missing',
  harmlessBecause: 'A description changes no row.',
  message: ({ table, name, advice }: { table: string; name: string; advice: string }) =>
    `${table} has no column ${name} for its \`doc\`; ${advice}`,
});

export const domainFileIgnoredNotice = defineNotice({
  code: 'plans.domain_file_ignored',
  harmlessBecause: 'The file builds no table, so no table has rows that it did not mean.',
  message: ({ reason }: { reason: string }) => reason,
});

export const fileNotLoadedNotice = defineNotice({
  code: 'plans.file_not_loaded',
  harmlessBecause: 'Nothing runs from the file, and a command that names its definition fails.',
  message: ({ reason }: { reason: string }) => reason,
});

export const exportNotLoadedNotice = defineNotice({
  code: 'plans.export_not_loaded',
  harmlessBecause: 'No table is built from the export, and a command that names it fails.',
  message: ({ name }: { name: string }) =>
    `the export ${name} is not loaded; make it the default export of a file of its own`,
});

export const fileBesideTransformsNotice = defineNotice({
  code: 'plans.file_beside_transforms',
  harmlessBecause: 'Each transform is built exactly as its SQL file states.',
  message: () =>
    'only .sql files are loaded; put its settings and tests in their headers, or move it out of this folder',
});

export const policyUnmatchedNotice = defineNotice({
  code: 'plans.policy_unmatched',
  harmlessBecause:
    'A table that is spelt almost like the entry, and lacks its protection, is closed until the name is corrected.',
  message: ({ name, meant }: { name: string; meant: string | undefined }) =>
    `${name} matches no table; ${meant ? `did you mean ${meant}?` : 'correct or remove the entry'}`,
});
