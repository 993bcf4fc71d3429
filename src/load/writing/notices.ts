import { defineNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';

export const keyRespelledNotice = defineNotice({
  code: 'load.key_respelled',
  harmlessBecause: 'Only the punctuation changes, so that the same document stays one key.',
  message: ({ name, spelling }: { name: string; spelling: string }) =>
    `the key ${name} was stored ${spelling === 'plain' ? 'without' : 'with'} punctuation, like the table's other values`,
});

export const repeatedRowsLeftOutNotice = defineNotice({
  code: 'load.repeated_rows_left_out',
  harmlessBecause: 'The format identifies each row, and the table already has these.',
  message: ({ name, count, identity }: { name: string; count: number; identity: readonly string[] }) =>
    `${name}: left out ${plainCount(count, 'row')} that an earlier file had, with the same ${identity.join(', ')}`,
});

export const recipeTypeNotAppliedNotice = defineNotice({
  code: 'load.recipe_type_not_applied',
  harmlessBecause: 'The column keeps its type and its values.',
  message: ({ name, type, stored, table }: { name: string; type: string; stored: string; table: string }) =>
    `the recipe has ${name} as ${type}, but the table has it as ${stored}; to change it: lastro table alter ${table} --type '${name}=${type}'`,
});

export const duplicateKeysReplacedNotice = defineNotice({
  code: 'load.duplicate_keys_replaced',
  harmlessBecause:
    "The user's key allows one row for each value, a key that merges most of its rows stops the load, and a rollback brings them back.",
  message: ({ surplus }: { surplus: number }) =>
    `the table had several rows with the same key; one row replaces them, so ${surplus} are gone`,
});
