import { ExpectedError } from '../../../platform/errors.ts';
import { ModelError, ModelSqlError } from '../../model-registry/model.ts';

/** An error at a line of a SQL file. The caller adds the file's name to the message. */
export class LineError extends ExpectedError {
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.name = 'LineError';
    this.line = line;
  }
}

/** DuckDB's pointer into the SQL: the line's number and text, and a caret under the mistake. */
const pointer = /\s*\nLINE (\d+):.*\n *\^/;

/** Workers and alerts quote only one line of an error. */
export const inOneLine = (message: string): string =>
  message.replace(pointer, '').replaceAll(/\s*\n\s*/g, ' ');

/** Describes the failure of a SQL file in one line, `gold/aprovacao.sql:4: …`. */
export const locateError = (path: string, error: Error): string => {
  // A test's error is labelled with its own line.
  if (!(error instanceof ModelError) || error.label !== path) return inOneLine(error.message);

  const text = error instanceof ModelSqlError ? error.detail : error.problem;
  const line = pointer.exec(text)?.[1];
  // The file's query runs as a subquery, which starts on the statement's second line.
  const place = line === undefined ? path : `${path}:${Math.max(1, Number(line) - 1)}`;
  return `${place}: ${inOneLine(text)}`;
};
