// The decimal mark and the date order of a column. In order of precedence: an option, the column's own values, what
// earlier files established, the file's other columns, and its separator.

import { FileError, quoted } from '../../platform/io/file-error.ts';
import type { DateOrder } from '../../shared/written/date.ts';
import type { DecimalMark } from '../../shared/written/number.ts';
import type { Evidence, Profile, ValueKind } from './profile.ts';

/**
 * The minimum fraction of a column's values that must fit a type or format for the rest to be treated as
 * errors.
 */
export const minFit = 0.95;

export type Conventions = {
  readonly decimal?: DecimalMark;
  readonly dateOrder?: DateOrder;
  /**
   * True if the decimal mark and date order are the table's usual ones, because earlier files established
   * none for this column itself.
   */
  readonly isInherited?: boolean;
};

const marks = ['.', ','] as const;
const orders = ['dmy', 'mdy'] as const;

const provedChoices = <Choice extends string>(
  evidence: readonly Evidence<Choice>[],
  choices: readonly Choice[],
): Choice[] => {
  const totals = choices.map((choice) => evidence.reduce((sum, { counts }) => sum + counts[choice], 0));
  const all = totals.reduce((sum, total) => sum + total, 0);
  return choices.filter((_, at) => (totals[at] ?? 0) > (1 - minFit) * all);
};

/**
 * The months, counted from year 0, of a column whose dates all have the same day if read in this order. Empty for
 * any other column, and for fewer than three dates.
 */
export const monthsOfSeries = ({ twoWayDates, orders: { counts } }: Profile, order: DateOrder): number[] => {
  const dates = [...twoWayDates].map((date) => {
    const [year = 0, second = 0, first = 0] = date.split('-').map(Number);
    return order === 'dmy' ? { year, month: second, day: first } : { year, month: first, day: second };
  });

  const isSeries = dates.length > 2 && dates.every(({ day }) => day === dates[0]?.day);
  return isSeries && counts.dmy + counts.mdy === 0
    ? dates.map(({ year, month }) => 12 * year + month - 1).sort((a, b) => a - b)
    : [];
};

/**
 * A column's evidence for a date order. A monthly or quarterly series that runs into a new year proves one: read in
 * the other order, 11/1/2025, 12/1/2025 and 1/1/2026 would be two days of January, and then nothing for a year.
 */
export const orderEvidence = (profile: Profile): Evidence<DateOrder> => {
  const crossesYear = (months: readonly number[]): boolean =>
    months.slice(1).some((month, at) => {
      const step = month - (months[at] ?? 0);
      return step <= 3 && step > month % 12;
    });

  const order = orders.find((one) => crossesYear(monthsOfSeries(profile, one)));
  return order ? { ...profile.orders, counts: { ...profile.orders.counts, [order]: 1 } } : profile.orders;
};

/** Evidence from a file's other columns and separator for choosing a decimal mark or a date order. */
export type Context<Choice extends string> = {
  readonly choices: readonly Choice[];
  /**
   * The decimal marks or date orders that the file's other columns and separator suggest. Used only if the
   * list has exactly one.
   */
  readonly suggested: readonly Choice[];
  /**
   * True if some column's values show a different decimal mark or date order than that column had in earlier
   * files.
   */
  readonly hasSwitched: boolean;
  /**
   * True if the file's separator, decimal mark or date order differs from that of the table's earlier files,
   * so what those established may not apply.
   */
  readonly isResaved: boolean;
  readonly advice: string;
};

export type Chosen<Choice> = { choice?: Choice; proved?: true; isAssumed?: true };

/**
 * Chooses a column's decimal mark or date order, and reports whether the column's own values prove it.
 * Returns no choice if the values read the same either way, and the `usual` one if there is no evidence at all.
 * @throws FileError if the choice stays ambiguous
 */
