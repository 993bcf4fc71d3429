import { ExpectedError } from '../../platform/errors.ts';
import { retry } from '../../platform/retry.ts';

/** SQL Server rejected a statement or failed while running it. The session is still usable. */
export class SqlServerError extends ExpectedError {
  readonly number: number;

  constructor(message: string, number: number) {
    super(`SQL Server error ${number}: ${message}`, 1);
    this.name = 'SqlServerError';
    this.number = number;
  }
}

const deadlockVictim = 1205;
const maxAttempts = 5;

/** Repeats `work` if SQL Server chose it as the victim of a deadlock. `work` must be safe to run again. */
export const retryDeadlocks = async <Result>(work: () => Promise<Result>): Promise<Result> => {
  const isVictim = (error: unknown): boolean =>
    error instanceof SqlServerError && error.number === deadlockVictim;

  return retry(
    { attempts: maxAttempts, isTransient: isVictim, waitMs: (attempt) => 25 * 2 ** attempt },
    work,
  );
};
