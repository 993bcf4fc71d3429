import {
  type AffectedOrder,
  asCompany,
  type FindAffectedOrders,
  type Hindsight,
  type ProposedVersion,
  readChangedSince,
  withRepresented,
} from '../../mandates/mandates.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { sum } from '../../shared/sum.ts';
import { usableMembers } from '../decide/review/relevance.ts';
import { findDeadParties } from '../judge/deaths.ts';
import type { OrderDecision, PartyDecision } from '../model.ts';
import { type Rehearsal, type RehearsalDeps, rehearseRecheck } from '../recheck/rehearsal.ts';
import { involvesSql, previewedOrderSql } from '../store/affected-orders.ts';

type Effect = AffectedOrder['effect'];

type Candidate = {
  order: Omit<AffectedOrder, 'effect'>;
  /** `unsigned` orders are open, and `started` ones have signatures but are open or contradicted. */
  stage: 'undecided' | 'unsigned' | 'started' | 'signed';
  isOpen: boolean;
  position: number;
};

const hasSignatures = (stage: Candidate['stage']): boolean => stage === 'started' || stage === 'signed';

/** Bounds the work for each stage. A correction examines every order in which a signature can start to count. */
const maxExamined = { undecided: 0, unsigned: 50, started: 200, signed: 200 };

const candidatesSql = `
  SELECT json_build_object(${previewedOrderSql}) AS "order", stage, NOT is_signed AS "isOpen", position::int FROM (
    SELECT *, row_number() OVER (PARTITION BY stage ORDER BY envelope_id DESC) AS position FROM (
      SELECT envelope_id, area_id, contrato_id, poder, valor_centavos, is_signed, CASE
          WHEN NOT (is_open OR is_signed) THEN 'undecided'
          WHEN NOT EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = o.envelope_id) THEN 'unsigned'
          WHEN is_signed AND contradicted_at IS NULL THEN 'signed' ELSE 'started' END AS stage
      FROM order_states o WHERE ${involvesSql}
        AND (is_undecided OR is_open OR is_signed AND (data_atualizacao >= $2 OR contradicted_at IS NOT NULL))) staged
    WHERE NOT (is_signed AND stage = 'unsigned')) e
  WHERE position <= ${maxExamined.signed + 1} OR $3 AND stage = 'started' ORDER BY stage = 'signed', envelope_id DESC`;

const effectOnSignatures = ({ signing, signatures, check }: Rehearsal): Effect | null => {
  const isComplete = check.completedAt !== null;
  if (signing.state === 'signed') {
    if (isComplete === (signing.contradictedAt === null)) return null;
    return isComplete ? 'contradiction_lifted' : 'contradicted';
  }
  if (isComplete) return 'completed';

  const changed = signatures.filter(
    ({ rejection }, index) => (rejection === null) !== (check.rejections[index] === null),
  );
  if (changed.length === 0) return null;
  return changed.some(({ rejection }) => rejection !== null) ? 'signature_counts' : 'signature_lost';
};

const notesDeath = (rehearsal: Rehearsal): boolean =>
  findDeadParties(rehearsal).some((party) => !rehearsal.deceasedParties.includes(party));

/** Returns the people who may sign only if a reviewer confirms it. */
const uncertainSigners = ({ input: json, output }: PartyDecision): string[] => {
  const input = JSON.parse(json) as QuorumInput;
  const possible = usableMembers(input, output, ['eligible', 'uncertain']);
  const certain = usableMembers(input, output, ['eligible']);

  const ids = input.groups.flatMap(({ id }) =>
    possible(id).filter((person) => !certain(id).includes(person)),
  );
  return [...new Set(ids)].sort();
};

const effectOnDecision = (before: OrderDecision, after: OrderDecision): Effect | null => {
  if (after.verdict !== 'quorum') return before.verdict === 'quorum' ? 'quorum_lost' : null;
  if (before.verdict !== 'quorum') return 'quorum_gained';

  const coalitionsOf = ({ parties }: OrderDecision) => parties.map(({ output }) => output.coalitions);
  const fewest = (decision: OrderDecision): number =>
    sum(coalitionsOf(decision).map(({ minimal }) => minimal[0]?.length ?? 0));
  if (fewest(after) !== fewest(before))
    return fewest(after) < fewest(before) ? 'fewer_signers' : 'more_signers';

  const signersOf = (decision: OrderDecision): string =>
    JSON.stringify([coalitionsOf(decision), decision.parties.map(uncertainSigners)]);
  return signersOf(before) === signersOf(after) ? null : 'other_signers';
};

/** Returns undefined if the order cannot be examined now. */
const effectOn = async (
  deps: RehearsalDeps,
  { order, isOpen }: Candidate,
  proposed: Hindsight['proposed'],
): Promise<Effect | null | undefined> => {
  const rehearsal = await rehearseRecheck(deps, order.orderKey, proposed);
  if (!rehearsal) return undefined;

  const effect = effectOnSignatures(rehearsal);
  if (effect) return effect;
  if (!isOpen) return notesDeath(rehearsal) ? 'death_noted' : null;

  const current = await rehearseRecheck(deps, order.orderKey);
  return current ? effectOnDecision(current.decision, rehearsal.decision) : undefined;
};

/** Returns a function that finds the open and signed orders that proposed records would affect. */
export const affectedOrdersFinder =
  (deps: RehearsalDeps): FindAffectedOrders =>
  async (records) => {
    const { db, clock } = deps;
    const companies = records.filter((record) => record.kind === 'companies');
    const people = records.filter((record) => record.kind === 'people');
    const documents = [
      ...companies.map(({ content }) => content.cnpj),
      ...people.map(({ content }) => content.cpf),
    ];
    if (documents.length === 0) return { orders: [], isWhole: true };

    // A new company is not rehearsed. A person is rehearsed only for signed orders, since all their open ones are listed.
    const stored = companies.filter(({ basedOn }) => basedOn > 0);
    const forOpen = new Map<string, ProposedVersion>(stored.map((record) => [record.content.cnpj, record]));
    const forSigned = new Map(forOpen);
    for (const { content: person } of people) {
      forSigned.set(person.cpf, { content: asCompany(person), person });
    }

    const isCorrection = stored.some((record) => record.isCorrection);
    const storedAt = clock().getTime();
    let since = storedAt;
    for (const record of [...stored, ...people]) {
      const key = record.kind === 'people' ? record.content.cpf : record.content.cnpj;
      since = Math.min(since, +(await readChangedSince(db, key, record.basedOn, { ...record, storedAt })));
    }

    const involved = await withRepresented(db, documents);
    const { rows } = await db.query<Candidate>(candidatesSql, [involved, new Date(since), isCorrection]);

    const orders: AffectedOrder[] = [];
    let isWhole = true;
    for (const candidate of rows) {
      const { order, stage, isOpen, position } = candidate;
      const proposed = isOpen ? forOpen : forSigned;
      const isInReach = position <= maxExamined[stage] || (isCorrection && stage === 'started');
      const effect = isInReach && proposed.size > 0 ? await effectOn(deps, candidate, proposed) : undefined;
      const isUnknown = effect === undefined || stored.length < documents.length;

      if (effect) orders.push({ ...order, effect });
      else if (isOpen && isUnknown) orders.push({ ...order, effect: 'decided_again' });

      const missesSignatures = proposed.size > 0 && hasSignatures(stage);
      if (effect === undefined && missesSignatures) isWhole = false;
    }

    const omitsUnsigned = rows.some(
      ({ stage, position }) => !hasSignatures(stage) && position > maxExamined.signed,
    );
    return { orders, isWhole, omitsUnsigned };
  };
