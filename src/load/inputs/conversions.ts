import { duckType, type PrimitiveType } from '../../lake/lake.ts';
import { quoteText } from '../../platform/duckdb/session.ts';

/** A type conversion. `zone` is the time zone for converting dates and local times to instants. */
export type Conversion = { readonly from: PrimitiveType; readonly to: PrimitiveType; readonly zone?: string };

export const needsZone = ({ from, to }: Conversion): boolean =>
  to === 'timestamptz' && (from === 'date' || from === 'timestamp');

/** SQL for the converted value. It may be rounded or null: see `keepsValue`. */
export const convertedValue = (value: string, { from, to, zone }: Conversion): string => {
  if (zone) return `(TRY_CAST(${value} AS TIMESTAMP) AT TIME ZONE ${quoteText(zone)})`;
  return from === to ? value : `TRY_CAST(${value} AS ${duckType(to)})`;
};

/** SQL that is true if the conversion keeps the value. */
export const keepsValue = (value: string, conversion: Conversion): string => {
  const { from, to, zone } = conversion;
  const cast = convertedValue(value, conversion);
  if (zone) return `isfinite(${cast})`;
  if (from !== 'string') return `TRY_CAST(${cast} AS ${duckType(from)}) = ${value}`;
  if (/^(date|timestamp)/.test(to))
    return `isfinite(${cast})${to === 'date' ? ` AND ${cast} = TRY_CAST(${value} AS TIMESTAMP)` : ''}`;
  if (!/^(int|long|decimal)/.test(to)) return `${cast} IS NOT NULL`;
  // DuckDB would round a number with more decimals than the type has.
  const scale = /,(\d+)\)$/.exec(to)?.[1] ?? '0';
  return `${cast} IS NOT NULL AND regexp_full_match(${value}, '-?\\d+(\\.\\d{0,${scale}}0*)?')`;
};

/** SQL that is true for a value that the conversion would change or lose. */
export const losesValue = (value: string, conversion: Conversion): string =>
  `${value} IS NOT NULL AND NOT coalesce(${keepsValue(value, conversion)}, false)`;
