import { isCpf } from '../../shared/wording/check-digits.ts';
import { type Attributes, type AttributeValue, type Item, textOf } from '../items/item.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { isClient } from './client-id.ts';

/**
 * An identifier to search for in free text: the digits of a CPF or of a Brazilian phone number (without 55),
 * or a lower-case e-mail address.
 */
export type Identifier = { readonly kind: 'cpf' | 'email' | 'phone'; readonly value: string };

export type Mention = {
  /** Attribute path within the order, such as `metadados.nota` or `logs_eventos.2.texto`. */
  readonly where: string;
  readonly kind: Identifier['kind'];
  /** Whether the person's identifier is stored as a number. Such a mention is reported but not replaced. */
  readonly isNumber: boolean;
};

const emailShape = /^[\w.%+-]+@[\w-]+(?:\.[\w-]+)+$/;
const phoneShape = /^(?:\+?55)?[1-9]\d{9,10}$/;
const phoneName = /fone|phone|tel|cel|whats/i;

/** Parses a CPF, an e-mail address or a phone number with its area code. Returns null for anything else. */
export const parseIdentifier = (text: string): Identifier | null => {
  const plain = text.trim();
  if (emailShape.test(plain)) return { kind: 'email', value: plain.toLowerCase() };
  const digits = plain.replace(/[\s().-]/g, '');
  if (isCpf(digits)) return { kind: 'cpf', value: digits };
  return phoneShape.test(digits) ? { kind: 'phone', value: nationalDigits(digits) } : null;
};

const nationalDigits = (digits: string): string =>
  digits.replace(/^\+?55(?=\d{10,11}$)/, '').replace('+', '');

/**
 * Collects identifiers from the person's participant entry, at any depth: values that are a CPF or an e-mail
 * address, and phone numbers in attributes named like a phone (ten digits alone could be anything).
 */
export const identifiersOf = (item: Item, clientId: string): Identifier[] => {
  const found: Identifier[] = [];
  const visit = (value: AttributeValue, name: string): void => {
    if ('M' in value) for (const key of Object.keys(value.M)) visit(value.M[key] as AttributeValue, key);
    if ('L' in value) for (const each of value.L) visit(each, name);
    const texts = 'S' in value ? [value.S] : 'SS' in value ? value.SS : 'N' in value ? [value.N] : [];
    for (const text of texts) {
      const identifier = parseIdentifier(text);
      if (identifier && (identifier.kind !== 'phone' || phoneName.test(name))) found.push(identifier);
    }
  };
  const { participantes } = item;
  const entries = participantes === undefined ? [] : 'L' in participantes ? participantes.L : [participantes];
  for (const entry of entries)
    if ('M' in entry && isClient(textOf(entry.M.cliente_participante_id), clientId)) visit(entry, '');
  return found;
};

export type Finder = ReturnType<typeof openFinder>;

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/**
 * Returns a regular expression for an identifier's usual spellings. It has no word boundaries, so that it
 * also matches in JSON text, where the identifier may directly follow an escape sequence that ends in a
 * letter.
 */
const bodyOf = ({ kind, value }: Identifier): string => {
  if (kind === 'email') return escaped(value);
  const [one, two, three, four] = [value.slice(0, 3), value.slice(3, 6), value.slice(6, 9), value.slice(9)];
  if (kind === 'cpf') return `${one}[.\\s]?${two}[.\\s]?${three}[-.\\s]?${four}`;
  const number = value.slice(2);
  return `\\(?${value.slice(0, 2)}\\)?[\\s.-]?${number.slice(0, -4)}[\\s.-]?${number.slice(-4)}`;
};

const edges: Record<Identifier['kind'], readonly [string, string]> = {
  cpf: ['(?<!\\d)', '(?!\\d)'],
  phone: ['(?<!\\d)(?:\\+?55[\\s.-]?)?', '(?!\\d)'],
  email: ['(?<![\\w.%+-])', '(?![\\w-]|\\.\\w)'],
};

/** Creates a finder that locates and replaces a person's identifiers (CPF, e-mail, phone) in orders. */
export const openFinder = (identifiers: readonly Identifier[], names: readonly string[] = []) => {
  const each = [...new Map(identifiers.map((one) => [`${one.kind} ${one.value}`, one])).values()].map(
    (one) => {
      const [left, right] = edges[one.kind];
      return { ...one, pattern: new RegExp(`${left}${bodyOf(one)}${right}`, 'gi') };
    },
  );
  const either = each.length === 0 ? null : new RegExp(each.map(bodyOf).join('|'), 'i');
  const kindsIn = (text: string): Identifier['kind'][] => [
    ...new Set(each.filter(({ pattern }) => text.search(pattern) >= 0).map(({ kind }) => kind)),
  ];
  return {
    count: each.length,
    /** The person's full names. They do not identify anybody, so they are replaced only in orders that are found. */
    names,
    /** A fast prefilter on a row, with no false negatives. */
    mayMention: (row: ArchivedRow): boolean =>
      either !== null &&
      Object.values(row).some((value) =>
        Array.isArray(value)
          ? value.some((id) => either.test(id))
          : typeof value === 'string' && either.test(value),
      ),
    find: (item: Item): Mention[] => mentionsIn(item, kindsIn, ''),
    /** Returns the text with every mention of the person's identifiers replaced. */
    clean: (text: string, replacement: string): string =>
      each.reduce((cleaned, { pattern }) => cleaned.replace(pattern, replacement), text),
  };
};

const mentionsIn = (
  map: Attributes,
  kindsIn: (text: string) => Identifier['kind'][],
  path: string,
): Mention[] => {
  const found: Mention[] = [];
  const note = (text: string, where: string, isNumber = false): void => {
    for (const kind of kindsIn(text)) found.push({ where, kind, isNumber });
  };
  const visit = (value: AttributeValue, where: string): void => {
    if ('S' in value) note(value.S, where);
    else if ('SS' in value) for (const text of value.SS) note(text, where);
    else if ('N' in value) note(value.N, where, true);
    else if ('NS' in value) for (const text of value.NS) note(text, where, true);
    else if ('L' in value) for (const [at, each] of value.L.entries()) visit(each, `${where}.${at}`);
    else if ('M' in value) found.push(...mentionsIn(value.M, kindsIn, `${where}.`));
  };
  for (const name of Object.keys(map)) {
    // If an attribute's name itself contains one of the person's identifiers, it is masked in the reported
    // path.
    const isPerson = kindsIn(name).length > 0;
    const where = `${path}${isPerson ? '*' : name}`;
    if (isPerson) note(name, where);
    visit(map[name] as AttributeValue, where);
  }
  return found;
};
