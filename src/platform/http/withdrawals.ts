import { hash } from 'node:crypto';
import type { Pool } from 'pg';
import { newId } from '../../shared/ids.ts';
import { maskText } from '../../shared/mask.ts';
import { everyClient, openCallerRecorder, subjectsNamed } from '../identity/known-callers.ts';
import type { Log } from '../log.ts';
import { refreshPeriodically } from '../periodic-refresh.ts';
import { type Db, transaction } from '../postgres/pool.ts';
import { recordAudit } from '../security/audit.ts';
import { type Authenticate, type Principal, refused } from './auth.ts';

/** One right of a token. A `document` is the CPF or CNPJ of a bank customer, from the `clients` claim. */
export type Right = { readonly type: 'scope' | 'area' | 'document'; readonly value: string };

/**
 * A revocation of an API client's rights before its tokens expire. `subject` limits it to one token subject
 * (a user or system); null means all who use the client. A null `right` means all rights.
 */
export type Withdrawal = {
  readonly id: string;
  readonly clientId: string;
  /** The user or system that loses the right: a token's subject id, a user name or an e-mail address. */
  readonly subject: string | null;
  /**
   * If `subject` is a user name or e-mail address: the subject ids of the tokens in which it has been seen,
   * if any.
   */
  readonly subjectIds?: readonly string[];
  readonly right: Right | null;
  /** True if the withdrawal applies to the report routes only. */
  readonly reportsOnly?: boolean;
  readonly reason: string;
  readonly by: string;
  readonly at: Date;
  /** When it was lifted. It still applies to the tokens issued before that, since one of them may have leaked. */
  readonly liftedAt?: Date;
};

type Deps = { readonly db: Pool; readonly clock: () => Date };

/** Stores a withdrawal. Every process applies it within seconds; see `watchWithdrawals`. */
export const withdrawRight = (
  { db, clock }: Deps,
  operator: string,
  given: { clientId: string; subject?: string; right: Right | null; reason: string; reportsOnly?: boolean },
): Promise<Withdrawal> =>
  transaction(db, async (tx) => {
    const at = clock();
    const id = newId('wdr', at);
    const { clientId, subject = null, right, reason, reportsOnly = false } = given;
    await tx.query(
      `INSERT INTO direitos_retirados (retirada_id, cliente_id, solicitante, tipo_direito, valor_direito, motivo,
         retirado_por, retirado_em, somente_relatorios)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`,
      [id, clientId, subject, right?.type ?? null, right?.value ?? null, reason, operator, at, reportsOnly],
    );
    await recordAudit(tx, {
      at,
      by: operator,
      action: 'access.withdraw',
      resource: id,
      // A withdrawn CPF or CNPJ is personal data, so it is stored with the withdrawal but not in the audit
      // trail.
      detail: {
        clientId,
        subject: subject && maskText(subject),
        reason: maskText(reason),
        ...(reportsOnly && { reportsOnly }),
        right: right?.type === 'document' ? { type: 'document' } : right,
      },
    });
    return { id, clientId, subject, right, reason, by: operator, at, reportsOnly };
  });

/** Lifts a withdrawal. Returns false if there is no active withdrawal with this id. */
export const restoreRight = ({ db, clock }: Deps, operator: string, id: string): Promise<boolean> =>
  transaction(db, async (tx) => {
    const at = clock();
    const { rowCount } = await tx.query(
      `UPDATE direitos_retirados SET devolvido_por = $2, devolvido_em = $3
       WHERE retirada_id = $1 AND devolvido_em IS NULL`,
      [id, operator, at],
    );
    if (rowCount !== 1) return false;
    await recordAudit(tx, { at, by: operator, action: 'access.restore', resource: id });
    return true;
  });

/** Returns the active withdrawals, newest first. To check a token, add those lifted in the last year. */
export const readWithdrawals = async (db: Db, { withLifted = false } = {}): Promise<Withdrawal[]> => {
  const found = await db.query<Omit<Withdrawal, 'liftedAt'> & { liftedAt: Date | null }>(
    `SELECT retirada_id AS id, cliente_id AS "clientId", solicitante AS subject,
       CASE WHEN tipo_direito IS NOT NULL THEN json_build_object('type', tipo_direito, 'value', valor_direito) END AS right,
       motivo AS reason, retirado_por AS by, retirado_em AS at, somente_relatorios AS "reportsOnly",
       devolvido_em AS "liftedAt"
     FROM direitos_retirados WHERE devolvido_em IS NULL OR ($1 AND devolvido_em > now() - interval '1 year')
     ORDER BY retirada_id DESC`,
    [withLifted],
  );
  const rows = found.rows.map(({ liftedAt, ...row }) => (liftedAt ? { ...row, liftedAt } : row));
  const names = rows.flatMap(({ subject }) => subject ?? []);
  if (names.length === 0) return rows;
  const named = await subjectsNamed(db, names);
  return rows.map((row) => {
    const subjectIds = named.get(row.subject ?? '') ?? [];
    return subjectIds.length > 0 ? { ...row, subjectIds } : row;
  });
};

