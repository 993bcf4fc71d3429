import { ExpectedError } from '../../platform/errors.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { declarationSchema, type ModelDeclaration } from '../definition/declaration.ts';
import { type Artefact, readArtefact, withExplainedGaps } from '../training/artefact.ts';
import type { Evaluation } from '../training/evaluation.ts';
import type { FittedVersion } from '../training/fit-version.ts';
import type { TrainingAsOf } from '../training/people.ts';
import type { Objection } from './objection-wording.ts';

/** A version's metadata, without its artefact. */
export type Version = {
  readonly model: string;
  /** The sequential version number shown to users: 1, 2, 3 … */
  readonly number: number;
  /** The SHA-256 of the artefact's text. */
  readonly versionId: string;
  readonly areaId: string;
  readonly asOf: string;
  readonly evaluation: Evaluation;
  readonly objections: string[];
  readonly trainedBy: string;
  readonly trainedAt: Date;
};

const columns = `model, number, version_id AS "versionId", area_id AS "areaId", as_of::text AS "asOf", evaluation, objections,
  trained_by AS "trainedBy", trained_at AS "trainedAt"`;

/** Lists a model's versions, newest first. */
export const listVersions = async (db: Db, model: string): Promise<Version[]> => {
  const { rows } = await db.query<Version>(
    `SELECT ${columns} FROM model_versions WHERE model = $1 ORDER BY number DESC`,
    [model],
  );
  return rows;
};

/**
 * Finds a version by number or by a prefix of its hash.
 * @throws ExpectedError if none matches or the prefix is ambiguous
 */
export const findVersion = async (db: Db, model: string, named: string): Promise<Version> => {
  const versions = await listVersions(db, model);
  const byNumber = versions.find(({ number }) => String(number) === named);
  const byId = named.length < 6 ? [] : versions.filter(({ versionId }) => versionId.startsWith(named));
  const found = byNumber ?? (byId.length === 1 ? byId[0] : undefined);
  if (found) return found;
  const known =
    versions.map(({ number }) => number).join(', ') || `none; run \`lastro model train ${model}\``;
  throw new ExpectedError(`model ${model} has no version ${JSON.stringify(named)} (versions: ${known})`, 1);
};

export type NewVersion = {
  readonly declaration: ModelDeclaration;
  readonly moment: TrainingAsOf;
  readonly fitted: FittedVersion;
  readonly objections: readonly string[];
  /** True if there is a champion, and the training could not compare the version with it. */
  readonly lackedComparison?: boolean;
  readonly runId: string;
  readonly by: string;
  readonly at: Date;
};

/** Stores a version, or returns the existing one if an earlier training produced the same bytes. */
export const storeVersion = async (
  tx: Tx,
  version: NewVersion,
): Promise<{ version: Version; isNew: boolean }> => {
  const { declaration, moment, fitted, objections, lackedComparison = false, runId, by, at } = version;
  const { name: model, area } = declaration;
  const known = await tx.query<Version>(
    `SELECT ${columns} FROM model_versions WHERE model = $1 AND version_id = $2`,
    [model, fitted.versionId],
  );
  if (known.rows[0]) return { version: known.rows[0], isNew: false };
  // Training holds the model's lease, so no other process can take the same number.
  const { rows } = await tx.query<Version>(
    `INSERT INTO model_versions (model, number, version_id, area_id, artefact, declaration, as_of, snapshots, evaluation,
       objections, run_id, trained_by, trained_at, lacked_comparison)
     SELECT $1, coalesce(max(number), 0) + 1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13
     FROM model_versions WHERE model = $1 RETURNING ${columns}`,
    [
      model,
      fitted.versionId,
      area,
      fitted.text,
      canonicalJson(plain(declaration)),
      moment.asOf,
      JSON.stringify(moment.snapshots),
      JSON.stringify(fitted.evaluation),
      JSON.stringify(objections),
      runId,
      by,
      at,
      lackedComparison,
    ],
  );
  return { version: rows[0] as Version, isNew: true };
};

/** How a version compared with the champion at its training. `objections` stand in for a comparison that was not stored. */
export const readTrainingComparison = async (
  db: Db,
  { model, number }: Version,
): Promise<{ isMissing: boolean; objections: Objection[] }> => {
  const { rows } = await db.query<{ isMissing: boolean; objections: Objection[] }>(
    `SELECT lacked_comparison AS "isMissing", comparison_objections AS objections
     FROM model_versions WHERE model = $1 AND number = $2`,
    [model, number],
  );
  return rows[0] ?? { isMissing: true, objections: [] };
};

/**
 * Returns a model definition for storage, without undefined values and without the `checked` flag that marks
 * it as validated.
 */
const plain = ({ checked: _, ...declaration }: ModelDeclaration & { checked?: true }): unknown =>
  JSON.parse(JSON.stringify(declaration));

/** The definition, as-of date and snapshots that a version was trained with. */
export type Provenance = { readonly declaration: ModelDeclaration; readonly moment: TrainingAsOf };

export type TrainedVersion = Provenance & { readonly artefact: Artefact };

export const readProvenance = async (db: Db, { model, number, asOf }: Version): Promise<Provenance> => {
  const { rows } = await db.query<{ declaration: string; snapshots: Record<string, string> }>(
    'SELECT declaration, snapshots FROM model_versions WHERE model = $1 AND number = $2',
    [model, number],
  );
  const [row] = rows;
  if (!row) throw new Error(`version ${number} of ${model} no longer exists`);
  const declaration = declarationSchema.parse(JSON.parse(row.declaration));
  return { declaration, moment: { asOf, snapshots: row.snapshots } };
};

/** Reads a version's artefact and what it was trained with. */
export const loadTrained = async (db: Db, model: string, number: number): Promise<TrainedVersion> => ({
  ...(await readProvenance(db, await findVersion(db, model, String(number)))),
  artefact: await loadArtefact(db, model, number),
});

/**
 * The artefact cache. Versions are immutable, so entries never go stale. It is keyed by database, because a
 * process may use several.
 */
const artefacts = new WeakMap<Db, Map<string, Promise<Artefact>>>();
const maxRetained = 20;

export const loadArtefact = (db: Db, model: string, number: number): Promise<Artefact> => {
  const kept = artefacts.get(db) ?? new Map<string, Promise<Artefact>>();
  artefacts.set(db, kept);
  const key = `${model} ${number}`;
  const known = kept.get(key);
  if (known) return known;
  const loading = db
    .query<{ artefact: string; declaration: string }>(
      'SELECT artefact, declaration FROM model_versions WHERE model = $1 AND number = $2',
      [model, number],
    )
    .then(({ rows }) => {
      if (!rows[0]) throw new Error(`model ${model} has no version ${number}`);
      return withExplainedGaps(readArtefact(rows[0].artefact), JSON.parse(rows[0].declaration));
    });
  loading.catch(() => kept.delete(key));
  const oldest = kept.size >= maxRetained ? kept.keys().next().value : undefined;
  if (oldest !== undefined) kept.delete(oldest);
  kept.set(key, loading);
  return loading;
};

/** A version's definition without the variables that training left out, whose columns may since have changed type. */
export const scoringDeclaration = ({ artefact, declaration }: TrainedVersion): ModelDeclaration => {
  const scored = new Set(artefact.card.characteristics.map(({ variable }) => variable));
  const needed = Object.entries(declaration.variables).filter(
    ([name, variable]) => scored.has(name) || variable.protected === true,
  );
  return { ...declaration, variables: Object.fromEntries(needed) };
};
