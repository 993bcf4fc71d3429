import { z } from 'zod';
import type { ColumnType } from '../../platform/columns/rule.ts';

export const layoutAdvice =
  'describe its fields as the `layout` of a recipe, as in examples/load/cnab240.yaml, and pass that to lastro load --recipe';

/** `38-57` or `8`: positions from 1 with both ends included, as banks' manuals list them. */
const positions = z.union([
  z.int().positive(),
  z.string().regex(/^[1-9]\d*(-[1-9]\d*)?$/, 'expected positions such as 38-57'),
]);

export type Positions = z.output<typeof positions>;

/** Converts a field's positions (from 1, inclusive) to the start and end arguments of `String.slice`. */
export const boundsOf = (at: Positions): [from: number, to: number] => {
  const [first = 1, last = first] = String(at).split('-').map(Number);
  return [first - 1, last];
};

const field = z.strictObject({
  at: positions,
  /** Makes the field a number with this many implied decimals. Without this or `date`, the field is text. */
  decimals: z.int().min(0).max(18).optional(),
  date: z.enum(['ddMMyyyy', 'ddMMyy', 'yyyyMMdd', 'yyMMdd']).optional(),
});

const check = z.strictObject({
  at: positions,
  /**
   * The record types to count for a control total. The record that states the total, such as a trailer, is
   * counted too if its type is listed.
   */
  count: z.union([z.literal('all'), z.array(z.string())]).optional(),
  /**
   * The field to add up for a control total. The total stated in the file has as many implied decimals as
   * that field.
   */
  sum: z.string().optional(),
  /**
   * The record type, such as a batch header, that resets this count or sum to zero. By default it runs from
   * the start of the file.
   */
  since: z.string().optional(),
});

const recordType = z.strictObject({
  /**
   * The text that a line must have at each position to be of this record type. The first record type that
   * matches a line applies.
   */
  when: z
    .record(z.string().regex(/^[1-9]\d*$/), z.string('expected text in quotes, such as "3"'))
    .default({}),
  /**
   * The fields of a `header` are copied to all rows below it, and those of a `continuation` are added to the
   * row above it.
   */
  role: z.enum(['header', 'row', 'continuation', 'trailer', 'skip']).default('row'),
  /** If true, a file may omit this header, continuation or trailer record. Its fields are then null. */
  optional: z.boolean().optional(),
  fields: z.record(z.string(), field).default({}),
  checks: z.array(check).default([]),
});

const shape = z.strictObject({
  width: z.int().min(1).max(100_000),
  records: z.record(z.string(), recordType),
});

/** `mayOmit`, for built-in layouts: the stated count may also be lower by this many records. */
type Check = z.output<typeof check> & { mayOmit?: number };

export type RecordType = Omit<z.output<typeof recordType>, 'checks'> & { checks: Check[] };
export type FixedLayout = { width: number; records: Record<string, RecordType> };
export type FixedField = z.output<typeof field>;

/** The fields of all record types, by name. */
export const fieldsOf = ({ records }: FixedLayout): Map<string, FixedField> =>
  new Map(Object.values(records).flatMap(({ fields }) => Object.entries(fields)));

/** Returns a column type that can hold every possible value of a fixed-width field. */
export const typeOfField = ({ at, decimals, date }: FixedField): ColumnType => {
  const [from, to] = boundsOf(at);
  if (decimals === undefined) return date ? 'date' : 'string';
  return to - from > 18 ? `decimal(38,${decimals})` : decimals === 0 ? 'long' : `decimal(18,${decimals})`;
};

const problemsOf = (layout: FixedLayout, { fields, checks, role }: RecordType): string[] => {
  const all = fieldsOf(layout);
  const places = [...Object.values(fields), ...checks].map(({ at }) => at);
  const named = checks.flatMap(({ count, since }) => [
    ...(Array.isArray(count) ? count : []),
    ...(since ? [since] : []),
  ]);
  return [
    ...places
      .filter((at) => boundsOf(at)[0] >= boundsOf(at)[1] || boundsOf(at)[1] > layout.width)
      .map((at) => `the positions ${at} are not within 1-${layout.width}`),
    ...Object.entries(fields).flatMap(([name, own]) => {
      const [from, to] = boundsOf(own.at);
      if (role === 'trailer' || role === 'skip') return [`a ${role} record cannot have the field ${name}`];
      if (own.date && (own.date.length !== to - from || own.decimals !== undefined))
        return [`${name} must be ${own.date.length} positions wide and have no decimals, since it is a date`];
      const other = all.get(name) ?? own;
      return typeOfField(other) === typeOfField(own) ? [] : [`${name} has another type in another record`];
    }),
    ...named.filter((name) => !Object.hasOwn(layout.records, name)).map((name) => `no record type ${name}`),
    ...checks.flatMap(({ count, sum }) => {
      if ((count === undefined) === (sum === undefined)) return ['a check needs either count or sum'];
      return sum !== undefined && all.get(sum)?.decimals === undefined
        ? [`sum: ${sum} is not a number field`]
        : [];
    }),
  ];
};

/** The layout of a fixed-width file: its record types, their fields, and the counts and sums that its trailers state. */
export const fixedLayoutSchema = shape.superRefine((layout, context) => {
  if (
    !Object.values(layout.records).some(
      ({ role, fields }) => role === 'row' && Object.keys(fields).length > 0,
    )
  )
    context.addIssue({
      code: 'custom',
      path: ['records'],
      message: 'expected a record with the role row and with fields',
    });
  for (const [name, type] of Object.entries(layout.records))
    for (const message of problemsOf(layout, type))
      context.addIssue({ code: 'custom', path: ['records', name], message });
});