export const chooseConvention = <Choice extends string>(
  where: { name: string; title: string },
  evidence: Evidence<Choice>,
  known: Choice | undefined,
  { choices, suggested, hasSwitched, isResaved, advice }: Context<Choice>,
  usual?: Choice,
): Chosen<Choice> => {
  const own = provedChoices([evidence], choices);
  const { ambiguous } = evidence.first;
  if (own.length === 1) return { choice: own[0], proved: true };
  if (own.length === 0) {
    if (!ambiguous) return {};
    if (known && !isResaved) return { choice: known };
    if (usual && suggested.length === 0 && (known ?? usual) === usual)
      return { choice: usual, isAssumed: true };

    const [choice] = suggested;
    if (suggested.length === 1 && (!known || choice === known || hasSwitched)) return { choice };
  }
  const [earlier, later] = own
    .map((choice) => evidence.first[choice])
    .sort((a, b) => (a?.line ?? 0) - (b?.line ?? 0));
  const example = later ?? ambiguous;
  const cause = earlier
    ? `is written differently from ${quoted(earlier.text)}`
    : `can be read in two ways${known ? ", and the file is not written like the table's earlier ones" : ''}`;
  const problem = (place: string): string =>
    `${quoted(example?.text ?? '')} in column ${quoted(where.title)} ${cause}${place}; ${advice}`;
  throw new FileError(
    'ambiguous',
    { name: where.name, line: example?.line },
    problem(earlier ? ` on line ${earlier.line}` : ''),
    problem(''),
  );
};

export type ProfiledColumn = {
  readonly profile: Profile;
  readonly kind: ValueKind;
  readonly known?: Conventions;
};

const contradicts = <Choice extends string>(
  evidence: Evidence<Choice>,
  choices: readonly Choice[],
  known: Choice | undefined,
): boolean => {
  const proved = provedChoices([evidence], choices);
  return known !== undefined && proved.length === 1 && proved[0] !== known;
};

/**
 * Collects evidence from a file's columns and separator for resolving an ambiguous decimal mark or date
 * order.
 */
export const contextsOf = (
  columns: readonly ProfiledColumn[],
  file: { readonly separator?: string; readonly knownSeparator?: string; readonly decimal?: DecimalMark },
): { decimal: Context<DecimalMark>; dateOrder: Context<DateOrder> } => {
  const { separator, knownSeparator = separator } = file;
  const numbers = columns.filter(({ kind }) => kind === 'number');
  const dates = columns.filter(({ kind }) => kind === 'date');
  const likelyMarks = new Set(
    provedChoices(
      numbers.map(({ profile }) => profile.marks),
      marks,
    ),
  );
  if (separator === ';' || numbers.some(({ profile }) => profile.flags.currency)) likelyMarks.add(',');
  if (likelyMarks.size === 0 && [',', '', ' '].includes(separator ?? 'sheet')) likelyMarks.add('.');
  const likelyOrders = provedChoices(
    dates.map(({ profile }) => orderEvidence(profile)),
    orders,
  );
  if (likelyOrders.length === 0 && (likelyMarks.has(',') || file.decimal === ',')) likelyOrders.push('dmy');
  const otherMarks = numbers.filter(({ profile, known }) =>
    contradicts(profile.marks, marks, known?.decimal),
  );
  const otherOrders = dates.filter(({ profile, known }) =>
    contradicts(orderEvidence(profile), orders, known?.dateOrder),
  );
  const isResaved =
    otherMarks.length + otherOrders.length > 0 || (separator !== undefined && separator !== knownSeparator);
  return {
    decimal: {
      choices: marks,
      suggested: [...likelyMarks],
      hasSwitched: otherMarks.some(({ known }) => !known?.isInherited),
      isResaved,
      advice: 'pass --decimal comma (1.234,50) or --decimal point (1,234.50)',
    },
    dateOrder: {
      choices: orders,
      suggested: likelyOrders,
      hasSwitched: otherOrders.some(({ known }) => !known?.isInherited),
      isResaved,
      advice: 'pass --date-order dmy (day first) or --date-order mdy (month first)',
    },
  };
};
