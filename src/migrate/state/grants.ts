import type { Db, Tx } from '../../platform/postgres/pool.ts';

// PostgreSQL drops an object's privileges with it, and gives a new object its default privileges.

/** One privilege on a relation, column, routine or type. */
export type Grant = {
  readonly oid: number;
  readonly identity: string;
  /** The object as GRANT names it, such as `TABLE novo.cota`. */
  readonly object: string;
  /** Such as `SELECT`, or `SELECT (cpf)`. */
  readonly privilege: string;
  /** The quoted name of the column, if the privilege is limited to one. */
  readonly column: string | null;
  readonly grantee: string;
  readonly isGrantable: boolean;
  /** Whether a new object may get this privilege without a GRANT. */
  readonly isDefault: boolean;
};

/** Everything that can have privileges. An object without any still has a row, whose `privilege` is null. */
const securablesSql = `
  SELECT o.oid, i.identity, kind || ' ' || i.identity AS object, part AS column,
    privilege_type || coalesce(' (' || part || ')', '') AS privilege,
    CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS grantee, is_grantable AS "isGrantable",
    (grantee = 0 AND kind IN ('ROUTINE', 'TYPE')) OR (grantee, privilege_type) IN (
      SELECT d.grantee, d.privilege_type FROM pg_default_acl, aclexplode(defaclacl) AS d) AS "isDefault"
  FROM (
    SELECT tableoid, oid, CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, NULL, relacl, relowner
      FROM pg_class WHERE relkind IN ('r', 'p', 'f', 'S', 'v', 'm')
    UNION ALL SELECT c.tableoid, c.oid, 'TABLE', quote_ident(attname), attacl, relowner
      FROM pg_class c JOIN pg_attribute ON attrelid = c.oid WHERE attacl IS NOT NULL AND NOT attisdropped
    UNION ALL SELECT tableoid, oid, 'ROUTINE', NULL, coalesce(proacl, acldefault('f', proowner)), proowner FROM pg_proc
    UNION ALL SELECT tableoid, oid, 'TYPE', NULL, coalesce(typacl, acldefault('T', typowner)), typowner
      FROM pg_type WHERE typtype IN ('d', 'e')
  ) AS o (class, oid, kind, part, acl, owner)
  CROSS JOIN pg_identify_object(o.class, o.oid, 0) AS i LEFT JOIN aclexplode(acl) ON grantee <> owner
  WHERE o.oid >= 16384 ORDER BY 3, 6, 5`;

export type Privileges = {
  /** The OID of each object, by its name in a GRANT. */
  readonly objects: ReadonlyMap<string, number>;
  readonly grants: readonly Grant[];
};

/** Reads the privileges of all roles but each object's owner. */
export const readPrivileges = async (db: Db): Promise<Privileges> => {
  const { rows } = await db.query<Grant | (Pick<Grant, 'oid' | 'object'> & { privilege: null })>(
    securablesSql,
  );

  return {
    objects: new Map(rows.map(({ object, oid }) => [object, oid])),
    grants: rows.filter((row): row is Grant => row.privilege !== null),
  };
};

/** Returns one GRANT for each object and role. */
export const grantStatements = (grants: readonly Grant[]): string[] => {
  const byEnding = Map.groupBy(
    grants,
    ({ object, grantee, isGrantable }) =>
      `ON ${object.replace(/^TABLE /, '')} TO ${grantee}${isGrantable ? ' WITH GRANT OPTION' : ''};`,
  );
  return [...byEnding].map(
    ([ending, own]) => `GRANT ${own.map(({ privilege }) => privilege).join(', ')} ${ending}`,
  );
};

const missingFrom = (other: Privileges, { grants }: Privileges): Grant[] => {
  const present = new Set(other.grants.flatMap((grant) => grantStatements([grant])));
  return grants.filter((grant) => !present.has(grantStatements([grant]).join()));
};

/** The grants of `one` that `other` lacks, on objects that were dropped or created again between the two readings. */
export const grantsOnlyIn = (one: Privileges, other: Privileges): Grant[] => {
  const surviving = new Set(other.objects.values());
  return missingFrom(other, one).filter(({ oid }) => !surviving.has(oid));
};

/**
 * The privileges on these columns that `after` lacks. A column may be dropped and added again while its table stays.
 * @param columns qualified names
 */
export const lostColumnGrants = (
  before: Privileges,
  after: Privileges,
  columns: readonly string[],
): Grant[] =>
  missingFrom(after, before).filter(
    ({ identity, column }) => column !== null && columns.includes(`${identity}.${column}`),
  );

/**
 * Keeps the objects whose exclusive lock the transaction holds, which include all that it has dropped. Other sessions
 * may drop and create the others at any time.
 */
export const privilegesOfLocked = async (tx: Tx, { objects, grants }: Privileges): Promise<Privileges> => {
  const { rows } = await tx.query<{ oid: number }>(
    `SELECT coalesce(relation, objid) AS oid FROM pg_locks
     WHERE pid = pg_backend_pid() AND locktype IN ('relation', 'object') AND mode = 'AccessExclusiveLock'`,
  );
  const locked = new Set(rows.map(({ oid }) => oid));

  return {
    objects: new Map([...objects].filter(([, oid]) => locked.has(oid))),
    grants: grants.filter(({ oid }) => locked.has(oid)),
  };
};
