import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { Transformation, TransformedTable } from './certificate.ts';
import { hasNotes } from './record.ts';

/** A copied table, by its name in the source, whose rows a file of transform/ changed. */
export type Overwrite = { readonly source: string; readonly target: string; readonly path: string };

/** The next value of each sequence that Lastro moved past the transformed rows, by its name. */
export type AdvancedSequences = Readonly<Record<string, string>>;

/** A column, index, constraint or trigger, as `pg_identify_object` names it. */
export type Part = { readonly type: string; readonly identity: string };

/** What built the transformed objects that the target has now. Unlike the rest of an outcome, it outlasts a failure. */
export type Build = {
  /** The files that the objects equal a fresh run of. Null if they may equal none. */
  readonly files: Transformation['files'] | null;
  /** The hash of ddl/ and views/, if a table takes its columns from them. */
  readonly inputs?: string | undefined;
  /** The tables as the last transformation left them. */
  readonly tables: readonly TransformedTable[];
  /** A transaction id that is later than those of the last transformation. */
  readonly horizon?: string | undefined;
  /** The tables that had a cascading foreign key. A rollback or an update of the plan may have dropped it since. */
  readonly cascading?: readonly string[] | undefined;
  /** The tables that may still have rows that someone else wrote. */
  readonly written: readonly string[];
  /** The tables that the last run in place emptied before any query touched them. */
  readonly emptied?: readonly string[] | undefined;
  /** What the files added to copied tables. */
  readonly parts: readonly Part[];
  /** The tables that the files would create, but that existed before and are not the transformation's. */
  readonly unowned: readonly string[];
  /** The unowned tables that had no rows of others when the files first wrote them. Missing if that is not known. */
  readonly claimed?: readonly string[] | undefined;
  /** The tables whose `CREATE … IF NOT EXISTS … AS` was skipped. */
  readonly stale?: readonly string[] | undefined;
  /** Why the last edit ran in place. `failingFiles` is the hash of the files, if they fail on an empty schema. */
  readonly obstacle?: { readonly reason: string; readonly failingFiles?: string } | undefined;
  /** The files' statements that grant or revoke privileges. */
  readonly grants?: readonly string[] | undefined;
  /** The files that wrote each table. */
  readonly writers?: Readonly<Record<string, readonly string[]>> | undefined;
};

/**
 * What became of the last transformation. It is `due` from the moment that copied rows may change, and becomes `done` in
 * the transaction that transforms them.
 */
export type Outcome = Transformation & {
  readonly state: 'due' | 'failed' | 'done';
  readonly failedFile?: string | undefined;
  /** The first file that ended the transaction, after which PostgreSQL no longer tells what was written. */
  readonly committingFile?: string | undefined;
  readonly overwrites: readonly Overwrite[];
  readonly advanced?: AdvancedSequences | undefined;
  /** Missing if a release up to 0.10.0 ran last. */
  readonly build?: Build | undefined;
  /** The tables as `rollback --out` last saved them. */
  readonly saved?: readonly TransformedTable[] | undefined;
};

/** The build that an outcome records, or what the outcome of an earlier release says about it. */
export const buildOf = (outcome: Outcome | undefined): Build => {
  if (outcome?.build) {
    return outcome.build;
  }

  const done = outcome?.state === 'done' ? outcome : undefined;
  const claimed = done?.otherTables.map(({ name }) => name);
  return {
    files: done?.files ?? null,
    tables: outcome?.tables ?? [],
    // An earlier release recorded its hashes without asking who had written the rows.
    written: outcome?.tables.map(({ name }) => name) ?? [],
    parts: [],
    unowned: [],
    claimed,
  };
};

/** Says why the transformed tables may not be what the files give on a new target. */
export const differenceNotices = ({ obstacle, unowned, stale = [] }: Build): string[] => {
  const reasons = obstacle ? [obstacle.reason] : [];
  if (unowned.length > 0) {
    reasons.push(
      `${unowned.join(', ')} was not created by the transformation, so its CREATE statement changed nothing. Alter or drop it yourself`,
    );
  }

  return [
    ...reasons.map(
      (reason) => `transform/ ran in place, so its tables may differ from a fresh target's: ${reason}.`,
    ),
    ...stale.map(
      (name) =>
        `${name} keeps its earlier rows: it exists, so the query of its CREATE … IF NOT EXISTS … AS did not run. If it must follow the source, end that statement with WITH NO DATA, and add a TRUNCATE and an INSERT, or a REFRESH for a materialized view.`,
    ),
  ];
};

/** Returns undefined if only releases up to 0.9.0 have run the migration. */
export const readOutcome = async (db: Db, migration: string): Promise<Outcome | undefined> => {
  if (!(await hasNotes(db, 'transformations'))) return undefined;

  const { rows } = await db.query<{ outcome: Outcome }>(
    'SELECT outcome FROM lastro_migrate.transformations WHERE migration = $1',
    [migration],
  );
  return rows[0]?.outcome;
};

export const recordOutcome = async (tx: Tx, migration: string, outcome: Outcome): Promise<void> => {
  await tx.query(
    `INSERT INTO lastro_migrate.transformations VALUES ($1, $2)
     ON CONFLICT (migration) DO UPDATE SET outcome = excluded.outcome`,
    [migration, JSON.stringify(outcome)],
  );
};

export const overwriteText = ({ path, target }: Overwrite): string =>
  `${path} changes the copied table ${target}, whose copied columns must stay equal to the source. ` +
  'Make that file write to a new table or view, or convert the column with "read" in plan.json';

export const commitText = (path: string): string =>
  `${path} has a COMMIT, so a failed check undoes nothing, and only the tables that statements name are known, none as created by the transformation. Remove its BEGIN and COMMIT.`;
