import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import { openOnce } from '../platform/concurrency.ts';
import type { Config } from '../platform/config.ts';
import { type Principal, requirePerson } from '../platform/http/auth.ts';
import { Problem } from '../platform/http/problem.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import type { Log } from '../platform/log.ts';
import type { Metrics } from '../platform/metrics.ts';
import { type Db, type Tx, transaction } from '../platform/postgres/pool.ts';
import type { LookupDeps } from './decisions/by-customer.ts';
import type { DecisionDeps } from './decisions/decisions.ts';
import { openFeatureLookup } from './decisions/feature-lookup.ts';
import { addDecisions, addReviews } from './decisions/routes.ts';
import { readDefinition } from './definition/registry.ts';
import { openLakeReading } from './dependencies.ts';
import {
  CutOffUnitError,
  NoChampionError,
  type Requester,
  requestCutOff,
  requestPromotion,
} from './lifecycle/changes.ts';
import { effectOf, effectSchema, UnreachableApprovalError } from './lifecycle/effect.ts';
import {
  type ModelView,
  modelList,
  modelListSchema,
  modelSchema,
  modelView,
  versionsSchema,
  versionsView,
  visibleVersions,
} from './models.ts';
import { readMonitoringResult } from './monitoring/monitor.ts';
import { monitoringReport } from './report/monitoring-report.ts';
import { reportPolicy } from './report/page.ts';
import { validationReport } from './report/validation-report.ts';
import { modelParams, operation, words } from './route-schemas.ts';
import { currentRoles, formerChampion, ObjectionsError, promote } from './versions/roles.ts';
import type { Version } from './versions/versions.ts';

const openLookup = (
  app: Parameters<Routes>[0],
  { config, db, log }: ModelRoutesDeps,
): LookupDeps['features'] => {
  const closers = new AsyncDisposableStack();
  app.addHook('onClose', () => closers.disposeAsync());
  return openOnce(async () => {
    const lookup = await openFeatureLookup(await openLakeReading(config, db, closers), log);
    closers.defer(lookup.close);
    return lookup;
  });
};

export type ModelRoutesDeps = DecisionDeps & {
  readonly config: Config;
  readonly log: Log;
  readonly metrics: Metrics;
};

/** The routes of credit models. */
export const modelRoutes =
  (deps: ModelRoutesDeps): Routes =>
  (app) => {
    const { db } = deps;
    app.get(
      '/v1/models',
      operation('models:read', {
        operationId: 'listModels',
        summary: 'List credit models',
        response: { 200: modelListSchema },
      }),
      (request) => modelList(db, principalOf(request)),
    );
    app.get(
      '/v1/models/:model',
      operation('models:read', {
        params: modelParams,
        operationId: 'getModel',
        response: { 200: modelSchema },
        summary: 'Get a model with its champion and monitoring figures',
      }),
      (request) => modelView(db, principalOf(request), request.params.model),
    );
    app.get(
      '/v1/models/:model/versions',
      operation('models:read', {
        params: modelParams,
        operationId: 'listModelVersions',
        response: { 200: versionsSchema },
        summary: 'List the versions of a model, newest first',
      }),
      (request) => versionsView(db, principalOf(request), request.params.model),
    );
    addReports(app, deps);
    addEffect(app, deps);
    addRoles(app, deps);
    addCutOff(app, deps);
    const deciding = { ...deps, features: openLookup(app, deps) };
    addDecisions(app, deciding);
    addReviews(app, deciding);
  };

const versionParams = modelParams.extend({ version: z.coerce.number().int() });

const pageResponse = {
  200: { description: 'One self-contained page.', content: { 'text/html': { schema: z.string() } } },
};

const sendPage = (reply: FastifyReply, page: string): FastifyReply =>
  reply
    .header('content-security-policy', reportPolicy)
    .type('text/html; charset=utf-8')
    .serializer((text: string) => text)
    .send(page);

