// A restriction in free text that a reviewer found to apply reaches the engine as a suspension. The input's
// `context.upheldReservations` says which suspensions those are, so that they are explained as what they were.

import { z } from 'zod';
import type { QuorumInput, Reservation } from '../contract.ts';

const upheldSchema = z.object({
  person: z.string(),
  group: z.string().optional(),
  /** The index among the reservations of the person or, with `group`, of that membership. */
  reservation: z.int(),
  text: z.string().optional(),
});

export type UpheldReservation = z.output<typeof upheldSchema>;

/** A reservation as explanations tell it. */
export type ExplainedReservation =
  Reservation | (Omit<Extract<Reservation, { kind: 'other' }>, 'kind'> & { kind: 'upheld' });

const listSchema = z.array(upheldSchema).catch([]);

/** Reads `context.upheldReservations`. A caller's context is free, so anything else there counts as none. */
export const upheldIn = ({ context }: QuorumInput): UpheldReservation[] =>
  listSchema.parse(context?.upheldReservations ?? []);
