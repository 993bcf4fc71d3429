import { randomUUID } from 'node:crypto';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { type Plan, schemasOf } from '../plan/plan-file.ts';
import type { PlanFiles } from '../plan/plan-folder.ts';
import { certificateIn } from '../state/certificate.ts';
import { type KnownMigration, readJournal } from '../state/journal.ts';
import { collationsOf, findObjects, recordOwned, relationsNamed, relationsOf } from '../state/objects.ts';
import { hasNotes, type MigrationRecord, type Proof } from '../state/record.ts';
import { quoted } from '../tsql/names.ts';
import type { MigrateDeps } from './deps.ts';

// Releases up to 0.3 kept a migration's state in Lastro's own database, and only the names of its objects in
// the target database. The next command run by the installation that began such a migration moves the state
// to the target.

/**
 * Returns the relations that an earlier release created or adopted. Version 0.2 kept no list, so all of the
 * plan's relations are returned if the target records any applied SQL file or loaded key range.
 */
export const earlierRelations = async (db: Db, plan: Plan): Promise<string[]> => {
  if (await hasNotes(db, 'owned')) {
    const { rows } = await db.query<{ relations: string[] }>(
      'SELECT relations FROM lastro_migrate.owned WHERE migration = $1',
      [plan.name],
    );
    if (rows[0]) return rows[0].relations;
  }
  if (!(await hasNotes(db, 'files'))) return [];
  const { rowCount } = await db.query(
    `SELECT FROM lastro_migrate.files WHERE migration = $1
     UNION ALL SELECT FROM lastro_migrate.ranges WHERE migration = $1 LIMIT 1`,
    [plan.name],
  );
  return rowCount === 0 ? [] : relationsOf(plan);
};

const earlierProof = async ({ pool }: MigrateDeps, { name }: Plan): Promise<Proof | null> => {
  const { rows } = await pool.query<{ jws: string }>(
    'SELECT certificate AS jws FROM migration_certificates WHERE migration = $1 ORDER BY issued_at DESC LIMIT 1',
    [name],
  );
  if (!rows[0]) return null;
  const journal = await readJournal(pool, name);
  const tables = certificateIn(rows[0].jws).tables.map(({ source, root }) => [
    source,
    { root, ranges: journal.get(source)?.ranges ?? [] },
  ]);
  return { jws: rows[0].jws, tables: Object.fromEntries(tables), counters: [] };
};

/**
 * Builds the target's migration record from the state in this installation's database. Returns undefined if
 * this installation did not make the copy, and so cannot know whether a cutover happened. `allowsAlias`
 * accepts a target whose address has changed. `token` is the fencing token of the installation's lease.
 */
export const earlierRecord = async (
  deps: MigrateDeps,
  known: KnownMigration | undefined,
  { allowsAlias, token }: { allowsAlias: boolean; token: bigint },
): Promise<MigrationRecord | undefined> => {
  if (known?.targetId !== null || known.phase === 'rolled_back') return undefined;
  const { plan, phase, source } = known;
  // If the fencing token in the target is not lower than this installation's, another installation worked on
  // the target last.
  const { rowCount } = await deps.target.query(
    'SELECT FROM lastro_migrate.migrations WHERE name = $1 AND token < $2',
    [plan.name, String(token)],
  );
  if (rowCount === 0) return undefined;
  const { rows: loaded } = await deps.target.query<{ sha256: string }>(
    'SELECT sha256 FROM lastro_migrate.ranges WHERE migration = $1',
    [plan.name],
  );
  const journal = [...(await readJournal(deps.pool, plan.name)).values()];
  const staged = new Set(journal.flatMap(({ ranges }) => ranges.map(({ sha256 }) => sha256)));
  const isOwn =
    known.target === deps.targetName
      ? loaded.length === 0 || staged.size > 0
      : allowsAlias && loaded.length > 0 && loaded.every(({ sha256 }) => staged.has(sha256));
  if (!isOwn) return undefined;
  const proof = phase === 'switched' ? await earlierProof(deps, plan) : null;
  return { id: randomUUID(), phase, plan, folder: null, source, pairing: null, proof };
};

const identifier = String.raw`(?:"[^"]+"|[\p{L}_][\p{L}\p{N}_$]*)`;
const creation = new RegExp(
  String.raw`\bCREATE\s+(?:OR\s+REPLACE\s+)?(?:(?:MATERIALIZED|RECURSIVE|UNLOGGED)\s+)?(?:VIEW|TABLE|FUNCTION|PROCEDURE)\s+` +
    String.raw`(?:IF\s+NOT\s+EXISTS\s+)?(${identifier}(?:\.${identifier})?)`,
  'giu',
);

/**
 * Returns the names of the objects that the plan's SQL creates. Earlier releases did not record routines or
 * the objects created by `transform/`.
 */
const declaredNames = ({ before, after, transform }: PlanFiles): string[] =>
  [...before, ...after, ...transform].flatMap(({ sql }) =>
    [...sql.replace(/--.*|\/\*[\s\S]*?\*\//g, '').matchAll(creation)].flatMap(([, name]) => name ?? []),
  );

/**
 * Records the migration's ownership of the objects that an earlier release tracked only by name, and adds the
 * ownership marker to their comments.
 */
export const adoptEarlierObjects = async (tx: Tx, plan: Plan, files: PlanFiles): Promise<void> => {
  const declared = await findObjects(
    tx,
    `EXISTS (SELECT FROM unnest($1::text[]) AS path, parse_ident(path) AS parts,
         pg_identify_object_as_address(o.classid, o.oid, 0) AS address
       WHERE o.classid IN ('pg_class'::regclass, 'pg_proc'::regclass)
         AND address.object_names = CASE cardinality(parts) WHEN 1 THEN $2::text || parts ELSE parts END)`,
    [declaredNames(files), plan.name],
  );
  // The migration owns a schema only if the schema was created by a transaction that ran one of the plan's
  // SQL files.
  const schemas = await findObjects(
    tx,
    `o.classid = 'pg_namespace'::regclass AND o.oid IN (SELECT oid FROM pg_namespace WHERE nspname = ANY ($1))
     AND o.writer::text IN (SELECT xmin::text FROM lastro_migrate.files WHERE migration = $2)`,
    [
      schemasOf(plan).filter((name) =>
        files.before.some(({ sql }) => sql.includes(`CREATE SCHEMA ${quoted(name)}`)),
      ),
      plan.name,
    ],
  );
  const relations = await relationsNamed(tx, await earlierRelations(tx, plan));
  const planned = await relationsNamed(tx, relationsOf(plan));
  await recordOwned(tx, plan.name, [
    ...relations,
    ...declared.filter(({ oid }) => !planned.some((each) => each.oid === oid)),
    ...schemas,
    ...(await collationsOf(tx, plan)),
  ]);
};
