import { defineNotice } from '../../shared/notice.ts';

export const sourceValueRestoredNotice = defineNotice({
  code: 'migrate.source_value_restored',
  harmlessBecause: 'The entry describes the source, which the plan cannot change.',
  message: ({ what }: { what: string }) =>
    `The update took ${what} from the source, and not from plan.json. To change it in the target, edit ddl/.`,
});

export const caseKeptNotice = defineNotice({
  code: 'migrate.case_kept',
  harmlessBecause: 'Only names are concerned, and the plan keeps those that it had.',
  message: () =>
    '"keepCase" renames no table or column that the plan already has. Edit their "target", or write a new plan with --into.',
});

export const tableMayBeRenamedNotice = defineNotice({
  code: 'migrate.table_may_be_renamed',
  harmlessBecause: 'The table is not copied until the user includes it.',
  message: ({ name, suspects }: { name: string; suspects: readonly string[] }) =>
    `${name} is new, and may have the data of ${suspects.join(', ')}, which the plan left out. If you include it, review its columns in plan.json before a run.`,
});

export const columnsWithheldNotice = defineNotice({
  code: 'migrate.columns_withheld',
  harmlessBecause: 'Columns that may have excluded data are not copied, and the source keeps them.',
  message: ({ cause, names, list }: { cause: string; names: readonly string[]; list: string }) =>
    `${cause}. So these new columns stay out: ${names.join(', ')}. To copy one, delete its name from ${list}, and update again.`,
});
