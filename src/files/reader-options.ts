import { type Command, InvalidArgumentError, Option } from 'commander';
import { z } from 'zod';
import { integerOption } from '../platform/cli/numbers.ts';
import type { ColumnType } from '../platform/columns/rule.ts';
import type { DateOrder } from '../shared/written/date.ts';
import type { DecimalMark } from '../shared/written/number.ts';
import { extensionGroups } from './formats/extensions.ts';

/** Every extension that Lastro reads. */
export const dataExtensions: readonly string[] = extensionGroups.flat();

type PerColumn<Value> = Readonly<Record<string, Value>>;

const flag = (help: string) => z.boolean().optional().describe(help);
const named = (argument: string, help: string) => z.string().optional().meta({ argument, description: help });

/** The options that mean the same as a flag, as a key of a recipe and in `csvFile`. A table remembers them. */
export const rememberedOptions = z.object({
  encoding: named('name', 'such as cp850, macintosh or utf-16le (default: UTF-8, else Windows-1252)'),
  quote: z
    .enum(['"', "'", 'none'])
    .optional()
    .meta({ argument: 'character', description: 'the quote character, or none' }),
  sheet: named('name', 'name or position (default: the sheet that was open)'),
  member: named('name', 'the files to read from a zip archive: a name, a part of one, or a pattern'),
  records: named('path', 'the array of records in a JSON document, such as data.items'),
  centuryStart: z
    .int()
    .min(1000)
    .max(9900)
    .optional()
    .meta({ argument: 'year', description: 'the earliest year that two digits stand for (default: 1950)' }),
  hiddenRows: flag('read rows that the sheet hides or filters out'),
  keepTotals: flag('read total, footer and unit rows as data'),
  skipTotals: flag('also skip the rows that only may be totals'),
  shortRows: flag('treat missing cells at the end of a row as empty'),
  errorsAsNull: flag('read failed formulas, such as #DIV/0!, as null'),
  scientific: flag('accept numbers such as 2.02612E+11'),
});

export type RememberedOptions = z.output<typeof rememberedOptions>;

export const rememberedKeys = rememberedOptions.keyof().options;

export const flagOf = (key: string): string => `--${key.replace(/[A-Z]/g, '-$&').toLowerCase()}`;

const optionOf = (key: keyof RememberedOptions): Option => {
  const schema = rememberedOptions.shape[key];
  const { argument, description } = schema.meta() ?? {};
  const option = new Option(argument ? `${flagOf(key)} <${argument}>` : flagOf(key), description);

  const value = schema.unwrap();
  if (value instanceof z.ZodEnum) return option.choices(value.options);
  if ('minValue' in value)
    return option.argParser(integerOption(Number(value.minValue), Number(value.maxValue)));
  return key === 'skipTotals' ? option.conflicts('keepTotals') : option;
};

/** What `addReaderOptions` adds to a command's options. */
export type ReaderFlags = RememberedOptions & {
  readonly separator?: string;
  readonly header?: boolean;
  readonly headerLine?: number;
  readonly columns?: readonly string[];
  readonly type?: PerColumn<ColumnType>;
  readonly decimal?: PerColumn<DecimalMark>;
  readonly dateOrder?: PerColumn<DateOrder>;
  readonly timeZone?: PerColumn<string>;
};

const oneOf =
  <Value>(values: Readonly<Record<string, Value>>) =>
  (text: string): Value => {
    const value = Object.entries(values).find(([name]) => name === text.toLowerCase())?.[1];
    if (value === undefined)
      throw new InvalidArgumentError(`expected one of: ${Object.keys(values).join(' ')}`);
    return value;
  };

/** A repeatable option that is `VALUE` for every column or `COLUMN=VALUE` for one. */
const perColumn =
  <Value>(read: (text: string) => Value) =>
  (text: string, before: Record<string, Value> = {}): Record<string, Value> => {
    const at = text.lastIndexOf('=');
    return { ...before, [at === -1 ? '*' : text.slice(0, at)]: read(text.slice(at + 1).trim()) };
  };

