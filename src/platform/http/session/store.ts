import { hash, hkdfSync, randomBytes } from 'node:crypto';
import { CompactEncrypt, compactDecrypt } from 'jose';
import type { Pool } from 'pg';
import { openSerialQueue } from '../../concurrency.ts';
import { type Db, transaction } from '../../postgres/pool.ts';
import { recordAudit } from '../../security/audit.ts';
import type { Tokens } from './issuer.ts';

export type Session = { readonly subject: string; readonly tokens: Tokens; readonly expiresAt: Date };

/**
 * Returns the session id for a cookie's secret. The table stores only this hash and tokens encrypted with the
 * secret, so access to the database or a backup does not allow hijacking a session.
 */
const idOf = (secret: string): string => hash('sha256', secret, 'base64url');
const keyOf = (secret: string): Uint8Array =>
  new Uint8Array(hkdfSync('sha256', secret, '', 'lastro session tokens', 32));

const seal = (secret: string, tokens: Tokens): Promise<string> =>
  new CompactEncrypt(Buffer.from(JSON.stringify(tokens)))
    .setProtectedHeader({ alg: 'dir', enc: 'A256GCM' })
    .encrypt(keyOf(secret));

const unseal = async (secret: string, sealed: string): Promise<Tokens> => {
  const { plaintext } = await compactDecrypt(sealed, keyOf(secret));
  return JSON.parse(Buffer.from(plaintext).toString()) as Tokens;
};

/** Creates a session and returns the secret for its cookie. */
export const createSession = async (
  db: Pool,
  {
    subject,
    name,
    tokens,
    now,
    expiresAt,
    requestId,
    staff,
  }: Session & { name: string; now: Date; requestId: string; staff?: { scopes: string[]; areas: string[] } },
): Promise<string> => {
  const secret = randomBytes(32).toString('base64url');
  const sealed = await seal(secret, tokens);
  await transaction(db, async (tx) => {
    await tx.query(
      `INSERT INTO usuarios_portal (usuario_id, nome, ultima_entrada, staff_scopes, staff_areas) VALUES ($1, $2, $3, $4, $5)
       ON CONFLICT (usuario_id) DO UPDATE SET nome = $2, ultima_entrada = $3, staff_scopes = $4, staff_areas = $5`,
      [subject, name, now, staff?.scopes ?? null, staff?.areas ?? null],
    );
    await tx.query('DELETE FROM sessoes_portal WHERE expira_em <= $1', [now]);
    await tx.query(
      `INSERT INTO sessoes_portal (sessao_id, usuario_id, tokens_cifrados, criada_em, expira_em)
       VALUES ($1, $2, $3, $4, $5)`,
      [idOf(secret), subject, sealed, now, expiresAt],
    );
    await recordAudit(tx, { at: now, by: subject, action: 'session.start', resource: subject, requestId });
  });
  return secret;
};

/**
 * Returns the session for a secret, or null if it is unknown or expired. `lock` prevents concurrent
 * refreshes.
 */
export const readSession = async (
  db: Db,
  secret: string,
  { now, lock = false }: { now: Date; lock?: boolean },
): Promise<Session | null> => {
  const { rows } = await db.query<{ usuario_id: string; tokens_cifrados: string; expira_em: Date }>(
    `SELECT usuario_id, tokens_cifrados, expira_em FROM sessoes_portal WHERE sessao_id = $1 AND expira_em > $2
     ${lock ? 'FOR UPDATE' : ''}`,
    [idOf(secret), now],
  );
  const [row] = rows;
  if (!row) return null;
  return {
    subject: row.usuario_id,
    tokens: await unseal(secret, row.tokens_cifrados),
    expiresAt: row.expira_em,
  };
};

/**
 * A refresh holds a database connection while it calls the issuer. Running refreshes one at a time leaves the
 * rest of the pool for orders, even with many users or a slow issuer.
 */
const serially = openSerialQueue();

/**
 * Refreshes the session's tokens if they are stale. Only one of several concurrent requests calls the issuer,
 * since most issuers end the session if a refresh token is used twice (RFC 9700, 4.14.2).
 */
export const refreshSession = (
  db: Pool,
  secret: string,
  {
    now,
    isStale,
    refresh,
  }: { now: Date; isStale: (tokens: Tokens) => boolean; refresh: (tokens: Tokens) => Promise<Tokens> },
): Promise<Session | null> =>
  serially(() =>
    transaction(db, async (tx) => {
      const session = await readSession(tx, secret, { now, lock: true });
      if (!session || !isStale(session.tokens)) return session;
      const tokens = await refresh(session.tokens);
      await tx.query('UPDATE sessoes_portal SET tokens_cifrados = $2 WHERE sessao_id = $1', [
        idOf(secret),
        await seal(secret, tokens),
      ]);
      return { ...session, tokens };
    }),
  );

/** Ends one session or, with `everywhere`, all sessions of its user. */
export const endSessions = (
  db: Pool,
  secret: string,
  { everywhere, now, requestId }: { everywhere: boolean; now: Date; requestId: string },
): Promise<void> =>
  transaction(db, async (tx) => {
    const { rows } = await tx.query<{ usuario_id: string }>(
      'DELETE FROM sessoes_portal WHERE sessao_id = $1 RETURNING usuario_id',
      [idOf(secret)],
    );
    const subject = rows[0]?.usuario_id;
    if (subject === undefined) return;
    if (everywhere) await tx.query('DELETE FROM sessoes_portal WHERE usuario_id = $1', [subject]);
    await recordAudit(tx, {
      at: now,
      by: subject,
      action: 'session.end',
      resource: subject,
      requestId,
      detail: { everywhere },
    });
  });

/**
 * Ends the sessions that a database restore brought back, since their users may have signed out after the
 * restore point.
 */
export const endRestoredSessions = async (db: Pool): Promise<void> => {
  await db.query('DELETE FROM sessoes_portal USING recovery_state WHERE criada_em < behind_since');
};
