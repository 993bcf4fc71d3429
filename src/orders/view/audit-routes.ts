import { Readable } from 'node:stream';
import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { visibleAreas } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { checkedCursor, Problem } from '../../platform/http/problem.ts';
import { principalOf, type Routes } from '../../platform/http/routes.ts';
import { addSearchRoutes } from '../../platform/http/search-route.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { isMessageCursor } from '../../platform/messaging/outbox.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { maskText } from '../../shared/mask.ts';
import { failsWith } from '../../shared/schema-violations.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import { plainDocument } from '../../shared/written/document.ts';
import { type AuditSearch, searchAudit } from './audit-search.ts';
import { auditSchema } from './desk-schema.ts';

/** Returns the ids under which the audit trail names a person and their records, and what a search for them misses. */
export type FindAudited = (cpf: string) => Promise<{ resources: readonly string[]; notRecorded: string[] }>;

type Deps = { readonly db: Db; readonly clock: () => Date; readonly findAudited: FindAudited };

/** Looks the person up, if the text of a search is a CPF. */
const personOf = async (
  { findAudited }: Deps,
  text = '',
): Promise<Awaited<ReturnType<FindAudited>> | undefined> =>
  isCpf(plainDocument(text)) ? findAudited(plainDocument(text)) : undefined;

const operation = operationsOf('desk');
const day = 86_400_000;
const instant = z.iso.datetime({ offset: true, ...failsWith(violation('timestamp')) });

const words = storableText(200)
  .trim()
  .min(2)
  .optional()
  .describe(
    'A person by CPF or name, an action prefix, an order, its contract, a company by name or CNPJ, or another resource.',
  );

/** Records an audit entry for a read of the audit trail. It is called before the read. */
const recordReading = (
  { db, clock }: Deps,
  request: FastifyRequest,
  action: string,
  { areas, from, to, text }: Omit<AuditSearch, 'limit'>,
): Promise<void> =>
  recordAudit(db, {
    at: clock(),
    by: principalOf(request).subject,
    action,
    resource: 'audit',
    requestId: request.id,
    detail: { areas, from, to, ...(text === undefined ? {} : { query: maskText(text) }) },
  });

/**
 * Rejects a time range that ends before it begins, because an empty result would wrongly suggest that nothing
 * happened.
 */
const requireOrdered = ({ from, to }: Pick<AuditSearch, 'from' | 'to'>): void => {
  if (from > to)
    throw new Problem('validation-failed', 'The period ends before it begins.', {
      violations: [
        { pointer: '/from', code: 'end_before_start', message: `expected a time before ${to.toISOString()}` },
      ],
    });
};

async function* exportLines(db: Db, search: Omit<AuditSearch, 'limit'>): AsyncGenerator<string> {
  let after: string | undefined;
  do {
    const { items, next } = await searchAudit(db, { ...search, after, limit: 5_000 });
    yield items.map((item) => `${JSON.stringify(item)}\n`).join('');
    after = next ?? undefined;
  } while (after !== undefined);
}

const addExport = (app: Parameters<Routes>[0], deps: Deps): void => {
  app.get(
    '/v1/audit/export',
    operation(
      'audit:read',
      {
        querystring: z.strictObject({
          q: words,
          from: instant,
          to: instant.optional().describe('Default: now.'),
        }),
        response: {
          200: {
            description: 'One entry per line, as in the search.',
            content: { 'application/x-ndjson': { schema: z.string() } },
          },
        },
        operationId: 'exportAudit',
        summary: 'Export the audit trail of any period, newest first',
        description:
          'For a token without all areas, `Lastro-Partial: true` says that acts which belong to no area are left out.',
      },
      { serialPerClient: true },
    ),
    async (request, reply) => {
      const { q: text, from, to } = request.query;
      const areas = visibleAreas(principalOf(request));
      const search = { areas, text, from: new Date(from), to: to ? new Date(to) : deps.clock() };
      requireOrdered(search);
      await recordReading(deps, request, 'audit.export', search);
      const resources = (await personOf(deps, text))?.resources;
      return reply
        .type('application/x-ndjson')
        .header('content-disposition', 'attachment; filename="auditoria.ndjson"')
        .header('lastro-partial', String(areas !== null))
        .send(Readable.from(exportLines(deps.db, { ...search, resources })) as never);
    },
  );
};

/** The search and the export of the audit trail. */
export const auditRoutes =
  (deps: Deps): Routes =>
  (app) => {
    addSearchRoutes(
      app,
      { get: '/v1/audit', post: '/v1/audit/search' },
      operation(
        'audit:read',
        {
          querystring: z.strictObject({
            q: words,
            from: instant.optional().describe('Default: a day before `to`.'),
            to: instant.optional().describe('Default: now. At most 31 days after `from`.'),
            cursor: z.string().max(64).optional(),
            limit: z.coerce.number().int().min(1).max(200).default(50),
          }),
          response: { 200: auditSchema },
          problems: ['invalid-cursor'],
          operationId: 'searchAudit',
          summary: 'Search the audit trail, newest first',
        },
        { serialPerClient: true },
      ),
      async (query, request) => {
        const { q: text, cursor, limit, ...given } = query;
        const after = checkedCursor(cursor, isMessageCursor);
        const to = given.to ? new Date(given.to) : deps.clock();
        const from = given.from ? new Date(given.from) : new Date(to.getTime() - day);
        if (to.getTime() - from.getTime() > 31 * day)
          throw new Problem(
            'validation-failed',
            'The search period cannot exceed 31 days; use /v1/audit/export.',
            {
              violations: [
                {
                  pointer: '/from',
                  code: 'audit_period',
                  message: `expected at most 31 days before ${to.toISOString()}`,
                },
              ],
            },
          );
        const search = { areas: visibleAreas(principalOf(request)), from, to, text };
        requireOrdered(search);
        await recordReading(deps, request, 'audit.search', search);

        const person = await personOf(deps, text);
        const page = await searchAudit(deps.db, { ...search, resources: person?.resources, after, limit });
        return { ...page, notRecorded: person?.notRecorded };
      },
    );
    addExport(app, deps);
  };
