import type { Db } from '../../platform/postgres/pool.ts';
import type { Notice } from '../../shared/notice.ts';
import { statementsRemainNotice } from './notices.ts';

// A run undoes a removed statement by dropping its relation, or by revoking what it granted. Other effects, such as a
// routine or a privilege that somebody else gave too, outlast that, so Lastro only names their statements.

const relationPattern =
  /^(?:grant|revoke) .*? on (?:table |sequence )?((?:"[^"]+"|\w+)(?: \. (?:"[^"]+"|\w+))?) (?:to|from) /i;

const schemaPattern = /^(?:grant|revoke) .*? on schema ("[^"]+"|\w+) (?:to|from) /i;

const readable = (text: string): string => text.replace(/ (\.) | ([,)])|(\() /g, '$1$2$3');

/**
 * Names the removed statements whose effect stays in the target. `removed` has their tokens, as `Statement.text` does.
 * The privileges of a relation or schema that is gone went with it.
 */
export const lastingNotices = async (db: Db, removed: readonly string[]): Promise<Notice[]> => {
  const namesBy = (pattern: RegExp) => removed.map((text) => pattern.exec(text)?.[1] ?? null);
  const { rows } = await db.query<{ text: string }>(
    `SELECT text FROM unnest($1::text[], $2::text[], $3::text[]) AS removed (text, relation, schema)
     WHERE (relation IS NULL OR to_regclass(relation) IS NOT NULL) AND (schema IS NULL OR to_regnamespace(schema) IS NOT NULL)`,
    [removed, namesBy(relationPattern), namesBy(schemaPattern)],
  );
  if (rows.length === 0) {
    return [];
  }

  // The body of a routine or block is left out.
  const lines = rows.map(({ text }) => `\n  ${readable(text.replace(/ (as ['$]|\$\w*\$).*/is, ' …'))}`);
  return [statementsRemainNotice({ lines })];
};
