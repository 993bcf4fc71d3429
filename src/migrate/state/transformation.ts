import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { Doubt } from '../plan/finding.ts';
import type { Transformation, TransformedTable } from './certificate.ts';
import type { Part } from './parts.ts';
import { hasNotes } from './record.ts';

/** What the last transformation that succeeded left in the target. Tables are named as `pg_identify_object` names them. */
export type Build = {
  /** Its transaction id, which the rows that it wrote have as their `xmin`. */
  readonly xid?: string | undefined;
  /** The tables and materialized views that the files created. */
  readonly created: readonly TransformedTable[];
  /** The tables that someone else created, and that each run empties. */
  readonly filled: readonly TransformedTable[];
  /** The tables of ddl/ that the files wrote. */
  readonly lasting: readonly TransformedTable[];
  /** The copied tables that the files wrote, whose copied columns each run compares. */
  readonly copies: readonly string[];
  /** What the files added to tables that they did not create. */
  readonly parts: readonly Part[];
  /** The tables among those to which they added a column, other than filled ones. */
  readonly extended: readonly TransformedTable[];
  /** See `readDefinitions`. Missing if a release up to 0.11.0 ran the files. */
  readonly definitions?: Readonly<Record<string, readonly string[]>> | undefined;
  /** The files that wrote rows of each table. */
  readonly writers: Readonly<Record<string, readonly string[]>>;
  readonly doubts: readonly Doubt[];
};

/**
 * The state of a transformation. It is `due` from the moment that copied rows may change, and becomes `done` in the
 * transaction that transforms them. `files`, `checks` and `built` describe the last one that was done.
 */
export type Outcome = Pick<Transformation, 'files' | 'checks'> & {
  readonly state: 'due' | 'failed' | 'done';
  readonly failedFile?: string | undefined;
  readonly built: Build;
  /** The copied tables, by their names in the source, whose rows the files changed under a release up to 0.11.0. */
  readonly overwritten?: readonly string[] | undefined;
  /** The tables as `rollback --out` last saved them. */
  readonly saved?: readonly TransformedTable[] | undefined;
};

export const noBuild: Build = {
  created: [],
  filled: [],
  lasting: [],
  copies: [],
  parts: [],
  extended: [],
  writers: {},
  doubts: [],
};

/** What releases 0.10.0 and 0.11.0 stored. Only the latter has `build`. */
type EarlierOutcome = Omit<Outcome, 'built'> & {
  readonly overwrites: readonly { readonly source: string }[];
  readonly build?: Partial<Pick<Build, 'writers'>> & {
    readonly tables: readonly TransformedTable[];
    /** The tables that may have rows of others. */
    readonly written: readonly string[];
    readonly parts: readonly Part[];
    /** Set if the files ran on the tables of earlier files, which may hold rows that no file gives again. */
    readonly obstacle?: object;
    readonly stale?: readonly string[];
  };
};

/** Keeps the hashes of the tables whose rows are known to be the files' own. Those files have not run from nothing. */
const fromEarlier = ({ state, files, checks, saved, overwrites, build }: EarlierOutcome): Outcome => {
  const doubted = [...(build?.written ?? []), ...(build?.stale ?? [])];
  const created = build && !build.obstacle ? build.tables.filter(({ name }) => !doubted.includes(name)) : [];

  return {
    state: state === 'done' && files.length + checks.length === 0 ? 'done' : 'due',
    files,
    checks,
    saved,
    built: { ...noBuild, created, parts: build?.parts ?? [], writers: build?.writers ?? {} },
    overwritten: overwrites.map(({ source }) => source),
  };
};

/** Returns undefined if no run has begun, or only releases up to 0.9.0 have run the migration. */
export const readOutcome = async (db: Db, migration: string): Promise<Outcome | undefined> => {
  if (!(await hasNotes(db, 'transformations'))) {
    return undefined;
  }

  const { rows } = await db.query<{ outcome: Outcome | EarlierOutcome }>(
    'SELECT outcome FROM lastro_migrate.transformations WHERE migration = $1',
    [migration],
  );
  const outcome = rows[0]?.outcome;
  return outcome && !('built' in outcome) ? fromEarlier(outcome) : outcome;
};

/** Like `readOutcome`, but a transformation without a record is due. */
export const currentOutcome = async (db: Db, migration: string): Promise<Outcome> =>
  (await readOutcome(db, migration)) ?? { state: 'due', files: [], checks: [], built: noBuild };

export const recordOutcome = async (tx: Tx, migration: string, outcome: Outcome): Promise<void> => {
  await tx.query(
    `INSERT INTO lastro_migrate.transformations VALUES ($1, $2)
     ON CONFLICT (migration) DO UPDATE SET outcome = excluded.outcome`,
    [migration, JSON.stringify(outcome)],
  );
};
