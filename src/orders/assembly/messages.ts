import { type OutboxDeps, postMessage } from '../../platform/messaging/outbox.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { decidingParty, type FailureReason, type OrderDecision } from '../model.ts';

/** A message as it is stored and delivered: `body` is the JSON text, the same bytes to every reader. */
export type OrderMessage = {
  id: string;
  type: string;
  orderKey: string;
  areaId: string;
  body: string;
  at: Date;
};

/** The identifiers that the ordering bank department (area) attached to the order. */
type Reference = { contractId?: string | null | undefined; metadata?: Record<string, unknown> | null };

/** Adds the order's `contractId` and `metadata` to a message, so that its receiver needs no second request. */
export const withReference = (message: OrderMessage, { contractId, metadata }: Reference): OrderMessage => {
  const added = JSON.stringify({ contractId: contractId ?? null, metadata: metadata ?? {} });
  // `message.body` and `added` are both non-empty JSON objects. Joining their text avoids parsing the
  // certificates again.
  return { ...message, body: `${message.body.slice(0, -1)},${added.slice(1)}` };
};

/** Posts a message about a stored order, adding the order's `contractId` and `metadata`. */
export const postOrderMessage = async (
  deps: OutboxDeps,
  tx: Tx,
  { callbackUrl, ...message }: OrderMessage & { callbackUrl: string | null },
): Promise<void> => {
  const { rows } = await tx.query<Reference>(
    `SELECT pedido->>'contractId' AS "contractId", pedido->'metadata' AS metadata FROM envelopes WHERE envelope_id = $1`,
    [message.orderKey],
  );
  await postMessage(deps, tx, { ...withReference(message, rows[0] ?? {}), callbackUrl });
};

type DecidedOrder = {
  id: string;
  orderKey: string;
  areaId: string;
  decision: OrderDecision;
  failureReason: FailureReason | null;
  certificates: readonly string[];
  at: Date;
};

/** The result of a decision: `verdict` is `quorum` or `no_quorum`. Consumers de-duplicate by `id`. */
export const messageOfDecision = (
  decided: DecidedOrder,
  type: 'envelope.quorum_decided' | 'envelope.redecided' = 'envelope.quorum_decided',
): OrderMessage => {
  const { id, orderKey, areaId, decision, failureReason, certificates, at } = decided;
  return {
    id,
    type,
    orderKey,
    areaId,
    at,
    body: JSON.stringify({
      type,
      id,
      orderKey,
      areaId,
      verdict: decision.verdict,
      ...(decision.verdict === 'quorum' ? { signingState: 'awaiting_signatures' } : {}),
      failureReason,
      reasons: [...new Set(decision.parties.flatMap(({ reasons }) => reasons))],
      parties: decision.parties.map(
        ({ party, verdict, reasons, failureReason: why, participants, output }, index) => ({
          role: party.role,
          type: party.type,
          document: party.document,
          verdict,
          reasons,
          failureReason: why,
          people: participants.map(({ id: person, document, name, reserved, enabled, signer }) => ({
            id: person,
            document,
            name,
            reserved,
            enabled,
            signer,
            reasons: output.people.find(({ id: found }) => found === person)?.reasons ?? [],
          })),
          // Valid signer combinations, as person ids. Empty without a quorum, for example if a rule forbids
          // the act.
          combinations: verdict === 'quorum' ? output.coalitions.minimal : [],
          combinationsTotal: verdict === 'quorum' ? output.coalitions.total : 0,
          // With only one party, its certificate is omitted here: it equals the order's certificate below,
          // and certificates make up most of a message's size.
          ...(certificates.length > 1 ? { certificate: certificates[index] ?? null } : {}),
        }),
      ),
      certificate: certificates[decidingParty(decision.parties.map(({ verdict }) => verdict))] ?? null,
      decidedAt: at.toISOString(),
    }),
  };
};

/**
 * Builds the message for an order that ended without a verdict: cancelled, abandoned, or still undetermined
 * at its deadline.
 */
export const messageOfEnd = ({
  id,
  order: { orderKey, areaId },
  reason,
  at,
}: {
  id: string;
  order: { orderKey: string; areaId: string };
  reason: Extract<FailureReason, 'cancelada' | 'abandoned' | 'undetermined'>;
  at: Date;
}): OrderMessage => {
  const type = reason === 'cancelada' ? 'envelope.cancelled' : 'envelope.failed';
  return {
    id,
    type,
    orderKey,
    areaId,
    at,
    body: JSON.stringify({ type, id, orderKey, areaId, failureReason: reason, endedAt: at.toISOString() }),
  };
};
