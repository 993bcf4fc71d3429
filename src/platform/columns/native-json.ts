// Own code, because `lastro load` of JSON lines takes 1.4 times the CPU time with lossless-json alone.

import { LosslessNumber } from 'lossless-json';

/**
 * The deepest JSON nesting handled here. Deeper documents are left to the lossless parser, which enforces the
 * depth limit.
 */
const maxDepth = 100;

const [quote, backslash, colon, minus, zero, nine] = [0x22, 0x5c, 0x3a, 0x2d, 0x30, 0x39];
const isDigit = (code: number): boolean => code >= zero && code <= nine;
const numberToken = /[-+.eE0-9]+/y;

/**
 * Parses with `JSON.parse` and restores exact numbers. Returns the value in a one-element array, or undefined
 * if parsing fails or the result cannot be made exact.
 */
export const parseNatively = (text: string): unknown[] | undefined => {
  const root: unknown[] = [];
  try {
    root.push(JSON.parse(text));
  } catch {
    return undefined;
  }
  return restoreNumbers(root, scanTokens(text)) ? root : undefined;
};

/** What the native parser loses: the digits of each number, in order, and the count of members including duplicates. */
type Tokens = { readonly numbers: readonly string[]; readonly members: number };

/** Collects the number literals of a JSON text and counts its object members. `text` must be valid JSON. */
const scanTokens = (text: string): Tokens => {
  const numbers: string[] = [];
  let members = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === quote) at = closingQuote(text, at);
    else if (code === colon) members++;
    else if (code === minus || isDigit(code)) {
      numberToken.lastIndex = at;
      numberToken.test(text);
      numbers.push(text.slice(at, numberToken.lastIndex));
      at = numberToken.lastIndex - 1;
    }
  }
  return { numbers, members };
};

/** The position of the quote that ends the string at `opening`. @throws SyntaxError if there is none */
export const closingQuote = (text: string, opening: number): number => {
  for (let at = text.indexOf('"', opening + 1); ; at = text.indexOf('"', at + 1)) {
    if (at < 0) throw new SyntaxError('unterminated string in JSON');
    let escapes = 0;
    while (text.charCodeAt(at - escapes - 1) === backslash) escapes++;
    if (escapes % 2 === 0) return at;
  }
};

/**
 * Replaces each parsed number with its exact digits from the text. Returns false if the values may not be in
 * the order of the text: a member was duplicated, or has a name such as "1", which JavaScript moves to the
 * front of its object.
 */
const restoreNumbers = (root: unknown[], { numbers, members }: Tokens): boolean => {
  let [next, visited] = [0, 0];
  let isUsable = true;
  const restore = (value: unknown, depth: number): unknown => {
    if (typeof value === 'number') return new LosslessNumber(numbers[next++] as string);
    if (typeof value !== 'object' || value === null || !isUsable) return value;
    if (depth > maxDepth) isUsable = false;
    else if (Array.isArray(value)) {
      for (let at = 0; at < value.length; at++) value[at] = restore(value[at], depth + 1);
    } else {
      const object = value as Record<string, unknown>;
      for (const name in object) {
        visited++;
        // Distrust member names with a backslash: Node 24's `JSON.parse` can wrongly return an earlier
        // object's name "\\" for an escaped name such as "\u0061".
        if (isDigit(name.charCodeAt(0)) || name.includes('\\')) isUsable = false;
        const member = object[name];
        if (typeof member !== 'string') object[name] = restore(member, depth + 1);
      }
    }
    return value;
  };
  restore(root, 0);
  return isUsable && visited === members;
};
