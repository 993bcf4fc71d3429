// The data files of a DynamoDB export: one `{"Item": …}` per line, in which each value is tagged with its type.
// See "DynamoDB table export output format" in the Developer Guide.

import { plainNumber } from '../../platform/columns/json.ts';
import { cleanText } from '../../platform/columns/read.ts';
import type { Cell } from '../tables/rows.ts';
import type { FileFormat } from './format.ts';
import { openJsonLines } from './ndjson.ts';

const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const jsonNumber = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i;

const memberTypes = new Map([
  ['SS', 'S'],
  ['NS', 'N'],
  ['BS', 'B'],
]);

/** Removes the type tags. Maps and sets have no order in DynamoDB, so they are sorted: equal values give equal text. */
const toPlainJson = (tagged: unknown): string => {
  const [type = '', value] = (isMap(tagged) && Object.entries(tagged)[0]) || [];

  if (type === 'NULL') return 'null';
  if (type === 'BOOL' && typeof value === 'boolean') return String(value);
  if ((type === 'S' || type === 'B') && typeof value === 'string') return JSON.stringify(value);
  if (type === 'N' && typeof value === 'string' && jsonNumber.test(value)) return plainNumber(value);
  if (type === 'L' && Array.isArray(value)) return `[${value.map(toPlainJson).join(',')}]`;

  if (type === 'M' && isMap(value)) {
    const members = Object.entries(value).map(
      ([name, each]) => `${JSON.stringify(name)}:${toPlainJson(each)}`,
    );
    return `{${members.sort().join(',')}}`;
  }

  const memberType = memberTypes.get(type);
  if (memberType && Array.isArray(value)) {
    const members = value.map((each) => toPlainJson({ [memberType]: each }));
    return `[${members.sort().join(',')}]`;
  }
  throw new Error('expected a DynamoDB value, such as {"S": "text"}');
};

const toCell = (tagged: unknown): Cell => {
  const { S, B, N, BOOL, NULL } = isMap(tagged) ? tagged : {};
  const string = S ?? B;
  if (NULL || string === '') return null;
  if (typeof string === 'string') return { kind: 'text', text: cleanText(string) };

  const text = toPlainJson(tagged);
  if (N !== undefined) return { kind: 'number', text, isExact: true };
  return { kind: BOOL === undefined ? 'text' : 'boolean', text };
};

const parseLine = (line: string): unknown => {
  try {
    return JSON.parse(line);
  } catch {
    // The parser's own message quotes the line.
    return undefined;
  }
};

const readAttributes = (line: string): [string, Cell][] => {
  const parsed = parseLine(line);
  if (!isMap(parsed) || !isMap(parsed.Item)) throw new Error('expected {"Item": {…}}');

  return Object.entries(parsed.Item).map(([name, value]) => [name, toCell(value)]);
};

/** This format is never detected: unless the user names it, such a file is read as plain JSON lines. */
export const dynamodbJson: FileFormat = {
  label: 'a DynamoDB export',
  matches: () => false,
  isSparse: true,
  open: async (source) => ({
    ...(await openJsonLines(source, { encoding: 'utf-8' }, readAttributes)),
    facts: () => ({ format: 'dynamodb' }),
  }),
};
