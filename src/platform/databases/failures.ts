import { codeOf, messageOf } from '../../shared/errors.ts';

/** A source's options do not fit its database. */
export class SourceSetupError extends Error {}

type FailureReason = 'login' | 'configuration' | 'unreadable_table';

/** By PostgreSQL's SQLSTATE or MySQL's error name. */
const reasons: Readonly<Record<string, FailureReason>> = {
  '28000': 'login',
  '28P01': 'login',
  ER_ACCESS_DENIED_ERROR: 'login',
  ER_DBACCESS_DENIED_ERROR: 'login',
  '3D000': 'configuration',
  ER_BAD_DB_ERROR: 'configuration',
  '42501': 'unreadable_table',
  '42P01': 'unreadable_table',
  ER_NO_SUCH_TABLE: 'unreadable_table',
  ER_TABLEACCESS_DENIED_ERROR: 'unreadable_table',
};

/** Why a source database could not be read, or undefined if the connection may be at fault. */
export const failureReason = (error: unknown): FailureReason | undefined => {
  if (error instanceof SourceSetupError) return 'configuration';

  // PgBouncer gives all of its errors this code.
  const isPoolerLogin = codeOf(error) === '08P01' && messageOf(error).includes('authentication failed');
  return isPoolerLogin ? 'login' : reasons[codeOf(error)];
};
