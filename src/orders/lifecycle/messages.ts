import { newId } from '../../shared/ids.ts';
import { decidingParty, type OrderDecision } from '../model.ts';
import type { OrderRequest } from '../request/request.ts';
import type { OrderState } from './states.ts';

/** An order's request without its long lists, which no message repeats. */
export type AnnouncedRequest = Omit<
  OrderRequest,
  'signing' | 'representatives' | 'guarantors' | 'guarantorDetails'
>;

/** A message as it is stored and delivered: `body` is the JSON text, the same bytes to every reader. */
export type OrderMessage = {
  id: string;
  type: string;
  orderKey: string;
  areaId: string;
  body: string;
  at: Date;
};

/**
 * Builds the message of a transition, if it has one. Every message carries the order's next state, act, amount,
 * `contractId` and `metadata`, so that its receiver needs no second request.
 */
export const messageOf = (
  { orderKey, areaId, request }: { orderKey: string; areaId: string; request: AnnouncedRequest },
  state: OrderState,
  content: { type: string; fields: object } | undefined,
  at: Date,
): OrderMessage | null => {
  if (!content) return null;

  const head = { type: content.type, id: newId('msg', at), orderKey, areaId };
  const { contractId = null, metadata = {}, power, amountCents = null } = request;
  const order = { contractId, metadata, power, amountCents, state, updatedAt: at };
  const body = JSON.stringify({ ...head, ...content.fields, ...order });
  return { ...head, body, at };
};

/** The fields of the message about a decision whose verdict is `quorum` or `no_quorum`. */
export const decisionFields = (
  decision: OrderDecision,
  certificates: readonly string[],
  at: Date,
): object => ({
  verdict: decision.verdict,
  ...(decision.verdict === 'quorum' ? { signingState: 'awaiting_signatures' } : {}),
  failureReason: decision.failureReason,
  reasons: [...new Set(decision.parties.flatMap(({ reasons }) => reasons))],
  parties: decision.parties.map(
    (
      {
        party,
        verdict,
        reasons,
        failureReason: why,
        participants,
        output,
        declined,
        remaining = output.coalitions,
      },
      index,
    ) => ({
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
      ...(declined && { declined }),
      // Valid signer combinations, as person ids. Empty without a quorum, for example if a rule forbids
      // the act.
      combinations: verdict === 'quorum' ? remaining.minimal : [],
      combinationsTotal: verdict === 'quorum' ? remaining.total : 0,
      // With only one party, its certificate is omitted here: it equals the order's certificate below,
      // and certificates make up most of a message's size.
      ...(certificates.length > 1 ? { certificate: certificates[index] ?? null } : {}),
    }),
  ),
  certificate: certificates[decidingParty(decision.parties.map(({ verdict }) => verdict))] ?? null,
  decidedAt: at.toISOString(),
});
