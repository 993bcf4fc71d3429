import { z } from 'zod';
import {
  documentSchema,
  type EarlierAnswer,
  listDocuments,
  readEarlierAnswers,
} from '../../mandates/mandates.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { factsInPlay, rulesInPlay } from '../../quorum/quorum.ts';
import { isDeclarationFact } from '../decide/declared-person.ts';
import { aboutFact, aboutRule, aboutTerm, hashesOfRule, hashOf } from '../decide/review/about.ts';
import { relativeDoubtOf } from '../decide/review/relatives.ts';
import { among, relevanceOf } from '../decide/review/relevance.ts';
import { type BoundResolution, evaluatedMembership, reservationAt } from '../decide/review/resolution.ts';
import { furtherActSchema, resolutionSchema } from '../decide/review/schema.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { type ActRef, actsOf, refOf } from '../model.ts';
import { type GuarantorDetails, maritalStatuses } from '../request/request.ts';
import { loadInputs } from '../store/decisions.ts';
import { actIndex, actViews } from '../view/acts.ts';
import type { OrderView } from '../view/view.ts';
import { twinKey } from './twins.ts';

const named = z.object({ id: z.string(), name: z.string() });

const common = {
  party: z.int(),
  furtherAct: furtherActSchema,
  earlier: z
    .object({
      settlement: resolutionSchema,
      orderKey: z.string(),
      reviewer: z.string(),
      reviewedAt: z.string(),
      reason: z.string(),
      evidence: z.string(),
      document: z.object({ sha256: z.string(), name: z.string().nullable() }).nullable(),
    })
    .nullable()
    .describe('The last answer to the same question in this area, unless it has expired or was revoked.'),
};

const declaredSchema = z.object({
  document: z.string(),
  name: z.string().optional(),
  birthDate: z.string().optional(),
  email: z.string().optional(),
  maritalStatus: z.enum(maritalStatuses).optional(),
  spouse: z.object({ document: z.string(), name: z.string(), email: z.string() }).optional(),
  spouseSigns: z.boolean().optional(),
});

const questionSchema = z
  .discriminatedUnion('kind', [
    z.object({
      kind: z.literal('reservation'),
      ...common,
      person: named,
      group: named.nullable(),
      reservation: z.int(),
      text: z.string().nullable(),
    }),
    z.object({
      kind: z.literal('relative'),
      ...common,
      person: named,
      reservation: z.int(),
      text: z.string().nullable(),
      doubt: z.enum(['maritalStatus', 'spouse', 'unlisted']),
    }),
    z.object({
      kind: z.literal('rule'),
      ...common,
      rule: z.string(),
      effect: z.enum(['permit', 'forbid']),
      text: z.string().nullable(),
      company: z.string().nullable().describe('The representative company that the rule is for.'),
      groups: z.array(named),
    }),
    z.object({
      kind: z.literal('fact'),
      ...common,
      fact: z.string(),
      text: z.string(),
      declared: declaredSchema
        .optional()
        .describe('What the order says about the guarantor, if that is the fact to confirm.'),
    }),
    z.object({ kind: z.literal('term'), ...common, person: named, group: named, endedAt: z.string() }),
  ])
  .meta({ title: 'ReviewQuestion' });

export const questionsSchema = z.object({
  questions: z.array(questionSchema),
  digest: z.string().describe('Identifies these questions and their wording. Send it with the review.'),
  documents: z.array(z.object({ party: z.int(), document: documentSchema })),
});

type Question = z.output<typeof questionSchema>;
type Party = OrderView['parties'][number];

/**
 * A review question, without any earlier answer to it. `about` is the hash of the item in question, and
 * `formerly` lists the hashes that earlier releases used for that item.
 */
type Open = Question extends infer One
  ? One extends Question
    ? Omit<One, 'party' | 'earlier'> & { about: string; formerly?: string[] }
    : never
  : never;

