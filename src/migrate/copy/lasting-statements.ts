import type { Db } from '../../platform/postgres/pool.ts';

// A run undoes a removed statement by dropping its relation. A privilege or a routine outlasts that, and a privilege may
// by now have been granted by hand too, so Lastro only names such statements.

const relationPattern =
  /^(?:grant|revoke) .*? on (?:table |sequence )?((?:"[^"]+"|\w+)(?: \. (?:"[^"]+"|\w+))?) (?:to|from) /i;

const schemaPattern = /^(?:grant|revoke) .*? on schema ("[^"]+"|\w+) (?:to|from) /i;

const readable = (text: string): string => text.replace(/ (\.) | ([,)])|(\() /g, '$1$2$3');

/**
 * Names the removed statements whose effect stays in the target. `removed` has their tokens, as `Statement.text` does.
 * The privileges of a relation or schema that is gone went with it.
 */
export const lastingNotices = async (db: Db, removed: readonly string[]): Promise<string[]> => {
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
  return [
    `The plan's files no longer have these statements, but this target keeps their effect, which a fresh one lacks. Undo them yourself, for example with REVOKE or DROP:${lines.join('')}`,
  ];
};
