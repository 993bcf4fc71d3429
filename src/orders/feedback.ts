import type { Pool } from 'pg';
import { z } from 'zod';
import { requireEveryArea } from '../platform/http/auth.ts';
import { createOnce } from '../platform/http/create-once.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { storableText } from '../platform/http/text-schema.ts';
import { newId } from '../shared/ids.ts';
import { maskText } from '../shared/mask.ts';

const operation = operationsOf('desk');

const given = {
  page: storableText(200).min(1).describe('The page, such as `/ordens`.'),
  about: storableText(64).min(1).nullable().default(null).describe('The report or order concerned, if any.'),
  helpful: z.boolean(),
  text: storableText(2_000).trim().default(''),
};

const kept = z.object({
  id: z.string(),
  at: z.string(),
  by: z.string(),
  name: z.string().nullable(),
  page: z.string(),
  about: z.string().nullable(),
  helpful: z.boolean(),
  text: z.string(),
});

const example = { page: '/relatorios', about: null, helpful: false, text: 'Falta o CNPJ na planilha.' };

/** HTTP routes to submit and list user feedback on portal pages. */
export const feedbackRoutes =
  ({ db, clock }: { db: Pool; clock: () => Date }): Routes =>
  (app) => {
    app.post(
      '/v1/feedback',
      operation('token', {
        body: z.strictObject(given).meta({ title: 'Feedback', examples: [example] }),
        response: {
          201: z
            .object({ id: z.string() })
            .meta({ title: 'FeedbackKept', examples: [{ id: 'fbk_01M81PDKKEBBWBKYMFH9KZJZRH' }] }),
        },
        operationId: 'giveFeedback',
        creates: true,
        summary: 'Submit feedback on a page or a report',
      }),
      async (request, reply) => {
        const { page, about, helpful, text } = request.body;
        const id = await createOnce({ db, clock }, { request, reply }, '/v1/feedback', async (tx) => {
          const at = clock();
          const created = newId('fbk', at);
          await tx.query(
            `INSERT INTO opinioes (opiniao_id, quando, quem, pagina, assunto, ajudou, texto) VALUES ($1, $2, $3, $4, $5, $6, $7)`,
            // Mask personal data, since feedback may mention people.
            [created, at, principalOf(request).subject, page, about, helpful, maskText(text)],
          );
          return created;
        });
        return { id };
      },
    );
    app.get(
      '/v1/feedback',
      operation('admin', {
        querystring: z.strictObject({
          cursor: storableText(64).optional(),
          limit: z.coerce.number().int().min(1).max(200).default(50),
        }),
        response: {
          200: z.object({ items: z.array(kept), next: z.string().nullable() }).meta({
            title: 'FeedbackPage',
            examples: [
              {
                items: [
                  {
                    id: 'fbk_01M81PDKKEBBWBKYMFH9KZJZRH',
                    at: '2026-11-22T12:00:00.000Z',
                    by: 'ana.operadora',
                    name: 'Ana Moreira',
                    ...example,
                  },
                ],
                next: null,
              },
            ],
          }),
        },
        operationId: 'listFeedback',
        summary: 'List feedback, newest first',
      }),
      async (request) => {
        requireEveryArea(principalOf(request), 'Feedback');
        const { cursor, limit } = request.query;
        const { rows } = await db.query<Omit<z.output<typeof kept>, 'at'> & { at: Date }>(
          `SELECT opiniao_id AS id, quando AS at, quem AS by, nome AS name, pagina AS page, assunto AS about, ajudou AS helpful,
             texto AS text
           FROM opinioes LEFT JOIN usuarios_portal ON usuario_id = quem
           WHERE $1::text IS NULL OR opiniao_id < $1 ORDER BY opiniao_id DESC LIMIT $2`,
          [cursor ?? null, limit + 1],
        );
        const items = rows.slice(0, limit).map((row) => ({ ...row, at: row.at.toISOString() }));
        return { items, next: rows.length > limit ? (items.at(-1)?.id ?? null) : null };
      },
    );
  };
