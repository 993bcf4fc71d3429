import { z } from 'zod';
import { presentationSchema } from '../../quorum/quorum.ts';

/** A party's presentation, extended with its role and reviews in the order. */
export const partyPresentationSchema = presentationSchema
  .extend({
    role: z.string().describe('The role in words, such as "Fiador" or "Avalista".'),
    reviews: z
      .array(z.string())
      .describe('Review results: the question, the answer, the reviewer and the document.'),
  })
  .meta({ title: 'PartyPresentation' });

/** The human-readable state of a whole order. */
export const orderPresentationSchema = z
  .object({
    tone: z
      .enum(['good', 'bad', 'warn', 'off', 'run'])
      .describe(
        'good: may be signed, or is signed. bad: may not be signed. warn: waiting. off: ended. run: being decided.',
      ),
    label: z.string().describe('The state in two or three words.'),
    headline: z.string(),
    details: z.array(z.string()),
    signable: z
      .boolean()
      .describe(
        "Whether the order may be signed now. If not, the parties' combinations are informational only.",
      ),
    signersDeclared: z
      .boolean()
      .describe(
        'The order itself declared who signs for a company, so no mandate was read. `details` says so too.',
      ),
    lastValidDay: z.string().nullable().describe('The earliest value among the parties.'),
  })
  .meta({ title: 'OrderPresentation' });

export type PartyPresentation = z.output<typeof partyPresentationSchema>;
export type OrderPresentation = z.output<typeof orderPresentationSchema>;
