import { defineNotice } from '../../../shared/notice.ts';
import { plainCount } from '../../../shared/wording/counted.ts';

export const fieldAddedNotice = defineNotice({
  code: 'pipelines.field_added',
  harmlessBecause: "The field's values are stored in a new column, and no other column changes.",
  message: ({ field, type }: { field: string; type: string }) =>
    `new field ${JSON.stringify(field)}: added as ${type}`,
});

export const fieldAbsentNotice = defineNotice({
  code: 'pipelines.field_absent',
  harmlessBecause: 'The column is null where the source sent no value, and bronze keeps the responses.',
  message: ({ column }: { column: string }) => `no record has the field of column ${column}`,
});

export const textFieldAddedNotice = defineNotice({
  code: 'pipelines.text_field_added',
  harmlessBecause: "The field's values are stored as text in a new column, and no other column changes.",
  message: ({ field }: { field: string }) => `new field ${JSON.stringify(field)}: added as a text column`,
});

export const tooManyFieldsNotice = defineNotice({
  code: 'pipelines.too_many_fields',
  harmlessBecause: 'The quarantine keeps the values, and so does bronze.',
  message: ({ tooMany, maxNewColumns }: { tooMany: number; maxNewColumns: number }) =>
    `${plainCount(tooMany, 'more field was', 'more fields were')} quarantined: a table accepts at most ${maxNewColumns} undeclared fields`,
});
