import { MessageChannel } from 'node:worker_threads';
import type { Pool } from 'pg';
import { openFairThreads } from '../../platform/fair-threads.ts';
import type { App } from '../../platform/http/app.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { principalOf } from '../../platform/http/routes.ts';
import type { PreparedStatement } from '../../platform/postgres/pool.ts';
import { requireStaff } from '../access.ts';
import { auditReads } from '../audit.ts';
import { companyExample } from '../changes/examples.ts';
import { bytesOf, uploadBody, withUploads } from '../uploads.ts';
import { nothing, querySchema, sheetSchema } from './response.ts';
import type { SheetResult, SheetTask } from './worker.ts';

const inThread = openFairThreads<SheetTask, SheetResult>(new URL('./worker.ts', import.meta.url));

/**
 * Reads a sheet in a worker thread, because 45,000 rows take seconds. Only its database query runs on the event loop.
 */
const readInThread = async (
  db: Pool,
  caller: string,
  upload: Omit<SheetTask, 'database'>,
): Promise<SheetResult> => {
  const { port1: own, port2: database } = new MessageChannel();
  let failure: unknown;
  own.on('message', (statement: PreparedStatement) =>
    db.query(statement).then(
      ({ rows }) => own.postMessage({ rows }),
      (error: unknown) => {
        failure = error;
        own.postMessage(new Error('the statement failed'));
      },
    ),
  );
  try {
    return await inThread(caller, { ...upload, database }, { transfer: [database] });
  } catch (error) {
    // Prefer the original error, whose code identifies an unavailable database.
    throw failure ?? error;
  } finally {
    own.close();
  }
};

const example = {
  ...nothing,
  records: { companies: [companyExample] },
  basedOn: { [companyExample.cnpj]: 0 },
  errors: [],
};

/** Registers `POST /v1/mandates/sheets`. */
export const addSheetRoute = (app: App, deps: { db: Pool; clock: () => Date }): void =>
  withUploads(app, (scope) =>
    scope.post(
      '/v1/mandates/sheets',
      operationsOf('mandates')(
        'mandates:write',
        {
          querystring: querySchema,
          ...uploadBody,
          response: { 200: sheetSchema.meta({ examples: [example] }) },
          operationId: 'readMandateSheet',
          summary: 'Convert a CSV, XLSX or XLS file of representatives into records for a change',
          description: 'Nothing is stored. Send `records` and `basedOn` to `POST /v1/mandates/changes`.',
        },
        { serialPerClient: true },
      ),
      async (request, reply) => {
        const principal = principalOf(request);
        requireStaff(principal);
        const upload = { query: request.query, bytes: bytesOf(request.body) };
        const { json, companies } = await readInThread(deps.db, callerKey(principal), upload);
        await auditReads(deps, request, companies);
        return reply
          .type('application/json')
          .serializer((text: string) => text)
          .send(json as never);
      },
    ),
  );
