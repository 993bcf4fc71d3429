import type { Db } from '../../platform/postgres/pool.ts';
import type { PersonIds } from '../../platform/privacy/person-ids.ts';
import { approvingCompanies } from '../decide/approval-ceilings.ts';
import { type LimitUse, limitedCompanies } from '../decide/period-limits.ts';
import { limitReservedAt, limitsReadAt } from '../judge/check-signatures.ts';
import type { GatheredOrder, OrderToJudge, PastUses, ReportedSignature } from '../judge/snapshot.ts';
import { readApprovalUses } from '../store/approval-uses.ts';
import { readUses } from '../store/limits.ts';

/** Returns each version of the powers by which a signature is evaluated, with its instant. */
const evaluationsOf = (signature: ReportedSignature): Omit<PastUses, 'uses'>[] => {
  const { person, moments = [], receipt } = signature;
  const whenSigned = [signature, ...moments].flatMap(({ at, facts: sources }) =>
    [...new Set(Object.values(sources))].map((facts) => ({ person, facts, at })),
  );
  return receipt ? [...whenSigned, { person, ...receipt }] : whenSigned;
};

/** Whether a limit may have blocked somebody who has signed. */
const mayBeBlocked = ({ facts, participants, signatures }: GatheredOrder): boolean =>
  limitedCompanies(facts).length > 0 &&
  participants.some(({ id, signer }) => !signer && signatures.some(({ person }) => person === id));

/** The companies whose approvals' ceilings an open order may use, now or at one of its signatures. A signed order keeps its share. */
export const approvingCompaniesOf = ({ signing, order, facts, signatures }: GatheredOrder): string[] => {
  if (signing.state === 'signed') return [];

  const versions = new Set([facts, ...signatures.flatMap(evaluationsOf).map((one) => one.facts)]);
  return [...versions].flatMap((one) => approvingCompanies(one, order.request));
};

/**
 * Adds the present time, the usage of limits per period now and at each signature, and that of approvals' ceilings.
 * Without either it reads nothing.
 */
export const withLimitUsage = async (
  { idOf, clock }: { idOf: PersonIds; clock: () => Date },
  db: Db,
  order: GatheredOrder,
): Promise<OrderToJudge> => {
  const { signing, signatures } = order;
  const { orderKey, chargedAt } = signing;
  const isSigned = signing.state === 'signed';

  const pastUses: PastUses[] = [];
  for (const { person, facts, at } of signatures.flatMap(evaluationsOf)) {
    if (pastUses.some((known) => known.facts === facts && known.person === person && +known.at === +at))
      continue;

    const reservedAt = limitReservedAt(order, person);
    const asking = order.decisions.findLast(
      ({ decidedAt, signers }) => decidedAt <= at && signers.includes(person),
    );
    const uses = await readUses(db, facts, {
      at: limitsReadAt(reservedAt, at),
      idOf,
      orderKey,
      signedAt: at,
      chargedAt: isSigned ? undefined : (reservedAt ?? clock()),
      askedAt: asking?.decidedAt,
    });
    pastUses.push({ person, facts, at, uses });
  }

  const at = clock();
  const uses = await readUses(db, order.facts, { at, idOf, orderKey });
  if (isSigned) return { ...order, at, pastUses, uses };

  const usesInPeriodOf = (instant: Date): Promise<LimitUse[]> =>
    readUses(db, order.facts, { at: instant, idOf, orderKey, signedAt: at });
  const latest = order.decisions.at(-1);
  const priorUses = chargedAt ? await usesInPeriodOf(chargedAt) : undefined;
  const decisionUses = latest && mayBeBlocked(order) ? await usesInPeriodOf(latest.decidedAt) : undefined;
  const approving = approvingCompaniesOf(order);
  const approvalUses = approving.length > 0 ? await readApprovalUses(db, approving) : undefined;
  return { ...order, at, pastUses, uses, priorUses, decisionUses, approvalUses };
};
