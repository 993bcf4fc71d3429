import type { Pool } from 'pg';
import type { z } from 'zod';
import type { Principal } from '../../platform/http/auth.ts';
import { requireEveryArea, requirePerson } from '../../platform/http/auth.ts';
import { isForEveryArea } from '../../platform/http/every-area.ts';
import { Problem } from '../../platform/http/problem.ts';
import { requireSecondPerson } from '../../platform/http/same-person.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import { maskText } from '../../shared/mask.ts';
import type { accessRequestSchema, accessSchema } from '../http-schema.ts';
import { isTableName } from '../iceberg/catalog.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import type { Lake } from '../iceberg/table.ts';
import { findTable } from '../iceberg/tables.ts';
import { readerPolicy } from './reader-policy.ts';
import { ownPolicy } from './table-policy.ts';

/** A time-limited request to see a table's personal columns unmasked. */
export type DataAccess = z.output<typeof accessSchema>;

type AccessRow = {
  acesso_id: string;
  cliente_id: string;
  solicitante: string;
  tabela: string;
  finalidade: string;
  motivo: string;
  ate: Date;
  situacao: keyof typeof statuses;
  pedido_em: Date;
  decidido_por: string | null;
};

const statuses = {
  pedido: 'requested',
  concedido: 'granted',
  recusado: 'refused',
  encerrado: 'ended',
} as const;

const accessOf = (row: AccessRow, now: Date): DataAccess => ({
  id: row.acesso_id,
  clientId: row.cliente_id,
  subject: row.solicitante,
  table: row.tabela,
  purpose: row.finalidade,
  reason: row.motivo,
  until: row.ate.toISOString(),
  status: row.situacao === 'concedido' && row.ate <= now ? 'ended' : statuses[row.situacao],
  requestedAt: row.pedido_em.toISOString(),
  decidedBy: row.decidido_por,
});

type AccessDeps = {
  readonly db: Pool;
  readonly clock: () => Date;
  readonly policies: Policies;
  readonly lake: () => Promise<Lake>;
};
type Caller = { readonly principal: Principal; readonly requestId: string };

/**
 * Maximum duration of an access request, in days. Longer access needs a new request with a new justification.
 */
const maxDays = 90;

/**
 * Records a request to see a table's personal columns.
 * @throws Problem `validation-failed` if the table does not allow the purpose, or the end time is out of
 * range
 */
export const requestAccess = async (
  { db, clock, policies, lake }: AccessDeps,
  { principal, requestId }: Caller,
  { table, purpose, reason, until }: z.output<typeof accessRequestSchema>,
  /** Runs the insertion in a transaction, unless the request is a retry, and returns the id. */
  once: (insert: (tx: Db) => Promise<string>) => Promise<string> = (insert) => transaction(db, insert),
): Promise<DataAccess> => {
  const now = clock();
  const found = isTableName(table) ? await findTable(await lake(), table) : null;
  const { purposes } = found ? await readerPolicy(await lake(), policies, found) : ownPolicy(policies, table);
  const latest = new Date(now.getTime() + maxDays * 86_400_000);
  const violations = [
    ...(purposes.includes(purpose)
      ? []
      : [
          {
            pointer: '/purpose',
            message: purposes.length
              ? `expected one of ${purposes.join(', ')}`
              : `${table} has no personal columns to which access can be granted`,
          },
        ]),
    ...(new Date(until) > now && new Date(until) <= latest
      ? []
      : [{ pointer: '/until', message: `expected a future time, no later than ${latest.toISOString()}` }]),
  ];
  if (violations.length > 0) throw new Problem('validation-failed', 'See violations.', { violations });
  const id = newId('acc', now);
  const storedId = await once(async (tx) => {
    await tx.query(
      `INSERT INTO acessos_dados (acesso_id, cliente_id, solicitante, tabela, finalidade, motivo, ate, pedido_em)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8)`,
      [id, principal.clientId, principal.subject, table, purpose, maskText(reason), until, now],
    );
    const detail = { table, purpose, until };
    await recordAudit(tx, {
      at: now,
      by: principal.subject,
      action: 'data_access.request',
      resource: id,
      requestId,
      detail,
    });
    return id;
  });

  const { rows } = await db.query<AccessRow>('SELECT * FROM acessos_dados WHERE acesso_id = $1', [storedId]);
  return accessOf(onlyRow(rows), now);
};

