// A customer's list of orders. The list is built from a report's rows, with the same permissions, masking and sources.

import { crc32 } from 'node:zlib';
import type { FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import type { z } from 'zod';
import { openSerialQueue, type SerialQueue } from '../../platform/concurrency.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { checkedCursor, Problem } from '../../platform/http/problem.ts';
import { principalOf, type Routes, whileConnected } from '../../platform/http/routes.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { maskText } from '../../shared/mask.ts';
import { readDocument } from '../../shared/written/document.ts';
import type { ReportMaker, ReportRequest, ReportViewer } from '../contract.ts';
import { principalFor } from '../requests/access.ts';
import { refused } from '../requests/body.ts';
import { periodViolations } from '../requests/parse.ts';
import { fingerprint } from '../requests/submit.ts';
import { mayAccessFile, rightsFor } from '../rights.ts';
import { isSortKey, listedKind, listedKindName, readPage } from './read-page.ts';
import { type ClientList, clientListRequestSchema, clientListSchema } from './schema.ts';

export type ClientListDeps = { readonly db: Pool; readonly clock: () => Date; readonly maker: ReportMaker };

type ListRequest = FastifyRequest<{ Body: z.output<typeof clientListRequestSchema> }>;
type CustomerViewer = ReportViewer & { readonly clients: readonly string[] };

/** Each list opens a DuckDB session, so a process reads only this many at once. */
const maxConcurrent = 4;

/**
 * Returns the caller's rights. Listing is equivalent to requesting and downloading a report, so it requires both
 * `reports:write` and `reports:read`.
 * @throws Problem `forbidden`
 */
const viewerFor = (http: ListRequest, request: ReportRequest): CustomerViewer => {
  const { unmasked } = http.body;
  const viewer = rightsFor(principalFor(http, 'reports:write', request.kind), request, unmasked);
  const reader = rightsFor(principalFor(http, 'reports:read', request.kind), request, unmasked);

  const { clients } = viewer;
  if (clients === 'all')
    throw new Problem(
      'forbidden',
      "This list needs a token with the claim clients. The bank's staff use GET /v1/orders.",
    );
  if (!mayAccessFile(reader, viewer))
    throw new Problem(
      'forbidden',
      'The token needs reports:read in every area in which it has reports:write.',
    );

  return { ...viewer, clients };
};

const namedClients = async (
  db: Pool,
  { clients, unmasked }: CustomerViewer,
): Promise<ClientList['clients']> => {
  const ids = clients.map((id) => readDocument(id) ?? id);
  const { rows } = await db.query<{ cnpj: string; nome: string | null }>(
    'SELECT cnpj, nome FROM empresas WHERE cnpj = ANY ($1)',
    [ids],
  );

  // A sole trader's company name often ends in their CPF.
  const names = new Map(rows.map(({ cnpj, nome }) => [cnpj, nome && !unmasked ? maskText(nome) : nome]));
  return clients.map((clientId) => ({
    clientId,
    name: names.get(readDocument(clientId) ?? clientId) ?? null,
  }));
};

/**
 * Writes one audit entry for each order on the page. If a participant in an order later asks who read their data (an
 * LGPD access request), the answer then includes this read, as it includes report downloads.
 */
const auditPage = async (
  { db, clock }: ClientListDeps,
  http: ListRequest,
  { request, viewer, items }: Pick<ClientList, 'items'> & { request: ReportRequest; viewer: ReportViewer },
): Promise<void> => {
  const principal = principalOf(http);
  const entry = { at: clock(), by: principal.subject, action: 'client.list_orders', requestId: http.id };
  // The request may identify the client by CPF, so the audit trail stores only the request's hash.
  const detail = {
    purpose: maskText(http.body.purpose),
    unmasked: viewer.unmasked,
    request: fingerprint(principal, request, viewer),
  };
  const resources = items.length > 0 ? items.map(({ orderId }) => maskText(orderId)) : ['client-orders'];

  await transaction(db, async (tx) => {
    for (const resource of resources) await recordAudit(tx, { ...entry, resource, detail });
  });
};

const listClientOrders = async (
  deps: ClientListDeps,
  http: ListRequest,
  signal: AbortSignal,
): Promise<ClientList> => {
  const { db, maker } = deps;
  const { clientId, contract, from, to, cursor, limit } = http.body;
  const after = checkedCursor(cursor, isSortKey);
  const violations = periodViolations(from, to);
  if (violations.length > 0) throw refused(violations);

  const request: ReportRequest = {
    kind: listedKindName,
    parameters: clientId === undefined ? {} : { clientId },
    ...(from && { from }),
    ...(to && { to }),
    format: 'json',
    options: {},
  };
  const viewer = viewerFor(http, request);

  if (!maker.withRows) throw new Error('expected a report maker that reads rows');
  const page = await maker.withRows(
    { kind: listedKind(clientId === undefined ? viewer.clients : [clientId]), request, viewer, signal },
    async ({ connection, coverage }) => ({
      ...(await readPage(connection, { after, limit, contract })),
      coverage,
    }),
  );

  await auditPage(deps, http, { request, viewer, items: page.items });
  return { clients: await namedClients(db, viewer), ...page };
};

export const clientListRoutes =
  (deps: ClientListDeps): Routes =>
  (app) => {
    const queues = Array.from({ length: maxConcurrent }, openSerialQueue);

    app.post(
      '/v1/client-orders/search',
      operationsOf('reports')(
        'reports:read',
        {
          body: clientListRequestSchema,
          response: { 200: clientListSchema },
          operationId: 'searchClientOrders',
          problems: ['invalid-cursor'],
          summary: "List a customer's own orders, recent and archived",
          description:
            'For a token with `clients`, and with both `reports:read` and `reports:write`. Orders that await a signature come first, then the newest. The rights and masks are those of the report `client-orders`, and each page is audited.',
        },
        { serialPerClient: true },
      ),
      async (request, reply) => {
        const inTurn = queues[crc32(principalOf(request).subject) % maxConcurrent] as SerialQueue;
        return inTurn(() => listClientOrders(deps, request, whileConnected(reply)));
      },
    );
  };
