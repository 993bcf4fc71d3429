import type { SavedQuery } from '../../../../src/client/openapi.ts';
import { tokensOf } from './sql-tokens.ts';

export type Parameter = SavedQuery['parameters'][number];

/** What a person typed for each parameter, by name. */
export type Typed = Readonly<Record<string, string>>;

const isNumber = ({ type }: Pick<Parameter, 'type'>): boolean => type === 'integer' || type === 'decimal';

const guessType = (name: string): Parameter['type'] =>
  /^(de|ate|desde|inicio|fim|dia|data)(_|$)/.test(name) ? 'date' : 'text';

/** Returns the parameters that a query names, outside its strings and comments. Known ones keep their type and default. */
export const parametersIn = (sql: string, known: readonly Parameter[]): Parameter[] => {
  const code = tokensOf(sql)
    .map(({ kind, text }) => (kind === 'comment' || kind === 'text' ? ' ' : text))
    .join('')
    .replaceAll(/"[^"]*"/g, ' ');
  const names = new Set(
    [...code.matchAll(/(?<![\w$])\$([a-z]\w*)\b(?!\$)/gi)].map(([, name = '']) => name.toLowerCase()),
  );

  return [...names].map(
    (name) => known.find((each) => each.name === name) ?? { name, type: guessType(name), value: null },
  );
};

/** Writes a value as its field shows it. */
export const typedText = (parameter: Parameter): string =>
  isNumber(parameter) ? (parameter.value ?? '').replace('.', ',') : (parameter.value ?? '');

/** Reads a field: `1.250,50` is 1250.50, and an empty one is NULL. The API refuses what is still not a value. */
const valueOfText = (parameter: Parameter, typed: string): string | null => {
  const text = typed.trim();
  if (text === '') return null;

  const isBrazilian = isNumber(parameter) && /^-?([1-9]\d{0,2}(\.\d{3})+|\d+)(,\d+)?$/.test(text);
  return isBrazilian ? text.replaceAll('.', '').replace(',', '.') : text;
};

/** Returns the parameters with what was typed instead of their defaults. */
export const withTyped = (parameters: readonly Parameter[], typed: Typed): Parameter[] =>
  parameters.map((parameter) =>
    Object.hasOwn(typed, parameter.name)
      ? { ...parameter, value: valueOfText(parameter, typed[parameter.name] ?? '') }
      : parameter,
  );

export const valuesOf = (parameters: readonly Parameter[]): Record<string, string | null> =>
  Object.fromEntries(parameters.map(({ name, value }) => [name, value]));

/** Reads the values in the page's link. They come after `#`, so that no server logs them. */
export const typedInLink = (): Typed =>
  Object.fromEntries(new URLSearchParams(window.location.hash.slice(1)));

export const linkValues = (parameters: readonly Parameter[]): string =>
  new URLSearchParams(parameters.map((parameter) => [parameter.name, typedText(parameter)])).toString();

/** Returns the link to a page of the portal, with these values. */
export const linkTo = (path: string, parameters: readonly Parameter[]): string =>
  `${window.location.origin}/portal${path}${parameters.length > 0 ? `#${linkValues(parameters)}` : ''}`;
