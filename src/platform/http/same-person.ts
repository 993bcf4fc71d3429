import { nameHash } from '../identity/known-callers.ts';
import type { Db } from '../postgres/pool.ts';
import type { Principal } from './auth.ts';
import { Problem } from './problem.ts';

/**
 * SQL array of the other subjects whose tokens had the same user name or e-mail address as those of
 * `subject`. An issuer may give a person a different subject at each client, and two issuers may know the
 * same person.
 */
export const aliasesSql = (subject: string): string =>
  `ARRAY(SELECT DISTINCT other.subject FROM known_callers own JOIN known_callers other USING (name_hash)
     WHERE own.subject = ${subject} AND own.name_hash <> '' AND other.name_hash <> '' AND other.subject <> own.subject)`;

/** Whether a subject is one of `ids`. Case is ignored, because a subject may be a login as it was typed. */
export const isAmong = (subject: string, ids: readonly string[]): boolean =>
  ids.some((id) => id.toLowerCase() === subject.toLowerCase());

/** Whether a caller is the person who acted as `author`: they share an id, a user name or an e-mail address. */
export const isSamePerson = async (
  db: Db,
  { subject, names = [] }: Pick<Principal, 'subject' | 'names'>,
  author: string,
): Promise<boolean> => {
  const own = [subject, ...names];
  if (isAmong(author, own)) return true;
  // The user names and e-mail addresses in the caller's token may not be in `known_callers` yet, so they are
  // passed to the query too.
  const { rowCount } = await db.query(
    `SELECT FROM known_callers WHERE subject = $1 AND (name_hash = ANY ($2) OR $3 = ANY (${aliasesSql('$1')})) LIMIT 1`,
    [author, own.map(nameHash), subject],
  );
  return rowCount === 1;
};

/**
 * Enforces the four-eyes rule: the caller may not approve something if they are the same person as its
 * `author`.
 * @param refusal a sentence that says what the author cannot do
 * @throws Problem `second-person-required`
 */
export const requireSecondPerson = async (
  db: Db,
  caller: Pick<Principal, 'subject' | 'names'>,
  author: string,
  refusal: string,
): Promise<void> => {
  if (!(await isSamePerson(db, caller, author))) return;
  const cause =
    caller.subject === author
      ? ''
      : ' Accounts that share an id, a user name or an e-mail address count as one person.';
  throw new Problem('second-person-required', refusal + cause);
};
