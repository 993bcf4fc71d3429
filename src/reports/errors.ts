import { ExpectedError } from '../platform/errors.ts';
import type { ViolationCode } from '../shared/wording/violations/violations.ts';

/**
 * The requester may not have this report. The message names the missing right and reveals nothing about the
 * data.
 */
export class ReportDeniedError extends ExpectedError {
  constructor(message: string) {
    super(message, 1);
    this.name = 'ReportDeniedError';
  }
}

/** A report's query cannot run as it is written. Retrying would not help. */
export class ReportQueryError extends ExpectedError {
  /** The table that the requester may not read, if that is the cause. */
  readonly table: string | undefined;
  readonly mistake: ViolationCode | undefined;

  constructor(message: string, table?: string, mistake?: ViolationCode) {
    super(message, 1);
    this.name = 'ReportQueryError';
    this.table = table;
    this.mistake = mistake;
  }
}
