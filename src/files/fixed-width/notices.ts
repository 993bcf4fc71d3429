import { defineNotice } from '../../shared/notice.ts';

/** A count or a sum that a record states. `sum` names the field that is summed. */
type StatedTotal = { readonly sum: string | undefined; readonly record: string };

export const totalName = (sum: string | undefined): string =>
  sum === undefined ? 'count of records' : `sum of ${sum}`;

export const totalAgreesNotice = defineNotice({
  code: 'files.record_total_agrees',
  harmlessBecause: 'It reports a check that passed.',
  message: ({ sum, record }: StatedTotal) => `the ${totalName(sum)} in ${record} agrees with the records`,
});

export const totalIgnoredNotice = defineNotice({
  code: 'files.record_total_ignored',
  harmlessBecause: 'The reading stops at this difference, unless the user has passed --ignore-totals.',
  message: ({ sum, record }: StatedTotal) => `the ${totalName(sum)} in ${record} DISAGREES with the records`,
});
