import type { FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { basedOnSchema, requireVersion, versionOf, versionSchema } from '../../platform/http/versions.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { requireStaff } from '../access.ts';

/** Unsent forms of the portal. Only its author sees a draft, and the server does not interpret its content. */

type Deps = { db: Pool; clock: () => Date };

const operation = operationsOf('mandates');
const maxDrafts = 100;
const keptDays = 30;

const params = z.object({
  name: z.string().regex(/^[\w.-]{1,100}$/, 'expected up to 100 letters, digits, "_", "." or "-"'),
});
const form = {
  title: storableText(300),
  page: storableText(500)
    .regex(/^\/portal\/\w/, 'expected a path of the portal')
    .describe('The address of the form.'),
};
const content = z.record(z.string(), z.unknown());
const summary = z.object({
  name: z.string(),
  title: z.string(),
  page: z.string(),
  savedAt: z.string(),
  isRedacted: z.boolean().describe("An erasure has replaced a person's data in it since it was saved."),
});
const named = z
  .object({ name: z.string(), version: versionSchema })
  .meta({ examples: [{ name: 'empresa-nova', version: versionOf(null) }] });

const ownerOf = (request: FastifyRequest): string => {
  requireStaff(principalOf(request));
  return principalOf(request).subject;
};

const readContent = async (db: Db, owner: string, name: string): Promise<Record<string, unknown> | null> => {
  const { rows } = await db.query<{ content: string }>(
    'SELECT content FROM mandate_drafts WHERE owner = $1 AND name = $2',
    [owner, name],
  );
  return rows[0] ? JSON.parse(rows[0].content) : null;
};

export const removeOldDrafts = async (db: Db, now: Date): Promise<void> => {
  await db.query(
    `DELETE FROM mandate_drafts WHERE saved_at < $1::timestamptz - interval '${keptDays} days'`,
    [now],
  );
};

const addReading = (app: App, { db }: Deps): void => {
  app.get(
    '/v1/mandates/drafts',
    operation('mandates:write', {
      response: { 200: z.object({ items: z.array(summary) }).meta({ examples: [{ items: [] }] }) },
      operationId: 'listMandateDrafts',
      summary: "List the caller's drafts, oldest first",
    }),
    async (request) => {
      const { rows } = await db.query<{
        name: string;
        title: string;
        page: string;
        savedAt: Date;
        isRedacted: boolean;
      }>(
        `SELECT name, title, page, saved_at AS "savedAt", (redacted_at >= saved_at) IS TRUE AS "isRedacted"
         FROM mandate_drafts WHERE owner = $1 ORDER BY saved_at`,
        [ownerOf(request)],
      );
      return { items: rows.map((row) => ({ ...row, savedAt: row.savedAt.toISOString() })) };
    },
  );

  app.get(
    '/v1/mandates/drafts/:name',
    operation('mandates:write', {
      params,
      response: {
        200: z
          .object({ content: content.nullable(), version: versionSchema })
          .meta({ examples: [{ content: null, version: versionOf(null) }] }),
      },
      operationId: 'getMandateDraft',
      summary: "Get one of the caller's drafts",
      description: '`content` is null if there is none.',
    }),
    async (request) => {
      const stored = await readContent(db, ownerOf(request), request.params.name);
      return { content: stored, version: versionOf(stored) };
    },
  );
};

const addWriting = (app: App, { db, clock }: Deps): void => {
  app.put(
    '/v1/mandates/drafts/:name',
    {
      bodyLimit: 2 * 1_048_576,
      ...operation('mandates:write', {
        params,
        body: z
          .strictObject({ ...form, content, basedOn: basedOnSchema })
          .meta({ examples: [{ title: 'Nova empresa', page: '/portal/empresas/nova', content: {} }] }),
        response: { 200: named },
        problems: ['conflict'],
        operationId: 'saveMandateDraft',
        summary: 'Save a draft',
        description: `A person has at most ${maxDrafts}. A draft is deleted ${keptDays} days after it was last saved. An erasure replaces the person's data in it, and deletes it if its name or page has their CPF.`,
      }),
    },
    async (request) => {
      const { name } = request.params;
      const { title, page, content: edited, basedOn } = request.body;
      const owner = ownerOf(request);

      await transaction(db, async (tx) => {
        await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('drafts of ' || $1, 0))", [owner]);
        requireVersion(basedOn, { stored: await readContent(tx, owner, name), edited });

        const { rowCount } = await tx.query(
          `INSERT INTO mandate_drafts (owner, name, title, page, content, saved_at) SELECT $1, $2, $3, $4, $5, $6
           WHERE (SELECT count(*) FROM mandate_drafts WHERE owner = $1 AND name <> $2) < ${maxDrafts}
           ON CONFLICT (owner, name) DO UPDATE SET title = $3, page = $4, content = $5, saved_at = $6`,
          [owner, name, title, page, JSON.stringify(edited), clock()],
        );
        if (rowCount === 0)
          throw new Problem('conflict', `You have ${maxDrafts} drafts. Send or discard one.`);
      });
      return { name, version: versionOf(edited) };
    },
  );

  app.delete(
    '/v1/mandates/drafts/:name',
    operation('mandates:write', {
      params,
      response: { 200: named },
      operationId: 'discardMandateDraft',
      summary: 'Discard a draft, if there is one',
    }),
    async (request) => {
      const { name } = request.params;
      await db.query('DELETE FROM mandate_drafts WHERE owner = $1 AND name = $2', [ownerOf(request), name]);
      return { name, version: versionOf(null) };
    },
  );
};

export const addSavedDraftRoutes = (app: App, deps: Deps): void => {
  addReading(app, deps);
  addWriting(app, deps);
};
