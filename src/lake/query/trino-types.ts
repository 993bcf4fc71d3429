import { offsetMs } from '../../shared/zones.ts';
import type { SqlValue } from '../result-rows.ts';
import { isoTimestamp } from './values.ts';

/** Quotes a string as a Trino or Athena literal, in which only the single quote needs escaping. */
export const textLiteral = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** A parsed Trino type, such as `row(a bigint, b array(varchar))`. */
export type TrinoType = {
  readonly name: string;
  /** Element types of an array, map or row. */
  readonly children: readonly TrinoType[];
  /** Field names of a row; null for an unnamed field. */
  readonly fieldNames: readonly (string | null)[];
};

/** Parses a Trino or Athena type name. An unknown type is kept as a name without children. */
export const parseTrinoType = (text: string): TrinoType => {
  const open = text.indexOf('(');
  const name = (open < 0 ? text : text.slice(0, open)).trim().toLowerCase();
  if (!['array', 'map', 'row'].includes(name) || !text.endsWith(')')) {
    const zone = /with time zone\s*$/i.test(text) ? ' with time zone' : '';
    return { name: name.replace(/ with time zone$/, '') + zone, children: [], fieldNames: [] };
  }
  const parts = splitTopLevel(text.slice(open + 1, -1));
  if (name !== 'row') return { name, children: parts.map(parseTrinoType), fieldNames: [] };
  const fields = parts.map((part) => {
    const named = /^("(?:[^"]|"")*"|[\w$@]+)\s+(\S.*)$/s.exec(part);
    const bare = named === null || /^(timestamp|time|double)\b.*\b(with time zone|precision)$/i.test(part);
    return bare
      ? { name: null, type: parseTrinoType(part) }
      : { name: unquote(named[1] ?? ''), type: parseTrinoType(named[2] ?? '') };
  });
  return { name, children: fields.map(({ type }) => type), fieldNames: fields.map((field) => field.name) };
};

const unquote = (name: string): string =>
  name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name;

const splitTopLevel = (text: string): string[] => {
  const parts: string[] = [];
  let depth = 0;
  let quoted = false;
  let from = 0;
  for (let n = 0; n < text.length; n += 1) {
    const char = text[n];
    if (char === '"') quoted = !quoted;
    if (quoted) continue;
    if (char === '(') depth += 1;
    if (char === ')') depth -= 1;
    if (char === ',' && depth === 0) {
      parts.push(text.slice(from, n).trim());
      from = n + 1;
    }
  }
  return [...parts, text.slice(from).trim()];
};

/**
 * Converts a value of Trino's JSON protocol to a `SqlValue`. Integers arrive without loss of precision (see
 * `parseExact`).
 */
export const fromTrino = (value: unknown, type: TrinoType): SqlValue => {
  if (value === null || value === undefined) return null;
  if (Array.isArray(value)) {
    if (type.name !== 'row') return value.map((item) => fromTrino(item, type.children[0] ?? type));
    return Object.fromEntries(
      type.children.map((child, n) => [type.fieldNames[n] ?? `field${n}`, fromTrino(value[n], child)]),
    );
  }
  if (typeof value === 'object') {
    const child = type.children[1] ?? type;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, fromTrino(item, child)]));
  }
  if (typeof value === 'string' && type.name.startsWith('timestamp')) return trinoTimestamp(value, type.name);
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') return value;
  return String(value);
};

/**
 * Converts a Trino timestamp (`2026-01-31 10:00:00.123000 UTC`, `… -03:00`, `… America/Sao_Paulo`) to ISO
 * 8601. Fractions of more than six digits are preserved.
 */
export const trinoTimestamp = (text: string, type: string): string => {
  const found = /^([+-]?\d{4,6}-\d\d-\d\d) (\d\d:\d\d(?::\d\d)?)(?:\.(\d+))?(?: (\S+))?$/.exec(text);
  if (!found) return text;
  const [, date = '', time = '', digits = '', zone] = found;
  const clock = time.length === 5 ? `${time}:00` : time;
  const significant = digits.replace(/0+$/, '');
  const withZone = type.endsWith('with time zone');
  if (significant.length > 6) return `${date}T${clock}.${significant}${withZone ? offsetText(zone) : ''}`;
  const local = Date.parse(`${date}T${clock}Z`);
  const micros = BigInt(local) * 1_000n + BigInt(significant.padEnd(6, '0'));
  if (!withZone) return isoTimestamp(micros, '');
  return isoTimestamp(micros - BigInt(offsetOf(zone ?? 'UTC', local)) * 1_000n, 'Z');
};

const offsetText = (zone: string | undefined): string =>
  zone === undefined || zone === 'UTC' || zone === 'Z' ? 'Z' : /^[+-]/.test(zone) ? zone : ` ${zone}`;

/**
 * Returns a zone's UTC offset in ms at a local time. An ambiguous local time resolves to the earlier instant.
 */
const offsetOf = (zone: string, local: number): number => {
  const fixed = /^([+-])(\d\d):?(\d\d)$/.exec(zone);
  if (fixed) return (fixed[1] === '-' ? -1 : 1) * (Number(fixed[2]) * 60 + Number(fixed[3])) * 60_000;
  if (zone === 'Z') return 0;
  const offsetAt = (instant: number): number => offsetMs(new Date(instant), zone);
  // Try the zone's UTC offset of 24 hours earlier first, since it predates any daylight-saving change near
  // this time.
  const early = offsetAt(local - 86_400_000);
  return offsetAt(local - early) === early ? early : offsetAt(local - offsetAt(local));
};

/**
 * Parses JSON, returning integers beyond 2^53 as strings. It uses the reviver's source text access, which
 * TypeScript's types do not declare yet.
 */
export const parseExact = (json: string): unknown => {
  const revive = (_key: string, value: unknown, context?: { source?: string }): unknown =>
    typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source ?? '')
      ? context?.source
      : value;
  return JSON.parse(json, revive as Parameters<typeof JSON.parse>[1]);
};
