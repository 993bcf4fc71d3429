/** An error with the number that SQL Server has for it. */
export class StandInError extends Error {
  readonly number: number;

  constructor(number: number, message: string) {
    super(message);
    this.number = number;
  }
}

/** PostgreSQL's SQLSTATE for a numeric value that is out of range. */
const outOfRange = '22003';

/** Returns the SQL Server error number to send: 8115 for an arithmetic overflow, and 50000 if none is known. */
export const errorNumber = (error: unknown): number => {
  if (error instanceof StandInError) return error.number;
  return error instanceof Error && 'code' in error && error.code === outOfRange ? 8115 : 50_000;
};

/** Valid T-SQL that the stand-in does not emulate. */
export class UnsupportedError extends Error {}
