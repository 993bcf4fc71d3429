import { z } from 'zod';
import { callerKey } from '../platform/http/auth.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { Problem } from '../platform/http/problem.ts';
import { principalOf, type Routes, whileConnected } from '../platform/http/routes.ts';
import { languages } from './explain/explain.ts';
import { presentationSchema } from './explain/presentation-schema.ts';
import { inputExample } from './http-schema.ts';
import { parseCase, stamped } from './new-case.ts';
import type { Decisions } from './threads/decision-threads.ts';

const bodySchema = z
  .strictObject({
    input: z
      .record(z.string(), z.unknown())
      .describe('A case, in the format of `POST /v1/quorum/decisions`.'),
    names: z.record(z.string(), z.string().max(200)).optional().describe('Display names by person id.'),
    language: z.enum(languages).optional().describe('Default: `pt-BR`.'),
  })
  .meta({ title: 'PresentationRequest', examples: [{ input: inputExample }] });

/** `POST /v1/quorum/presentations`: decides a case and returns its human-readable presentation. */
export const presentationRoute =
  (decisions: Pick<Decisions, 'decide' | 'present'>): Routes =>
  (app) => {
    app.post(
      '/v1/quorum/presentations',
      operationsOf('quorum')('quorum:decide', {
        operationId: 'presentQuorum',
        summary: 'Decide a case and explain the decision',
        description: 'The same presentation that orders have. Nothing is stored.',
        body: bodySchema,
        response: { 200: presentationSchema },
        problems: ['too-much-work'],
      }),
      async (request, reply) => {
        const { input, names, language = 'pt-BR' } = request.body;
        const client = callerKey(principalOf(request));
        const signal = whileConnected(reply);
        const parsed = parseCase(input);
        const decided = parsed.ok && (await decisions.decide(client, stamped(parsed.input), signal));
        if (decided) return decisions.present(client, { ...decided, names, language }, signal);
        const violations = parsed.ok
          ? []
          : parsed.violations.map((one) => ({ ...one, pointer: `/input${one.pointer}` }));
        throw new Problem('validation-failed', 'The case is not valid; see violations.', { violations });
      },
    );
  };