/** Every doubt of a party's decision, as a question. */
const allQuestions = ({ decision, people, type }: Party, input: QuorumInput): Open[] => {
  const groupNames = new Map(Object.entries((input.context?.groupNames ?? {}) as Record<string, string>));
  const group = (id: string) => ({ id, name: groupNames.get(id) ?? id });
  const person = (id: string) => ({
    id,
    name: people.find((one) => one.id === id)?.name ?? 'Nome não informado',
  });
  const judged = [
    ...decision.people.map(({ id, reasons }) => ({ person: id, group: undefined, reasons })),
    ...(decision.memberships ?? []),
  ];
  const ofPeople = judged.flatMap((owner) =>
    owner.reasons.flatMap((reason): Open[] => {
      const who = person(owner.person);
      if (reason.code === 'unconfirmed' && owner.group !== undefined) {
        const member = evaluatedMembership(input, owner);
        return member
          ? [
              {
                kind: 'term',
                person: who,
                group: group(owner.group),
                endedAt: member.to ?? '',
                about: aboutTerm(owner.group, member),
              },
            ]
          : [];
      }
      const found = reason.code === 'other' ? reservationAt(input, owner, reason.reservation) : undefined;
      if (reason.code !== 'other' || found?.kind !== 'other') return [];
      const asked = {
        person: who,
        reservation: reason.reservation,
        text: found.text ?? null,
        about: hashOf(found),
      };
      const doubt = type === 'person' ? relativeDoubtOf(found) : undefined;
      return [
        doubt
          ? { kind: 'relative', ...asked, doubt }
          : { kind: 'reservation', ...asked, group: owner.group === undefined ? null : group(owner.group) },
      ];
    }),
  );
  const rules = rulesInPlay(input);
  const needed = factsInPlay(input);
  return [
    ...ofPeople,
    ...(input.facts ?? [])
      .filter(({ id, holds }) => holds === null && needed.includes(id))
      .map(
        (fact): Open => ({ kind: 'fact', fact: fact.id, text: fact.text ?? fact.id, about: aboutFact(fact) }),
      ),
    ...rules
      .filter(({ coverage }) => coverage === 'unknown')
      .map(
        (rule): Open => ({
          kind: 'rule',
          rule: rule.id,
          effect: rule.effect ?? 'permit',
          text: rule.text ?? null,
          company: rule.for === undefined ? null : person(rule.for).name,
          groups: input.groups.map(({ id }) => group(id)),
          about: aboutRule(rule),
          formerly: hashesOfRule(rule),
        }),
      ),
  ];
};

/**
 * Returns the review questions whose answer can change a party's result. Answers to the other questions are
 * still accepted.
 */
const openQuestions = (party: Party, input: QuorumInput, conditionalSigners?: readonly string[]): Open[] => {
  if (party.decision.verdict !== 'undetermined' && !conditionalSigners) return [];
  const all = allQuestions(party, input);
  // Ask every question if relevance cannot be determined: a natural person's spouse and legal assistants
  // enter the input only through the answers, and data that was unavailable could make any question relevant.
  if (party.type === 'person' || input.unavailable?.length) return all;
  const matters = relevanceOf(
    input,
    conditionalSigners ? among(conditionalSigners, input, party.decision) : party.decision,
  );
  const relevant = all.filter((question) => {
    if (question.kind === 'fact') return matters.fact(question.fact);
    if (question.kind === 'rule') return matters.rule(question.rule);
    if (question.kind === 'term') return matters.term(question.person.id, question.group.id);
    return question.kind === 'relative' || matters.reservation(question.person.id, question.group?.id);
  });
  return conditionalSigners && relevant.length === 0 ? all : relevant;
};

/** Asks once about a reservation that a renewal repeats. The answer is then bound to both grants. */
const withoutTwins = (input: QuorumInput, questions: readonly Open[]): Open[] => {
  const keyOf = (question: Open): unknown =>
    question.kind === 'reservation' && question.group
      ? twinKey(input, { person: question.person.id, group: question.group.id, about: question.about })
      : question;
  return [...Map.groupBy(questions, keyOf).values()].flatMap((same) => same.slice(0, 1));
};

const earlierOf = (question: Open, act: ActRef, answers: readonly EarlierAnswer[]): Question['earlier'] => {
  const personId = 'person' in question ? question.person.id : undefined;
  const groupId = 'group' in question ? question.group?.id : undefined;
  const found = answers.find(({ settlement }) => {
    const given = settlement as { about: string; person?: string; group?: string };
    return (
      (question.formerly ?? [question.about]).includes(given.about) &&
      given.person === personId &&
      given.group === groupId
    );
  });
  if (!found) return null;
  const { about: _about, text: _text, ...settlement } = found.settlement as BoundResolution;
  return {
    ...found,
    settlement: {
      ...settlement,
      ...act,
      ...('reservation' in question && { reservation: question.reservation }),
    },
  };
};

