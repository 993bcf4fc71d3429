import { defineNotice } from '../../shared/notice.ts';
import { counted, nounFor } from '../../shared/wording/counted.ts';
import { layoutAdvice } from '../tables/fixed-layout.ts';

export const mayBeFixedWidthNotice = defineNotice({
  code: 'files.may_be_fixed_width',
  harmlessBecause: 'All the text of each line is read, and the columns show how it was divided.',
  message: () => `this may be a fixed-width file; to split it, ${layoutAdvice}`,
});

export const documentIsOneRowNotice = defineNotice({
  code: 'files.document_is_one_row',
  harmlessBecause: 'That row has the whole document, with its lists.',
  message: ({ advice }: { advice: string }) => `the document is one row; ${advice}`,
});

export const cnabLayoutNotice = defineNotice({
  code: 'files.cnab_layout',
  harmlessBecause: "The file's own header names the bank and the layout.",
  message: ({ what }: { what: string }) => `read as ${what}`,
});

const remittanceWords = {
  accepted: 'the bank accepted the remittance',
  partial: 'the bank accepted only PART of the remittance',
  rejected: 'the bank REJECTED the remittance',
};

export type RemittanceResult = keyof typeof remittanceWords;

export const remittanceResultNotice = defineNotice({
  code: 'files.remittance_result',
  harmlessBecause: 'It repeats what the bank says of another file. Every bill of this file is read.',
  message: ({ result }: { result: RemittanceResult }) => remittanceWords[result],
});

export const remittanceErrorsNotice = defineNotice({
  code: 'files.remittance_errors',
  harmlessBecause: 'It repeats what the bank says of another file. Every bill of this file is read.',
  message: ({ errors }: { errors: readonly string[] }) =>
    `segment W lists errors in the remittance: ${errors.join('; ')}`,
});

export const interestLeftOutNotice = defineNotice({
  code: 'files.interest_left_out',
  harmlessBecause: 'Both valor_pago and juros have the amounts that the bank states.',
  message: () =>
    "by default, this bank's valor_pago leaves out juros; its contract with you may define it otherwise",
});

const maxLinesNamed = 10;

export const balancesSkippedNotice = defineNotice({
  code: 'files.balances_skipped',
  harmlessBecause: 'A balance is no transaction, and a sum of the rows would be wrong with it.',
  message: ({ lines }: { lines: readonly number[] }) => {
    const more = lines.length > maxLinesNamed ? ', …' : '';
    const where = `${nounFor(lines.length, 'line')} ${lines.slice(0, maxLinesNamed).join(', ')}${more}`;
    return `skipped ${counted(lines.length, 'balance row')} (${where}); see --keep-totals`;
  },
});

export const balancesAgreeNotice = defineNotice({
  code: 'files.balances_agree',
  harmlessBecause: 'It reports a check that passed.',
  message: ({ count }: { count: number }) => `the ${count} balances agree with the transactions`,
});

export const ledgerBalanceDiffersNotice = defineNotice({
  code: 'files.ledger_balance_differs',
  harmlessBecause:
    "Many banks write today's balance as LEDGERBAL, so it proves nothing about the rows, and all of them are read.",
  message: ({ difference }: { difference: string }) => difference,
});
