import { isDeepStrictEqual } from 'node:util';
import { parseApprovalId } from '../../quorum/quorum.ts';
import type { RedecidedOrder } from './check-signatures.ts';
import type { Contact } from './snapshot.ts';

/**
 * JSON replacer that drops the fields that can differ between two decisions even if the signing powers are
 * the same. It also strips the mandate version from approval ids.
 */
const withoutIncidentals = (key: string, value: unknown): unknown => {
  if (['at', 'version', 'usedCents', 'upheldReservations'].includes(key)) return undefined;

  const approval = key === 'id' && typeof value === 'string' && parseApprovalId(value);
  return approval ? [approval.prefix, approval.position] : value;
};

/** Whether the new decision's inputs differ from those of the order's stored decision. */
export const isFromOtherData = ({ inputs, decision }: RedecidedOrder): boolean => {
  const essenceOf = (texts: readonly string[]): string =>
    JSON.stringify(
      texts.map((text) => JSON.parse(text)),
      withoutIncidentals,
    );

  return essenceOf(inputs) !== essenceOf(decision.parties.map(({ input }) => input));
};

/** Whether the order's stored decision still asks somebody who has declined. */
export const asksDeclined = ({ order, participants }: RedecidedOrder): boolean =>
  participants.some(({ id, signer }) => signer && order.declined?.includes(id));

/** Returns the names and contact details that have changed, so that they reach reminders without a new decision. */
export const correctedContacts = ({ decision, participants }: RedecidedOrder): Contact[] => {
  const stored = new Map(participants.map((one) => [`${one.party} ${one.id}`, one]));

  return decision.parties.flatMap(({ party: { index: party }, participants: people }) =>
    people.flatMap(({ id, name, email, phone }) => {
      const before = stored.get(`${party} ${id}`);
      if (!before || !(email ?? phone)) return [];

      const after = { ...before, name: name ?? before.name, email, phone };
      return isDeepStrictEqual(before, after) ? [] : [after];
    }),
  );
};

/** Returns the order as it will be once its new decision is stored. */
export const afterRedecision = (checked: RedecidedOrder): RedecidedOrder => {
  const added = checked.decision.parties.map(({ party, participants, output }) => ({
    party: party.index,
    signers: participants.filter(({ signer }) => signer).map(({ id }) => id),
    documents: participants.map(({ document }) => document),
    decidedAt: checked.at,
    stableUntil: output.stableUntil ? new Date(output.stableUntil) : null,
  }));

  return { ...checked, decisions: [...checked.decisions, ...added] };
};
