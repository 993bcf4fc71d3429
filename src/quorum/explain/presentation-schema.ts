import { z } from 'zod';

const ids = z.array(z.string());

const person = z
  .object({
    id: z.string(),
    name: z.string().describe('A placeholder if the name is unknown; never the id.'),
    capacity: z.string().nullable().describe('The signing groups by name, or the role: spouse, assistant.'),
    standing: z
      .enum(['signs', 'eligible', 'not_needed', 'uncertain', 'blocked'])
      .describe(
        '`signs`: in a combination. `eligible`: has the power, but there is no quorum, or their combinations are beyond the listing limit. `not_needed`: has no impediment, but is in no combination.',
      ),
    notes: z.array(z.string()).describe('The reasons for the status, one phrase each. Never empty.'),
  })
  .meta({ title: 'PresentedPerson' });

const restriction = z
  .object({
    id: z.string().describe('The id of the rule or restriction in the input and the certificate.'),
    kind: z.enum(['special_clause', 'clause_in_words', 'approval', 'prohibition', 'granted_acts']),
    source: z.string().nullable().describe('Its instrument and clause, if the mandate cites them.'),
    remedy: z.string().nullable().describe('What would satisfy it; null if nothing can.'),
    text: z.string().describe('All of the above in a sentence.'),
  })
  .meta({ title: 'PresentedRestriction' });

/**
 * The human-readable form of a decision. Pages, documents, notifications and the explanation all render it.
 */
export const presentationSchema = z
  .object({
    verdict: z.enum(['quorum', 'no_quorum', 'undetermined']),
    headline: z
      .string()
      .describe('Who signs with whom. Without a quorum: the clause, who is missing, and why.'),
    rule: z.string().nullable().describe('The applicable rule in a sentence.'),
    details: z.array(z.string()).describe('Without a quorum, the first says what would resolve it.'),
    restrictions: z
      .array(restriction)
      .optional()
      .describe('Without a quorum: the restrictions of a stored mandate that stand in the way.'),
    notChecked: z.string().optional().describe('The missing civil data that the area waived, in a sentence.'),
    combinations: z
      .array(z.object({ people: ids, text: z.string() }))
      .describe('Any one combination is sufficient. Sorted by size, then by name. Empty without a quorum.'),
    combinationsTotal: z.int().describe('Can exceed the number listed.'),
    people: z.array(person).describe('By name; a natural person comes before spouse and assistants.'),
    remedies: z
      .array(
        z.object({
          steps: z.array(z.object({ person: z.string().nullable(), text: z.string() })),
          signers: ids,
          outcome: z.string().describe('Who signs once all steps are done.'),
        }),
      )
      .describe('Each one leads to a quorum.'),
    lastValidDay: z
      .string()
      .nullable()
      .describe('The last calendar day in São Paulo on which the quorum is known to hold; null: no end.'),
    validity: z
      .string()
      .nullable()
      .describe(
        'The same as a sentence. If the order does not track signatures: only a warning of powers that end within 90 days.',
      ),
    powersEnd: z
      .object({ at: z.string().describe('The first instant without those powers.'), text: z.string() })
      .optional()
      .describe(
        'The sentence to show a person. Unlike `validity`, it ignores the end date of an attorney who cannot sign this order.',
      ),
  })
  .meta({
    title: 'Presentation',
    examples: [
      {
        combinations: [{ people: ['helena', 'otavio'], text: 'helena e otavio, em conjunto' }],
        combinationsTotal: 3,
        details: [],
        headline:
          'Assinam helena e otavio, em conjunto; ou helena e rita, em conjunto; ou otavio e rita, em conjunto',
        lastValidDay: '2026-11-30',
        people: [
          {
            capacity: 'Directors',
            id: 'helena',
            name: 'helena',
            notes: ['Assina em conjunto'],
            standing: 'signs',
          },
        ],
        remedies: [],
        rule: 'A regra pede 2 pessoas do grupo Directors, em conjunto; ou 1 pessoa do grupo Directors e 1 pessoa do grupo Attorneys, em conjunto.',
        validity: 'A decisão vale até 30/11/2026.',
        verdict: 'quorum',
      },
    ],
  });

export type Presentation = z.output<typeof presentationSchema>;
export type PresentedPerson = Presentation['people'][number];
export type PresentedRestriction = z.output<typeof restriction>;
export type Standing = PresentedPerson['standing'];