const onlyRow = (rows: readonly AccessRow[]): AccessRow => {
  const [row] = rows;
  if (!row) throw new Error('the stored access request was not found');
  return row;
};

/**
 * Lists access requests, newest first: everyone's for an administrator of all bank departments (areas),
 * otherwise the caller's own.
 */
export const listAccess = async (
  { db, clock }: Pick<AccessDeps, 'db' | 'clock'>,
  { clientId, subject, scopes, areas }: Principal,
): Promise<DataAccess[]> => {
  const { rows } = await db.query<AccessRow>(
    `SELECT * FROM acessos_dados WHERE $1 OR (cliente_id = $2 AND solicitante = $3) ORDER BY acesso_id DESC LIMIT 200`,
    [scopes.has('admin') && isForEveryArea({ areas }), clientId, subject],
  );
  return rows.map((row) => accessOf(row, clock()));
};

const decisions = {
  grant: { from: 'pedido', to: 'concedido' },
  refuse: { from: 'pedido', to: 'recusado' },
  end: { from: 'concedido', to: 'encerrado' },
} as const;

export type AccessDecision = keyof typeof decisions;

/**
 * Grants, denies or revokes an access request. Requesters cannot grant their own. A grant applies in every
 * bank department (area) that its holder belongs to, now or later, so only an administrator of all
 * departments may decide.
 * @throws Problem `not-found`, `second-person-required`, or `conflict` if it was already decided
 */
export const decideAccess = async (
  { db, clock }: Pick<AccessDeps, 'db' | 'clock'>,
  { principal, requestId }: Caller,
  id: string,
  decision: AccessDecision,
): Promise<DataAccess> => {
  const now = clock();
  requireEveryArea(principal, 'Deciding on access to personal data');
  if (decision === 'grant') requirePerson(principal, 'grant access to personal data');
  const { from, to } = decisions[decision];
  return transaction(db, async (tx) => {
    const { rows } = await tx.query<AccessRow>(
      'SELECT * FROM acessos_dados WHERE acesso_id = $1 FOR NO KEY UPDATE',
      [id],
    );
    const [found] = rows;
    if (!found) throw new Problem('not-found', `Access request ${id} not found.`);
    if (decision === 'grant')
      await requireSecondPerson(
        tx,
        principal,
        found.solicitante,
        'You cannot grant your own access request.',
      );
    if (found.situacao !== from)
      throw new Problem('conflict', `The request is ${accessOf(found, now).status}.`);
    const { rows: changed } = await tx.query<AccessRow>(
      'UPDATE acessos_dados SET situacao = $2, decidido_por = $3, decidido_em = $4 WHERE acesso_id = $1 RETURNING *',
      [id, to, principal.subject, now],
    );
    const detail = { table: found.tabela, subject: found.solicitante };
    await recordAudit(tx, {
      at: now,
      by: principal.subject,
      action: `data_access.${decision}`,
      resource: id,
      requestId,
      detail,
    });
    return accessOf(onlyRow(changed), now);
  });
};

/** Returns the tables whose personal columns this user may currently see unmasked. */
export const grantedTables = async (
  db: Db,
  { clientId, subject }: Pick<Principal, 'clientId' | 'subject'>,
  now: Date,
): Promise<Set<string>> => {
  const { rows } = await db.query<{ tabela: string }>(
    `SELECT tabela FROM acessos_dados
     WHERE cliente_id = $1 AND solicitante = $2 AND situacao = 'concedido' AND ate > $3`,
    [clientId, subject, now],
  );
  return new Set(rows.map(({ tabela }) => tabela));
};
