import { z } from 'zod';
import { anyId, cents, quorumInputSchema } from '../contract.ts';
import { inputExample } from '../http-schema.ts';
import { templates } from './catalogue.ts';

/**
 * Maximum number of people or powers in one template parameter, so that the possible signers are computed
 * within milliseconds.
 */
const maxNames = 100;

const templateId = z.enum(Object.keys(templates)).meta({ title: 'QuorumTemplateId' });

export const templatesSchema = z
  .object({
    items: z.array(
      z
        .object({
          id: templateId,
          clause: z
            .string()
            .describe('The clause in Portuguese, as worded in by-laws and powers of attorney.'),
          declarable: z
            .boolean()
            .describe(
              "true: its groups and rules are enough for an order's `signing`. Other templates also need `facts` or `people`.",
            ),
          parameters: z.array(
            z.object({
              name: z.string(),
              kind: z
                .enum(['people', 'cents', 'count', 'powers'])
                .describe('`people` and `powers` are lists of strings; the other kinds are integers.'),
              label: z.string().describe('In Portuguese.'),
              example: z
                .union([z.array(z.string()), z.int()])
                .describe('The value used if the parameter is omitted.'),
            }),
          ),
        })
        .meta({ title: 'QuorumTemplate' }),
    ),
  })
  .meta({
    examples: [
      {
        items: [
          {
            id: 'isoladamente',
            clause: 'A administração cabe a qualquer dos administradores, isoladamente.',
            declarable: true,
            parameters: [
              { name: 'administradores', kind: 'people', label: 'Administradores', example: ['ana', 'bia'] },
            ],
          },
        ],
      },
    ],
  });

export const rulesRequestSchema = z
  .strictObject({
    template: templateId,
    power: z.string().min(1).max(64).describe('The power that the rules are for; `*` is every power.'),
    parameters: z
      .record(z.string(), z.union([z.array(z.string().min(1).max(100)).max(maxNames), z.int()]))
      .default({})
      .describe(
        'Values by parameter name. Omitted parameters use their example values. People are identified by opaque ids.',
      ),
  })
  .meta({
    title: 'QuorumRulesRequest',
    examples: [
      {
        template: 'isoladamente',
        power: 'sign_credit_contract',
        parameters: { administradores: ['p1', 'p2'] },
      },
    ],
  });

export const generatedRulesSchema = quorumInputSchema
  .pick({ facts: true, groups: true, rules: true, people: true })
  .extend({
    version: z.literal(2),
    clause: z.string(),
    signers: z
      .array(
        z.object({
          power: z.string(),
          range: z
            .object({ minCents: cents, maxCents: cents.nullable() })
            .nullable()
            .describe(
              'Amounts from `minCents` (inclusive) to `maxCents` (exclusive); null: acts without an amount.',
            ),
          total: z
            .int()
            .nullable()
            .describe('Number of combinations; null if there are too many people to count them.'),
          coalitions: z.array(z.array(anyId)).describe('The first combinations.'),
          facts: z.array(anyId).describe('Facts that must be on record before they can sign.'),
        }),
      )
      .describe(
        'Who could sign if nobody had an impediment, for each kind of act that the rules distinguish.',
      ),
  })
  .meta({
    title: 'QuorumRules',
    examples: [
      {
        clause: 'A administração cabe a qualquer dos administradores, isoladamente.',
        version: 2 as const,
        groups: inputExample.groups,
        rules: inputExample.rules,
        people: inputExample.people,
        signers: [
          {
            power: 'sign_credit_contract',
            range: { minCents: 0, maxCents: null },
            total: 2,
            coalitions: [['p1'], ['p2']],
            facts: [],
          },
        ],
      },
    ],
  });
