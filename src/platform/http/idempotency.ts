import { hash } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { type Db, prepared } from '../postgres/pool.ts';
import { callerKey, type Principal } from './auth.ts';
import { BodyFromThread, comparableJson } from './hooks/json-body.ts';
import { Problem } from './problem.ts';

/**
 * An idempotency key with its owner and the hash of the request body. `writtenHash` computes the hash that releases up
 * to 0.5.0 stored, which depends on the order of the body's members.
 */
export type IdempotencyKey = { owner: string; key: string; bodyHash: string; writtenHash?: () => string };

/** The response to a POST, which is returned again if the request is repeated. */
export type StoredResponse = { status: number; location: string; body: string };

export const idempotencyHours = 24;

/**
 * Reads the Idempotency-Key header. It must be printable ASCII without spaces, which any client library can
 * send and is safe to log.
 */
export const idempotencyHeader = (headers: IncomingHttpHeaders): string | undefined => {
  const header = headers['idempotency-key'];
  if (header === undefined) return undefined;
  if (typeof header === 'string' && /^[\x21-\x7e]{1,255}$/.test(header)) return header;
  throw new Problem('validation-failed', 'The Idempotency-Key header is not valid.', {
    violations: [
      { pointer: '', message: 'Idempotency-Key: expected 1 to 255 printable characters without spaces' },
    ],
  });
};

/**
 * Builds a request's idempotency key, or returns undefined if the request has none. The hash is that of the body's
 * JSON value, however it is written. It includes the kind of request (`use`), so that an order's response is
 * never replayed for a report request, which needs another scope.
 */
export const keyOfBody = (
  principal: Pick<Principal, 'clientId' | 'subject'>,
  key: string | undefined,
  use: 'order' | 'report' | 'decision' | `/v1/${string}`,
  body: unknown,
): IdempotencyKey | undefined => {
  if (key === undefined) return undefined;

  const hashOf = (json: string): string => hash('sha256', `["${use}",${json}]`);
  const isFromThread = body instanceof BodyFromThread;
  return {
    owner: callerKey(principal),
    key,
    bodyHash: hashOf(isFromThread ? body.canonical : comparableJson(body)),
    writtenHash: () => hashOf(isFromThread ? body.json : JSON.stringify(body ?? null)),
  };
};

/**
 * SQL that stores responses under their idempotency keys, in the transaction that does the work, alone or as part of a
 * larger statement. `rows` is a relation with the columns of `storedResponseRow` and `em`, the time.
 *
 * It returns the keys that were stored. A key is not stored if a response or a running transaction already has it; its
 * work must then not be done. An advisory lock marks a running transaction, because an uncommitted row can be waited
 * for but not seen. If two rows have the same key, PostgreSQL rejects the whole statement.
 */
export const storeResponsesSql = (
  rows: string,
): string => `INSERT INTO chaves_idempotencia AS k (cliente_id, chave, hash_corpo, status_http, local_http,
         resposta, expira_em)
       SELECT cliente_id, chave, hash_corpo, status_http, local_http, resposta, expira_em FROM ${rows}
       WHERE chave IS NOT NULL AND pg_try_advisory_xact_lock(hashtextextended(cliente_id || ' ' || chave, 8080))
       -- An expired response remains until the next retention run, so the new one replaces it here.
       ON CONFLICT (cliente_id, chave) DO UPDATE
         SET hash_corpo = excluded.hash_corpo, status_http = excluded.status_http,
           local_http = excluded.local_http, resposta = excluded.resposta, expira_em = excluded.expira_em
         WHERE k.expira_em <= (SELECT min(em) FROM ${rows})
       RETURNING cliente_id, chave`;

export type ResponseToStore = IdempotencyKey & StoredResponse & { expiresAt: Date };

export const storedResponseRow = (response: ResponseToStore | null) =>
  response && {
    cliente_id: response.owner,
    chave: response.key,
    hash_corpo: response.bodyHash,
    status_http: response.status,
    local_http: response.location,
    resposta: response.body,
    expira_em: response.expiresAt,
  };

export const responseToStore = (
  key: IdempotencyKey,
  response: StoredResponse,
  now: Date,
): ResponseToStore => ({
  ...key,
  ...response,
  expiresAt: new Date(now.getTime() + idempotencyHours * 3_600_000),
});

