import { createHash } from 'node:crypto';
import { probabilityOf } from '../scorecard/calibration.ts';
import type { Artefact } from '../training/artefact.ts';
import type { Application } from './application.ts';

/**
 * Returns a pseudo-random number in [0, 1) derived from the model and application id, so that a repeated
 * request gets the same decision.
 */
const drawOf = (model: string, applicationId: string): number =>
  createHash('sha256').update(`${model} ${applicationId}`).digest().readUIntBE(0, 6) / 2 ** 48;

/**
 * Decides one application from the score that a model version gave it.
 * @param isBarred true if it is referred or knocked out, so that neither its score nor exploration approves it
 */
export const decide = (
  { model, calibration, approve }: Artefact,
  { applicationId, amountCents }: Pick<Application, 'applicationId' | 'amountCents'>,
  score: number,
  isBarred = false,
) => {
  const passes = !isBarred && score >= approve.from;
  const { explore = 0, exploreUpToCents } = approve;
  const isSmall = exploreUpToCents === undefined || (amountCents !== null && amountCents <= exploreUpToCents);
  const propensity = passes ? 1 : isSmall && !isBarred ? explore : 0;
  const isApproved = passes || drawOf(model, applicationId) < propensity;
  return {
    isApproved,
    /** The probability that an application like this one is approved. */
    propensity,
    /** The probability of default. */
    probability: probabilityOf(calibration, score),
    /**
     * True if approved despite being below the cut-off, so that later versions can learn how such applicants
     * perform.
     */
    isExplored: isApproved && !passes,
  };
};
