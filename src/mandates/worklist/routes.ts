import type { FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import type { Principal } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { requireVersion, versionOf } from '../../platform/http/versions.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { requireStaff } from '../access.ts';
import { audit } from '../audit.ts';
import { downloadResponse, sendDownload } from '../download.ts';
import { exportWorkList } from './export.ts';
import {
  cursorSchema,
  lists,
  newSubscriptionSchema,
  periodSchema,
  type Subscription,
  subscriptionSchema,
  workListSchema,
} from './schema.ts';
import { readSubscription, subscribe, unsubscribe } from './subscriptions.ts';
import { readerOf, withWorkList } from './work-list.ts';

type Deps = { db: Pool; clock: () => Date; sendsMail: boolean };

const operation = operationsOf('mandates');
const path = '/v1/mandates/worklist';

const staffOf = (request: FastifyRequest): Principal => {
  const principal = principalOf(request);
  requireStaff(principal);
  return principal;
};

/** Adds the routes of the work list across all companies. Only staff may use them. */
export const addWorkListRoutes = (app: App, deps: Deps): void => {
  const askedBy = (request: FastifyRequest, days: string) => ({
    now: deps.clock(),
    days: Number(days),
    reader: readerOf(staffOf(request)),
  });
  app.get(
    path,
    operation('mandates:read', {
      querystring: z.strictObject({
        list: z
          .enum(lists)
          .default('lapses')
          .describe('What ends, which companies lose a quorum, or what waits for somebody.'),
        days: periodSchema,
        cursor: cursorSchema.optional(),
        limit: z.coerce.number().int().min(1).max(200).default(50),
      }),
      response: { 200: workListSchema },
      operationId: 'getWorkList',
      summary: 'List what lapses or waits across all companies',
      description:
        'Earliest day first. The lists are complete only if `notAnalysed` and `unconfirmed` are 0.',
    }),
    async (request) => {
      const { list, days, cursor, limit } = request.query;
      const found = await withWorkList(deps.db, askedBy(request, days), async ({ summary, page }) => ({
        ...(await summary()),
        ...(await page(list, cursor, limit)),
      }));
      if (found.items.length > 0)
        await audit(deps, request, 'mandate.worklist', list, { days, items: found.items.length });
      return found;
    },
  );
  app.get(
    `${path}/export`,
    operation(
      'mandates:read',
      {
        querystring: z.strictObject({ days: periodSchema, format: z.enum(['csv', 'xlsx']).default('xlsx') }),
        response: { 200: downloadResponse('xlsx', 'csv') },
        operationId: 'exportWorkList',
        summary: 'Download the whole work list as a spreadsheet',
      },
      { serialPerClient: true },
    ),
    async (request, reply) => {
      const { days, format } = request.query;
      const asked = askedBy(request, days);
      const file = await withWorkList(deps.db, asked, (workList) => exportWorkList(workList, format));
      await audit(deps, request, 'mandate.worklist', 'export', { days, format });
      return sendDownload(reply, `pendencias-${dayInBrazil(asked.now)}`, format, file);
    },
  );
  addSubscriptionRoutes(app, deps);
};

const addSubscriptionRoutes = (app: App, { db, clock, sendsMail }: Deps): void => {
  const response = { 200: subscriptionSchema };
  const choicesOf = (stored: Subscription | null) => stored && { email: stored.email, days: stored.days };
  const stateOf = async (request: FastifyRequest) => {
    const subscription = await readSubscription(db, staffOf(request));
    return { sendsMail, subscription, version: versionOf(choicesOf(subscription)) };
  };
  app.get(
    `${path}/subscription`,
    operation('mandates:read', {
      response,
      operationId: 'getWorkListSubscription',
      summary: "Get the caller's subscription to the weekly work list",
    }),
    stateOf,
  );
  app.put(
    `${path}/subscription`,
    operation('mandates:read', {
      body: newSubscriptionSchema,
      response,
      problems: ['conflict'],
      operationId: 'subscribeToWorkList',
      summary: 'Receive the work list by e-mail every Monday, for a year',
      description:
        "The message has counts and a link. If the address is the one in the caller's token, it also lists companies. It never names a representative.",
    }),
    async (request) => {
      const principal = staffOf(request);
      if (!sendsMail) throw new Problem('conflict', 'E-mail is not configured: SMTP_URL is not set.');
      const { basedOn, ...edited } = request.body;

      await transaction(db, async (tx) => {
        await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('subscription of ' || $1, 0))", [
          principal.subject,
        ]);
        requireVersion(basedOn, { stored: choicesOf(await readSubscription(tx, principal)), edited });
        await subscribe(tx, principal, { ...edited, now: clock() });
        await audit({ db: tx, clock }, request, 'mandate.subscribe', 'worklist', { days: request.body.days });
      });
      return stateOf(request);
    },
  );
  app.delete(
    `${path}/subscription`,
    operation('mandates:read', {
      response,
      operationId: 'unsubscribeFromWorkList',
      summary: 'Stop the weekly work list',
    }),
    async (request) => {
      const principal = staffOf(request);
      await transaction(db, async (tx) => {
        await unsubscribe(tx, principal);
        await audit({ db: tx, clock }, request, 'mandate.unsubscribe', 'worklist');
      });
      return stateOf(request);
    },
  );
};
