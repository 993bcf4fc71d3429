/**
 * Removes one party, such as a payment's payer, from a JSON document. Deletes the party's own fields, and replaces
 * their CPF, names and e-mail addresses in all other fields.
 */

import { isRecord, jsonText, parseExact, valueText } from '../../../platform/columns/json.ts';
import { type NameTest, nameKey, replaceNames } from '../../../platform/privacy/erased-names.ts';
import { erasedName, replaceCpf } from '../../../platform/privacy/replace-person.ts';
import { isAlias, mayBeNameField } from '../../../platform/privacy/search.ts';
import { cpfsIn } from '../../../shared/cpf-mentions.ts';
import type { Party, Path, Subject } from './subjects.ts';

const stringsAndNumbers = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/gs;
const stringsAndExtensions = /("(?:[^"\\]|\\.)*")|-?(?:nan|inf(?:inity)?)|,(?=\s*[}\]])/gis;

/**
 * Parses JSON as leniently as DuckDB, which accepts NaN, Infinity and trailing commas. Returns
 * undefined if parsing fails.
 */
const parseDocument = (document: string): unknown => {
  const standard = document.replace(
    stringsAndExtensions,
    (token, text?: string) => text ?? (token === ',' ? '' : `"${token}"`),
  );
  try {
    return parseExact(standard);
  } catch {
    return undefined;
  }
};

const memberAt = (document: unknown, path: Path): unknown =>
  path.reduce(
    (value, name) => (isRecord(value) && Object.hasOwn(value, name) ? Reflect.get(value, name) : undefined),
    document,
  );

/**
 * Returns a predicate: does a CPF or normalised name (`nameKey`) belong to one of `parties`? The predicate checks the
 * parties' fields in the document, and the hashes that erasures have stored.
 */
const recogniserOf = (
  document: unknown,
  parties: readonly Party[],
  isNameOf: NameTest,
): ((value: string) => boolean) => {
  const identifiers = parties.flatMap(({ member = [], target }) => {
    const text = valueText(memberAt(document, member)).text?.trim() ?? '';
    return target ? [text] : cpfsIn(text);
  });

  const values = parties.flatMap(({ member, parts = [], target }) => {
    const fields = parts.flatMap((path): [string, unknown][] => {
      const part = memberAt(document, path);
      return isRecord(part) ? Object.entries(part) : [[path.at(-1) ?? '', part]];
    });

    return fields.flatMap(([field, value]) => {
      if (target && field === member?.at(-1)) return [];

      const isName = isAlias(value) && (mayBeNameField(field) || /^\S+@\S+$/.test(value));
      if (isName) return [nameKey(value)];

      // Ignore CPFs in free text, which may be another party's.
      const text = valueText(value).text ?? '';
      return field === member?.at(-1) || /^[\d ./-]+$/.test(text) ? cpfsIn(text) : [];
    });
  });
  return (value) => values.includes(value) || identifiers.some((identifier) => isNameOf(identifier, value));
};

const replaceAt = (value: unknown, [name = '', ...rest]: Path, replacement: string | undefined): void => {
  if (!isRecord(value) || !Object.hasOwn(value, name)) return;

  if (rest.length > 0) replaceAt(Reflect.get(value, name), rest, replacement);
  else if (replacement === undefined) Reflect.deleteProperty(value, name);
  else Reflect.set(value, name, replacement);
};

/**
 * Removes the parties in `subjects` from a JSON document. A name or CPF is kept if a remaining party shares it.
 * @param replacement replaces their fields and any mention of them. By default, their fields are dropped.
 */
export const withoutParties = (
  document: string,
  subjects: readonly Subject[],
  isNameOf: NameTest,
  replacement?: string,
): string => {
  const parties = subjects.filter(({ parts }) => parts);
  const parsed = parties.length > 0 ? parseDocument(document) : undefined;
  if (parsed === undefined) return document;

  const isRemoved = recogniserOf(parsed, parties, isNameOf);
  for (const path of parties.flatMap(({ parts = [] }) => parts)) replaceAt(parsed, path, replacement);
  const stays = recogniserOf(parsed, parties[0]?.allParties ?? [], () => false);

  const mention = replacement ?? erasedName;
  const withoutMentions = (text: string): string => {
    const nameless = replaceNames(text, (name, written) => {
      if (stays(name)) return written;
      return isRemoved(name) ? mention : undefined;
    });
    return cpfsIn(nameless)
      .filter((cpf) => isRemoved(cpf) && !stays(cpf))
      .reduce((rest, cpf) => replaceCpf(rest, cpf, replacement), nameless);
  };

  return jsonText(parsed).replace(stringsAndNumbers, (token) => {
    const text: string = token.startsWith('"') ? JSON.parse(token) : token;
    const cleaned = withoutMentions(text);
    return cleaned === text ? token : JSON.stringify(cleaned);
  });
};

/**
 * Returns a canonical form of a JSON document, without any party that can be anonymised. A payment therefore compares
 * equal before and after its payee is erased.
 */
export const stableContent = (document: string, subjects: readonly Subject[], isNameOf: NameTest): string => {
  const removable = subjects.filter(({ erase }) => erase === 'anonymise');
  const sorted = (_: string, value: unknown): unknown =>
    isRecord(value) && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value;

  try {
    return JSON.stringify(JSON.parse(withoutParties(document, removable, isNameOf), sorted));
  } catch {
    return document;
  }
};
