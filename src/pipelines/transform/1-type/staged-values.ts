// Values reach DuckDB through a file, because DuckDB's appender costs more per value than the whole type
// conversion. The file has a line for each row and no quoting. An empty cell is null; a text that is empty or
// has a control character is written as ESC and its bytes in hexadecimal.

import { appendFileSync } from 'node:fs';
import { quoteText } from '../../../platform/duckdb/session.ts';

const [separator, newline] = [0x1f, 0x0a];

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters that the file cannot hold
const needsEscape = /[\0-\x1f]|^$/;

/** Rows of canonical texts, in a file that is created with its first row. Later rows may have more values. */
export class StagedValues {
  readonly path: string;
  readonly #escaped = new Set<number>();
  #buffer = Buffer.allocUnsafe(256 * 1024);
  #length = 0;
  #rows = 0;
  #maxLineBytes = 2 ** 21;

  constructor(path: string) {
    this.path = path;
  }

  add(response: number, position: number, outcome: string | null, values: readonly (string | null)[]): void {
    // Reserve buffer space for the worst case: a UTF-16 code unit takes three bytes in UTF-8, or six when
    // escaped as hexadecimal.
    let room = 256;
    for (const value of values) room += 2 + (value === null ? 0 : 6 * value.length);
    if (this.#length + room > this.#buffer.length) {
      this.#flush();
      if (room > this.#buffer.length) this.#buffer = Buffer.allocUnsafe(room);
    }
    const start = this.#length;
    this.#put(String(response), -1);
    this.#put(String(position), -1);
    this.#put(outcome, -1);
    for (let at = 0; at < values.length; at++) this.#put(values[at] as string | null, at);
    this.#buffer[this.#length - 1] = newline;
    this.#maxLineBytes = Math.max(this.#maxLineBytes, this.#length - start + 1_024);
    this.#rows++;
  }

  /**
   * Finishes the file, and returns its rows as a DuckDB relation: the response's index, the record's position
   * and outcome, and its column values (`v0`, `v1`…). Undefined if there are no rows.
   */
  close(types: readonly string[]): { rows: number; relation: string } | undefined {
    if (this.#rows === 0) return undefined;
    this.#flush();
    const decoded = [...this.#escaped].map(
      (at) => `CASE WHEN prefix(v${at}, chr(27)) THEN decode(unhex(v${at}[2:])) ELSE v${at} END AS v${at}`,
    );
    const columns = [
      "response: 'INTEGER', position: 'INTEGER', outcome: 'VARCHAR'",
      ...types.map((type, at) => `v${at}: '${type}'`),
    ];
    const relation = `(SELECT * ${decoded.length > 0 ? `REPLACE (${decoded.join(', ')})` : ''} FROM read_csv(${quoteText(this.path)},
      auto_detect = false, header = false, delim = '\x1f', quote = '', escape = '', new_line = '\\n', null_padding = true,
      hive_partitioning = false, max_line_size = ${this.#maxLineBytes}, buffer_size = ${2 * this.#maxLineBytes}, columns = {${columns.join(', ')}}))`;
    return { rows: this.#rows, relation };
  }

  /** Copying short ASCII texts by hand is several times faster than joining strings or calling `Buffer.write`. */
  #put(value: string | null, column: number): void {
    const buffer = this.#buffer;
    let end = this.#length;
    if (value !== null) {
      let at = 0;
      for (const length = value.length <= 100 ? value.length : 0; at < length; at++) {
        const code = value.charCodeAt(at);
        if (code < 0x20 || code > 0x7e) break;
        buffer[end + at] = code;
      }
      if (at > 0 && at === value.length) end += at;
      else if (!needsEscape.test(value)) end += buffer.write(value, end);
      else {
        this.#escaped.add(column);
        end += buffer.write(`\x1b${Buffer.from(value).toString('hex')}`, end);
      }
    }
    buffer[end] = separator;
    this.#length = end + 1;
  }

  #flush(): void {
    appendFileSync(this.path, this.#buffer.subarray(0, this.#length));
    this.#length = 0;
  }
}
