/** Where each silver column's value comes from, and how it is parsed. */
import { ruleReader } from '../../platform/columns/read.ts';
import type { ColumnRule, ReadValue } from '../../platform/columns/rule.ts';
import { silverRule, sourceFields, sourceSlice } from '../definition/column-rules.ts';
import type { Pipeline, SilverColumn } from '../definition/declaration.ts';
import { formatInstant } from '../definition/url-template.ts';
import type { IndexedCapture } from '../extract/capture-sets.ts';
import type { Fields } from './fields.ts';

/** A declared column, or one that was added for an undeclared field. */
export type ColumnTarget = {
  /** The paths of the record fields that the column reads. Empty if the column is filled from the request. */
  readonly paths: readonly string[];
  readonly rule: ColumnRule;
  readonly read: ReadValue;
  readonly json: SilverColumn['json'];
  readonly isRequired: boolean;
  /** For a column filled from a request parameter: the value that all records of the current response share. */
  constant: string | null;
};

export type PlannedColumn = ColumnTarget & {
  readonly name: string;
  readonly declared: SilverColumn;
  /** For each of the column's `paths`, its index in the arrays of `Fields`. */
  readonly slots: readonly number[];
  readonly isText: boolean;
  readonly isKey: boolean;
  isSeen: boolean;
  /** The number of records that lacked the column's field. */
  absences: number;
  /** The column's text in the current record, if that text does not fit the column's type. */
  misfit: string | undefined;
};

export const planColumns = ({ silver }: Pipeline, allPaths: readonly string[]): PlannedColumn[] =>
  Object.entries(silver.columns).map(([name, declared]) => {
    const paths = sourceFields(silver, name);
    const rule = silverRule(silver, declared);
    const isKey = silver.key.includes(name);

    return {
      name,
      declared,
      paths,
      slots: paths.map((path) => allPaths.indexOf(path)),
      rule,
      read: ruleReader(rule),
      json: declared.json,
      isText: declared.type === 'string',
      isKey,
      isRequired: isKey || declared.required === true,
      constant: null,
      isSeen: paths.length === 0,
      absences: 0,
      misfit: undefined,
    };
  });

/** Returns the `Fields` index of the column's first source field that has a value, or -1 if it has no source fields. */
export const slotOf = ({ slots }: PlannedColumn, { texts, kinds }: Fields): number => {
  const first = slots[0] ?? -1;
  if (slots.length < 2) return first;

  return (
    slots.find((slot) => texts[slot] !== null) ?? slots.find((slot) => kinds[slot] !== 'absent') ?? first
  );
};

/** Returns the value of a column that is filled from the request's parameters instead of the response. */
export const requestText = (
  column: SilverColumn,
  capture: IndexedCapture,
  zone: string | undefined,
): string | null => {
  const { from, format, type } = column;
  const slice = sourceSlice(column);
  if (slice !== undefined) return capture.slice[slice] ?? null;
  if (typeof from !== 'object' || !('request' in from)) return null;

  const instant = from.request === 'from' ? capture.rangeFrom : capture.rangeTo;
  return formatInstant(instant, format ?? (type === 'date' ? 'date' : 'iso'), zone);
};
