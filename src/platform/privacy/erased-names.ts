/**
 * Recognises an erased person's names in free text. Each name is stored only as a keyed hash of the name together with
 * the person's CPF or code.
 */

import type { Db } from '../postgres/pool.ts';
import { personIds } from './person-ids.ts';

/**
 * The value of `erased_records.place` for hashes of people's names. It cannot be mistaken for a lake table's name,
 * which always contains a dot.
 */
export const namesPlace = 'names';

/** Whether `name`, normalised by `nameKey`, belongs to the erased person whose CPF or code is `identifier`. */
export type NameTest = (identifier: string, name: string) => boolean;

const word = /[\p{L}\p{M}\p{N}]+/gu;
const maxWords = 10;

/** Normalises a name or an e-mail address: `João D'Ávila` becomes `joao d avila`. */
export const nameKey = (text: string): string =>
  (text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase().match(word) ?? []).join(' ');

export const nameIdentity = (identifier: string, name: string): string =>
  JSON.stringify(['name', identifier, name]);

/** @param keys every known value of PERSON_ID_KEY */
export const readNameTest = async (db: Db | undefined, keys: readonly string[]): Promise<NameTest> => {
  if (!db || keys.length === 0) return () => false;

  const { rows } = await db.query<{ hashes: string[] }>(
    'SELECT hashes FROM erased_records WHERE place = $1',
    [namesPlace],
  );
  const stored = new Set(rows.flatMap(({ hashes }) => hashes));
  const hashers = keys.map((key) => personIds(Buffer.from(key, 'hex')));
  return (identifier, name) => hashers.some((hashOf) => stored.has(hashOf(nameIdentity(identifier, name))));
};

/** Returns the hashes that these suppressions have stored under `namesPlace`. */
export const readNameHashes = async (db: Db, suppressionIds: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ hash: string }>(
    'SELECT DISTINCT unnest(hashes) AS hash FROM erased_records WHERE place = $1 AND suppression_id = ANY ($2)',
    [namesPlace, suppressionIds],
  );
  return rows.map(({ hash }) => hash);
};

/**
 * Replaces names in a text. Calls `replace` for each sequence of 2 to `maxWords` words, longest first.
 * @param replace gets the sequence's `nameKey` and original text, and returns undefined to leave it unchanged
 */
export const replaceNames = (
  text: string,
  replace: (name: string, written: string) => string | undefined,
): string => {
  const words = [...text.matchAll(word)].map(({ 0: found, index }) => ({
    key: nameKey(found),
    start: index,
    end: index + found.length,
  }));

  let result = '';
  let copiedUntil = 0;
  for (const [first, { start }] of words.entries()) {
    if (start < copiedUntil) continue;

    const candidate = words.slice(first, first + maxWords);
    while (candidate.length >= 2) {
      const name = candidate.map(({ key }) => key).join(' ');
      const end = candidate.at(-1)?.end ?? start;
      const replacement = replace(name, text.slice(start, end));

      if (replacement !== undefined) {
        result += text.slice(copiedUntil, start) + replacement;
        copiedUntil = end;
        break;
      }
      candidate.pop();
    }
  }

  return result + text.slice(copiedUntil);
};
