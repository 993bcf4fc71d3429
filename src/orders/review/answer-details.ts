import { z } from 'zod';
import { type ArchivedOrderDeps, readWholeOrders } from '../../archive/archive.ts';
import type { OpenCeiling } from '../../mandates/mandates.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { maskEmail } from '../../shared/mask.ts';
import { alternativeSchema, type Resolution } from '../decide/review/schema.ts';
import type { StoredParty } from '../model.ts';
import { storedPartiesSql } from '../store/decisions.ts';

/** Whom a stored review answer concerns, and who may sign under it. People and groups are given by name. */
export const answerDetailsSchema = z.object({
  person: z.string().nullable().describe('Whose reservation or term was answered.'),
  group: z.string().nullable(),
  relative: z
    .object({ name: z.string(), email: z.string() })
    .nullable()
    .describe('The spouse or assistant whom the reviewer named. The address is masked.'),
  alternatives: z
    .array(z.object(alternativeSchema.shape))
    .nullable()
    .describe('Who may sign under the rule, as the reviewer read it. People and groups are given by name.'),
});

const detailsOf = (
  answer: Resolution,
  parties: readonly StoredParty[],
): z.output<typeof answerDetailsSchema> => {
  const { people = [], input = '{}' } = parties[answer.party] ?? {};
  const { context }: Partial<QuorumInput> = JSON.parse(input);
  const groupNames = new Map(Object.entries((context?.groupNames ?? {}) as Record<string, string>));
  const group = (id: string): string => groupNames.get(id) ?? id;
  const person = (id: string): string => people.find((one) => one.id === id)?.name ?? id;
  const alternatives = answer.kind === 'rule' ? answer.alternatives : undefined;
  return {
    person: 'person' in answer ? person(answer.person) : null,
    group: 'group' in answer && answer.group !== undefined ? group(answer.group) : null,
    relative: answer.kind === 'relative' ? { name: answer.name, email: maskEmail(answer.email) } : null,
    alternatives:
      alternatives?.map(({ requires = [], mandatory = [], notTogether = [], ...rest }) => ({
        ...rest,
        requires: requires.map((each) => ({ ...each, group: group(each.group) })),
        mandatory: mandatory.map(person),
        notTogether: notTogether.map(([one, other]) => [person(one), person(other)]),
      })) ?? null,
  };
};

/**
 * Replaces each stored review answer with its readable details, using the names of people and groups from the
 * reviewed order.
 */
export const withAnswerDetails = async (deps: ArchivedOrderDeps, ceilings: readonly OpenCeiling[]) => {
  const orderKeys = ceilings.map(({ orderKey }) => orderKey);
  const { rows } = await readWholeOrders(deps, orderKeys, (db) =>
    db.query<{ orderKey: string; parties: StoredParty[] }>(
      `SELECT envelope_id AS "orderKey", coalesce(e.held_parties, ${storedPartiesSql}) AS parties
     FROM order_states e WHERE envelope_id = ANY ($1)`,
      [orderKeys],
    ),
  );
  const partiesOf = new Map(rows.map(({ orderKey, parties }) => [orderKey, parties]));
  return ceilings.map((ceiling) => ({
    ...ceiling,
    answers: ceiling.answers.map(({ settlement, ...answer }) => ({
      ...answer,
      // The cast is safe: `reviewOrder` validated the answer before storing it.
      ...detailsOf(settlement as Resolution, partiesOf.get(ceiling.orderKey) ?? []),
    })),
  }));
};
