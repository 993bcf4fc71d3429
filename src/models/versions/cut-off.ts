import { type Db, prepared, type Tx } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { cutOffFor } from '../scorecard/calibration.ts';
import type { Artefact } from '../training/artefact.ts';
import { type Objection, objectionText } from './objection-wording.ts';
import { loadArtefact, type Version } from './versions.ts';

export type CutOffChange = {
  readonly cutOff: number;
  /**
   * The model version that the cut-off change applies to. Null for changes recorded by Lastro 0.3, which
   * named no version.
   */
  readonly version: number | null;
  /** The probability of default, if the cut-off was given as one. */
  readonly probability: number | null;
  readonly by: string;
  readonly at: Date;
  readonly reason: string;
};

/** Returns a model's cut-off changes, newest first. */
export const cutOffHistory = async (db: Db, model: string): Promise<CutOffChange[]> => {
  const { rows } = await db.query<CutOffChange>(
    `SELECT cut_off AS "cutOff", number AS version, probability, changed_by AS "by", changed_at AS "at", reason FROM model_cut_offs WHERE model = $1 ORDER BY id DESC`,
    [model],
  );
  return rows;
};

// Cut-off changes recorded by Lastro 0.3 name no model version. Such a change applies to the versions that
// declare the same cut-off as was declared then, and were champion while it was the latest change.
const stateSql = prepared(
  'models.cut-off',
  `SELECT (
     SELECT json_build_object('cutOff', cut_off, 'probability', probability) FROM model_cut_offs c
     WHERE model = $1 AND (number = $2 OR number IS NULL AND declared = $3 AND EXISTS (
       SELECT FROM model_roles r WHERE r.model = $1 AND r.number = $2 AND role = 'champion' AND during && tstzrange(
         c.changed_at, (SELECT min(changed_at) FROM model_cut_offs WHERE model = $1 AND changed_at > c.changed_at))))
     ORDER BY id DESC LIMIT 1) AS changed,
   EXISTS (SELECT FROM model_roles WHERE model = $1 AND number = $2 AND role = 'champion') AS "hasDecided",
   (SELECT number FROM model_roles WHERE model = $1 AND role = 'champion' AND upper_inf(during)) AS champion`,
);

/** A cut-off in points, with the probability of default if it was stated as one. */
export type CutOffValue = { readonly cutOff: number; readonly probability?: number | null | undefined };

type State = { changed: CutOffValue | null; hasDecided: boolean; champion: number | null };

const withCutOff = (artefact: Artefact, { cutOff, probability }: CutOffValue): Artefact => ({
  ...artefact,
  approve: { ...artefact.approve, from: cutOff, maxProbability: probability ?? undefined },
});

/** Whether two versions' definitions state the same cut-off. */
const declareAlike = ({ approve: one }: Artefact, { approve: other }: Artefact): boolean =>
  one.maxProbability === other.maxProbability &&
  (one.maxProbability !== undefined || one.from === other.from);

/**
 * Applies the champion's effective cut-off to a version that has never been champion, unless their
 * definitions declare different cut-offs.
 */
export const withInheritedCutOff = async (
  db: Db,
  artefact: Artefact,
  champion: number | undefined,
): Promise<Artefact> => {
  const { model, calibration } = artefact;
  if (champion === undefined || !declareAlike(artefact, await loadArtefact(db, model, champion)))
    return artefact;
  const { from, maxProbability: probability } = (await loadWithCutOff(db, model, champion)).approve;
  return withCutOff(artefact, {
    probability,
    cutOff: probability === undefined ? from : cutOffFor(calibration, probability),
  });
};

/**
 * Loads a version with its effective cut-off: the last cut-off that it had as champion, or else the cut-off
 * that it would get if promoted now.
 */
export const loadWithCutOff = async (db: Db, model: string, number: number): Promise<Artefact> => {
  const artefact = await loadArtefact(db, model, number);
  const [state] = (await db.query<State>(stateSql([model, number, artefact.approve.from]))).rows;
  if (state?.changed) return withCutOff(artefact, state.changed);
  return state?.hasDecided ? artefact : withInheritedCutOff(db, artefact, state?.champion ?? undefined);
};

/** Sets a version's cut-off. The caller holds `lockRoles`. */
export const storeCutOff = async (
  tx: Tx,
  { model, number, areaId }: Version,
  change: CutOffValue & {
    by: string;
    at: Date;
    reason: string;
    before: number;
    overruled?: readonly Objection[];
  },
): Promise<void> => {
  const { by, at, reason, before, cutOff, probability = null, overruled = [] } = change;
  await tx.query(
    `INSERT INTO model_cut_offs (model, number, cut_off, probability, declared, changed_by, changed_at, reason)
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8)`,
    [
      model,
      number,
      cutOff,
      probability,
      (await loadArtefact(tx, model, number)).approve.from,
      by,
      at,
      reason,
    ],
  );
  const detail = {
    before,
    cutOff,
    probability,
    reason,
    ...(overruled.length > 0 && { overruled: overruled.map(objectionText) }),
  };
  await recordAudit(tx, { at, by, areaId, action: 'model.cut_off', resource: `${model} ${number}`, detail });
};