/** Whether a withdrawal applies to a caller. */
export const appliesTo = (
  { clientId, subject, subjectIds = [], liftedAt }: Withdrawal,
  caller: Pick<Principal, 'clientId' | 'subject' | 'names' | 'encodedId' | 'issuedAt'>,
): boolean =>
  (liftedAt === undefined || (caller.issuedAt ?? Number.POSITIVE_INFINITY) < liftedAt.getTime()) &&
  [caller.clientId, caller.encodedId, everyClient].includes(clientId) &&
  (subject === null ||
    [caller.subject, caller.encodedId].includes(subject) ||
    subjectIds.includes(caller.subject) ||
    (caller.names ?? []).includes(subject.toLowerCase()));

/**
 * Returns the principal without its withdrawn rights. A wildcard (`*` or `admin`) is removed entirely by any
 * withdrawal of its type, since it cannot express "all but one". If the last bank department (area) or
 * customer is withdrawn, all rights are removed, since an empty list would mean every customer, or a
 * customer's data in every department.
 */
export const withoutWithdrawn = (principal: Principal, withdrawals: readonly Withdrawal[]): Principal => {
  const own = withdrawals.filter((withdrawal) => appliesTo(withdrawal, principal));
  if (own.length === 0) return principal;
  const taken = (type: Right['type']): string[] =>
    own.flatMap(({ right }) => (right?.type === type ? [right.value] : []));
  const less = (held: ReadonlySet<string>, gone: readonly string[]): ReadonlySet<string> =>
    new Set(gone.length > 0 && held.has('*') ? [] : [...held].filter((value) => !gone.includes(value)));
  const areas = less(principal.areas, taken('area'));
  const clients = less(principal.clients, taken('document'));
  const scopes = taken('scope');
  const nothingLeft =
    own.some(({ right }) => right === null) ||
    (taken('area').length > 0 && areas.size === 0) ||
    (taken('document').length > 0 && clients.size === 0);
  if (nothingLeft)
    return { ...principal, scopes: new Set(), areas: new Set(), clients: new Set(), withdrawn: true };
  return {
    ...principal,
    scopes: less(principal.scopes, scopes.length > 0 ? [...scopes, 'admin'] : []),
    areas,
    clients,
    withdrawn: true,
  };
};

const digestOf = (name: string): string => hash('sha256', name, 'base64url').slice(0, 16);

/**
 * Encodes who a download link is issued to, and which withdrawals of access already apply to them, so that
 * later ones can invalidate the link. It uses hashes instead of names, because URLs end up in logs.
 */
export const holderOf = ({ clientId, subject, names = [], withdrawalIds = [] }: Principal): string =>
  [`client ${clientId}`, ...[subject, ...names].map((name) => `subject ${name}`), ...withdrawalIds]
    .map(digestOf)
    .join('.');

/** Whether any right of a download link's holder has been withdrawn since the link was issued. */
const isWithdrawnFrom = (holder: string, withdrawals: readonly Withdrawal[]): boolean => {
  const has = (name: string): boolean => holder.split('.').includes(digestOf(name));
  return withdrawals.some(
    ({ id, clientId, subject, subjectIds = [] }) =>
      !has(id) &&
      (clientId === everyClient || has(`client ${clientId}`)) &&
      (subject === null ||
        [subject, subject.toLowerCase(), ...subjectIds].some((name) => has(`subject ${name}`))),
  );
};

/**
 * Wraps `authenticate` to remove withdrawn rights. Withdrawals are cached in memory and reloaded every
 * second, so that no request waits for the database. During an outage the last loaded ones apply.
 * @throws the database's error if the first load fails
 */
export const watchWithdrawals = async (
  authenticate: Authenticate,
  { db, log }: { db: Db; log: Log },
): Promise<{ authenticate: Authenticate; isWithdrawn: (holder: string) => boolean; close: () => void }> => {
  let byClient = new Map<string, Withdrawal[]>();
  const read = async (): Promise<void> => {
    byClient = Map.groupBy(await readWithdrawals(db, { withLifted: true }), ({ clientId }) => clientId);
  };
  await read();
  const callers = openCallerRecorder(db);
  const loops = [
    refreshPeriodically(read, { everyMs: 1_000, log, what: 'revoked permissions' }),
    refreshPeriodically(callers.flush, { everyMs: 1_000, log, what: 'known callers' }),
  ];
  return {
    authenticate: Object.assign(
      async (...request: Parameters<Authenticate>) => {
        const found = await authenticate(...request);
        callers.see(found);
        const all = [found.clientId, found.encodedId ?? [], everyClient]
          .flat()
          .flatMap((id) => byClient.get(id) ?? [])
          .filter((withdrawal) => appliesTo(withdrawal, found));
        if (all.length === 0) return found;
        // A 401 makes a client fetch a new token, and a person sign in again.
        const ofEverything = all.filter(({ right, reportsOnly }) => right === null && !reportsOnly);
        if (ofEverything.length > 0 && ofEverything.every(({ liftedAt }) => liftedAt))
          throw refused('it was issued before its access was restored; get a new one');

        const principal = { ...found, withdrawalIds: all.map(({ id }) => id) };
        const general = all.filter(({ reportsOnly }) => !reportsOnly);
        const left = withoutWithdrawn(principal, general);
        return general.length === all.length
          ? left
          : { ...left, forReports: withoutWithdrawn(principal, all) };
      },
      { wasGood: authenticate.wasGood },
    ),
    isWithdrawn: (holder) =>
      isWithdrawnFrom(
        holder,
        [...byClient.values()].flat().filter(({ liftedAt }) => !liftedAt),
      ),
    close: () => {
      for (const loop of loops) loop.close();
    },
  };
};
