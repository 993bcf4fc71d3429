import { hash } from 'node:crypto';
import { nearest } from '../../shared/edit-distance.ts';
import type { Db } from '../postgres/pool.ts';

/** A client and subject that presented a valid token, with the subject's user names and e-mail addresses. */
export type SeenCaller = {
  readonly clientId: string;
  readonly subject: string;
  readonly names?: readonly string[] | undefined;
};

/** Wildcard client id that matches every client. */
export const everyClient = '*';

/**
 * Hashes a user name or e-mail address. Names are only ever compared, so `known_callers` need not hold them
 * in readable form.
 */
export const nameHash = (name: string): string => hash('sha256', name.toLowerCase(), 'base64url');

/**
 * Records callers, so that an operator can later refer to them by user name or e-mail address. A caller's
 * earlier names are kept.
 */
export const recordCallers = async (db: Db, callers: readonly SeenCaller[]): Promise<void> => {
  const rows = callers.flatMap(({ clientId, subject, names = [] }) =>
    ['', ...names.map(nameHash)].map((name) => ({ clientId, subject, name })),
  );
  await db.query(
    `INSERT INTO known_callers (client_id, subject, name_hash)
     SELECT * FROM json_to_recordset($1) AS t ("clientId" text, subject text, name text) ORDER BY 1, 2, 3
     ON CONFLICT DO NOTHING`,
    [JSON.stringify(rows)],
  );
};

const maxRemembered = 50_000;

/** Collects the callers that are new to this process; `flush` stores them, so that no request waits for it. */
export const openCallerRecorder = (
  db: Db,
): { see: (caller: SeenCaller) => void; flush: () => Promise<void> } => {
  const stored = new Set<string>();
  const pending = new Map<string, SeenCaller>();
  return {
    see: (caller) => {
      const key = `${caller.clientId}\n${caller.subject}\n${caller.names?.join('\n')}`;
      // Skip a caller whose ids or names contain a NUL byte: PostgreSQL rejects it, which would fail the
      // whole batch of callers on every flush.
      if (!stored.has(key) && pending.size < maxRemembered && !key.includes('\0')) pending.set(key, caller);
    },
    flush: async () => {
      if (pending.size === 0) return;
      const batch = new Map(pending);
      await recordCallers(db, [...batch.values()]);
      if (stored.size > maxRemembered) stored.clear();
      for (const key of batch.keys()) {
        stored.add(key);
        pending.delete(key);
      }
    },
  };
};

/**
 * Maps each given user name or e-mail address to the ids of the subjects that have presented it in a token.
 */
export const subjectsNamed = async (db: Db, names: readonly string[]): Promise<Map<string, string[]>> => {
  const { rows } = await db.query<{ name_hash: string; subject: string }>(
    "SELECT DISTINCT name_hash, subject FROM known_callers WHERE name_hash = ANY ($1) AND name_hash <> ''",
    [names.map(nameHash)],
  );
  const byHash = Map.groupBy(rows, (row) => row.name_hash);
  return new Map(names.map((name) => [name, (byHash.get(nameHash(name)) ?? []).map((row) => row.subject)]));
};

const nameCharacters = [...'abcdefghijklmnopqrstuvwxyz0123456789._-@áâãçéêíóôõú'];

/** Returns the texts that differ from a name by one missing, added, replaced or swapped character. */
const typosOf = (name: string): string[] =>
  Array.from({ length: name.length + 1 }, (_, at) => {
    const [start, rest] = [name.slice(0, at), name.slice(at)];
    return [
      start + rest.slice(1),
      start + rest.charAt(1) + rest.charAt(0) + rest.slice(2),
      ...nameCharacters.flatMap((character) => [start + character + rest, start + character + rest.slice(1)]),
    ];
  }).flat();

/** Returns another known subject id, user name or e-mail address that `subject` may misspell. */
export const similarSubject = async (db: Db, subject: string): Promise<string | undefined> => {
  // Names are stored as hashes, so their likely spellings are looked up one by one.
  const name = subject.toLowerCase();
  const typos = typosOf(name.slice(0, 254)).filter((typo) => typo !== '' && typo !== name);
  const [named] = [...(await subjectsNamed(db, typos))].find(([, subjects]) => subjects.length > 0) ?? [];

  const { rows } = await db.query<{ id: string }>(
    'SELECT DISTINCT subject AS id FROM known_callers WHERE subject <> $1',
    [subject],
  );
  return (
    named ??
    nearest(
      subject,
      rows.map(({ id }) => id),
    )
  );
};

/** Whether a client has ever presented a token. With `subjects`, only tokens of those subjects count. */
export const wasSeen = async (
  db: Db,
  clientId: string,
  subjects: readonly string[] | null,
): Promise<boolean> => {
  const { rowCount } = await db.query(
    `SELECT FROM known_callers WHERE ($1 = $3 OR client_id = $1) AND ($2::text[] IS NULL OR subject = ANY ($2)) LIMIT 1`,
    [clientId, subjects, everyClient],
  );
  return rowCount === 1;
};