const addReports = (app: Parameters<Routes>[0], { db, clock }: DecisionDeps): void => {
  app.get(
    '/v1/models/:model/versions/:version/report',
    operation('models:read', {
      params: versionParams,
      operationId: 'getModelReport',
      response: pageResponse,
      summary: "Get a version's validation report",
    }),
    async (request, reply) => {
      const version = await visibleVersion(
        db,
        principalOf(request),
        request.params.model,
        request.params.version,
      );
      return sendPage(reply, await validationReport(db, version, clock()));
    },
  );
  app.get(
    '/v1/models/:model/monitoring-report',
    operation('models:read', {
      params: modelParams,
      operationId: 'getModelMonitoringReport',
      response: pageResponse,
      summary: "Get the champion's latest monitoring report",
    }),
    async (request, reply) => {
      const { model } = request.params;
      await visibleVersions(db, principalOf(request), model);

      const result = await readMonitoringResult(db, model);
      if (!result) {
        throw new Problem('not-found', `The champion of model ${model} has not been monitored yet.`);
      }
      return sendPage(reply, await monitoringReport(db, model, result, clock()));
    },
  );
};

const addEffect = (app: Parameters<Routes>[0], { db }: DecisionDeps): void => {
  app.get(
    '/v1/models/:model/versions/:version/effect',
    operation('models:read', {
      params: versionParams,
      querystring: z.strictObject({
        cutOff: z.coerce
          .number()
          .int()
          .min(0)
          .max(2_000)
          .optional()
          .describe('Default: the cut-off that the version has, or would get if promoted.'),
        approvalRate: z.coerce
          .number()
          .gt(0)
          .max(1)
          .optional()
          .describe(
            'Instead of `cutOff`: finds the highest one that approves this share of the recent applications.',
          ),
      }),
      operationId: 'getModelEffect',
      response: { 200: effectSchema },
      summary: 'Preview a promotion or a cut-off',
      description: 'Compares the champion with this version, on the same recent applications.',
    }),
    async (request) => {
      const { model, version } = request.params;
      await visibleVersion(db, principalOf(request), model, version);

      const { cutOff, approvalRate } = request.query;
      const refuse = (message: string): never => {
        throw new Problem('validation-failed', message, {
          violations: [{ pointer: '/approvalRate', message }],
        });
      };
      if (cutOff !== undefined && approvalRate !== undefined) {
        refuse('expected either cutOff or approvalRate');
      }

      return effectOf(db, model, {
        version,
        cutOff: approvalRate === undefined ? cutOff : { approvalRate },
      }).catch((error: unknown) => {
        if (error instanceof UnreachableApprovalError) refuse(error.message);
        throw error;
      });
    },
  );
};

const visibleVersion = async (
  db: Db,
  principal: Principal,
  model: string,
  number: number,
): Promise<Version> => {
  const version = (await visibleVersions(db, principal, model)).find((each) => each.number === number);
  if (!version) throw new Problem('not-found', `Model ${model} has no version ${number}.`);
  return version;
};

/** Applies a change on behalf of the caller, and returns the updated model. */
const changeModel = async (
  { db, clock, config }: ModelRoutesDeps,
  principal: Principal,
  { model, reason }: { model: string; reason: string },
  change: (tx: Tx, requester: Requester) => Promise<unknown>,
): Promise<ModelView> => {
  const requester = {
    by: principal.subject,
    names: principal.names,
    reason,
    at: clock(),
    definition: await readDefinition(config, model),
    requirePerson: () => requirePerson(principal, 'request or approve a change of this model'),
  };
  try {
    await transaction(db, (tx) => change(tx, requester));
  } catch (error) {
    if (error instanceof ObjectionsError || error instanceof NoChampionError)
      throw new Problem('conflict', error.message);
    if (error instanceof CutOffUnitError)
      throw new Problem('validation-failed', error.message, {
        violations: [{ pointer: '/cutOff', message: 'expected 0, or at least 100 points' }],
      });
    throw error;
  }
  return modelView(db, principal, model);
};

const twoPeople =
  'If the model requires two people, the first request only appears under `pending`; the same request from another person applies it.';

const overruleField = z
  .array(z.string().max(200))
  .max(500)
  .optional()
  .describe('The `objectionIds` to overrule.');

