import { ExpectedError } from '../errors.ts';

/** Codes for why a file or row cannot be read. Callers use them to choose translated messages. */
export const fileErrorCodes = [
  'unreadable',
  'unsupported-format',
  'damaged',
  'encoding',
  'too-large',
  'no-sheet',
  'header',
  'extra-cells',
  'missing-cells',
  'quotes',
  'ambiguous',
  'value',
] as const;
export type FileErrorCode = (typeof fileErrorCodes)[number];

/** A file that cannot be read as it is. The message names the file, the line, the cause and what to do. */
export class FileError extends ExpectedError {
  readonly code: FileErrorCode;
  readonly line: number | undefined;

  constructor(code: FileErrorCode, { name, line }: { name: string; line?: number }, problem: string) {
    super(`${name}${line === undefined ? '' : `, line ${line}`}: ${problem}`);
    this.name = 'FileError';
    this.code = code;
    this.line = line;
  }
}

export const excerpt = (text: string): string => (text.length > 40 ? `${text.slice(0, 39)}…` : text);

/** A value for a message: in quotes and at most 40 characters long. */
export const quoted = (text: string): string => JSON.stringify(excerpt(text));
