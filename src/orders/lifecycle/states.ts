// The life cycle of an order:
//
//   deciding ⇄ needs_review ──► refused | cancelled | timed_out
//        │ quorum
//        ▼
//   awaiting_signatures ⇄ outdated | on_hold ──► signed (⇄ contradicted) | withdrawn | expired
//   not_tracked ──► withdrawn   (instead, if the area does not track signatures)
//
// `transitions.ts` says what an event does, `store/write-change.ts` stores that, and readers select from the
// view `order_states`.

export const undecidedStates = ['deciding', 'needs_review'] as const;

/** The states of an order that had a quorum and has not ended. People are asked to sign only in the first. */
export const openStates = ['awaiting_signatures', 'outdated', 'on_hold'] as const;

const finalStates = ['signed', 'withdrawn', 'expired', 'refused', 'cancelled', 'timed_out'] as const;

export const orderStates = [...undecidedStates, ...openStates, ...finalStates, 'not_tracked'] as const;
export type OrderState = (typeof orderStates)[number];
