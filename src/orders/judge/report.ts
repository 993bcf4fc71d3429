import type { Actor } from '../model.ts';
import { noChange, type OrderChange } from './change.ts';
import { coversParties } from './repeats.ts';
import type { OrderSnapshot, StoredSignature } from './snapshot.ts';

export type NewSignature = Omit<StoredSignature, 'name' | 'reportedAt' | 'rejection' | 'isNew'>;

/** An order as it would be after a change that is not written yet. */
export type PendingOrder = { snapshot: OrderSnapshot; change: OrderChange };

const keyOf = ({ person, signedAt }: NewSignature): string => `${signedAt.toISOString()} ${person}`;

/** Returns the signatures of both lists, oldest first. Of two by one person at one instant, that of `newer` stays. */
const mergeSignatures = (
  older: readonly StoredSignature[],
  newer: readonly StoredSignature[],
): StoredSignature[] => {
  const byKey = new Map([...older, ...newer].map((one) => [keyOf(one), one]));
  return [...byKey.keys()].sort().flatMap((key) => byKey.get(key) ?? []);
};

/** Returns the reported signatures that the order lacks, and the stored ones that the report extends to more parties. */
const additionsOf = (
  { signatures, participants }: OrderSnapshot,
  reported: readonly NewSignature[],
  reportedAt: Date,
): StoredSignature[] => {
  const stored = new Map(signatures.map((one) => [keyOf(one), one]));
  const added = new Map<string, StoredSignature>();

  for (const signature of reported) {
    const key = keyOf(signature);
    const known = added.get(key) ?? stored.get(key);

    if (!known) {
      const names = participants.flatMap(({ id, name }) => (id === signature.person ? (name ?? []) : []));
      const name = names.sort().at(-1) ?? null;
      added.set(key, { ...signature, name, reportedAt, rejection: 'unconfirmed', isNew: true });
    } else if (!coversParties(known, signature)) {
      const parties = signature.parties && [...new Set([...(known.parties ?? []), ...signature.parties])];
      added.set(key, { ...known, parties });
    }
  }
  return [...added.values()];
};

const distinct = (values: readonly (string | null)[]): string[] | undefined => {
  const given = values.filter((value) => value !== null);
  return given.length > 0 ? [...new Set(given)].sort() : undefined;
};

/** Adds reported signatures to an order, as `unconfirmed`. The change is empty if the order has them all. */
export const withReport = (
  snapshot: OrderSnapshot,
  reported: readonly NewSignature[],
  by: Actor & { at: Date },
): PendingOrder => {
  const { signing, order } = snapshot;
  const added = additionsOf(snapshot, reported, by.at);
  if (added.length === 0) return { snapshot, change: noChange(signing) };

  const detail = { count: added.length };
  const files = distinct(added.map(({ paper }) => paper));
  const days = distinct(added.map(({ signedOn }) => signedOn));
  const entry = {
    type: 'signatures_reported',
    action: 'order.signatures',
    detail,
    audited: { ...detail, files, days },
    ...by,
  };

  // A signature takes back its signer's decline.
  const declined = (order.declined ?? []).filter(
    (id) => !added.some(({ person, isNew }) => isNew && person === id),
  );

  return {
    snapshot: {
      ...snapshot,
      signing: { ...signing, hasSignatures: true },
      order: { ...order, declined },
      signatures: mergeSignatures(snapshot.signatures, added),
    },
    change: { ...noChange(signing), updated: by, entries: [entry], signatures: added },
  };
};
