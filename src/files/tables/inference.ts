import { snakeCase } from '../../platform/columns/names.ts';
import { isMissing } from '../../platform/columns/read.ts';
import { type ColumnType, isTemporal } from '../../platform/columns/rule.ts';
import { hasWord, isPortuguese, namesMoney } from '../../platform/columns/vocabulary.ts';
import { FileError, quoted } from '../../platform/io/file-error.ts';
import type { Notice } from '../../shared/notice.ts';
import { type DateOrder, defaultCenturyStart } from '../../shared/written/date.ts';
import type { DecimalMark } from '../../shared/written/number.ts';
import {
  cutToMicrosecondsNotice,
  dayFirstNotice,
  debitCreditNotice,
  defaultZoneNotice,
  footnotesRemovedNotice,
  inexactSumNotice,
  mayBeDatesNotice,
  monthlySeriesNotice,
  oddValueNotice,
  outlineCodesNotice,
  percentagesNotice,
  pointAssumedNotice,
  readAsNullNotice,
  respelledNumberNotice,
  serialDatesNotice,
  statedZoneNotice,
  wholeDecimalsNotice,
  wordsAmongDatesNotice,
  zerosRestoredNotice,
} from './column-notices.ts';
import { type Column, type ColumnOptions, type KnownColumn, optionFor } from './columns.ts';
import {
  type Chosen,
  chooseConvention,
  contextsOf,
  minFit,
  monthsOfSeries,
  orderEvidence,
} from './conventions.ts';
import type { Digits, Profile, ValueKind } from './profile.ts';
import { widerType } from './widening.ts';

const numberType = (
  title: string,
  profile: Profile,
  digits: Digits,
  mark: DecimalMark,
  { purpose = 'store' }: ColumnOptions,
): ColumnType => {
  const { flags } = profile;
  const { whole, scale, minScale } = digits;
  const isMoney = flags.currency || ((purpose === 'store' || scale > 0) && namesMoney(title));
  if (flags.exact) return widerType(title, isMoney ? 'decimal(18,2)' : 'long', profile);
  if (flags.exponent && (whole > 18 || flags.tiny)) return 'double';
  if (scale === 0 && !isMoney) return whole > 18 ? 'string' : 'long';
  const isFixed = minScale === scale && (scale === 2 || (mark === ',' && scale > 2));
  const isExact = isMoney || (purpose === 'store' ? isFixed : mark === ',');
  // A double is never printed with more than 17 digits, so longer values need a decimal type.
  const isLong = purpose === 'store' && minScale === scale && whole + scale > 17;
  if (!(isExact && scale <= 10) && !isLong) return 'double';
  const places = Math.max(scale, 2);
  if (whole + places > 38) return 'string';
  return `decimal(${whole + places <= 16 && places <= 4 ? 18 : 38},${places})`;
};

const mainKind = ({ counts }: Profile): { kind: ValueKind; share: number } => {
  const total = counts.number + counts.date + counts.boolean + counts.text;
  const kind = (['number', 'date', 'boolean'] as const).find((one) => counts[one] > total / 2) ?? 'text';
  return { kind, share: counts[kind] / (total || 1) };
};

const holdsCodes = (title: string, { flags }: Profile): boolean =>
  flags.code || (hasWord(title, 'document') && !hasWord(title, 'aggregate'));

/** `data_vencimento` and `due_date` name a date, whereas `valor_vencimento` and `vendas_dia` do not. */
const namesDate = (title: string): boolean =>
  /^(data|dt|date)_|_date$/.test(snakeCase(title)) ||
  (hasWord(title, 'date') && !snakeCase(title).includes('_'));

const holdsSerials = (title: string, { counts, flags }: Profile): boolean =>
  counts.number > 0 && !flags.notSerial && counts.text + counts.boolean === 0 && namesDate(title);

