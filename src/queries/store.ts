import type { Principal } from '../platform/http/auth.ts';
import { Problem } from '../platform/http/problem.ts';
import { requireVersion } from '../platform/http/versions.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';
import type { Definitions, Kind } from './definitions.ts';
import { hasWrittenCpf, mentionsCpf, withoutCpfDefaults } from './shared-cpfs.ts';

/** Whoever opens or changes a saved query or a dashboard. */
export type User = Pick<Principal, 'clientId' | 'subject' | 'areas'>;

/** A change: on whose behalf it is made, and what the audit trail records. */
export type Change = {
  readonly user: User;
  readonly by: string;
  readonly at: Date;
  readonly requestId?: string;
};

export type Saved<K extends Kind> = {
  readonly id: string;
  readonly clientId: string;
  readonly subject: string;
  readonly ownerName: string;
  readonly sharedWith: string | null;
  readonly definition: Definitions[K];
  /** The parameters whose default is withheld from this user, because it may be a CPF. */
  readonly hiddenDefaults?: string[];
  readonly changedAt: Date;
  /** When an erasure changed it, unless it was saved since. */
  readonly redactedAt: Date | null;
  /** For a query, those of its owner's dashboards that show it and that the user may open. */
  readonly dashboards: { id: string; name: string; sharedWith: string | null }[];
};

const maxPerOwner = 500;

export const isOwner = (user: User, saved: Pick<User, 'clientId' | 'subject'>): boolean =>
  user.clientId === saved.clientId && user.subject === saved.subject;

/** SQL for: the user in $1 to $3 owns the row, or is in the area that it is shared with. */
const isOpenSql = (row: string): string =>
  `(${row}.client_id = $1 AND ${row}.subject = $2 OR ${row}.shared_with = '*' OR ${row}.shared_with = ANY ($3)
    OR ${row}.shared_with IS NOT NULL AND '*' = ANY ($3))`;

// Sharing a dashboard also shares its owner's queries on it. It cannot pass on a query of somebody else.
const selectSql = `
  SELECT id, client_id AS "clientId", subject, coalesce(u.nome, subject) AS "ownerName", shared_with AS "sharedWith",
    definition, changed_at AS "changedAt", coalesce(dashboards, '[]') AS dashboards,
    CASE WHEN redacted_at >= changed_at THEN redacted_at END AS "redactedAt"
  FROM saved_analyses a LEFT JOIN usuarios_portal u ON u.usuario_id = a.subject
  CROSS JOIN LATERAL (
    SELECT jsonb_agg(jsonb_build_object('id', d.id, 'name', d.definition->'name', 'sharedWith', d.shared_with) ORDER BY d.id)
    FROM saved_analyses d
    WHERE a.kind = 'query' AND d.kind = 'dashboard' AND (d.client_id, d.subject) = (a.client_id, a.subject)
      AND ${isOpenSql('d')} AND d.definition->'panels' @> jsonb_build_array(jsonb_build_object('query', a.id))
  ) showing (dashboards)
  WHERE kind = $4 AND ($5::text[] IS NULL OR id = ANY ($5))
    AND ($1::text IS NULL OR ${isOpenSql('a')} OR dashboards IS NOT NULL)
  ORDER BY lower(definition->>'name'), id`;

/** What somebody other than the owner gets: no default CPFs, and nothing at all if a CPF is written in the text. */
const forOthers = <K extends Kind>(saved: Saved<K>): Saved<K>[] => {
  if (hasWrittenCpf(saved.definition)) {
    return [];
  }

  const dashboards = saved.dashboards.filter(({ name }) => !mentionsCpf(name));
  return [{ ...saved, ...withoutCpfDefaults(saved.definition), dashboards }];
};

/** Lists by name what a user may open, or everything if `user` is null. */
export const listSaved = async <K extends Kind>(
  db: Db,
  user: User | null,
  kind: K,
  ids?: readonly string[],
): Promise<Saved<K>[]> => {
  const who = [user?.clientId ?? null, user?.subject ?? null, [...(user?.areas ?? [])]];
  const { rows } = await db.query<Saved<K>>(selectSql, [...who, kind, ids ?? null]);

  return rows.flatMap((saved) => (user === null || isOwner(user, saved) ? [saved] : forOthers(saved)));
};

/** @throws Problem `not-found`, also for one that is not shared with the user */
export const findSaved = async <K extends Kind>(
  db: Db,
  user: User | null,
  kind: K,
  id: string,
): Promise<Saved<K>> => {
  const [found] = await listSaved(db, user, kind, [id]);
  if (!found)
    throw new Problem(
      'not-found',
      `No such ${kind}: ${id}. It may have been deleted, or not be shared with you.`,
    );
  return found;
};

/** @throws Problem `not-found`; `forbidden` if it belongs to somebody else */
const findOwn = async <K extends Kind>(db: Db, user: User, kind: K, id: string): Promise<Saved<K>> => {
  const found = await findSaved(db, user, kind, id);
  if (!isOwner(user, found))
    throw new Problem('forbidden', `Only its owner can change this ${kind}. Save a copy.`);
  return found;
};

