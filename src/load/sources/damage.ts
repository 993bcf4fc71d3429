import { FileError, type FileErrorCode } from '../../platform/io/file-error.ts';

/** The errors that no option can resolve. */
const damageCodes: readonly FileErrorCode[] = ['damaged', 'unreadable', 'unsupported-format', 'too-large'];

export const isDamage = (error: unknown): error is FileError =>
  error instanceof FileError && damageCodes.includes(error.code);