const addCutOff = (app: Parameters<Routes>[0], deps: ModelRoutesDeps): void => {
  app.post(
    '/v1/models/:model/cut-off',
    operation('models:write', {
      params: modelParams,
      operationId: 'setModelCutOff',
      response: { 200: modelSchema },
      body: z
        .strictObject({
          cutOff: z.int().min(0).max(2_000).optional().describe('The lowest approved score.'),
          maxProbability: z
            .number()
            .gt(0)
            .lt(1)
            .optional()
            .describe('Instead of `cutOff`: the highest approved probability of default.'),
          reason: words,
          overrule: overruleField,
        })
        .refine(({ cutOff, maxProbability }) => (cutOff === undefined) !== (maxProbability === undefined), {
          path: ['cutOff'],
          message: 'expected either cutOff or maxProbability',
        })
        .meta({ title: 'CutOffChange', examples: [{ cutOff: 570, reason: 'Comitê de 16/12' }] }),
      problems: ['conflict'],
      summary: 'Change the cut-off without retraining',
      description: `A cut-off that fails the fairness check gets 409, unless \`overrule\` has the \`objectionIds\` of its preview. ${twoPeople}`,
    }),
    async (request) => {
      const [principal, { model }, { cutOff, maxProbability = 0, reason, overrule }] = [
        principalOf(request),
        request.params,
        request.body,
      ];
      await visibleVersions(deps.db, principal, model);
      return changeModel(deps, principal, { model, reason }, (tx, by) =>
        requestCutOff(tx, model, cutOff ?? { probability: maxProbability }, { ...by, overrule }),
      );
    },
  );
};

const addRoles = (app: Parameters<Routes>[0], deps: ModelRoutesDeps): void => {
  const { db } = deps;
  app.post(
    '/v1/models/:model/promote',
    operation('models:write', {
      params: modelParams,
      operationId: 'promoteModel',
      response: { 200: modelSchema },
      body: z
        .strictObject({
          version: z.int(),
          reason: words,
          overrule: overruleField,
          despiteObjections: z.boolean().default(false).describe('Overrules all objections.'),
        })
        .meta({ title: 'Promotion', examples: [{ version: 8, reason: 'Comitê de 16/12' }] }),
      problems: ['conflict'],
      summary: 'Promote a version to champion',
      description: twoPeople,
    }),
    async (request) => {
      const [principal, { model }, { reason, overrule, despiteObjections }] = [
        principalOf(request),
        request.params,
        request.body,
      ];
      const version = await visibleVersion(db, principal, model, request.body.version);
      return changeModel(deps, principal, { model, reason }, (tx, by) =>
        requestPromotion(deps, tx, version, { ...by, overrule, despiteObjections }),
      );
    },
  );
  app.post(
    '/v1/models/:model/rollback',
    operation('models:write', {
      params: modelParams,
      operationId: 'rollbackModel',
      response: { 200: modelSchema },
      body: z
        .strictObject({
          reason: words,
          champion: z.int().optional().describe('The version that the caller expects to be the champion.'),
        })
        .meta({ title: 'Rollback', examples: [{ reason: 'Erro no cadastro', champion: 8 }] }),
      problems: ['conflict'],
      summary: 'Make the previous champion active again',
      description:
        'With `champion` it is safe to repeat: nothing changes if that version is no longer the champion. Without it, each call goes one version further back.',
    }),
    async (request) => {
      const { model } = request.params;
      const { champion, reason } = request.body;
      await visibleVersions(db, principalOf(request), model);
      const from = champion ?? (await currentRoles(db, model)).champion;
      const number = await formerChampion(db, model, from);
      if (number === undefined) throw new Problem('conflict', `Model ${model} had no other champion.`);
      const version = await visibleVersion(db, principalOf(request), model, number);
      // A former champion needs neither the promotion gate nor a second approver.
      return changeModel(deps, principalOf(request), { model, reason }, (tx, { by, at }) =>
        promote(deps, tx, version, { by, at, reason, from }),
      );
    },
  );
};
