import { type Definition, orderTransforms } from '../lake/lake.ts';
import { openDuckDb } from '../platform/duckdb/session.ts';
import { loadTransforms } from './folder.ts';

/** Reads a folder's files and checks the syntax of their SQL. It needs no lake, so table names are not checked. */
export const checkTransforms = async (folder: string): Promise<Definition[]> => {
  await using session = await openDuckDb();
  const nodes = await orderTransforms(session.connection, await loadTransforms(folder));
  return nodes.sort((one, other) => (one.path < other.path ? -1 : 1));
};
