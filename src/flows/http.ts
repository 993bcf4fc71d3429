import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { configuredPolicies, openConfiguredLake } from '../lake/lake.ts';
import { openOnce } from '../platform/concurrency.ts';
import type { Config } from '../platform/config.ts';
import { isForEveryArea } from '../platform/http/every-area.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { checkedCursor, Problem } from '../platform/http/problem.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { findRun, listRuns } from '../platform/jobs/runs.ts';
import { type AccessDeps, type FlowKey, maySee } from './access.ts';
import { visibleDiagram } from './diagram/visible-diagram.ts';
import { listFlows } from './list.ts';
import { readQuarantine } from './quarantine-page.ts';
import { quarantineCounter } from './quarantine-totals.ts';
import type { QuarantineDeps } from './quarantines.ts';
import { type FlowRun, isFlowRun, type RunDeps, retryRun, runSummary, runView } from './runs.ts';
import {
  flowKinds,
  flowListSchema,
  lineageSchema,
  quarantineSchema,
  retrySchema,
  runPageSchema,
  runSchema,
} from './schema.ts';

export type FlowRoutesDeps = RunDeps & {
  readonly config: Config;
};

type App = Parameters<Routes>[0];
/** Returns the dependencies together with the lake, which is opened at the first request. */
type Opened = () => Promise<FlowRoutesDeps & AccessDeps & QuarantineDeps>;

const operation = operationsOf('operations');
const flowParams = z.object({ kind: z.enum(flowKinds), name: z.string().max(255) });
const runParams = z.object({ runId: z.string().max(64) });

/** HTTP routes for data flows: pipelines, loads, consolidations and the archive, with their runs and quarantines. */
export const flowRoutes =
  (deps: FlowRoutesDeps): Routes =>
  (app) => {
    const { config, db, clock } = deps;
    const closers = new AsyncDisposableStack();
    app.addHook('onClose', () => closers.disposeAsync());

    const opened: Opened = openOnce(async () => {
      const policies = await configuredPolicies(config, db);
      const { lake, close } = await openConfiguredLake({ config, pool: db, clock });
      closers.defer(close);
      return { ...deps, lake, policies, home: config.LASTRO_HOME };
    });

    addFlows(app, opened);
    addRuns(app, opened);
    addLineage(app, opened);
  };

const requireFlow = async (deps: AccessDeps, request: FastifyRequest, flow: FlowKey): Promise<void> => {
  if (!(await maySee(deps, principalOf(request), flow)))
    throw new Problem('not-found', `Data flow ${flow.kind} ${flow.name} not found.`);
};

const addFlows = (app: App, opened: Opened): void => {
  const countQuarantines = quarantineCounter();

  app.get(
    '/v1/flows',
    operation('ops:read', {
      response: { 200: flowListSchema },
      operationId: 'listDataFlows',
      summary: 'List pipelines, loads, consolidations and the archive, with their last run and problems',
      description: 'A token of some areas sees only the flows of tables whose every row it may read.',
    }),
    async (request) => {
      const deps = await opened();
      const totals = () => countQuarantines(deps);
      return { items: await listFlows({ ...deps, totals }, principalOf(request)) };
    },
  );

  app.get(
    '/v1/flows/:kind/:name/quarantine',
    operation(
      'ops:read',
      {
        params: flowParams,
        querystring: z.strictObject({
          runId: z.string().max(64).optional().describe('For loads and consolidations.'),
          reason: z.string().max(200).optional(),
          content: z
            .enum(['true', 'false'])
            .default('false')
            .describe(
              'Include the values. It needs `lake:read` and the right to read the quarantine table, and is audited.',
            ),
          limit: z.coerce.number().int().min(1).max(1_000).default(50),
        }),
        response: { 200: quarantineSchema },
        operationId: 'getQuarantine',
        summary: 'List the quarantined rows of a data flow with their reasons, newest first',
      },
      { serialPerClient: true },
    ),
    async (request) => {
      const deps = await opened();
      await requireFlow(deps, request, request.params);

      const caller = { principal: principalOf(request), requestId: request.id };
      const wanted = { ...request.query, content: request.query.content === 'true' };
      return readQuarantine(deps, caller, request.params, wanted);
    },
  );
};

const addLineage = (app: App, opened: Opened): void => {
  app.get(
    '/v1/lineage',
    operation(
      'ops:read',
      {
        response: { 200: lineageSchema },
        operationId: 'getLineage',
        summary: "List the lake's sources, tables and publications, each with what it reads",
        description:
          'With `ops:read`, a token sees the nodes of the data flows that it may see. With `lake:read`, it sees the tables that it may query.',
      },
      { orAccess: 'lake:read', serialPerClient: true },
    ),
    async (request) => ({ items: await visibleDiagram(await opened(), principalOf(request)) }),
  );
};

const visibleRun = async (
  deps: AccessDeps & RunDeps,
  request: FastifyRequest,
  runId: string,
): Promise<FlowRun> => {
  const run = await findRun(deps.db, runId);
  if (
    run &&
    isFlowRun(run) &&
    (await maySee(deps, principalOf(request), { kind: run.kind, name: run.subject }))
  )
    return run;
  throw new Problem('not-found', `Run ${runId} not found.`);
};

const addRuns = (app: App, opened: Opened): void => {
  app.get(
    '/v1/flows/:kind/:name/runs',
    operation('ops:read', {
      params: flowParams,
      querystring: z.strictObject({
        cursor: z.string().max(64).optional().describe('The `next` of the previous page.'),
        limit: z.coerce.number().int().min(1).max(200).default(20),
      }),
      response: { 200: runPageSchema },
      operationId: 'listRuns',
      problems: ['invalid-cursor'],
      summary: 'List the runs of a data flow, newest first',
    }),
    async (request) => {
      const deps = await opened();
      await requireFlow(deps, request, request.params);

      const [{ kind, name }, { cursor, limit }] = [request.params, request.query];
      const before = checkedCursor(cursor, (text) => /^\w+$/.test(text));
      const runs = await listRuns(deps.db, { kinds: [kind], subject: name, before, limit: limit + 1 });
      const items = runs.slice(0, limit).filter(isFlowRun).map(runSummary);
      return { items, next: runs.length > limit ? (items.at(-1)?.runId ?? null) : null };
    },
  );

  app.get(
    '/v1/runs/:runId',
    operation('ops:read', {
      params: runParams,
      response: { 200: runSchema },
      operationId: 'getRun',
      summary: 'Get a run of a data flow, with its counts and error',
    }),
    async (request) => {
      const deps = await opened();
      return runView(deps, await visibleRun(deps, request, request.params.runId));
    },
  );

  app.post(
    '/v1/runs/:runId/retry',
    operation('ops:write', {
      params: runParams,
      response: { 202: retrySchema },
      operationId: 'retryRun',
      problems: ['conflict'],
      summary: 'Queue a failed or cancelled run again with its original options',
      description: 'It needs a token of all areas, because a run writes the rows of every area.',
    }),
    async (request, reply) => {
      const principal = principalOf(request);
      if (!isForEveryArea(principal))
        throw new Problem('forbidden', 'Retrying a run needs a token of all areas.');

      const deps = await opened();
      const run = await visibleRun(deps, request, request.params.runId);
      await retryRun(deps, run, { by: principal.subject, requestId: request.id });
      return reply.code(202).send({ runId: run.runId });
    },
  );
};
