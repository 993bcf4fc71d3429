import type { FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { principalOf } from '../platform/http/routes.ts';
import { type Db, transaction } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';

/** Writes an audit row for the caller of a request. */
export const audit = (
  { db, clock }: { db: Db; clock: () => Date },
  request: FastifyRequest,
  action: string,
  resource: string,
  detail = {},
): Promise<void> =>
  recordAudit(db, {
    at: clock(),
    by: principalOf(request).subject,
    action,
    resource,
    requestId: request.id,
    detail,
  });

/** Mandates name people, so each record that a response shows is audited. */
export const auditReads = async (
  { db, clock }: { db: Pool; clock: () => Date },
  request: FastifyRequest,
  resources: readonly string[],
): Promise<void> => {
  if (resources.length === 0) return;
  await transaction(db, async (tx) => {
    for (const resource of new Set(resources))
      await audit({ db: tx, clock }, request, 'mandate.read', resource);
  });
};

/**
 * Returns the resource name to audit for each record. For a person it is just `people`, because a CPF could
 * not be erased from a sealed audit row.
 */
export const resourcesOf = (records: readonly { kind: string; key: string }[]): string[] =>
  records.flatMap(({ kind, key }) => (kind === 'companies' ? [key] : kind === 'people' ? [kind] : []));
