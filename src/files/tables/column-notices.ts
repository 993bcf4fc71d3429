// What the reader says of a column's type and notation. A message is a phrase, which follows the column's name.

import { snakeCase } from '../../platform/columns/names.ts';
import { quoted } from '../../platform/io/file-error.ts';
import { defineNotice } from '../../shared/notice.ts';

type Titled = { readonly title: string };
type Example = { readonly line: number; readonly text: string };

export const zerosRestoredNotice = defineNotice({
  code: 'files.zeros_restored',
  harmlessBecause: 'A CPF or CNPJ has a fixed length, and the check digits confirm the padded numbers.',
  message: ({ count }: { count: number }) => `leading zeros restored: ${count}`,
});

export const outlineCodesNotice = defineNotice({
  code: 'files.outline_codes',
  harmlessBecause: 'Text keeps each value as the file has it.',
  message: ({ title }: Titled) =>
    `text, because its title suggests codes such as 1.10; if they are numbers, pass --type ${snakeCase(title)}=double`,
});

export const oddValueNotice = defineNotice({
  code: 'files.odd_value',
  harmlessBecause: 'Text keeps each value as the file has it.',
  message: ({ line, text }: Example) =>
    `text, because line ${line} has ${quoted(text)}; --type sets another type`,
});

export const debitCreditNotice = defineNotice({
  code: 'files.debit_credit',
  harmlessBecause: 'Statements write a debit as D and a credit as C, so the sum is the movement.',
  message: () => 'D read as negative, C as positive',
});

export const respelledNumberNotice = defineNotice({
  code: 'files.respelled_number',
  harmlessBecause:
    'Both spellings are the same number, nothing else suggests codes, and a load can be undone.',
  message: ({ title, line, text }: Titled & Example) =>
    `${quoted(text)} on line ${line} equals an earlier value as a number; if they are codes, pass --type ${snakeCase(title)}=string`,
});

export const percentagesNotice = defineNotice({
  code: 'files.percentages',
  harmlessBecause: 'A percentage is that fraction, and a later file without the sign is refused.',
  message: () => 'percentages read as fractions',
});

export const inexactSumNotice = defineNotice({
  code: 'files.inexact_sum',
  harmlessBecause:
    'Only the rounding of a floating-point sum is concerned, in its last digits. No stored value changes.',
  message: ({ title }: Titled) =>
    `a sum may lose cents; for exact amounts, pass --type '${snakeCase(title)}=decimal(38,2)'`,
});

export const wholeDecimalsNotice = defineNotice({
  code: 'files.whole_decimals',
  harmlessBecause: 'The numbers keep their values.',
  message: ({ title }: Titled) =>
    `whole numbers written with decimals; if they are ids, pass --type ${snakeCase(title)}=long`,
});

export const mayBeDatesNotice = defineNotice({
  code: 'files.may_be_dates',
  harmlessBecause: 'The numbers keep their values.',
  message: ({ title }: Titled) => `may be dates; see --type ${snakeCase(title)}=date`,
});

export const pointAssumedNotice = defineNotice({
  code: 'files.point_assumed',
  harmlessBecause:
    'JSON writes decimal points, and a column of whole numbers has no fractions. Any other doubt stops the reading.',
  message: () => 'decimal point assumed; see --decimal',
});

export const footnotesRemovedNotice = defineNotice({
  code: 'files.footnotes_removed',
  harmlessBecause: 'A footnote mark is no part of the number.',
  message: ({ text }: Example) => `footnote marks removed, as in ${quoted(text)}`,
});

export const readAsNullNotice = defineNotice({
  code: 'files.read_as_null',
  harmlessBecause: 'The cell says that it has no value.',
  message: ({ line, text }: Example) => `${quoted(text)} read as null (first on line ${line})`,
});

export const statedZoneNotice = defineNotice({
  code: 'files.stated_zone',
  harmlessBecause: 'The user gave that zone, for this file or for an earlier one of the table.',
  message: ({ zone }: { zone: string }) => `times without an offset read in ${zone}`,
});

export const defaultZoneNotice = defineNotice({
  code: 'files.default_zone',
  harmlessBecause:
    'The default zone is the usual reading of a local time, and the file names no other for it.',
  message: ({ zone }: { zone: string }) => `times without an offset read in ${zone}; see --time-zone`,
});

export const monthlySeriesNotice = defineNotice({
  code: 'files.monthly_series',
  harmlessBecause: 'A series of twelve months or more is the usual reading, and no date contradicts it.',
  message: () => 'since that gives one date for each month; see --date-order',
});

export const dayFirstNotice = defineNotice({
  code: 'files.day_first',
  harmlessBecause: 'It is the usual order in Portuguese, no date contradicts it, and a load can be undone.',
  message: ({ mayBeMonths }: { mayBeMonths: boolean }) =>
    `as is usual in Portuguese; ${mayBeMonths ? 'if each date stands for another month, pass --date-order mdy' : 'see --date-order'}`,
});

export const wordsAmongDatesNotice = defineNotice({
  code: 'files.words_among_dates',
  harmlessBecause: 'Those rows are set aside with a reason, and the load counts them.',
  message: ({ name, text }: { name: string; text: string }) =>
    `--type ${name}=string also loads the rows with words such as ${quoted(text)}`,
});

export const serialDatesNotice = defineNotice({
  code: 'files.serial_dates',
  harmlessBecause: 'The title names a date, and these are the days that a spreadsheet shows for the numbers.',
  message: () => "a spreadsheet's serial numbers read as dates",
});

export const cutToMicrosecondsNotice = defineNotice({
  code: 'files.cut_to_microseconds',
  harmlessBecause: 'A timestamp of the lake has microseconds, so each time is as exact as its type allows.',
  message: () => 'cut to microseconds',
});
