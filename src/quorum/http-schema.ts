import { z } from 'zod';
import { quorumInputSchema, quorumOutputSchema } from './contract.ts';

/** Person ids for the OpenAPI examples of the quorum routes. */

const signers = ['pes_52bad18f74ad84fcefad', 'pes_ade402a1d7dc9cd7f61d'];

/** Example decision for the OpenAPI document. */
export const decisionExample = {
  verdict: 'quorum' as const,
  reasons: [],
  coalitions: { total: 1, totalExact: true, minimal: [signers] },
  indispensable: signers,
  toleratedAbsences: 0,
  people: signers.map((id) => ({ id, status: 'eligible' as const, reasons: [] })),
  alternatives: [
    { rule: 'R1', version: 1, alternative: 'two-directors', satisfied: true, missing: [], causes: [] },
  ],
  nearest: [],
  stableUntil: null,
  inputHash: `sha256:${'0123456789abcdef'.repeat(4)}`,
  inexact: [],
  engineVersion: '2',
};

/** Example case for the OpenAPI document. */
export const inputExample = {
  at: '2026-11-22T12:00:00-03:00',
  act: { power: 'sign_credit_contract', amountCents: 12_500_000, channel: 'bankline' },
  requiresChannelAccess: false,
  groups: [{ id: 'directors', members: [{ person: 'p1' }, { person: 'p2' }] }],
  rules: [
    {
      id: 'r1',
      version: 1,
      coverage: 'complete' as const,
      power: 'sign_credit_contract',
      alternatives: [{ id: 'any-director', requires: [{ group: 'directors', min: 1 }] }],
    },
  ],
  people: [{ id: 'p1' }, { id: 'p2' }],
};

const input = quorumInputSchema.meta({ examples: [inputExample] });
const violation = z.object({ pointer: z.string(), message: z.string() });

export const decisionBodySchema = z
  .union([input, z.strictObject({ cases: z.array(input).max(1_000) }).meta({ title: 'QuorumBatch' })])
  .meta({ examples: [inputExample] });

export const decisionResponseSchema = z
  .union([
    quorumOutputSchema,
    z
      .object({
        decisions: z.array(
          z.union([quorumOutputSchema, z.object({ error: z.object({ violations: z.array(violation) }) })]),
        ),
      })
      .meta({ title: 'QuorumBatchDecisions' }),
  ])
  .meta({ examples: [decisionExample] });

export const jwksSchema = z
  .object({
    keys: z.array(
      z.object({
        kty: z.literal('OKP'),
        crv: z.literal('Ed25519'),
        x: z.string(),
        kid: z.string(),
        alg: z.literal('EdDSA'),
        use: z.literal('sig'),
        iat: z.int().optional(),
      }),
    ),
  })
  .meta({
    examples: [
      {
        keys: [
          {
            kty: 'OKP',
            crv: 'Ed25519',
            alg: 'EdDSA',
            use: 'sig',
            kid: '2026-11',
            x: '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo',
          },
        ],
      },
    ],
  });