/** Infers whether a column without a given type holds numbers, dates, booleans or text. */
const inferKind = (title: string, profile: Profile, purpose: string, hasCommas: boolean): ValueKind => {
  if (purpose === 'store' && holdsSerials(title, profile)) return 'date';

  const { kind, share } = mainKind(profile);
  const { digits, flags } = profile;
  const { '.': points, ',': commas } = profile.marks.counts;
  const isCode = holdsCodes(title, profile);

  // Account codes are text: in a chart of accounts, 1.1 and 1.10 are different accounts. When loading into a
  // table, one decimal digit is enough to suspect this, since 1.10 may come in a later file.
  const { minScale, scale } = digits['.'];
  const hasLevels =
    (hasWord(title, 'outline') && (minScale < scale || (purpose === 'store' && scale === 1))) ||
    (hasCommas && commas === 0 && hasWord(title, 'code', 'numbered'));
  const isMoney = flags.currency || (hasWord(title, 'money') && !hasWord(title, 'code'));
  const isOutline = points > 0 && hasLevels && !isMoney;
  if (kind === 'number' && (isCode || isOutline)) return 'text';

  // APIs write amounts as JSON strings to keep them exact.
  const isQuoted = flags.quoted && !profile.first.word && !profile.first.date && !profile.first.boolean;
  if (
    isQuoted &&
    !isCode &&
    !isOutline &&
    points > 0 !== commas > 0 &&
    hasWord(title, 'money', 'measure', 'rate')
  )
    return 'number';

  if (share === 1) return kind;
  // Whole numbers with a few words among them are usually codes, such as house numbers with "S/N".
  const isMeasure = kind === 'date' || (kind === 'number' && digits['.'].scale + digits[','].scale > 0);
  return purpose === 'store' && share >= minFit && isMeasure ? kind : 'text';
};

const kindOfType = (type: ColumnType): ValueKind =>
  type === 'string' ? 'text' : type === 'boolean' ? 'boolean' : isTemporal(type) ? 'date' : 'number';

const textColumn = (title: string, profile: Profile, isInferred: boolean): Column => {
  const { document, short, first } = profile;
  if (isInferred && Object.values(profile.counts).every((count) => count === 0))
    return { title, type: 'string', empty: true };
  if (document && short.valid > 0 && short.valid >= 9 * short.invalid)
    return { title, type: 'string', document, notes: [zerosRestoredNotice({ count: short.valid })] };
  const { kind, share } = mainKind(profile);
  const isOutline = isInferred && kind === 'number' && share === 1 && !holdsCodes(title, profile);
  if (isOutline) {
    return { title, type: 'string', notes: [outlineCodesNotice({ title })] };
  }

  const odd = Object.entries(first).find(([other]) => other !== kind && other in profile.counts)?.[1];
  if (!isInferred || kind === 'text' || share === 1 || !odd || profile.flags.code)
    return { title, type: 'string' };
  return { title, type: 'string', notes: [oddValueNotice(odd)] };
};

/**
 * Whether summing the column as doubles could lose cents. A double has 15 digits, so cents are safe below 10^13. The
 * estimate is the largest magnitude × the row count × √(row count), the last factor for rounding errors.
 */
const mayLoseCents = ({ counts }: Profile, { whole, scale, usedScale = scale }: Digits): boolean =>
  usedScale > 0 && usedScale <= 2 && whole <= 36 && 10 ** (whole - 1) * counts.number ** 1.5 >= 1e13;

const numberNote = (
  title: string,
  type: ColumnType,
  profile: Profile,
  mark: DecimalMark,
): Notice | undefined => {
  const { flags, digits, first } = profile;
  if (flags.debitCredit) return debitCreditNotice();
  if (first.respelled && type === 'double') return respelledNumberNotice({ title, ...first.respelled });
  if (first.percentage) return percentagesNotice();
  if (type === 'double' && mayLoseCents(profile, digits[mark])) return inexactSumNotice({ title });

  const areWhole = type === 'double' && !flags.exponent && !digits[mark].usedScale;
  if (areWhole && hasWord(title, 'code', 'numbered')) return wholeDecimalsNotice({ title });

  const mayBeDates = type === 'long' && [5, 8].includes(digits['.'].whole) && hasWord(title, 'date');
  return mayBeDates ? mayBeDatesNotice({ title }) : undefined;
};

/**
 * Everything needed to decide one column's type and notation: its names, the statistics of its values, and
 * what earlier files established.
 */
type Subject = {
  readonly name: string;
  readonly title: string;
  readonly alias: string | undefined;
  readonly profile: Profile;
  readonly known: KnownColumn;
  /** The column's type, if an option or an earlier file of the table has set it. */
  readonly given: ColumnType | undefined;
  readonly widens: boolean;
  readonly kind: ValueKind;
};

type Contexts = ReturnType<typeof contextsOf> & { readonly isPortuguese: boolean };

const present = (...notes: (Notice | false | undefined)[]): Notice[] | undefined => {
  const found = notes.flatMap((note) => note || []);
  return found.length > 0 ? found : undefined;
};

const nullNote = (example: Profile['first']['missing']): Notice | undefined =>
  example && readAsNullNotice(example);

