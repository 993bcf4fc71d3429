import { z } from 'zod';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import { replaceApprovalUses } from '../store/approval-uses.ts';
import { replaceUses } from '../store/limits.ts';
import { type Ended, endAgain, endedEntry, type ReplayDeps, stateOf } from './endings.ts';
import { extendAgain } from './extensions.ts';
import { restoreUses, usesEntry } from './limit-uses.ts';
import { listLostEvidence } from './lost-evidence.ts';
import { removeSignaturesAgain } from './removed-signatures.ts';

/** The recovery journal entry for newly placed orders: the area and the contract of each, by order key. */
const placedEntry = z.object({
  orders: z.record(z.string(), z.string()),
  contracts: z.record(z.string(), z.string()).optional(),
});

const lostText = (ended: Ended | undefined, usesLimits: boolean): string => {
  if (ended?.event === 'signed')
    return `placed and signed; keep the signing platform's record${usesLimits ? '. It still counts against limits' : ''}`;
  if (ended) return `placed and ${stateOf(ended)}; nothing to do`;
  const limits = usesLimits ? '. It counts against limits until `lastro database release-limits`' : '';
  return `placed; place it again if it is still needed${limits}`;
};

/**
 * Reapplies removals of signatures, extensions, order endings and limit usage from the journal. Returns what was reapplied, and
 * the orders, files and signatures that were lost. Idempotent. Erasures must be reapplied afterwards.
 */
export const replayOrders = async (deps: ReplayDeps, backlog: Backlog): Promise<Undone[]> => {
  // Removals and extensions come first, since an order that has ended keeps its signatures and deadline.
  const undone = [...(await removeSignaturesAgain(deps.db, backlog)), ...(await extendAgain(deps, backlog))];
  // If the journal records several endings for an order, keep the first. Any later ending was written during
  // or before a previous reconciliation.
  const endings = new Map(
    entriesOf(backlog, 'desk.ended', endedEntry)
      .toReversed()
      .map((entry) => [entry.order, entry]),
  );
  const placed = entriesOf(backlog, 'desk.placed', placedEntry).flatMap(({ orders, contracts, at }) =>
    Object.entries(orders).map(([id, area]) => ({ id, area, at, contractId: contracts?.[id] })),
  );
  const { rows } = await deps.db.query<{ id: string }>(
    'SELECT envelope_id AS id FROM envelopes WHERE envelope_id = ANY ($1)',
    [[...placed.map(({ id }) => id), ...endings.keys()]],
  );
  const existing = new Set(rows.map(({ id }) => id));
  for (const ended of endings.values()) {
    const now = existing.has(ended.order) ? await endAgain(deps, ended) : undefined;
    if (now === undefined) continue;
    const was = stateOf(ended);
    const reapplied = (now === 'signed') === (was === 'signed');
    const text =
      now === was
        ? was
        : `was ${was}, and is now ${now}${reapplied ? '' : "; check the signing platform's record"}`;
    undone.push({ area: ended.area, kind: 'order', id: ended.order, at: ended.at, reapplied, text });
  }
  const usesIn = (kind: 'desk.uses' | 'desk.approval-uses') =>
    new Map(entriesOf(backlog, kind, usesEntry).flatMap(({ orders }) => Object.entries(orders)));
  const [limits, approvals] = [usesIn('desk.uses'), usesIn('desk.approval-uses')];
  await restoreUses(deps.db, limits, replaceUses);
  await restoreUses(deps.db, approvals, replaceApprovalUses);
  for (const order of new Map(placed.map((each) => [each.id, each])).values()) {
    if (existing.has(order.id)) continue;
    const usesLimits = [limits, approvals].some((uses) => uses.get(order.id)?.length);
    const text = lostText(endings.get(order.id), usesLimits);
    undone.push({ ...order, kind: 'order', reapplied: false, text });
  }
  return [...undone, ...(await listLostEvidence(deps.db, backlog))];
};
