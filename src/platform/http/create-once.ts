import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { type Tx, transaction } from '../postgres/pool.ts';
import { idempotencyHeader, keyOfBody, previousResponse, respondOnce } from './idempotency.ts';
import { principalOf } from './routes.ts';

/**
 * Creates a resource, unless a request with the same Idempotency-Key has done so, and returns its id. It sets the reply's
 * status and headers. Only the id is stored with the key, so the resource's content has no second copy.
 * @param collection the path under which the resource lies, such as `/v1/queries`
 * @param create stores the resource and returns its id
 * @throws Problem `request-in-progress`, `idempotency-key-reused`
 */
export const createOnce = async (
  { db, clock }: { readonly db: Pool; readonly clock: () => Date },
  { request, reply }: { request: FastifyRequest; reply: FastifyReply },
  collection: `/v1/${string}`,
  create: (tx: Tx) => Promise<string>,
): Promise<string> => {
  const now = clock();
  const key = keyOfBody(principalOf(request), idempotencyHeader(request.headers), collection, request.body);
  const previous = key && (await previousResponse(db, key, now));
  if (previous) {
    void reply.header('idempotent-replayed', 'true');
  }

  const { location } =
    previous ??
    (await transaction(db, (tx) =>
      respondOnce(tx, key, now, async () => ({
        status: 201,
        location: `${collection}/${await create(tx)}`,
        body: '',
      })),
    ));
  void reply.code(201).header('location', location);
  return location.slice(collection.length + 1);
};
