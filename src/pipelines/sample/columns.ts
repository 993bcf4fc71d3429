import { isRecord, plainNumber, valueText } from '../../platform/columns/json.ts';
import { columnName, distinctNames } from '../../platform/columns/names.ts';
import { keyField } from '../../platform/columns/series.ts';
import { hasWord } from '../../platform/columns/vocabulary.ts';
import { reservedColumns, type SilverColumn } from '../definition/declaration.ts';

/** A field of the sample's records, with the text of its value in each record. */
export type SampleColumn = {
  readonly name: string;
  readonly column: SilverColumn;
  readonly path: string;
  readonly segments: readonly string[];
  readonly values: readonly unknown[];
  readonly texts: readonly (string | null)[];
};

export const isObject = (value: unknown): value is Record<string, unknown> =>
  isRecord(value) && !Array.isArray(value);

/** Deeper objects, and all lists, are kept as JSON text. */
const maxDepth = 2;

const fieldsOf = (
  objects: readonly unknown[],
  above: readonly string[],
): { path: string; segments: string[]; values: unknown[] }[] =>
  [...new Set(objects.filter(isObject).flatMap(Object.keys))].flatMap((name) => {
    const path = [...above, name];
    const values = objects.map((each) =>
      isObject(each) && Object.hasOwn(each, name) ? each[name] : undefined,
    );
    const isNested = path.length < maxDepth && values.every((value) => value == null || isObject(value));
    const nested = isNested && !name.includes('.') ? fieldsOf(values, path) : [];
    return nested.length > 0 ? nested : [{ path: path.join('.'), segments: path, values }];
  });

const namesTime = (name: string): boolean => hasWord(name.split('_').at(-1) ?? '', 'date', 'instant');

const decimalFor = (texts: readonly string[], isRate = false): SilverColumn => {
  const parts = texts.map((text) => text.replace('-', '').split('.'));
  const widest = (at: number): number =>
    parts.reduce((most, each) => Math.max(most, each[at]?.length ?? 0), 0);
  // Later records may have more decimal places than the sample, as a fee of 0.125 has.
  const wanted = Math.max(isRate ? 6 : 4, widest(1) + 2);
  const scale = Math.max(widest(1), Math.min(wanted, 38 - widest(0)));
  const digits = widest(0) + scale;
  if (digits > 38 || texts.some((text) => /e/i.test(text))) return { type: 'string' };
  return { type: `decimal(${digits <= 16 ? 18 : 38},${scale})` };
};

const numberColumn = (name: string, texts: readonly string[]): SilverColumn => {
  const all = (pattern: RegExp): boolean => texts.every((text) => pattern.test(text));
  if (namesTime(name) && all(/^[12]\d{9}$/)) return { type: 'timestamptz', format: 'epoch' };
  if (namesTime(name) && all(/^[12]\d{12}$/)) return { type: 'timestamptz', format: 'epoch_ms' };

  // Unlike a loaded table, silver does not widen, so fees and rates need room for fractions from the start.
  if (hasWord(name, 'money', 'measure', 'rate') && !hasWord(name, 'code', 'quantity'))
    return decimalFor(texts, hasWord(name, 'rate'));
  if (all(/^-?\d{1,18}$/)) return { type: 'long' };
  return all(/^-?\d{1,38}$/) ? { type: 'decimal(38,0)' } : decimalFor(texts);
};

const time = '\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d(:\\d\\d(\\.\\d{1,6}0*)?)?';

/** Digits in a JSON string stay text: they are usually a code, such as a CPF, whose leading zeros matter. */
const textColumn = (texts: readonly string[]): SilverColumn => {
  const all = (pattern: string): boolean => texts.every((text) => new RegExp(`^${pattern}$`).test(text));
  if (all('\\d{4}-\\d\\d-\\d\\d')) return { type: 'date' };
  if (all(`${time}(Z|[+-]\\d\\d(:?\\d\\d)?)`)) return { type: 'timestamptz' };
  if (all(time)) return { type: 'timestamp' };
  if (all('[0-3]\\d/(0\\d|1[0-2])/\\d{4}')) return { type: 'date', format: 'dd/MM/yyyy' };
  return all('-?(0|[1-9]\\d*)\\.(\\d\\d|\\d{4,})') ? decimalFor(texts) : { type: 'string' };
};

const typeOf = (name: string, values: readonly unknown[]): SilverColumn => {
  const present = values.map(valueText).filter(({ text }) => text !== null);
  const [kind, other] = new Set(present.map((value) => value.kind));
  const texts = present.map(({ text }) => text ?? '');
  if (other !== undefined) return { type: 'string' };
  if (kind === 'boolean') return { type: 'boolean' };
  if (kind === 'number') return numberColumn(name, texts.map(plainNumber));
  return kind === 'string' ? textColumn(texts) : { type: 'string' };
};

/**
 * Where a word starts in `dataDeVencimento` or `valorIOFTotal`. `columnName` misses words of two letters, and stays so
 * because existing tables have its names.
 */
const wordStart = /(?<=\p{L}\p{Ll})(?=\p{Lu})|(?<=\p{Lu}{2})(?=\p{Lu}\p{Ll}{2})/gu;

/** Distinct names for the silver columns of these fields. */
export const proposedNames = (fields: readonly string[]): string[] => {
  const wanted = fields.map((field) =>
    columnName(field.replace(wordStart, ' '))
      .replaceAll(/[^a-z0-9_]/g, '')
      .replace(/^(?![a-z])/, 'c'),
  );
  return distinctNames([...reservedColumns, ...wanted]).slice(reservedColumns.length);
};

/** A column for each field of the records, with a type that holds every value of the sample unchanged. */
export const sampleColumns = (records: readonly unknown[]): SampleColumn[] => {
  const fields = fieldsOf(records, []);
  const names = proposedNames(fields.map(({ path }) => (path === keyField ? 'date' : path)));
  return fields.map(({ path, segments, values }, at) => {
    const name = names[at] ?? path;
    const column = { ...typeOf(name, values), ...(name === path ? {} : { from: path }) };
    return { name, path, segments, values, column, texts: values.map((value) => valueText(value).text) };
  });
};

/**
 * Proposes a key: a column that is non-null and unique in the sample, preferably named like an id, or else a
 * pair of columns that is.
 */
export const sampleKey = (columns: readonly SampleColumn[]): SampleColumn[] | undefined => {
  const rank = ({ name }: SampleColumn): number => {
    const at = [/^(id|uuid)$/, /^(key|code|codigo|number|numero)$/, /^id_|_id$/].findIndex((each) =>
      each.test(name),
    );
    return at < 0 ? 3 : at;
  };
  const candidates = columns
    .filter(
      ({ texts, column }) => !texts.includes(null) && !/^(boolean|decimal\(\d+,[1-9])/.test(column.type),
    )
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, 20);
  const pairs = candidates.flatMap((one, at) => candidates.slice(at + 1).map((other) => [one, other]));
  return [...candidates.map((each) => [each]), ...pairs].find((key) => {
    const rows = key[0]?.texts.map((_, row) => JSON.stringify(key.map(({ texts }) => texts[row]))) ?? [];
    return new Set(rows).size === rows.length;
  });
};
