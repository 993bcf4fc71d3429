import { z } from 'zod';
import { expandTemplate, listTemplates } from '../../quorum/quorum.ts';

export const templateSchema = z
  .object({
    id: z.string(),
    clause: z.string().describe('In Portuguese.'),
    parameters: z.array(
      z.object({
        name: z.string(),
        kind: z.enum(['people', 'cents', 'count', 'powers']).describe('`people` takes a role.'),
        label: z.string(),
      }),
    ),
    facts: z.array(z.object({ id: z.string(), text: z.string() })).describe('What its rules depend on.'),
  })
  .meta({ title: 'MandateTemplate' });

/** Lists the clause templates that a mandate's rules can use. */
export const mandateTemplates = (): z.output<typeof templateSchema>[] =>
  listTemplates().map(({ id, clause, parameters }) => ({
    id,
    clause,
    parameters: parameters.map(({ name, kind, label }) => ({ name, kind, label })),
    facts: (expandTemplate(id, {}, '*').facts ?? []).map((fact) => ({
      id: fact.id,
      text: fact.text ?? fact.id,
    })),
  }));