const storeOneResponseSql = `
  WITH resposta AS (
    SELECT * FROM json_to_record($1) AS r (cliente_id text, chave text, hash_corpo text, status_http int, local_http text,
      resposta text, expira_em timestamptz, em timestamptz)
  ) ${storeResponsesSql('resposta')}`;

/**
 * Stores one response.
 * @throws Problem `request-in-progress` if the key is in use; the transaction must be rolled back
 */
export const storeResponse = async (
  db: Db,
  key: IdempotencyKey,
  response: StoredResponse,
  now: Date,
): Promise<void> => {
  const row = { ...storedResponseRow(responseToStore(key, response, now)), em: now };
  const { rowCount } = await db.query(storeOneResponseSql, [JSON.stringify(row)]);
  if (rowCount !== 1) throw requestInProgress();
};

/** The 409 for a request whose idempotency key is in use. */
export const requestInProgress = (): Problem =>
  new Problem('request-in-progress', 'A request with this Idempotency-Key is still running.', {
    headers: { 'retry-after': '1' },
  });

type IdempotencyRow = {
  locked: boolean;
  hash_corpo: string | null;
  status_http: number | null;
  local_http: string | null;
  resposta: string | null;
};

export type KeyState =
  { state: 'free' } | { state: 'running' } | ({ state: 'answered'; bodyHash: string } & StoredResponse);

const idempotencyKeySql = prepared(
  'idempotency.key',
  `SELECT pg_try_advisory_xact_lock(hashtextextended($1 || ' ' || $2, 8080)) AS locked, k.*
     FROM (SELECT 1) one
     LEFT JOIN chaves_idempotencia k ON k.cliente_id = $1 AND k.chave = $2 AND k.expira_em > $3`,
);

/** Returns the state of an idempotency key. If it is free, claims it for the transaction. */
export const claimIdempotencyKey = async (
  tx: Db,
  owner: string,
  key: string,
  now: Date,
): Promise<KeyState> => {
  const { rows } = await tx.query<IdempotencyRow>(idempotencyKeySql([owner, key, now]));
  const row = rows[0];
  if (row?.hash_corpo != null)
    return {
      state: 'answered',
      bodyHash: row.hash_corpo,
      status: row.status_http ?? 201,
      location: row.local_http ?? '',
      body: row.resposta ?? '',
    };
  return { state: row?.locked ? 'free' : 'running' };
};

/**
 * Does a request's work and stores the response under its idempotency key, if it has one. Both commit with the
 * transaction.
 * @throws Problem `request-in-progress` if another request with this key is still running
 */
export const respondOnce = async (
  tx: Db,
  key: IdempotencyKey | undefined,
  now: Date,
  work: () => Promise<StoredResponse>,
): Promise<StoredResponse> => {
  if (!key) return work();
  if ((await claimIdempotencyKey(tx, key.owner, key.key, now)).state !== 'free') throw requestInProgress();
  const response = await work();
  await storeResponse(tx, key, response, now);
  return response;
};

/** Names what the first request created, so that a caller who meant to retry does not create it again. */
const keyReused = (location: string): Problem => {
  const reused = 'This Idempotency-Key was used with a different body in the last 24 hours';
  if (location === '')
    return new Problem('idempotency-key-reused', `${reused}. Use a new key for a new request.`);

  const orderKey = /^\/v1\/orders\/(.+)/.exec(location)?.[1];
  return new Problem(
    'idempotency-key-reused',
    `${reused}, and that request created ${location}. Use a new key only if you want another.`,
    { members: { location, ...(orderKey && { orderKey }) } },
  );
};

/**
 * The response stored under this key, or null.
 * @throws Problem `idempotency-key-reused` if the key was used with another body
 */
export const previousResponse = async (
  db: Db,
  { owner, key, bodyHash, writtenHash }: IdempotencyKey,
  now: Date,
): Promise<StoredResponse | null> => {
  // This call only looks up the stored response. It runs outside a transaction, so the advisory lock that it
  // takes on the idempotency key is released at once.
  const found = await claimIdempotencyKey(db, owner, key, now);
  if (found.state !== 'answered') return null;

  if (found.bodyHash !== bodyHash && found.bodyHash !== writtenHash?.()) throw keyReused(found.location);
  return { status: found.status, location: found.location, body: found.body };
};