const separatorNames: Readonly<Record<string, string>> = {
  tab: '\t',
  '\\t': '\t',
  space: ' ',
  comma: ',',
  semicolon: ';',
  none: '',
};

const separator = (text: string): string => {
  const value = Object.hasOwn(separatorNames, text) ? (separatorNames[text] ?? text) : text;
  if (value.length > 1 || /["\r\n]/.test(value))
    throw new InvalidArgumentError('expected one character, or tab, space, comma, semicolon or none.');
  return value;
};

const simpleType = oneOf<ColumnType>({
  string: 'string',
  text: 'string',
  boolean: 'boolean',
  int: 'int',
  long: 'long',
  double: 'double',
  decimal: 'decimal(18,2)',
  date: 'date',
  timestamp: 'timestamp',
  timestamptz: 'timestamptz',
});

/** Parses a type as `--type` takes it. @throws InvalidArgumentError */
export const columnType = (text: string): ColumnType => {
  const [, precision = 0, scale = 0] = /^decimal\((\d+), ?(\d+)\)$/i.exec(text)?.map(Number) ?? [];
  return precision >= 1 && precision <= 38 && scale <= precision
    ? `decimal(${precision},${scale})`
    : simpleType(text);
};

/** Whether a text is an IANA time zone, such as `America/Sao_Paulo`. */
export const isTimeZone = (text: string): boolean => {
  try {
    return /^[a-z]/i.test(new Intl.DateTimeFormat('en', { timeZone: text }).resolvedOptions().timeZone);
  } catch {
    return false;
  }
};

const timeZone = (text: string): string => {
  if (isTimeZone(text)) return text;
  throw new InvalidArgumentError('expected a time zone such as America/Sao_Paulo or UTC.');
};

/** The command-line options that override what the table reader detects. */
export const allReaderOptions = (): Option[] => {
  const decimal = oneOf<DecimalMark>({ comma: ',', point: '.', ',': ',', '.': '.' });
  return [
    ...rememberedKeys.map(optionOf),
    new Option('--separator <character>', 'one character, or tab, space or none').argParser(separator),
    new Option('--header-line <n>', 'the line that has the column names').argParser(integerOption()),
    new Option('--no-header', 'the first line is data').conflicts('headerLine'),
    new Option('--columns <names>', 'column names, separated by commas').argParser((text) =>
      text.split(',').map((name) => name.trim()),
    ),
    new Option(
      '--type <[column=]type>',
      'string, boolean, long, double, decimal(P,S), date, timestamp or timestamptz; repeatable',
    ).argParser(perColumn(columnType)),
    new Option('--decimal <[column=]mark>', 'comma (1.234,50) or point (1,234.50); repeatable').argParser(
      perColumn(decimal),
    ),
    new Option('--date-order <[column=]order>', 'dmy or mdy; repeatable').argParser(
      perColumn(oneOf<DateOrder>({ dmy: 'dmy', mdy: 'mdy' })),
    ),
    new Option(
      '--time-zone <[column=]zone>',
      'the zone of times without an offset, such as America/Sao_Paulo; repeatable',
    ).argParser(perColumn(timeZone)),
  ];
};

/** Adds the reader's options, except the flags in `without`. */
export const addReaderOptions = (command: Command, without: readonly string[] = []): Command => {
  for (const option of allReaderOptions().filter(({ long = '' }) => !without.includes(long)))
    command.addOption(option.helpGroup('Reading files (default: detected):'));
  return command;
};

/** Extracts the file reader's options from a command's parsed flags. */
export const readerOptions = (flags: ReaderFlags) => {
  const { separator, columns, decimal, dateOrder, timeZone } = flags;
  const headerLine = flags.header === false ? (false as const) : flags.headerLine;
  return {
    ...rememberedOptions.parse(flags),
    separator,
    headerLine,
    columns,
    types: flags.type,
    decimal,
    dateOrder,
    timeZone,
  };
};