const keptOrWidenedType = (
  { title, widens, profile }: Subject,
  given: ColumnType,
  { known }: ColumnOptions,
  mark?: DecimalMark,
): Pick<Column, 'type' | 'needs'> => {
  const wider = widens ? widerType(title, given, profile, mark) : given;
  return wider !== given && known?.keepsTypes ? { type: given, needs: wider } : { type: wider };
};

/**
 * Returns the time zone for a column's timestamps that have no UTC offset. If none is given, the default is assumed
 * only for an ad hoc query, or if the column's type was declared.
 * @throws FileError
 */
const zoneOf = (
  subject: Subject,
  stated: string | undefined,
  { purpose, defaultZone = 'UTC' }: ColumnOptions,
): { timeZone?: string; note?: Notice } => {
  const { name, title, given, widens, known, profile } = subject;
  const { local } = profile.first;
  const timeZone = stated ?? known.timeZone;
  if (!local) return {};
  if (timeZone) return { timeZone, note: statedZoneNotice({ zone: timeZone }) };
  if (purpose === 'query' || (given && !widens))
    return { timeZone: defaultZone, note: defaultZoneNotice({ zone: defaultZone }) };
  const problem = `${quoted(local.text)} in column ${quoted(title)} has no offset, unlike the column's other times; pass its zone, such as --time-zone America/Sao_Paulo`;
  throw new FileError('ambiguous', { name, line: local.line }, problem);
};

/** The order to assume if nothing settles it, with the reason. */
const usualOrder = (
  { title, profile }: Subject,
  contexts: Contexts,
): { order: DateOrder; note: Notice } | undefined => {
  const months = monthsOfSeries(profile, 'mdy').length;
  if (months >= 12) return { order: 'mdy', note: monthlySeriesNotice() };
  if (!contexts.isPortuguese && !/^data(_|$)/.test(snakeCase(title))) return undefined;

  return { order: 'dmy', note: dayFirstNotice({ mayBeMonths: months > 0 }) };
};

/** A word among dates, such as "Indeterminado", says more than a null would, so its row is set aside. */
const wordNote = ({
  title,
  alias = snakeCase(title),
  profile: { first },
  widens,
}: Subject): Notice | undefined => {
  const word = first.word ?? first.text;
  if (!word || !widens || /\d/.test(word.text) || isMissing(word.text)) return undefined;

  return wordsAmongDatesNotice({ name: alias, text: word.text });
};

const dateColumn = (subject: Subject, contexts: Contexts, options: ColumnOptions): Column => {
  const { title, alias, given, known, profile } = subject;
  const { flags, first } = profile;
  const stated = optionFor(options.dateOrder, title, alias);
  const usual = usualOrder(subject, contexts);
  const { choice, proved, isAssumed }: Chosen<DateOrder> = stated
    ? { choice: stated }
    : chooseConvention(subject, orderEvidence(profile), known.dateOrder, contexts.dateOrder, usual?.order);

  const statedZone = optionFor(options.timeZone, title, alias);
  const isInstant = flags.zone || (flags.time && (statedZone ?? known.timeZone) !== undefined);
  const own: ColumnType = isInstant ? 'timestamptz' : flags.time ? 'timestamp' : 'date';
  const typed = given ? keptOrWidenedType(subject, given, options) : { type: own };
  const { timeZone, note } = typed.type === 'timestamptz' ? zoneOf(subject, statedZone, options) : {};
  return {
    title,
    ...typed,
    dateOrder: choice,
    proved,
    ...(isAssumed && { isOrderGuessed: true }),
    timeZone,
    centuryStart: flags.shortYear && (options.centuryStart ?? defaultCenturyStart),
    missing: first.missing?.text,
    notes: present(
      isAssumed && usual?.note,
      !given && holdsSerials(title, profile) && serialDatesNotice(),
      nullNote(first.missing),
      flags.nanoseconds && typed.type !== 'date' && cutToMicrosecondsNotice(),
      note,
      wordNote(subject),
    ),
  };
};

/**
 * Rejects a column whose use of the percent sign differs from that of earlier files, because `12,5` without
 * it may be 12.5% or 1250%. `type` is the type to advise.
 * @throws FileError
 */
const requireSameScale = ({ name, title, alias, known, profile }: Subject, type: ColumnType): void => {
  const { percentage, bare } = profile.first;
  const example = percentage ?? bare;
  if (!example || known.percent === undefined || known.percent === (percentage !== undefined)) return;
  const option = `--type '${alias ?? snakeCase(title)}=${type}'`;
  const problem = percentage
    ? `has a % sign, unlike earlier files, whose 12 was stored as 12; remove the sign, or pass ${option} to store 12% as 0.12`
    : `has no % sign, unlike earlier files, whose 12% was stored as 0.12; add the sign, or pass ${option} to store the numbers as they are`;
  const value = `${quoted(example.text)} in column ${quoted(title)}`;
  throw new FileError('ambiguous', { name, line: example.line }, `${value} ${problem}`);
};

