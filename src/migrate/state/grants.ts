import pg from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { isWrittenHere, lockedOids } from './objects.ts';
import { missingObject, runUnless } from './savepoint.ts';

// PostgreSQL drops an object's owner and privileges with it. The target keeps them until a run has created the object again,
// which may be a later run. It also notes which of them the plan's files gave, because those must follow the files.

/** A privilege, or an owner other than the current role. */
type Grant = {
  readonly sql: string;
  /** The REVOKE that undoes it. An owner has none. */
  readonly undo: string | null;
  /** Whether a new object may get this privilege without a GRANT. */
  readonly isDefault: boolean;
};

/** A schema, relation, routine or type, or a column that has privileges of its own. */
type Securable = {
  readonly oid: number;
  /** As GRANT names it, such as `TABLE novo.cota`. */
  readonly object: string;
  /** `object`, followed by the name of a column. */
  readonly key: string;
  readonly grants: readonly Grant[];
};

type Given = Pick<Grant, 'sql' | 'undo'> & { readonly key: string; readonly byTransformation: boolean };

type Access = { readonly withheld: readonly Securable[]; readonly given: readonly Given[] };

/** A new owner needs its privileges on the schema first, and a column's sequence follows the owner of its table. */
const readSecurables = async (db: Db, condition = 'true'): Promise<Securable[]> => {
  const { rows } = await db.query<Securable>(
    `SELECT o.oid, object, concat(object, part) AS key, ARRAY(
       SELECT json_build_object('sql', format('ALTER %s OWNER TO %s', object, owner::regrole), 'undo', NULL, 'isDefault', false)
         WHERE part IS NULL AND pg_get_userbyid(owner) <> current_user
       UNION ALL SELECT json_build_object(
           'sql', format('GRANT %s%s ON %s TO %s%s', privilege_type, part, object, role, CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END),
           'undo', format('REVOKE %s%s ON %s FROM %s', privilege_type, part, object, role),
           'isDefault', (grantee = 0 AND kind IN ('ROUTINE', 'TYPE')) OR (grantee, privilege_type) IN (
             SELECT d.grantee, d.privilege_type FROM pg_default_acl, aclexplode(defaclacl) AS d WHERE defaclnamespace IN (0, namespace)))
         FROM aclexplode(acl), LATERAL (SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END) AS r (role)
         WHERE grantee <> owner) AS grants
     FROM (
       SELECT tableoid, oid, xmin, 0::oid, 'SCHEMA', NULL, nspacl, nspowner FROM pg_namespace
       UNION ALL SELECT tableoid, oid, xmin, relnamespace, CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, NULL, relacl, relowner
         FROM pg_class WHERE relkind IN ('r', 'p', 'f', 'S', 'v', 'm') AND relpersistence <> 't'
       UNION ALL SELECT c.tableoid, c.oid, a.xmin, NULL, 'TABLE', format(' (%I)', attname), attacl, relowner
         FROM pg_class c JOIN pg_attribute a ON attrelid = c.oid WHERE attacl IS NOT NULL AND NOT attisdropped
       UNION ALL SELECT tableoid, oid, xmin, pronamespace, 'ROUTINE', NULL, coalesce(proacl, acldefault('f', proowner)), proowner FROM pg_proc
       UNION ALL SELECT tableoid, oid, xmin, typnamespace, 'TYPE', NULL, coalesce(typacl, acldefault('T', typowner)), typowner
         FROM pg_type WHERE typtype IN ('d', 'e')
     ) AS o (class, oid, writer, namespace, kind, part, acl, owner),
       pg_identify_object(o.class, o.oid, 0) AS i, concat(kind, ' ', i.identity) AS object
     WHERE o.oid >= 16384 AND ${condition} ORDER BY kind <> 'SCHEMA', kind = 'SEQUENCE', key`,
  );
  return rows;
};

const readAccess = async (db: Db, migration: string): Promise<Access> => {
  const { rows } = await db.query<Access>(
    'SELECT withheld, given FROM lastro_migrate.access WHERE migration = $1',
    [migration],
  );
  return rows[0] ?? { withheld: [], given: [] };
};

const recordAccess = async (tx: Tx, migration: string, { withheld, given }: Access): Promise<void> => {
  await tx.query(
    `INSERT INTO lastro_migrate.access VALUES ($1, $2, $3)
     ON CONFLICT (migration) DO UPDATE SET withheld = excluded.withheld, given = excluded.given`,
    [migration, JSON.stringify(withheld), JSON.stringify(given)],
  );
};

const statementsOf = (grants: readonly { readonly sql: string }[]): Set<string> =>
  new Set(grants.map(({ sql }) => sql));

/** Runs the plan's SQL, and notes the privileges and owners that it gives. */
export const notingGrants = async <Result>(
  tx: Tx,
  { migration, byTransformation }: { migration: string; byTransformation: boolean },
  work: () => Promise<Result>,
): Promise<Result> => {
  const before = statementsOf((await readSecurables(tx)).flatMap(({ grants }) => grants));
  const result = await work();

  const added = (await readSecurables(tx, isWrittenHere)).flatMap(({ key, grants }) =>
    grants
      .filter(({ sql, isDefault }) => !isDefault && !before.has(sql))
      .map(({ sql, undo }) => ({ key, sql, undo, byTransformation })),
  );
  if (added.length > 0) {
    const { withheld, given } = await readAccess(tx, migration);
    await recordAccess(tx, migration, { withheld, given: [...given, ...added] });
  }
  return result;
};