/** The part of a query or a dashboard that an edit replaces, and that its version covers. */
export const contentOf = ({
  sharedWith,
  definition,
}: Pick<Saved<Kind>, 'sharedWith' | 'definition'>): object => ({
  sharedWith,
  definition,
});

/**
 * Locks one of the user's queries or dashboards for an edit.
 * @throws Problem as `findOwn`; `conflict` if it has changed since the version `basedOn`
 */
export const lockForEdit = async <K extends Kind>(
  tx: Tx,
  user: User,
  kind: K,
  edit: Pick<Saved<K>, 'id' | 'sharedWith' | 'definition'> & { basedOn: string | undefined },
): Promise<void> => {
  await tx.query('SELECT FROM saved_analyses WHERE kind = $1 AND id = $2 FOR UPDATE', [kind, edit.id]);
  const stored = await findOwn(tx, user, kind, edit.id);

  requireVersion(edit.basedOn, { stored: contentOf(stored), edited: contentOf(edit) });
};

/** @throws Problem `conflict` if saving this would give a CPF in a text to somebody else */
const refuseSharedCpf = async (
  tx: Tx,
  user: User,
  { id, sharedWith, definition }: Pick<Saved<Kind>, 'id' | 'sharedWith' | 'definition'>,
): Promise<void> => {
  const refusal = (subject: string): Problem =>
    new Problem(
      'conflict',
      `${subject} has a CPF, which its readers may not be allowed to see. Remove the CPF, or use a text parameter in SQL; otherwise share neither the query nor a dashboard that shows it.`,
      { members: { reason: 'cpf_shared' } },
    );

  if ('sql' in definition) {
    const [stored] = await listSaved(tx, user, 'query', [id]);
    const isShared = sharedWith !== null || stored?.dashboards.some((each) => each.sharedWith !== null);
    if (isShared && hasWrittenCpf(definition)) {
      throw refusal(`The SQL, name or description of the query ${id}`);
    }
    return;
  }

  if (sharedWith === null) {
    return;
  }
  if (hasWrittenCpf(definition)) {
    throw refusal("The dashboard's name or description");
  }

  const shownIds = definition.panels.map(({ query }) => query);
  const shown = await listSaved(tx, user, 'query', shownIds);
  const leaking = shown.find((query) => hasWrittenCpf(query.definition));
  if (leaking) {
    throw refusal(`The SQL, name or description of the query ${leaking.id}`);
  }
};

/**
 * Creates or replaces one of the user's queries or dashboards.
 * @throws Problem `forbidden` if it is shared with an area that the user is not in; `conflict` if the id is somebody
 * else's, the user has too many, or it would share a CPF
 */
export const putSaved = async <K extends Kind>(
  tx: Tx,
  { user, by, at, requestId }: Change,
  kind: K,
  { id, sharedWith, definition }: Pick<Saved<K>, 'id' | 'sharedWith' | 'definition'>,
): Promise<void> => {
  if (sharedWith !== null && !user.areas.has('*') && !user.areas.has(sharedWith))
    throw new Problem(
      'forbidden',
      `You can share only with your own areas, and ${sharedWith} is not one of them.`,
    );

  await refuseSharedCpf(tx, user, { id, sharedWith, definition });

  const others = await tx.query(
    'SELECT FROM saved_analyses WHERE client_id = $1 AND subject = $2 AND kind = $3 AND id <> $4',
    [user.clientId, user.subject, kind, id],
  );
  if (others.rows.length >= maxPerOwner)
    throw new Problem('conflict', `A user can save at most ${maxPerOwner} of these. Delete one first.`, {
      members: { reason: 'too_many' },
    });

  const { rowCount } = await tx.query(
    `INSERT INTO saved_analyses AS a (kind, id, client_id, subject, shared_with, definition, changed_at)
     VALUES ($1, $2, $3, $4, $5, $6, $7)
     ON CONFLICT (kind, id) DO UPDATE SET shared_with = $5, definition = $6, changed_at = $7
     WHERE a.client_id = $3 AND a.subject = $4`,
    [kind, id, user.clientId, user.subject, sharedWith, JSON.stringify(definition), at],
  );
  if (rowCount !== 1)
    throw new Problem('conflict', `The ${kind} ${id} belongs to somebody else. Give yours another id.`, {
      members: { reason: 'id_taken' },
    });

  await recordAudit(tx, { at, by, requestId, action: `${kind}.save`, resource: id, detail: { sharedWith } });
};

/** @throws Problem as `findOwn`; `conflict` for a query that one of the user's dashboards shows */
export const deleteSaved = async (
  tx: Tx,
  { user, by, at, requestId }: Change,
  kind: Kind,
  id: string,
): Promise<void> => {
  const [showing] = (await findOwn(tx, user, kind, id)).dashboards;
  if (showing)
    throw new Problem('conflict', `The dashboard ${showing.id} shows this query. Remove its panel first.`, {
      members: { reason: 'query_in_dashboard' },
    });

  await tx.query('DELETE FROM saved_analyses WHERE kind = $1 AND id = $2', [kind, id]);
  await recordAudit(tx, { at, by, requestId, action: `${kind}.delete`, resource: id });
};
