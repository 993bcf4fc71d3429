import { z } from 'zod';
import { mayReadChange, readPendingChanges } from '../../mandates/mandates.ts';
import type { Reader } from '../callers.ts';
import type { DecidingDeps } from '../dependencies.ts';
import { threatenedBy } from '../judge/check-signatures.ts';
import { partnerUnavailableProblem } from '../problems.ts';
import { gatherProposals, recordsBehind } from '../recheck/proposals.ts';
import { rehearseRecheck } from '../recheck/rehearsal.ts';
import { loadSnapshot } from '../store/load-snapshot.ts';
import { requireOrder } from '../view/find-orders.ts';

export const pendingChangesSchema = z
  .object({
    awaitPendingChanges: z
      .boolean()
      .describe(
        "Whether these people's signatures are `unconfirmed` meanwhile, even if the change would take effect after them.",
      ),
    items: z.array(
      z.object({
        people: z
          .array(z.object({ id: z.string(), name: z.string().nullable() }))
          .describe('Who would lose a power.'),
        change: z
          .object({ id: z.string(), reason: z.string() })
          .nullable()
          .describe('null without `mandates:read`.'),
      }),
    ),
  })
  .meta({
    title: 'OrderPendingChanges',
    examples: [
      {
        awaitPendingChanges: false,
        items: [{ people: [{ id: 'pes_4f1c9a7be2d05836', name: 'Raul Dantas' }], change: null }],
      },
    ],
  });

type PendingChanges = z.output<typeof pendingChangesSchema>;

/**
 * Lists the proposed mandate changes that would take a power from a signer of an open order.
 * @throws Problem `not-found`, `partner-unavailable`
 */
export const findPendingChanges = async (
  deps: DecidingDeps,
  reader: Reader,
  orderKey: string,
): Promise<PendingChanges> => {
  await requireOrder(deps, reader, orderKey);

  const snapshot = await loadSnapshot(deps.db, { orderKey, withHistory: true });
  const awaitPendingChanges = snapshot?.order.terms.awaitPendingChanges ?? false;
  const isOpen = snapshot?.signing.state === 'awaiting_signatures';
  const changes = isOpen ? await readPendingChanges(deps.db, recordsBehind(snapshot, snapshot.evidence)) : [];
  if (changes.length === 0) return { awaitPendingChanges, items: [] };

  const current = await rehearseRecheck(deps, orderKey);
  if (!current) throw partnerUnavailableProblem('powers');

  const call = {
    requestId: reader.requestId,
    account: { areaId: current.order.areaId, flow: 'assembly' },
  } as const;
  const enabled = current.decision.parties
    .flatMap(({ participants }) => participants)
    .filter((one) => one.enabled);
  const signers = [...new Map(enabled.map(({ id, name }) => [id, { id, name }])).values()];

  const items: PendingChanges['items'] = [];
  for (const proposal of await gatherProposals(deps, changes, { ...current, call })) {
    const threatened = await threatenedBy(deps, current, proposal);
    const people = signers.filter(({ id }) => threatened.includes(id));
    const change = mayReadChange(reader.principal, proposal)
      ? { id: proposal.id, reason: proposal.reason }
      : null;
    if (people.length > 0) items.push({ people, change });
  }
  return { awaitPendingChanges, items };
};