const numberColumn = (subject: Subject, contexts: Contexts, options: ColumnOptions): Column => {
  const { title, alias, given, known, profile } = subject;
  const { flags, first, digits } = profile;
  if (given && keptOrWidenedType(subject, given, options).type === 'string')
    return textColumn(title, profile, false);
  const stated = optionFor(options.decimal, title, alias);
  // That earlier CSV files of the table used a decimal comma says little about numbers written as strings in
  // a JSON file.
  const isResaved =
    contexts.decimal.isResaved ||
    (flags.quoted === true && known.decimal === ',' && options.known?.separator !== undefined);
  // JSON has decimal points. Among a sheet's whole numbers, `511.219(1)` is a whole number too.
  const usual = flags.quoted
    ? '.'
    : first.footnote && ([',', '.'] as const).find((one) => digits[one].scale === 0);
  const {
    choice: decimal,
    proved,
    isAssumed,
  }: Chosen<DecimalMark> = stated
    ? { choice: stated }
    : chooseConvention(subject, profile.marks, known.decimal, { ...contexts.decimal, isResaved }, usual);

  const mark = decimal ?? '.';
  const typed = given
    ? keptOrWidenedType(subject, given, options, mark)
    : { type: numberType(title, profile, digits[mark], mark, options) };
  if (!optionFor(options.types, title, alias)) requireSameScale(subject, given ? typed.type : 'double');
  const note = given && !flags.debitCredit ? undefined : numberNote(title, typed.type, profile, mark);
  return {
    title,
    ...typed,
    decimal,
    proved,
    percent: first.percentage ? true : first.bare && false,
    scientific: flags.tiny,
    missing: first.missing?.text,
    currency: flags.currency,
    hasFootnotes: first.footnote && true,
    notes: present(
      isAssumed && decimal === '.' && pointAssumedNotice(),
      first.footnote && footnotesRemovedNotice(first.footnote),
      nullNote(first.missing),
      note,
    ),
  };
};

const columnOf = (subject: Subject, contexts: Contexts, options: ColumnOptions): Column => {
  const { title, kind, given, profile } = subject;
  if (kind === 'text') return { ...textColumn(title, profile, !given), ...(given && { declared: true }) };
  if (kind === 'boolean') return { title, type: 'boolean' };
  return (kind === 'date' ? dateColumn : numberColumn)(subject, contexts, options);
};

/**
 * Decides the type and the number or date convention of each column; see conventions.ts for the order of evidence.
 * @throws FileError naming a value, its line and the option to pass, if a column is ambiguous
 */
export const decideColumns = (
  file: {
    readonly name: string;
    readonly separator?: string;
    readonly titles: readonly string[];
    readonly types?: readonly ColumnType[];
  },
  profiles: readonly Profile[],
  options: ColumnOptions = {},
): Column[] => {
  const titles = profiles.map((_, at) => file.titles[at] ?? '');
  const aliases = options.aliases?.(titles) ?? [];
  const hasCommas = profiles.some(({ marks }) => marks.counts[','] > 0);

  const subjects = profiles.map((profile, at): Subject => {
    const [title = '', alias] = [titles[at], aliases[at]];
    const known = options.known?.column(alias ?? title) ?? {};
    const stated = optionFor(options.types, title, alias);
    const given = stated ?? known.type ?? file.types?.[at];
    const kind = given ? kindOfType(given) : inferKind(title, profile, options.purpose ?? 'store', hasCommas);
    return {
      name: file.name,
      title,
      alias,
      profile,
      known,
      given,
      kind,
      widens: !stated && (known.widens === true || !known.type),
    };
  });

  const conventions = contextsOf(subjects, {
    separator: file.separator,
    knownSeparator: options.known?.separator,
    decimal: optionFor(options.decimal, '*'),
  });
  const contexts = { ...conventions, isPortuguese: titles.some(isPortuguese) };

  return subjects.map((subject): Column => {
    const column = columnOf(subject, contexts, options);
    const error = options.errorsAsNull ? subject.profile.first.error : undefined;
    return {
      ...column,
      alias: subject.alias,
      ...(options.scientific && { scientific: true }),
      ...(error && { errorsAsNull: true, notes: [...(column.notes ?? []), readAsNullNotice(error)] }),
    };
  });
};
