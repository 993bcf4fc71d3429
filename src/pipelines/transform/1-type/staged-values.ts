// Values reach DuckDB through a file, because DuckDB's appender costs more per value than the whole type
// conversion. The file has a line for each row and no quoting. An empty cell is null. A control character is
// written as ESC and its letter in caret notation, such as J for a line feed, and an empty text as ESC and a dot.

import { appendFileSync } from 'node:fs';
import { quoteText } from '../../../platform/duckdb/session.ts';
import { ByteBuffer, type Bytes } from '../../../platform/io/byte-buffer.ts';

const [separator, newline, zero] = [0x1f, 0x0a, 0x30];
/** Each row starts with three cells: the response's index, the record's position in it, and the validation outcome. */
const leadingCells = 3;
const flushBytes = 256 * 1024;

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters that the file cannot hold
const needsEscape = /[\0-\x1f]|^$/g;
const esc = '\x1b';

const escapeOf = (text: string): string =>
  esc + (text === '' ? '.' : String.fromCharCode(0x40 + text.charCodeAt(0)));

/** Returns SQL that restores the `escaped` texts in a cell. ESC is last, so that a restored one starts no escape. */
const unescapedSql = (cell: string, escaped: ReadonlySet<string>): string =>
  [...escaped]
    .sort((one, other) => Number(one === esc) - Number(other === esc))
    .reduce((sql, text) => {
      const restored = text === '' ? "''" : `chr(${text.charCodeAt(0)})`;
      return `replace(${sql}, ${quoteText(escapeOf(text))}, ${restored})`;
    }, cell);

export type KeyRange = { readonly first: number; readonly last: number };

/** Rows of canonical texts, in a file that is created with its first row. Later rows may have more values. */
export class StagedValues {
  readonly path: string;
  /** The texts that were escaped, by column. */
  readonly #escaped = new Map<number, Set<string>>();
  readonly #output = new ByteBuffer(2 * flushBytes);
  #rowStart = 0;
  #rows = 0;
  #maxLineBytes = 2 ** 21;
  readonly #keyColumn: number;
  #firstKey = -1;
  #lastKey = -1;
  #isSorted: boolean;

  /** `keyColumn` is the index of an integer column to check for ascending order (see `ascendingKeys`), or -1. */
  constructor(path: string, keyColumn = -1) {
    this.path = path;
    this.#keyColumn = keyColumn;
    this.#isSorted = keyColumn >= 0;
  }

  /** Returns the first and last key if the rows are known to be in strictly ascending key order. */
  ascendingKeys(): KeyRange | undefined {
    return this.#isSorted ? { first: this.#firstKey, last: this.#lastKey } : undefined;
  }

  add(response: number, position: number, outcome: string | null, values: readonly (string | null)[]): void {
    this.beginRow(response, position, outcome);
    for (let at = 0; at < values.length; at++) this.putText(values[at] as string | null, at);
    this.endRow();
  }

  beginRow(response: number, position: number, outcome: string | null): void {
    const output = this.#output;
    if (output.length >= flushBytes) this.#flush();
    this.#rowStart = output.length;

    output.putInteger(response);
    output.putByte(separator);
    output.putInteger(position);
    output.putByte(separator);
    this.putText(outcome, -1);
  }

  /** Adds a value that is not empty and has no control character. */
  putBytes(source: Bytes, start: number, end: number): void {
    this.#output.reserve(end - start + 1);
    this.#output.putBytes(source, start, end);
    this.#output.putByte(separator);
  }

  putText(value: string | null, column: number): void {
    if (value !== null && !this.#putAscii(value))
      this.#output.putText(value.replace(needsEscape, (text) => this.#escape(text, column)));

    this.#output.reserve(1);
    this.#output.putByte(separator);
  }

  endRow(): void {
    if (this.#isSorted) {
      const key = this.#currentKey();
      this.#isSorted = key > this.#lastKey;
      this.#lastKey = key;
      if (this.#rows === 0) this.#firstKey = key;
    }

    const { buffer, length } = this.#output;
    buffer[length - 1] = newline;
    this.#maxLineBytes = Math.max(this.#maxLineBytes, length - this.#rowStart + 1_024);
    this.#rows++;
  }

  discardRow(): void {
    this.#output.length = this.#rowStart;
  }

  /**
   * Finishes the file, and returns its rows as a DuckDB relation: the response's index, the record's position
   * and outcome, and its column values (`v0`, `v1`…). Undefined if there are no rows.
   */
  close(types: readonly string[]): { rows: number; relation: string } | undefined {
    if (this.#rows === 0) return undefined;
    this.#flush();
    const decoded = [...this.#escaped].map(([at, texts]) => `${unescapedSql(`v${at}`, texts)} AS v${at}`);
    const columns = [
      "response: 'INTEGER', position: 'INTEGER', outcome: 'VARCHAR'",
      ...types.map((type, at) => `v${at}: '${type}'`),
    ];
    const relation = `(SELECT * ${decoded.length > 0 ? `REPLACE (${decoded.join(', ')})` : ''} FROM read_csv(${quoteText(this.path)},
      auto_detect = false, header = false, delim = '\x1f', quote = '', escape = '', new_line = '\\n', null_padding = true,
      hive_partitioning = false, max_line_size = ${this.#maxLineBytes}, buffer_size = ${2 * this.#maxLineBytes}, columns = {${columns.join(', ')}}))`;
    return { rows: this.#rows, relation };
  }

  #escape(text: string, column: number): string {
    const escaped = this.#escaped.get(column);
    if (escaped) escaped.add(text);
    else this.#escaped.set(column, new Set([text]));
    return escapeOf(text);
  }

  /** Returns -1 for a key that is null, negative, or too large to be an exact number. */
  #currentKey(): number {
    const { buffer } = this.#output;
    let at = this.#rowStart;
    for (let cells = leadingCells + this.#keyColumn; cells > 0; at++) if (buffer[at] === separator) cells--;

    let key = 0;
    do {
      const digit = (buffer[at] as number) - zero;
      if (digit < 0 || digit > 9) return -1;
      key = 10 * key + digit;
    } while (buffer[++at] !== separator);
    return key <= Number.MAX_SAFE_INTEGER ? key : -1;
  }

  /**
   * Writes a short printable ASCII string, several times faster than `Buffer.write`. Returns false for other strings.
   */
  #putAscii(value: string): boolean {
    if (value === '' || value.length > 100) return false;

    this.#output.reserve(value.length);
    const { buffer, length } = this.#output;
    for (let at = 0; at < value.length; at++) {
      const code = value.charCodeAt(at);
      if (code < 0x20 || code > 0x7e) return false;
      buffer[length + at] = code;
    }

    this.#output.length += value.length;
    return true;
  }

  #flush(): void {
    appendFileSync(this.path, this.#output.written());
    this.#output.length = 0;
  }
}
