import { ExpectedError } from '../../../platform/errors.ts';
import type { Tx } from '../../../platform/postgres/pool.ts';
import { isCheckFile, type PlanSql } from '../../plan/plan-folder.ts';
import { statementsOf } from '../../plan/statements.ts';
import { notingGrants, restoreAccess } from '../../state/grants.ts';
import {
  forgetDropped,
  mayComment,
  recordCreated,
  restoreMarkers,
  type TargetObject,
} from '../../state/objects.ts';
import { locateParts } from '../../state/parts.ts';
import { missingObject, runUnless } from '../../state/savepoint.ts';
import { withDatabaseSettings } from '../../state/settings.ts';
import type { Build } from '../../state/transformation.ts';
import { quoted, quotedPath } from '../../tsql/names.ts';
import type { MigrateRequest } from '../deps.ts';
import { readDefinitions } from './definitions.ts';
import { restoreDisplaced } from './displaced.ts';
import { addedParts, type Catalog, readActivity, readCatalog } from './effects.ts';
import { TransformError } from './failure.ts';
import { hashTable, hashTables, haveSameRows } from './hashes.ts';
import { existingTables, transformedObjects, wholeTables } from './objects.ts';
import { requireOnlyOwnWork } from './others-work.ts';
import { resetSession, runCheck, runDeferred, runStatements } from './run-file.ts';
import { continueSerials } from './serials.ts';
import { cannotUndo, tearDown } from './teardown.ts';

// One attempt to build the new model from nothing, in one transaction.

type Request = Pick<MigrateRequest, 'plan' | 'files' | 'discard'>;

/** The existing tables that the files are expected to write. Those of ddl/ need no preparation. */
export type Expected = { readonly filled: readonly string[]; readonly copies: readonly string[] };

/** The files wrote other existing tables. The attempt must be undone, because nobody has looked at their earlier rows. */
export class UnexpectedWrites extends Error {
  readonly found: Expected;

  constructor(found: Expected) {
    super(`transform/ wrote ${[...found.filled, ...found.copies].join(', ')}`);
    this.found = found;
  }
}

/** The plan's tables with their copied columns, by the names that PostgreSQL prints. */
const copiedColumns = async (tx: Tx, { plan }: Request): Promise<Map<string, string[]>> => {
  const { rows } = await tx.query<{ identity: string }>(
    `SELECT identity FROM unnest($1::regclass[]) WITH ORDINALITY AS t (oid, number),
       pg_identify_object('pg_class'::regclass, t.oid, 0) ORDER BY number`,
    [plan.tables.map(({ target }) => quotedPath(target))],
  );
  return new Map(
    plan.tables.map(({ columns }, at) => [
      rows[at]?.identity ?? '',
      columns.map(({ target }) => quoted(target)),
    ]),
  );
};

/** Sorts the existing tables that the files wrote by who created them. */
type Sorter = (tables: readonly string[]) => Expected & { readonly lasting: readonly string[] };

const sorterOf =
  (copies: ReadonlyMap<string, unknown>, owned: readonly TargetObject[]): Sorter =>
  (tables) => {
    const isOwned = (table: string): boolean => owned.some(({ identity }) => identity === table);
    const others = tables.filter((table) => !copies.has(table));

    return {
      copies: tables.filter((table) => copies.has(table)),
      lasting: others.filter(isOwned),
      filled: others.filter((table) => !isOwned(table)),
    };
  };

type Watch = { readonly before: Catalog; readonly expected: Expected; readonly sort: Sorter };

/** @throws UnexpectedWrites */
const requireExpected = ({ expected, sort }: Watch, written: readonly string[]): void => {
  const { filled, copies } = sort(
    written.filter((table) => !expected.filled.includes(table) && !expected.copies.includes(table)),
  );
  if (filled.length + copies.length > 0) {
    throw new UnexpectedWrites({ filled, copies });
  }
};

/** Runs the files. Returns the existing tables that they wrote, and the files that changed rows of each table. */
const runFiles = async (tx: Tx, files: readonly PlanSql[], watch: Watch) => {
  const writers: Record<string, string[]> = {};
  let activity = await readActivity(tx, watch.before);
  const written = (): string[] => [
    ...new Set(activity.flatMap(({ table, isExistingWritten }) => (isExistingWritten ? table : []))),
  ];

  const observe = async (path: string | undefined): Promise<void> => {
    const earlier = new Map(activity.map(({ oid, rows }) => [oid, rows]));
    activity = await readActivity(tx, watch.before);
    requireExpected(watch, written());

    const changed = activity.filter(({ oid, rows }) => rows > (earlier.get(oid) ?? 0));
    for (const table of path === undefined ? [] : new Set(changed.map((each) => each.table))) {
      writers[table] = [...(writers[table] ?? []), path ?? ''];
    }
  };

  // A duplicate key may be the first sign that the files write a table with earlier rows.
  const blameEarlierRows = (error: unknown): never => {
    const name = error instanceof TransformError ? error.duplicateIn : undefined;
    const tables = [...watch.before.objects.values()].flatMap(({ identity, table }) =>
      identity.replaceAll('"', '') === name && table !== null ? table : [],
    );
    requireExpected(watch, tables);
    throw error;
  };

  for (const file of files) {
    await (isCheckFile(file) ? runCheck(tx, file) : runStatements(tx, file)).catch(blameEarlierRows);
    await observe(file.path);
  }
  await runDeferred(tx);
  await observe(undefined);

  return { written: written(), writers };
};

