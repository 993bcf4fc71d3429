// How the definition in force changes with the champion. Whoever approves a promotion sees it.

import { z } from 'zod';
import type { Db } from '../../platform/postgres/pool.ts';
import { differencesOf } from '../definition/differences.ts';
import { endsTwoPeople } from '../versions/approvals.ts';
import { findVersion, readProvenance } from '../versions/versions.ts';

const side = z.string().nullable().describe('As JSON; null if that definition lacks the field.');

export const definitionChangeSchema = z.object({
  fields: z
    .array(z.object({ field: z.string(), before: side, after: side }))
    .describe('The fields in which the two versions’ definitions differ, such as `approve.explore`.'),
  endsTwoPeople: z.boolean().describe('True if only the champion’s definition requires two people.'),
});

export type DefinitionChange = z.output<typeof definitionChangeSchema>;

const asJson = (value: unknown): string | null => (value === undefined ? null : JSON.stringify(value));

export const definitionChangeOf = async (
  db: Db,
  model: string,
  champion: number,
  next: number,
): Promise<DefinitionChange> => {
  const declarationOf = async (number: number) =>
    (await readProvenance(db, await findVersion(db, model, String(number)))).declaration;
  const [former, later] = [await declarationOf(champion), await declarationOf(next)];

  const fields = differencesOf(former, later).map(({ field, before, after }) => ({
    field,
    before: asJson(before),
    after: asJson(after),
  }));
  return { fields, endsTwoPeople: endsTwoPeople(former, later) };
};
