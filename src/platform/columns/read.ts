import { readDocument } from '../../shared/written/document.ts';
import { dateReader } from './read-date.ts';
import { numberReader } from './read-number.ts';
import { type ColumnRule, isTemporal, type ReadValue } from './rule.ts';

export const missingWords = /^(nan|null|none|n\/a|na|n\/d|nd|#n\/[ad]|\\n|(r\$\s*)?[-–—]|[-.…*?]{1,5})$/i;
const booleanWords = /^(?:(true|verdadeiro)|false|falso)$/i;

/** Whether a text means "no value" in a column of numbers or dates. In a column of text it is kept. */
export const isMissing = (text: string): boolean => text.length < 8 && missingWords.test(text);

/** Parses the English and Portuguese words for true and false. */
export const readBoolean = (text: string): string | undefined => {
  const match = booleanWords.exec(text);
  return match ? String(match[1] !== undefined) : undefined;
};

/**
 * Removes NUL characters, which fixed-width exports leave, and composes accents (NFC), which macOS stores
 * decomposed.
 */
export const cleanText = (text: string): string =>
  text.includes('\0') || /[\u0300-\u036f]/.test(text) ? text.replaceAll('\0', '').normalize('NFC') : text;

/** Like `readBoolean`, but also accepts `1`, `sim`, `yes`, their initials and their opposites. */
export const readBooleanWord = (text: string): string | undefined =>
  readBoolean(text) ??
  (/^(1|s|sim|y|yes|t)$/i.test(text) ? 'true' : /^(0|n|n[aã]o|no|f)$/i.test(text) ? 'false' : undefined);

const booleanReader = ({ accept }: ColumnRule): ReadValue =>
  accept.includes('booleanWords')
    ? readBooleanWord
    : (text) => (/^(true|false)$/i.test(text) ? text.toLowerCase() : undefined);

const textReader =
  ({ document }: ColumnRule): ReadValue =>
  (text) => {
    // UTF-8 cannot encode half of a surrogate pair. It would be stored as U+FFFD, and two keys could become one.
    if (!text.isWellFormed()) return undefined;
    return (document && /^\d+$/.test(text) && readDocument(text, document)) || text;
  };

/** These types have one form each, which is how PostgreSQL prints them. */
const exactForms: Partial<Record<ColumnRule['type'], (text: string) => boolean>> = {
  binary: (text) => text.length % 2 === 0 && /^\\x[\da-f]*$/i.test(text),
  uuid: (text) => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text),
  time: (text) => /^(([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{1,6})?|24:00:00)$/.test(text),
};

const typeReader = (rule: ColumnRule): ReadValue => {
  const hasForm = exactForms[rule.type];
  if (hasForm) return (text) => (hasForm(text) ? text : undefined);
  if (rule.type === 'string') return textReader(rule);
  if (rule.type === 'boolean') return booleanReader(rule);
  return isTemporal(rule.type) ? dateReader(rule) : numberReader(rule);
};

/**
 * Returns the JavaScript parser for a column rule. It rounds, truncates or guesses only as the rule's
 * `accept` options allow.
 */
export const ruleReader = (rule: ColumnRule): ReadValue => {
  const read = typeReader(rule);
  const normalizes = rule.accept.includes('normalizedText');
  const emptyIsNull = rule.accept.includes('emptyAsNull');
  const hasMissingWords = rule.type !== 'string' && rule.accept.includes('missingWords');
  if (!normalizes && !emptyIsNull && !hasMissingWords) return read;
  return (written, isNumber) => {
    const text = normalizes ? cleanText(written) : written;
    return (emptyIsNull && text === '') || (hasMissingWords && isMissing(text)) ? null : read(text, isNumber);
  };
};
