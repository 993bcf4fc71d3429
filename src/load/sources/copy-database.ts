import type { Scratch } from '../../files/files.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { databaseKind } from '../../shared/database-url.ts';
import { messageOf } from '../../shared/errors.ts';
import { type DatabaseFile, type DatabaseSource, databaseName } from './database.ts';
import { copyFromMysql } from './mysql.ts';
import { copyFromPostgres } from './postgres.ts';

/** Copies a table or a query's result to a local file. @throws ExpectedError */
export const copyFromDatabase = async (scratch: Scratch, source: DatabaseSource): Promise<DatabaseFile> => {
  const copy = databaseKind(source.url) === 'mysql' ? copyFromMysql : copyFromPostgres;
  try {
    return await copy(scratch, source);
  } catch (error) {
    scratch.signal?.throwIfAborted();
    const reason = messageOf(error instanceof AggregateError ? error.errors[0] : error);
    throw new ExpectedError(`cannot read ${databaseName(source)}: ${reason}`, 1, { cause: error });
  }
};
