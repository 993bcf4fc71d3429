// In data without dates, an application is new if the version's training snapshots lack its key. Unpinning lets those
// snapshots expire, so it stores a hash of each key instead. An erasure removes the hashes of the rows that are gone.

import type { Pool } from 'pg';
import { allRows } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { gatherPeople, type PeopleDeps, type Snapshots, undatedMonth } from '../training/people.ts';
import { readValidation } from '../training/validation.ts';
import { loadTrained, scoringDeclaration, type TrainedVersion, type Version } from '../versions/versions.ts';

export type KeysDeps = PeopleDeps & { readonly pool: Pool };

type VersionName = Pick<Version, 'model' | 'number'>;

/** SQL for 64 bits of the hash of an application's key. The stored hashes depend on it, so it must not change. */
export const keyHashSql = 'left(md5(_chave), 16)';

/** The DuckDB table of the applications whose keys are looked for. */
const gathered = 'conhecidas';

/** Creates the DuckDB table `conhecidas`, with the applications that a version's definition selects from these snapshots. */
export const gatherAt = async (
  deps: PeopleDeps,
  trained: TrainedVersion,
  snapshots: Snapshots,
  signal?: AbortSignal,
): Promise<void> => {
  const options = { algorithm: trained.artefact.algorithm ?? 1, into: gathered, signal };
  await gatherPeople(deps, scoringDeclaration(trained), { ...trained.moment, snapshots }, options);
};

/** The hashes of the keys in `conhecidas`, as they are stored. With `among`, only those that this list has too. */
export const gatheredHashes = async ({ session }: PeopleDeps, among?: string): Promise<string> => {
  const isKept = among === undefined ? 'true' : `${keyHashSql} IN (SELECT unnest(string_split($1, ',')))`;
  const result = await session.connection.runAndReadAll(
    `SELECT coalesce(string_agg(${keyHashSql}, ','), '') FROM ${gathered} WHERE ${isKept}`,
    among === undefined ? [] : [among],
  );
  return String(result.value(0, 0));
};

const readStoredHashes = async (db: Db, { model, number }: VersionName): Promise<string | undefined> => {
  const { rows } = await db.query<{ hashes: string }>(
    'SELECT key_hashes AS hashes FROM model_training_keys WHERE model = $1 AND number = $2',
    [model, number],
  );
  return rows[0]?.hashes;
};

/** The hashes of the keys of the applications that a version knew at training, separated by commas. */
export const readTrainingKeys = async (
  deps: KeysDeps,
  number: number,
  trained: TrainedVersion,
  signal?: AbortSignal,
): Promise<string> => {
  const stored = await readStoredHashes(deps.pool, { model: trained.artefact.model, number });
  if (stored !== undefined) return stored;

  await gatherAt(deps, trained, trained.moment.snapshots, signal);
  return gatheredHashes(deps);
};

/** Stores a version's training keys if its data has no dates. Call it while its snapshots are pinned. */
export const storeTrainingKeys = async (deps: KeysDeps, version: VersionName): Promise<void> => {
  const { pool, session } = deps;
  const { model, number } = version;
  const hasDates = (await readValidation(pool, version))?.months.some(({ name }) => name !== null);
  if (hasDates || (await readStoredHashes(pool, version)) !== undefined) return;

  const trained = await loadTrained(pool, model, number);
  const { snapshots } = trained.moment;
  try {
    await gatherAt(deps, trained, snapshots);
  } catch (error) {
    // A version whose training rows cannot be read any more must not keep an erasure from finishing.
    if (error instanceof ExpectedError) return;
    throw error;
  }

  // Versions of earlier releases may have no validation counts that show their dates.
  const dated = await allRows(
    session.connection,
    `SELECT 1 FROM ${gathered} WHERE _mes > ${undatedMonth} LIMIT 1`,
  );
  if (dated.length > 0) return;

  await pool.query(
    `INSERT INTO model_training_keys (model, number, key_hashes, snapshots) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING`,
    [model, number, await gatheredHashes(deps), JSON.stringify(snapshots)],
  );
};
