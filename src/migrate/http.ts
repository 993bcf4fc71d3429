import { z } from 'zod';
import { operationsOf } from '../platform/http/operation.ts';
import { Problem } from '../platform/http/problem.ts';
import type { Routes } from '../platform/http/routes.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { certificateIn } from './state/certificate.ts';
import {
  failureOf,
  listMigrations,
  type MigrationView,
  migrationSchema,
  migrationsSchema,
  readMigration,
} from './view.ts';

const operation = operationsOf('migrations');

const scopeSchema = z.object({
  isCurrent: z
    .boolean()
    .describe('false: data was copied, or a run failed, since the certificate was issued.'),
  leftBehind: z
    .array(z.object({ kind: z.string(), name: z.string() }))
    .describe('Objects of the source without a counterpart in the target.'),
  notProven: z.array(z.string()).describe('What the certificate says that it does not prove.'),
});

const migrationPageSchema = migrationSchema
  .extend({
    certificateScope: scopeSchema.optional().describe('The limits of `certificate`, if there is one.'),
  })
  .meta({ ...migrationSchema.meta() });

const scopeOf = ({
  certificate,
  state,
  failure,
}: MigrationView): z.output<typeof scopeSchema> | undefined => {
  if (!certificate) return undefined;

  const { leftBehind = [], notProven = [] } = certificateIn(certificate.jws);
  return { isCurrent: (state === 'proven' || state === 'switched') && !failure, leftBehind, notProven };
};

/** HTTP routes to list database migrations and to get one with its certificate. */
export const migrationRoutes =
  ({ db }: { db: Db }): Routes =>
  (app) => {
    app.get(
      '/v1/migrations',
      operation('ops:read', {
        response: { 200: migrationsSchema },
        operationId: 'listMigrations',
        summary: 'List database migrations, newest first',
      }),
      async () => ({ migrations: await listMigrations(db) }),
    );
    app.get(
      '/v1/migrations/:id',
      operation('ops:read', {
        params: z.object({ id: z.string().max(64) }),
        response: { 200: migrationPageSchema },
        operationId: 'getMigration',
        summary: 'Get the stages, losses, tables and certificate of a migration',
      }),
      async (request) => {
        const found = await readMigration(db, request.params.id);
        if (!found)
          throw new Problem('not-found', 'No migration has this id. GET /v1/migrations lists them.');

        const failure = await failureOf(db, found);
        return { ...found, failure, certificateScope: scopeOf({ ...found, failure }) };
      },
    );
  };