/** Hashes the copied columns of these tables, and returns a function that checks them again. */
const guardCopies = async (tx: Tx, copies: ReadonlyMap<string, string[]>, tables: readonly string[]) => {
  const hashOf = (table: string) => hashTable(tx, table, { columns: copies.get(table) ?? [] });
  const before = await Array.fromAsync(
    tables.filter((table) => copies.has(table)),
    hashOf,
  );

  return async (writers: Build['writers']): Promise<void> => {
    for (const table of before) {
      if (!haveSameRows(await hashOf(table.name), table)) {
        throw new ExpectedError(
          `${writers[table.name]?.join(' or ') ?? 'transform/'} changes the copied table ${table.name}, whose copied columns must stay equal to the source. ` +
            'Nothing was transformed. Write to a new table or view, or convert the column with "read" in plan.json',
          1,
        );
      }
    }
  };
};

/** Gives back the owners and privileges that people set by hand. Where a file contradicts them, the file decides. */
const restoreGrants = async (tx: Tx, { plan, files }: Request): Promise<void> => {
  if (!(await restoreAccess(tx, plan.name, true))) {
    return;
  }

  for (const { text } of files.transform.flatMap(({ sql }) => statementsOf(sql))) {
    if (/^(grant|revoke) /i.test(text)) {
      await runUnless(tx, text, missingObject);
    }
  }
};

/** Locks what the last transformation wrote, checks that nobody else has written it, and undoes it. */
const clear = async (tx: Tx, request: Request, earlier: Build, expected: Expected) => {
  const objects = await transformedObjects(tx, request);
  const reach = { objects, filled: await existingTables(tx, expected.filled) };

  // No row may arrive between the check and the DROP.
  const tables = [...objects, ...reach.filled].flatMap(({ type, identity }) =>
    type === 'table' ? identity : [],
  );
  if (tables.length > 0) {
    await tx.query(`LOCK TABLE ${tables.join(', ')}`);
  }
  await requireOnlyOwnWork(tx, request, earlier, reach);

  const displaced = await tearDown(tx, request.plan.name, earlier.parts, reach);
  const owned = await forgetDropped(tx, request.plan.name);
  const schemas = objects.filter(({ oid }) => owned.some((each) => each.oid === oid));
  return { displaced, owned, schemas, filled: reach.filled.map(({ identity }) => identity) };
};

/**
 * Undoes the `earlier` transformation, runs the files, and brings back what others had added.
 * @param isRepeat whether these files are known to write every expected table. A second TRUNCATE leaves no trace.
 * @throws UnexpectedWrites
 * @throws ExpectedError if a file or check fails, or the work of others would be lost
 */
export const build = async (
  tx: Tx,
  request: Request,
  { earlier, expected, isRepeat }: { earlier: Build; expected: Expected; isRepeat: boolean },
): Promise<Build> => {
  const { plan, files } = request;
  const migration = plan.name;

  // The planner overrates the queries on the catalog, and would take longer to compile them than to run them.
  const { rows } = await tx.query<{ xid: string }>(
    "SELECT pg_current_xact_id()::xid::text AS xid, set_config('jit', 'off', true)",
  );
  await resetSession(tx);
  const {
    displaced,
    owned,
    schemas,
    filled: emptied,
  } = await clear(tx, request, earlier, expected).catch(cannotUndo);

  const copied = await copiedColumns(tx, request);
  const requireSameCopies = await guardCopies(tx, copied, expected.copies);
  const watch = { before: await readCatalog(tx), expected, sort: sorterOf(copied, owned) };

  const { created, result } = await recordCreated(tx, migration, () =>
    notingGrants(tx, { migration, byTransformation: true }, () =>
      withDatabaseSettings(tx, () => runFiles(tx, files.transform, watch)),
    ),
  );
  const parts = await addedParts(tx, watch.before, schemas);
  await requireSameCopies(result.writers);
  if (files.transform.some(mayComment)) {
    await restoreMarkers(tx, migration);
  }

  const { filled, lasting, copies } = watch.sort([
    ...new Set([...result.written, ...(isRepeat ? emptied : [])]),
  ]);
  const tables = (await wholeTables(tx, created)).map(({ identity }) => identity);
  const extended = (await locateParts(tx, parts)).flatMap(({ type, table }) =>
    type === 'table column' && !filled.includes(table) ? table : [],
  );
  const definitions = await readDefinitions(tx, migration, [...schemas, ...created]);

  const built: Build = {
    xid: rows[0]?.xid,
    doubts: await continueSerials(tx, [...tables, ...filled, ...lasting]),
    created: await hashTables(tx, tables),
    filled: await hashTables(tx, filled),
    lasting: await hashTables(tx, lasting),
    extended: await hashTables(tx, [...new Set(extended)]),
    definitions: Object.fromEntries(definitions.map(({ identity, facts }) => [identity, facts])),
    writers: result.writers,
    copies,
    parts,
  };

  await restoreDisplaced(tx, displaced);
  await restoreGrants(tx, request);
  return built;
};
