import { parseExact, valueText } from '../../platform/columns/json.ts';
import { cleanText } from '../../platform/columns/read.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { messageOf } from '../../shared/errors.ts';
import { type Cell, type Row, tableLimits } from '../tables/rows.ts';

const toCell = (key: string, value: unknown): Cell => {
  const { text, kind } = valueText(value);
  if (kind === 'twice')
    throw new Error(`the member ${JSON.stringify(key)} occurs twice with different values`);
  if (text === null) return null;
  if (kind === 'number' || kind === 'boolean') return { kind, text };
  const clean = kind === 'string' ? cleanText(text) : text;
  return clean ? { kind: 'text', text: clean } : null;
};

const isTooDeep = (text: string): boolean => {
  let [depth, inString] = [0, false];
  for (let at = 0; at < text.length && depth <= tableLimits.depth; at++) {
    const character = text[at];
    if (character === '"') inString = !inString;
    else if (inString) at += character === '\\' ? 1 : 0;
    else if (character === '{' || character === '[') depth++;
    else if (character === '}' || character === ']') depth--;
  }
  return depth > tableLimits.depth;
};

/** Parses one record into its named cells. @throws Error if it is invalid */
export type ReadMembers = (text: string) => [string, Cell][];

const membersOf: ReadMembers = (text) => {
  if (!text.startsWith('{')) throw new Error('expected an object');
  if (isTooDeep(text)) throw new Error(`nested deeper than ${tableLimits.depth} levels`);
  // The JSON parser would treat a `__proto__` member as the object's prototype and drop it.
  if (/"__proto__"\s*:/.test(text)) throw new Error('a member is named __proto__');
  return Object.entries(parseExact(text) as object).map(([key, value]) => [key, toCell(key, value)]);
};

/**
 * Turns JSON objects into rows. Each top-level key is a column, so `header` grows while the rows are read. Numbers keep
 * their digits, and nested values become JSON text.
 */
export const openJsonRows = (name: string, readMembers = membersOf) => {
  const header: string[] = [];
  const positions = new Map<string, number>();
  /** @throws FileError if there are too many columns */
  const rowOf = (text: string, line: number): Row => {
    let members: [string, Cell][];
    try {
      members = readMembers(text);
    } catch (error) {
      return {
        line,
        cells: [text],
        problem: { code: 'damaged', message: `invalid JSON: ${messageOf(error)}` },
      };
    }
    const cells: Cell[] = header.map(() => null);
    for (const [key, value] of members) {
      if (!positions.has(key)) positions.set(key, header.push(key) - 1);
      cells[positions.get(key) ?? 0] = value;
    }
    if (header.length > tableLimits.columns)
      throw new FileError(
        'too-large',
        { name, line },
        `more than the limit of ${tableLimits.columns} columns`,
      );
    return { line, cells };
  };
  return { header, rowOf };
};
