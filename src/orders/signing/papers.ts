import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import {
  checkDocument,
  type DocumentFacts,
  documentExample,
  documentResponse,
  documentSchema,
  downloadName,
  fileName,
  putContent,
  requireStaff,
  sendDocument,
  sha256Parameter,
  uploadBody,
  withUploads,
} from '../../mandates/mandates.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import type { Routes } from '../../platform/http/routes.ts';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { Store } from '../../platform/store/store.ts';
import { actorOf, readerOf } from '../callers.ts';
import type { DecidingDeps } from '../dependencies.ts';
import { assertAwaiting } from '../lifecycle/signing-state.ts';
import { readSigning } from '../store/signing.ts';
import { recordEvent } from '../store/timeline.ts';
import { getOrder } from '../view/find-orders.ts';
import { orderKeyParams } from '../view/schema.ts';

export type PaperDeps = DecidingDeps & { store: Store };

const maxPapers = 50;

const paperSchema = z.object({
  ...documentSchema.shape,
  signers: z.array(z.string()).describe('The opaque ids of the people whose signatures cite this paper.'),
});
type Paper = z.output<typeof paperSchema>;

/** An order's files, oldest first. Besides scans, they include its contract and digitally signed PDFs. */
export const listPapers = async (db: Db, orderKey: string, { scansOnly = false } = {}): Promise<Paper[]> => {
  const { rows } = await db.query<Omit<Paper, 'uploadedAt'> & { uploadedAt: Date }>(
    `SELECT hash_sha256 AS sha256, p.nome AS name, tipo_midia AS "mediaType", tamanho AS size,
       coalesce(u.nome, enviado_por) AS "uploadedBy", false AS "byClient", enviado_em AS "uploadedAt",
       ARRAY(SELECT DISTINCT pessoa_id FROM assinaturas a
             WHERE a.envelope_id = p.envelope_id AND a.papel_sha256 = p.hash_sha256) AS signers
     FROM papeis_assinados p LEFT JOIN usuarios_portal u ON u.usuario_id = p.enviado_por
     WHERE envelope_id = $1 AND (digitalizado OR NOT $2) ORDER BY enviado_em, hash_sha256`,
    [orderKey, scansOnly],
  );
  return rows.map((row) => ({ ...row, name: downloadName(row), uploadedAt: row.uploadedAt.toISOString() }));
};

const findPaper = async (db: Db, orderKey: string, sha256: string): Promise<Paper | undefined> =>
  (await listPapers(db, orderKey)).find((paper) => paper.sha256 === sha256);

/** Loads an order for staff of its area only, because its papers contain CPFs and handwriting. */
const openOrder = async (deps: PaperDeps, request: FastifyRequest, orderKey: string) => {
  const reader = readerOf(deps, request);
  requireStaff(reader.principal);
  const { areaId } = await getOrder(deps, reader, orderKey);
  return { orderKey, areaId, ...actorOf(reader) };
};

export type OpenedOrder = Awaited<ReturnType<typeof openOrder>>;

/**
 * Adds a file to a locked order, after `putContent`. Returns false if the order already has it.
 * @throws Problem `conflict` if the order has too many files
 */
export const insertPaper = async (
  tx: Tx,
  orderKey: string,
  file: DocumentFacts & { isScan: boolean; author: string; at: Date },
): Promise<boolean> => {
  const { rowCount } = await tx.query(
    `INSERT INTO papeis_assinados AS p (envelope_id, hash_sha256, nome, tipo_midia, tamanho, enviado_por, enviado_em, digitalizado)
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
     ON CONFLICT (envelope_id, hash_sha256) DO UPDATE SET digitalizado = true WHERE $8 AND NOT p.digitalizado`,
    [orderKey, file.sha256, file.name, file.mediaType, file.size, file.author, file.at, file.isScan],
  );
  if ((await listPapers(tx, orderKey)).length > maxPapers)
    throw new Problem('conflict', `The order already has ${maxPapers} papers, which is the limit.`);
  return rowCount === 1;
};

/**
 * Stores a scanned paper document for an order that awaits signatures or is signed. Uploading the same
 * content again has no effect.
 */
const storePaper = async (
  deps: PaperDeps,
  { orderKey, author, requestId }: OpenedOrder,
  name: string,
  body: unknown,
): Promise<Paper> => {
  const { bytes, sha256, ...file } = checkDocument(name, body);
  await putContent(deps, sha256, bytes);
  return transaction(deps.db, async (tx) => {
    const order = await readSigning(tx, orderKey, { lock: true });
    if (order?.state !== 'signed') assertAwaiting(order);
    const at = deps.clock();
    const isNew = await insertPaper(tx, orderKey, { ...file, sha256, isScan: true, author, at });
    const event = { type: 'paper_attached', action: 'order.paper', at, detail: { sha256 } };
    if (isNew) await recordEvent(tx, order, { ...event, author, requestId });
    return (await findPaper(tx, orderKey, sha256)) as Paper;
  });
};

const operation = operationsOf('desk');
const problems = ['order-archived', 'too-much-work'] as const;
const example = { ...documentExample, signers: [] };

/** HTTP routes for the scans of an order's signed paper documents. */
export const paperRoutes =
  (deps: PaperDeps): Routes =>
  (app) => {
    withUploads(app, (scope) =>
      scope.post(
        '/v1/orders/:orderKey/papers',
        operation('orders:write', {
          params: orderKeyParams,
          querystring: z.strictObject({ name: fileName }),
          ...uploadBody,
          response: { 201: paperSchema.meta({ examples: [example] }) },
          problems: ['conflict', ...problems],
          operationId: 'uploadSignedPaper',
          summary: "Upload a scan of an order's signed paper",
          description:
            'A PDF or image of at most 20 MB. It proves nothing by itself: cite its `sha256` as `paper` when reporting the signatures.',
        }),
        async (request, reply) => {
          const order = await openOrder(deps, request, request.params.orderKey);
          return reply.code(201).send(await storePaper(deps, order, request.query.name, request.body));
        },
      ),
    );
    app.get(
      '/v1/orders/:orderKey/papers',
      operation('orders:read', {
        params: orderKeyParams,
        response: {
          200: z.object({ items: z.array(paperSchema) }).meta({ examples: [{ items: [example] }] }),
        },
        problems,
        operationId: 'listSignedPapers',
        summary: "List an order's signed papers",
      }),
      async (request) => {
        const { orderKey } = await openOrder(deps, request, request.params.orderKey);
        return { items: await listPapers(deps.db, orderKey, { scansOnly: true }) };
      },
    );
    addDownload(app, deps);
  };

const addDownload = (app: Parameters<Routes>[0], deps: PaperDeps): void => {
  app.get(
    '/v1/orders/:orderKey/papers/:sha256',
    operation('orders:read', {
      params: orderKeyParams.extend({ sha256: sha256Parameter }),
      response: { 200: documentResponse },
      problems,
      operationId: 'getSignedPaper',
      summary: "Download an order's signed paper, signed PDF or contract",
    }),
    async (request, reply) => {
      const { orderKey, areaId, author, requestId } = await openOrder(deps, request, request.params.orderKey);
      const { sha256 } = request.params;
      const paper = await findPaper(deps.db, orderKey, sha256);
      const entry = { by: author, action: 'order.paper_download', resource: orderKey, areaId, requestId };
      if (paper) await recordAudit(deps.db, { ...entry, at: deps.clock(), detail: { sha256 } });
      return sendDocument(reply, deps.store, paper);
    },
  );
};
