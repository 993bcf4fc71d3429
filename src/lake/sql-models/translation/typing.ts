/** Asks DuckDB for the type of each call and the value of each constant, so that none of its rules is copied here. */
import { type DuckDBConnection, DuckDBDecimalValue } from '@duckdb/node-api';
import { quoteText } from '../../../platform/duckdb/session.ts';
import { textLiteral } from '../../query/trino-types.ts';
import { cast } from './constructs/casts.ts';
import type { Context } from './constructs/construct.ts';
import { intervalValue } from './constructs/intervals.ts';
import {
  as,
  decimal,
  isDecimal,
  isExact,
  isFloat,
  isInteger,
  isTime,
  nullType,
  nullValue,
  refuse,
  timestamptz,
  type Value,
} from './constructs/value.ts';
import type { Constant, TypeNode } from './syntax.ts';

export type Typing = Context & {
  /** Returns the row of a query on DuckDB, or undefined if DuckDB rejects it. */
  readonly probe: (sql: string) => Promise<readonly (string | null)[] | undefined>;
};

export const openProbe = (connection: DuckDBConnection): Typing['probe'] => {
  const known = new Map<string, (string | null)[] | undefined>();

  return async (sql) => {
    if (!known.has(sql)) {
      const result = await connection.runAndReadAll(sql).catch(() => undefined);
      known.set(
        sql,
        result?.getRows()[0]?.map((value) => value?.toString() ?? null),
      );
    }
    return known.get(sql);
  };
};

export const describeTypes = (values: readonly Value[]): string => values.map(({ type }) => type).join(', ');

/** Returns the type of a call. Constants are passed as they are, because a literal's type adapts to its context. */
export const resultType = async (
  { probe }: Typing,
  name: string,
  args: readonly Value[],
  suffix = '',
): Promise<string> => {
  const columns = args.map(({ type, constant }, at) => `NULL${constant ? '' : `::${type}`} AS c${at}`);
  const list = args.map(({ constant }, at) => constant?.source ?? `c${at}`);

  const row = await probe(
    `SELECT typeof(${name}(${list.join(', ')}) ${suffix}) FROM (SELECT ${columns.join(', ') || '1'})`,
  );
  return (
    row?.[0] ?? refuse(`${name === 'coalesce' ? 'mixing the types' : `${name} of`} ${describeTypes(args)}`)
  );
};

const literal = (text: string | null, type: string): string => {
  if (text === null) return as('NULL', type);
  if (type === 'BOOLEAN') return text;
  if (type === 'INTEGER' && !text.startsWith('-')) return text;
  if (isExact(type)) return as(isDecimal(type) || type === 'HUGEINT' ? decimal(text) : text, type);
  if (isFloat(type)) return as(textLiteral(text.replace(/-?nan/, 'NaN').replace('inf', 'Infinity')), type);

  const isUnusualTime = isTime(type) && !/^\d{4}-[-\d :.]+$/.test(text);
  if (isUnusualTime || type === 'BLOB' || text.includes('\0')) return refuse(`this constant of type ${type}`);
  return as(textLiteral(type === timestamptz ? `${text} UTC` : text), type);
};

const constantInterval = async ({ probe }: Typing, source: string): Promise<Value> => {
  const [month, day, second] =
    (await probe(`SELECT year(i) * 12 + month(i), day(i), hour(i) * 3600 + minute(i) * 60 + second(i)
      FROM (SELECT ${source} AS i) WHERE microsecond(i) % 1000000 = 0`)) ?? refuse('this interval');

  const parts = Object.entries({ month, day, second }).filter(([, amount]) => amount !== '0');
  return {
    ...intervalValue(parts.length > 0 ? Object.fromEntries(parts) : { second: '0' }),
    constant: { source, text: '' },
  };
};

/** Evaluates an expression without columns on DuckDB, and returns it as a literal. */
export const evaluate = async (typing: Typing, source: string): Promise<Value> => {
  const row = await typing.probe(`SELECT typeof(${source}), (${source})::VARCHAR`);
  const type = row?.[0] ?? refuse('a constant that DuckDB cannot evaluate');
  const text = row?.[1] ?? null;
  if (type === nullType) return nullValue;
  if (type === 'INTERVAL') return constantInterval(typing, source);

  if (type === timestamptz && text !== null) {
    const [utc = null] =
      (await typing.probe(`SELECT timezone('UTC', ${source})::VARCHAR`)) ?? refuse('this timestamp');
    return { sql: literal(utc, type), type, constant: { source: `'${utc}Z'::TIMESTAMPTZ`, text } };
  }
  return { sql: literal(text, type), type, constant: { source, text } };
};

export const writtenType = ({ id, type_info: info }: TypeNode): string => {
  if (id === 'DECIMAL') return `DECIMAL(${info?.width},${info?.scale})`;
  if (id !== 'UNBOUND') return id;
  return info?.name?.toUpperCase() === 'JSON' ? 'JSON' : refuse(`the type ${info?.name}`);
};

/** Writes a constant of the parse tree as SQL for DuckDB. */
export const constantSource = ({ type, is_null: isNull, value }: Constant): string => {
  if (isNull) return 'NULL';
  if (type.id === 'VARCHAR') return quoteText(String(value));

  const plain = typeof value === 'object' ? (BigInt(value.upper) << 64n) + BigInt(value.lower) : value;
  if (type.id === 'DECIMAL') {
    const { width = 18, scale = 3 } = type.type_info ?? {};
    return `'${new DuckDBDecimalValue(BigInt(plain), width, scale)}'::${writtenType(type)}`;
  }
  if (isExact(type.id)) return String(plain);
  return `${quoteText(Object.is(plain, -0) ? '-0' : String(plain))}::${type.id}`;
};

export const convert = async (typing: Typing, value: Value, type: string, isTry = false): Promise<Value> => {
  if (type === nullType) return value;
  if (value.constant)
    return evaluate(typing, `${isTry ? 'TRY_' : ''}CAST(${value.constant.source} AS ${type})`);
  return value.type === type ? value : { sql: cast(typing, value, type, isTry), type };
};

/** Converts values to `target`, which by default is their common type. */
export const unify = async <const Values extends readonly Value[]>(
  typing: Typing,
  values: Values,
  target?: string,
): Promise<{ -readonly [at in keyof Values]: Value }> => {
  const types = new Set(values.map(({ type }) => type));
  let unified: readonly Value[] = values;
  if (types.size > 1) {
    const type = target ?? (await resultType(typing, 'coalesce', values));
    unified = await Array.fromAsync(values, (value) => convert(typing, value, type));
  }
  return unified as { -readonly [at in keyof Values]: Value };
};

/** Converts values for a comparison. Exact numbers stay as they are, because their common type could lose decimal places. */
export const comparable = async <const Values extends readonly Value[]>(
  typing: Typing,
  values: Values,
): Promise<Values | { readonly [at in keyof Values]: Value }> => {
  if (values.every(({ type }) => isExact(type) || type === nullType)) return values;

  // Only in a comparison does DuckDB read a text column as the other side's type, as in `agencia = 1`.
  const [target, ...others] = new Set(values.map(({ type }) => type).filter((type) => type !== 'VARCHAR'));
  const isParsed = target !== undefined && others.length === 0 && (isInteger(target) || isTime(target));
  return unify(typing, values, isParsed ? target : undefined);
};
