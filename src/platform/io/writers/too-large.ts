import { ExpectedError } from '../../errors.ts';

/**
 * The report exceeds the limits of its format. Retrying does not help; it needs another format or a narrower
 * request.
 */
export class ReportTooLargeError extends ExpectedError {
  constructor(message: string) {
    super(message, 1);
    this.name = 'ReportTooLargeError';
  }
}
