import { timeInBrazil } from '../../shared/brazil-time.ts';

type Json = string | boolean | null | readonly Json[] | { readonly [name: string]: Json };

/** Parses numbers as their source text, so that they keep all their digits. */
const keepDigits = (_: string, value: unknown, { source = '' }: { source?: string } = {}): unknown =>
  typeof value === 'number' ? source : value;

const instant = /^\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)$/;

const localTime = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(?::\d\d(?:\.\d+)?)?$/;

const timeAsWritten = new Intl.DateTimeFormat('pt-BR', {
  timeZone: 'UTC',
  dateStyle: 'short',
  timeStyle: 'short',
});

const isObject = (value: Json | undefined): value is { readonly [name: string]: Json } =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Turns a member's name into a label: `tipo_evento` and `tipoEvento` become "tipo evento". */
const labelOf = (name: string): string =>
  name
    .replace(/(?<=\p{Ll})\p{Lu}(?=\p{Ll})/gu, (letter) => ` ${letter.toLowerCase()}`)
    .replace(/(?<=\p{L})_(?=\p{L})/gu, ' ');

/** A time without a zone is printed as the source system wrote it, in the same layout as the others. */
const timeText = (text: string): string | undefined => {
  if (instant.test(text) && !Number.isNaN(Date.parse(text))) {
    return timeInBrazil(new Date(text));
  }

  const [, day, time] = localTime.exec(text) ?? [];
  const asWritten = new Date(`${day}T${time}Z`);
  return Number.isNaN(asWritten.getTime()) ? undefined : timeAsWritten.format(asWritten);
};

const valueText = (value: Json): string => {
  if (value === null) return '';
  if (typeof value === 'boolean') return value ? 'sim' : 'não';
  if (typeof value === 'string') return timeText(value) ?? value;

  const parts = isObject(value) ? memberTexts(value) : value.map(valueText);
  if (parts.length === 0) return '';
  return isObject(value) ? `(${parts.join('; ')})` : parts.join(', ');
};

/** The members that have a value. Those of the archive's own wrappers, such as `_atributos`, are listed in its place. */
const memberTexts = (members: { readonly [name: string]: Json }): string[] =>
  Object.entries(members).flatMap(([name, value]) => {
    if (name === '_atributos' && isObject(value)) return memberTexts(value);

    const text = valueText(value);
    if (text === '') return [];
    return /^\$(?:stringSet|numberSet|number)$/.test(name) ? [text] : [`${labelOf(name)}: ${text}`];
  });

/**
 * Puts a JSON document into words: a labelled list of its members, with times in Brasília time. If `isElement`, a
 * document that has the desk's own sentence is shown as that sentence.
 */
export const jsonInWords = (json: string, isElement: boolean): string => {
  const value = JSON.parse(json, keepDigits) as Json;
  if (!isObject(value)) return valueText(value);
  if (isElement && typeof value._texto === 'string') return value._texto;

  const text = memberTexts(value).join('; ');
  return text.charAt(0).toUpperCase() + text.slice(1);
};
