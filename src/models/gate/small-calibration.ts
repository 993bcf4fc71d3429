import { sumOf } from '../../shared/sum.ts';
import { minCalibrationDefaults, newestSixMonths } from '../calibration/fit-calibration.ts';
import { undatedDay } from '../months.ts';
import { peopleOf, totalOf } from '../scorecard/counts.ts';
import type { Artefact } from '../training/artefact.ts';
import type { Evaluation } from '../training/evaluation.ts';
import type { Validation } from '../training/validation.ts';
import type { GateNotice } from './notices.ts';

/** Estimates the defaults in the calibration of a version that did not record them. */
const estimateDefaults = (
  { calibration, periods }: Artefact,
  evaluation: Evaluation,
  validation: Validation | undefined,
): number => {
  const backtestFrom = periods?.backtestFrom;
  const months = (validation?.months ?? [])
    .map(({ name, scores }) => ({ month: name ?? undatedDay, ...totalOf(scores) }))
    .filter((each) => peopleOf(each) > 0 && (backtestFrom === undefined || each.month < backtestFrom));
  const recent = newestSixMonths(months);

  // The validation's counts are weighted, and those of the evaluation are not.
  const hasCounts = recent.length > 0 && evaluation.weightedDefaultRate === undefined;
  const defaultRate = hasCounts
    ? totalOf(recent).bad / sumOf(recent, peopleOf)
    : evaluation.bad / evaluation.people;
  return Math.round(calibration.people * defaultRate);
};

/** Returns a notice if the level of a version's probabilities rests on too few defaults. */
export const smallCalibrationNotices = (
  artefact: Artefact,
  evaluation: Evaluation,
  validation: Validation | undefined,
): GateNotice[] => {
  const sample = evaluation.calibrationSample;
  const defaults =
    (sample?.afterChange ?? sample)?.defaults ?? estimateDefaults(artefact, evaluation, validation);
  if (defaults >= minCalibrationDefaults) return [];

  return [
    {
      code: 'small-calibration',
      applications: artefact.calibration.people,
      defaults,
      min: minCalibrationDefaults,
      isEarlierAlgorithm: (artefact.algorithm ?? 1) < 5,
    },
  ];
};
