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
  /** The message without the file's name and lines, for a caller that wrote the file itself. */
  readonly problem: string;

  constructor(
    code: FileErrorCode,
    { name, line }: { name: string; line?: number },
    problem: string,
    withoutLines = problem,
  ) {
    super(`${name}${line === undefined ? '' : `, line ${line}`}: ${problem}`);
    this.name = 'FileError';
    this.code = code;
    this.line = line;
    this.problem = withoutLines;
  }
}

export const excerpt = (text: string): string => (text.length > 40 ? `${text.slice(0, 39)}…` : text);

/** A value for a message: in quotes and at most 40 characters long. */
export const quoted = (text: string): string => JSON.stringify(excerpt(text));
