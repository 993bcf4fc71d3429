import type { SavedQuery } from '../../../../src/client/openapi.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import type { Violation } from '../../api/problem.ts';
import { mistakeIf } from '../../parts/checks.ts';
import { dayText } from '../../typed-dates.ts';

export type Parameter = SavedQuery['parameters'][number];

/** What a person typed for each parameter, by name. */
export type Typed = Readonly<Record<string, string>>;

const isNumber = ({ type }: Pick<Parameter, 'type'>): boolean => type === 'integer' || type === 'decimal';

/** Rewrites `1.250,50` as `1250.50`. Any other text is unchanged. */
const plainNumber = (text: string): string =>
  /^-?([1-9]\d{0,2}(\.\d{3})+|\d+)(,\d+)?$/.test(text) ? text.replaceAll('.', '').replace(',', '.') : text;

const hasSeparators = (typed: string): boolean => plainNumber(typed.trim()) !== typed.trim();

/** Whether a query uses a parameter as a lower or upper bound. Elsewhere, `12.345.678` may be a code. */
const isBound = (name: string, code: string): boolean =>
  new RegExp(String.raw`([<>]=?|\bbetween(\s+\S+\s+and)?)\s*\$${name}\b|\$${name}\s*[<>]`, 'i').test(
    code.replaceAll('<>', '!='),
  );

const guessType = (name: string, code: string, typed: Typed): Parameter['type'] => {
  if (/^(de|ate|desde|inicio|fim|dia|data)(_|$)/.test(name)) return 'date';

  const isAmount = Object.hasOwn(typed, name) && hasSeparators(typed[name] ?? '') && isBound(name, code);
  return isAmount ? 'decimal' : 'text';
};

/** Warns of a Brazilian number in a text parameter: SQL would convert `1.000` to 1. */
export const numberWarning = (type: Parameter['type'], typed: string): string | undefined =>
  type === 'text' && hasSeparators(typed)
    ? `Lido como texto. Se for um número, escreva ${plainNumber(typed.trim())}`
    : undefined;

const commentOrQuoted = /--.*|\/\*[\s\S]*?(?:\*\/|$)|'[^']*'?|"[^"]*"/g;

/** Returns the parameters that a query names, outside its strings and comments. Known ones keep their type and default. */
export const parametersIn = (sql: string, known: readonly Parameter[], typed: Typed): Parameter[] => {
  const code = sql.replaceAll(commentOrQuoted, ' ');
  const names = new Set(
    [...code.matchAll(/(?<![\w$])\$([a-z]\w*)\b(?!\$)/gi)].map(([, name = '']) => name.toLowerCase()),
  );

  return [...names].map(
    (name) =>
      known.find((each) => each.name === name) ?? { name, type: guessType(name, code, typed), value: null },
  );
};

/** Writes a value as its field shows it. */
export const typedText = (parameter: Parameter): string =>
  isNumber(parameter) ? (parameter.value ?? '').replace('.', ',') : (parameter.value ?? '');

/** Reads a field: `1.250,50` is 1250.50, and an empty one is NULL. The API refuses what is still not a value. */
const valueOfText = (parameter: Parameter, typed: string): string | null => {
  const text = typed.trim();
  if (text === '') return null;

  return isNumber(parameter) ? plainNumber(text) : text;
};

/** Returns the parameters with what was typed instead of their defaults. */
export const withTyped = (parameters: readonly Parameter[], typed: Typed): Parameter[] =>
  parameters.map((parameter) =>
    Object.hasOwn(typed, parameter.name)
      ? { ...parameter, value: valueOfText(parameter, typed[parameter.name] ?? '') }
      : parameter,
  );

/** Returns a mistake for each number that cannot be read. */
export const valueMistakes = (parameters: readonly Parameter[]): Violation[] =>
  parameters.flatMap(({ type, value }, at) => {
    const pattern = type === 'integer' ? /^-?\d+$/ : /^-?\d+(\.\d+)?$/;
    const isWrong = isNumber({ type }) && value !== null && !pattern.test(value);
    return mistakeIf(
      isWrong,
      `/parameters/${at}/value`,
      violationText(type === 'integer' ? 'integer' : 'number'),
    );
  });

/** Returns the parameters with their saved defaults. A new one, or one whose default has another type, keeps its value. */
export const withSavedDefaults = (
  parameters: readonly Parameter[],
  saved: readonly Parameter[],
): Parameter[] =>
  parameters.map((parameter) => {
    const old = saved.find(({ name }) => name === parameter.name);
    return old && (old.type === parameter.type || old.value === null)
      ? { ...parameter, value: old.value }
      : parameter;
  });

export const valueWords = (parameter: Parameter): string => {
  const { type, value } = parameter;
  if (!value) return 'sem valor';
  if (type === 'boolean') return value === 'true' ? 'sim' : 'não';
  return type === 'date' ? dayText(value) : typedText(parameter);
};

export const valuesOf = (parameters: readonly Parameter[]): Record<string, string | null> =>
  Object.fromEntries(parameters.map(({ name, value }) => [name, value]));

export const linkValues = (parameters: readonly Parameter[]): string =>
  new URLSearchParams(parameters.map((parameter) => [parameter.name, typedText(parameter)])).toString();

/** Returns the link to a page of the portal, with these values. */
export const linkTo = (path: string, parameters: readonly Parameter[]): string =>
  `${window.location.origin}/portal${path}${parameters.length > 0 ? `#${linkValues(parameters)}` : ''}`;
