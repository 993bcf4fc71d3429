import { defineNotice } from '../../shared/notice.ts';

export const checkFailedNotice = defineNotice({
  code: 'pipelines.check_failed',
  harmlessBecause: "The check's author chose its action, which was taken, and its result is stored.",
  message: ({ result }: { result: string }) => result,
});

export const infiniteDatesNotice = defineNotice({
  code: 'pipelines.infinite_dates',
  harmlessBecause: 'The quarantine keeps the rows.',
  message: ({ field }: { field: string }) =>
    `the lake has no infinite dates; to keep those rows, give ${field} the type 'string', or set contract.types to 'evolve'`,
});

export const rowsQuarantinedNotice = defineNotice({
  code: 'pipelines.rows_quarantined',
  harmlessBecause: 'The quarantine keeps the rows, and more than the budget allows stop the run.',
  message: ({ shown, maxQuarantined }: { shown: string; maxQuarantined: number }) =>
    `${shown}; the budget allows ${maxQuarantined}`,
});

export const listIncompleteNotice = defineNotice({
  code: 'pipelines.list_incomplete',
  harmlessBecause: 'No row is removed on the word of a list that may be incomplete.',
  message: ({ partial }: { partial: string }) =>
    `the list may be incomplete, so it removes no rows: ${partial}`,
});

export const lateResponsesNotice = defineNotice({
  code: 'pipelines.late_responses',
  harmlessBecause: 'A rebuild applies every response in order, so silver is as if none had been late.',
  message: () => 'silver was rebuilt because of late responses',
});
