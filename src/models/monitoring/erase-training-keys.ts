// A stored training key names no CPF, so an erasure cannot look for the person's. It removes every key whose row has left
// the lake instead. A derived table loses the row only at its next build, so monitoring repeats the removal after that.

import { isDeepStrictEqual } from 'node:util';
import type { Pool } from 'pg';
import { inspectTable, isUnreadable, type Lake } from '../../lake/lake.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openReadingOf } from '../dependencies.ts';
import { hasStaleSource } from '../stale-sources.ts';
import { currentSnapshots, type Snapshots } from '../training/people.ts';
import { loadTrained } from '../versions/versions.ts';
import { gatherAt, gatheredHashes, type KeysDeps } from './training-keys.ts';

/** A version whose training keys are stored. */
export type KeyedVersion = {
  readonly model: string;
  readonly number: number;
  /** The lake tables that it reads. */
  readonly tables: readonly string[];
  /** Whether it may still have the key of an erased row, because a derived table has not been built since. */
  readonly awaitsBuild: boolean;
  /** Whether its model has a champion. */
  readonly isMonitored: boolean;
};

const listKeyedVersions = async (pool: Pool): Promise<KeyedVersion[]> => {
  const { rows } = await pool.query<KeyedVersion>(
    `SELECT model, number, ARRAY(SELECT jsonb_object_keys(v.snapshots)) AS tables, awaits_build AS "awaitsBuild",
       EXISTS (SELECT FROM model_roles r WHERE r.model = v.model AND role = 'champion' AND upper_inf(during)) AS "isMonitored"
     FROM model_training_keys JOIN model_versions v USING (model, number) ORDER BY model, number`,
  );
  return rows;
};

const keepPresentKeys = async (deps: KeysDeps, version: KeyedVersion): Promise<void> => {
  const { pool } = deps;
  const { model, number, tables } = version;
  const { rows } = await pool.query<{ hashes: string; snapshots: Snapshots; revision: string }>(
    `SELECT key_hashes AS hashes, snapshots, xmin::text AS revision FROM model_training_keys WHERE model = $1 AND number = $2`,
    [model, number],
  );
  const [stored] = rows;
  if (!stored) return;

  // Staleness is read first, so that a build after the snapshots were chosen cannot hide it.
  const awaitsBuild = await hasStaleSource(deps, tables);
  const trained = await loadTrained(pool, model, number);
  const snapshots = await currentSnapshots(deps, trained.declaration);
  let hashes: string | null = null;
  if (!isDeepStrictEqual(snapshots, stored.snapshots)) {
    await gatherAt(deps, trained, snapshots);
    hashes = await gatheredHashes(deps, stored.hashes);
  }

  const { rowCount } = await pool.query(
    `UPDATE model_training_keys SET key_hashes = coalesce($3, key_hashes), snapshots = $4, awaits_build = $5
     WHERE model = $1 AND number = $2 AND xmin::text = $6`,
    [model, number, hashes, JSON.stringify(snapshots), awaitsBuild, stored.revision],
  );
  // Another erasure changed the keys meanwhile, and overwriting its result could bring back those that it removed.
  if (rowCount === 0) await keepPresentKeys(deps, version);
};

/**
 * Removes a version's stored keys whose rows the lake no longer has, or all of them if its query no longer fits its
 * tables. With a damaged table the keys stay, because the erasure must be repeated after the repair anyway.
 */
const removeAbsentKeys = async (deps: KeysDeps, version: KeyedVersion): Promise<void> => {
  const tables = await Array.fromAsync(version.tables, (table) => inspectTable(deps.lake, table));
  if (tables.some(isUnreadable)) return;

  try {
    await keepPresentKeys(deps, version);
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;

    const { model, number } = version;
    await deps.pool.query('DELETE FROM model_training_keys WHERE model = $1 AND number = $2', [
      model,
      number,
    ]);
  }
};

/** Removes the stored training keys of erased rows, and returns the versions that await a build to lose them. */
export const eraseTrainingKeys = async (
  { config, pool, lake }: { config: Config; pool: Pool; lake: Lake },
  { dryRun }: { dryRun: boolean },
): Promise<KeyedVersion[]> => {
  const versions = dryRun ? [] : await listKeyedVersions(pool);
  if (versions.length === 0) return [];

  await using opened = new AsyncDisposableStack();
  const deps = { ...(await openReadingOf({ config, pool, lake }, opened)), pool };
  for (const version of versions) await removeAbsentKeys(deps, version);

  return (await listKeyedVersions(pool)).filter(({ awaitsBuild }) => awaitsBuild);
};

/** Completes the erasures that a model's stored keys awaited a build for. Call it after refreshing the model's sources. */
export const completeKeyErasures = async (deps: KeysDeps, model: string): Promise<void> => {
  for (const version of await listKeyedVersions(deps.pool)) {
    if (version.model === model && version.awaitsBuild) await removeAbsentKeys(deps, version);
  }
};