/** Whether a party has a quorum, but the signers that the order names form one only after a review. */
const awaitsChosen = ({ verdict, decision }: Party): boolean =>
  verdict === 'undetermined' && decision.verdict === 'quorum';

const readChosen = async (db: OrdersDeps['db'], orderKey: string): Promise<string[]> => {
  const { rows } = await db.query<{ signers: string[] | null }>(
    `SELECT pedido->'signers' AS signers FROM envelopes WHERE envelope_id = $1`,
    [orderKey],
  );
  return rows[0]?.signers ?? [];
};

/** The open questions of each act. */
const questionsOf = async (
  db: OrdersDeps['db'],
  order: OrderView,
  inputs: readonly QuorumInput[],
): Promise<Open[][]> => {
  const { orderKey, signing } = order;
  const parties = actViews(order);
  const chosen = parties.some(awaitsChosen) ? await readChosen(db, orderKey) : [];

  return parties.map((party, index) => {
    const input = inputs[index];
    const ofSignatures = (signing?.hold?.questions ?? [])
      .filter((question) => actIndex(order, question) === index)
      .map(({ fact, text }): Open => ({ kind: 'fact', fact, text, about: hashOf({ fact }) }));
    const conditional = signing?.hold?.conditionalSigners?.find((one) => actIndex(order, one) === index);
    const own = party.people.filter(({ document }) => chosen.includes(document)).map(({ id }) => id);
    const people = awaitsChosen(party) ? [...own, ...(conditional?.people ?? [])] : conditional?.people;
    return [...ofSignatures, ...(input ? withoutTwins(input, openQuestions(party, input, people)) : [])];
  });
};

const digestOf = (byParty: readonly Open[][]): string =>
  hashOf(
    byParty.map((open) =>
      open.map((question) => [question.about, 'person' in question ? question.person.id : null]),
    ),
  );

/** Returns a digest of an order's review questions, which changes when one is added, removed or reworded. */
export const questionsDigest = async (
  db: OrdersDeps['db'],
  order: OrderView,
  inputs: readonly QuorumInput[],
): Promise<string> => digestOf(await questionsOf(db, order, inputs));

const readDetails = async (db: OrdersDeps['db'], orderKey: string, document: string) => {
  const { rows } = await db.query<{ details: GuarantorDetails }>(
    `SELECT details FROM envelopes, jsonb_array_elements(pedido->'guarantorDetails') AS details
     WHERE envelope_id = $1 AND details->>'document' = $2`,
    [orderKey, document],
  );
  return rows[0]?.details;
};

/**
 * Returns the questions that a reviewer must answer about an order, with earlier answers to the same
 * questions and the supporting files stored for the parties.
 */
export const reviewQuestions = async (
  { db, clock }: Pick<OrdersDeps, 'db' | 'clock'>,
  order: OrderView,
): Promise<z.output<typeof questionsSchema>> => {
  const inputs = await loadInputs(db, order.orderKey);
  const byParty = await questionsOf(db, order, inputs);
  const result: z.output<typeof questionsSchema> = {
    questions: [],
    digest: digestOf(byParty),
    documents: [],
  };
  for (const [index, party] of actViews(order).entries()) {
    const open = byParty[index] ?? [];
    if (open.length === 0) continue;

    const act = refOf(actsOf(order), index);
    const answers = await readEarlierAnswers(db, {
      party: party.document,
      areaId: order.areaId,
      at: clock(),
    });
    for (const question of open) {
      const { about: _about, formerly: _formerly, ...shown } = question;
      const isDeclaration = shown.kind === 'fact' && party.type === 'person' && isDeclarationFact(shown.fact);
      result.questions.push({
        ...shown,
        ...(isDeclaration && { declared: await readDetails(db, order.orderKey, party.document) }),
        ...act,
        earlier: earlierOf(question, act, answers),
      });
    }

    if (result.documents.some((listed) => listed.party === act.party)) continue;
    for (const document of await listDocuments(db, party.document))
      result.documents.push({ party: act.party, document });
  }
  return result;
};
