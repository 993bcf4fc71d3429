import { callerKey } from '../platform/http/auth.ts';
import { checkedByRoute } from '../platform/http/errors.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { Problem } from '../platform/http/problem.ts';
import { principalOf, type Routes, whileConnected } from '../platform/http/routes.ts';
import type { PublicJwks } from '../platform/security/signing-keys.ts';
import { decisionBodySchema, decisionResponseSchema, jwksSchema } from './http-schema.ts';
import { presentationRoute } from './presentation-route.ts';
import { generatedRulesSchema, rulesRequestSchema, templatesSchema } from './templates/schema.ts';
import { fromTemplate, listTemplates } from './templates/templates.ts';
import type { Decisions } from './threads/decision-threads.ts';

const operation = operationsOf('quorum');

export type QuorumRoutesDeps = {
  /** Returns the public keys to publish. Called on every request, so that a rotation needs no restart. */
  jwks: () => Promise<PublicJwks>;
  decisions: Pick<Decisions, 'answer' | 'decide' | 'present'>;
};

const bodyLimit = 16 * 1_048_576;

/**
 * `GET /v1/quorum/templates` and `POST /v1/quorum/rules`: list the clause templates, and generate rules from
 * one.
 */
const templateRoutes: Routes = async (app) => {
  app.get(
    '/v1/quorum/templates',
    operation('quorum:decide', {
      operationId: 'listQuorumTemplates',
      summary: 'List rule templates and their parameters',
      response: { 200: templatesSchema },
    }),
    async () => ({ items: listTemplates() }),
  );
  app.post(
    '/v1/quorum/rules',
    operation('quorum:decide', {
      operationId: 'makeQuorumRules',
      summary: 'Generate rules from a template and show who could sign',
      description:
        "Groups, rules and people use the version 2 case format. For a `declarable` template, the groups and rules can also be used as an order's `signing`, with people identified by CPF. Nothing is stored.",
      body: rulesRequestSchema,
      response: { 200: generatedRulesSchema },
    }),
    async ({ body: { template, parameters, power } }) => {
      const made = fromTemplate(template, parameters, power);
      if (!made.ok)
        throw new Problem('validation-failed', 'The template parameters are not valid; see violations.', {
          violations: made.violations.map(({ pointer, message }) => ({
            pointer: `/parameters${pointer}`,
            message,
          })),
        });
      return { clause: made.clause, ...made.rules, signers: made.signers };
    },
  );
};

/** HTTP routes for decisions, presentations, rule templates and `GET /.well-known/jwks.json`. */
export const quorumRoutes =
  ({ jwks, decisions }: QuorumRoutesDeps): Routes =>
  async (app) => {
    await templateRoutes(app);
    await presentationRoute(decisions)(app);
    await app.register(async (scope) => {
      // The body stays a raw buffer, and is parsed in the worker thread that decides it.
      scope.removeAllContentTypeParsers();
      scope.addContentTypeParser(
        'application/json',
        { parseAs: 'buffer' },
        async (_request: unknown, body: Buffer) => body,
      );
      scope.setErrorHandler((error) => {
        if (error instanceof Error && 'code' in error && error.code === 'FST_ERR_CTP_BODY_TOO_LARGE')
          throw new Problem('body-too-large', `The request body exceeds ${bodyLimit / 1_048_576} MiB.`);
        throw error;
      });
      scope.route({
        method: 'POST',
        url: '/v1/quorum/decisions',
        bodyLimit,
        ...operation('quorum:decide', {
          operationId: 'decideQuorum',
          problems: ['too-much-work'],
          summary: 'Decide quorum for one case, or for up to 1,000 cases',
          description:
            'A single case returns its decision. `{"cases": [...]}` returns `{"decisions": [...]}` in the same order; an invalid case returns its violations and the others are still decided. Nothing is stored.',
          body: decisionBodySchema,
          response: { 200: decisionResponseSchema },
        }),
        validatorCompiler: checkedByRoute,
        handler: async (request, reply) => {
          const body = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0);
          const answer = await decisions.answer(callerKey(principalOf(request)), body, whileConnected(reply));
          if ('unreadable' in answer) throw new Problem('malformed-body', answer.unreadable);
          if ('refused' in answer)
            throw new Problem('validation-failed', 'The input is not valid; see violations.', {
              violations: answer.refused,
            });
          return reply.type('application/json').send(answer.text);
        },
      });
    });

    app.get(
      '/.well-known/jwks.json',
      operation('public', {
        operationId: 'getPublicKeys',
        summary: 'Get the public keys that verify quorum certificates and audit seals',
        security: [],
        response: { 200: jwksSchema },
      }),
      async (_request, reply) => {
        void reply.header('cache-control', 'public, max-age=300');
        return (await jwks()) as { keys: PublicJwks['keys'][number][] };
      },
    );
  };