/** Runs `work`, and keeps the owners and privileges of what it drops, except those that the plan's files gave. */
export const withholdingAccess = async <Result>(
  tx: Tx,
  migration: string,
  work: () => Promise<Result>,
): Promise<Result> => {
  const before = await readSecurables(tx);
  const result = await work();

  // Other sessions may drop their own objects at any time, but not those that this transaction has locked.
  const locked = await lockedOids(tx, ['AccessExclusiveLock']);
  const remaining = await readSecurables(tx, `o.oid = ANY ('{${[...locked]}}')`);
  const surviving = new Set(remaining.map(({ key }) => key));
  const dropped = before.filter(({ oid, key }) => locked.has(oid) && !surviving.has(key));
  const droppedKeys = new Set(dropped.map(({ key }) => key));

  const { withheld, given } = await readAccess(tx, migration);
  const ofFiles = statementsOf(given);
  // An object that an interrupted run created has not got its privileges back yet.
  const waiting = new Set(withheld.map(({ key }) => key));
  const added = dropped
    .filter(({ key }) => !waiting.has(key))
    .map((each) => ({ ...each, grants: each.grants.filter(({ sql }) => !ofFiles.has(sql)) }));

  await recordAccess(tx, migration, {
    withheld: [...withheld, ...added],
    given: given.filter(({ key }) => !droppedKeys.has(key)),
  });
  return result;
};

/** Returns those of the `given` privileges that a GRANT statement gives. Changes nothing. */
const givenBy = async (tx: Tx, statement: string, given: readonly Given[]): Promise<Given[]> => {
  const present = async (): Promise<Set<string>> =>
    statementsOf((await readSecurables(tx)).flatMap(({ grants }) => grants));

  await tx.query('SAVEPOINT trial');
  for (const { undo } of given) {
    if (undo !== null) {
      await runUnless(tx, undo, missingObject);
    }
  }
  const before = await present();
  await runUnless(tx, statement, missingObject);
  const after = await present();
  await tx.query('ROLLBACK TO trial; RELEASE trial');

  return given.filter(({ sql }) => after.has(sql) && !before.has(sql));
};

/**
 * Revokes the privileges that these removed statements of `ddl/` and `views/` gave, and returns the other statements.
 * A privilege that the object had before the file ran stays. The GRANT statements that the files still have run again.
 */
export const revokeRemoved = async (
  tx: Tx,
  migration: string,
  removed: readonly string[],
): Promise<string[]> => {
  const { withheld, given } = await readAccess(tx, migration);
  const ofDefinitions = given.filter(({ byTransformation }) => !byTransformation);

  const revoked = new Set<Given>();
  const others: string[] = [];
  for (const statement of removed) {
    const privileges = /^grant .* on /is.test(statement) ? await givenBy(tx, statement, ofDefinitions) : [];
    if (privileges.length === 0) {
      others.push(statement);
    }
    for (const privilege of privileges) {
      revoked.add(privilege);
    }
  }
  if (revoked.size === 0) {
    return others;
  }

  for (const { undo } of revoked) {
    if (undo !== null) {
      await runUnless(tx, undo, missingObject);
    }
  }
  await recordAccess(tx, migration, { withheld, given: given.filter((each) => !revoked.has(each)) });
  return others;
};

/** Revokes what the last transformation granted on the objects that outlast it. */
export const revokeTransformed = async (tx: Tx, migration: string): Promise<void> => {
  const { withheld, given } = await readAccess(tx, migration);

  for (const { undo, byTransformation } of given) {
    if (byTransformation && undo !== null) {
      await runUnless(tx, undo, missingObject);
    }
  }
  await recordAccess(tx, migration, { withheld, given: given.filter((each) => !each.byTransformation) });
};

/** @throws ExpectedError if the role may not run the statement */
const repair = (tx: Tx, sql: string): Promise<boolean> =>
  runUnless(tx, sql, missingObject).catch((cause: unknown) => {
    if (!(cause instanceof pg.DatabaseError && cause.code === '42501')) {
      throw cause;
    }
    throw new ExpectedError(
      `An object that the run creates again cannot get its owner or privileges back, because \`${sql}\` fails: ${cause.message}. ` +
        "Make the migration's role a member of that owner, or drop the object",
      1,
      { cause },
    );
  });

/**
 * Gives the objects that exist again their earlier owners and privileges, and returns whether that changed any. With
 * `isComplete`, the run creates nothing more, so the other objects are forgotten.
 */
export const restoreAccess = async (tx: Tx, migration: string, isComplete: boolean): Promise<boolean> => {
  const { withheld, given } = await readAccess(tx, migration);
  if (withheld.length === 0) {
    return false;
  }

  const present = new Map((await readSecurables(tx)).map((each) => [each.key, each]));
  const waiting: Securable[] = [];
  let hasChanged = false;

  for (const earlier of withheld) {
    const now = present.get(earlier.key)?.grants ?? [];
    const [had, has] = [statementsOf(earlier.grants), statementsOf(now)];
    const repairs = [
      ...now.flatMap(({ sql, undo, isDefault }) => (isDefault && !had.has(sql) && undo) || []),
      ...[...had].filter((sql) => !has.has(sql)),
    ];

    const exists = present.has(earlier.object);
    const results = exists ? await Array.fromAsync(repairs, (sql) => repair(tx, sql)) : [false];
    hasChanged ||= results.includes(true);
    if (results.includes(false) && !isComplete) {
      waiting.push(earlier);
    }
  }

  await recordAccess(tx, migration, { withheld: waiting, given });
  return hasChanged;
};

/** Forgets the owners and privileges of a copy that was removed. */
export const forgetAccess = async (tx: Tx, migration: string): Promise<void> => {
  const { given } = await readAccess(tx, migration);
  await recordAccess(tx, migration, { withheld: [], given: given.filter((each) => each.byTransformation) });
};
