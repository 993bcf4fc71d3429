import { offsetText } from '../plan/design.ts';
import type { PlanColumn } from '../plan/plan-file.ts';
import { sourceLiteral, textLiteral } from '../state/key-position.ts';
import { baseOf } from '../tsql/typed.ts';
import { isText } from '../tsql/types.ts';

// Converts target values to T-SQL literals, including those that the target stores as text or in two columns.

/** `2026-12-17 13:00:00.5+00` at -180 minutes is `2026-12-17T10:00:00.5-03:00`. */
const withOffset = (instant: string, minutes: number): string | undefined => {
  const [, day, time, fraction = ''] = /^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)(\.\d+)?\+00$/.exec(instant) ?? [];
  if (day === undefined) return undefined;
  const local = new Date(Date.parse(`${day}T${time}Z`) + minutes * 60_000).toISOString().slice(0, 19);
  return `${local}${fraction}${offsetText(minutes)}`;
};

/** The type of a `sql_variant` value. The target keeps only the name of the base type, so sizes come from the value. */
const variantType = (base: string, value: string): string | undefined => {
  if (/^n?(var)?char$/.test(base)) return `${base}(${Math.max(1, value.length)})`;
  if (/^(decimal|numeric)$/.test(base)) return `${base}(38,${value.split('.')[1]?.length ?? 0})`;
  const plain =
    /^((tiny|small|big)?int|bit|(small)?money|float|real|uniqueidentifier|date|time|(small)?datetime|datetime2|datetimeoffset)$/;
  return plain.test(base) ? base : undefined;
};

/**
 * A value of the target as a T-SQL expression of the source's type. `companion`: the offset, base type or SRID stored beside
 * it. Undefined if the value cannot be written back.
 */
export const writeBackLiteral = (
  column: PlanColumn,
  value: string,
  companion: string | null,
): string | undefined => {
  const base = baseOf(column.type);
  if (base === 'datetimeoffset') {
    const text = withOffset(value, Number(companion ?? 0));
    return text && `CAST('${text}' AS ${column.type})`;
  }
  if (base === 'sql_variant') {
    const type = variantType(companion ?? 'nvarchar', value);
    return type && `CAST(CAST(${textLiteral(value)} AS ${type}) AS sql_variant)`;
  }
  if (base === 'hierarchyid') return `hierarchyid::Parse(${textLiteral(value)})`;
  if (base === 'geography' || base === 'geometry')
    return `${base}::STGeomFromText(${textLiteral(value)}, ${Number(companion ?? (base === 'geography' ? 4326 : 0))})`;
  // A custom `read` conversion cannot be reversed, and a column whose type was changed in the plan may hold
  // any value.
  if (column.read !== undefined) return undefined;
  const isPlain = isText(column.type) || /^(\\x)?[\w.:+ -]*$/.test(value);
  const isNumeric = /int$|money$|^(decimal|numeric|float|real)$/.test(base);
  return isPlain && (!isNumeric || /^-?[\d.]+(e[+-]\d+)?$/.test(value))
    ? sourceLiteral(column, value)
    : undefined;
};
