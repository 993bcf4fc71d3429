// How the definition in force changes with the champion. Whoever approves a promotion sees it.

import { z } from 'zod';
import type { Db } from '../../platform/postgres/pool.ts';
import { differencesOf } from '../definition/differences.ts';
import { endsTwoPeople } from '../versions/approvals.ts';
import { findVersion, readProvenance } from '../versions/versions.ts';
import { differenceWords } from './definition-words.ts';

const side = z
  .string()
  .nullable()
  .describe('The edited part of a text, or else JSON; null if that definition lacks the field.');

export const definitionChangeSchema = z.object({
  fields: z
    .array(
      z.object({
        field: z.string(),
        before: side,
        after: side,
        words: z
          .object({ field: z.string(), before: z.string().nullable(), after: z.string().nullable() })
          .describe('The same in Portuguese, without JSON.'),
      }),
    )
    .describe('The fields in which the two versions’ definitions differ, such as `approve.explore`.'),
  endsTwoPeople: z.boolean().describe('True if only the champion’s definition requires two people.'),
});

export type DefinitionChange = z.output<typeof definitionChangeSchema>;

const asText = (value: unknown): string | null => {
  if (value === undefined) {
    return null;
  }

  return typeof value === 'string' ? value : JSON.stringify(value);
};

/** The words that stay on each side of a text's edited part. */
const contextWords = 4;

const sharedWords = (one: readonly string[], other: readonly string[]): number => {
  const first = one.findIndex((word, at) => word !== other[at]);
  return first === -1 ? one.length : first;
};

/** Puts a text, such as a query, on one line, without the beginning and the end that it shares with the other. */
const editedPart = (text: string, other: string): string => {
  const [words, others] = [text.split(/\s+/), other.split(/\s+/)];
  const atStart = sharedWords(words, others);
  const atEnd = sharedWords(words.slice(atStart).reverse(), others.slice(atStart).reverse());

  const from = Math.max(0, atStart - contextWords);
  const to = words.length - atEnd + contextWords;
  return `${from > 0 ? '… ' : ''}${words.slice(from, to).join(' ')}${to < words.length ? ' …' : ''}`;
};

const edited = (value: unknown, other: unknown): unknown =>
  typeof value === 'string' && typeof other === 'string' ? editedPart(value, other) : value;

export const definitionChangeOf = async (
  db: Db,
  model: string,
  champion: number,
  next: number,
): Promise<DefinitionChange> => {
  const declarationOf = async (number: number) =>
    (await readProvenance(db, await findVersion(db, model, String(number)))).declaration;
  const [former, later] = [await declarationOf(champion), await declarationOf(next)];

  const fields = differencesOf(former, later).map(({ field, before, after }) => {
    const [from, to] = [edited(before, after), edited(after, before)];
    return {
      field,
      before: asText(from),
      after: asText(to),
      words: differenceWords({ field, before: from, after: to }),
    };
  });
  return { fields, endsTwoPeople: endsTwoPeople(former, later) };
};
