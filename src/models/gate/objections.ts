import type { Db } from '../../platform/postgres/pool.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { redefinedFeatures } from '../features/rivals.ts';
import { looksLikePercentage } from '../scorecard/calibration.ts';
import type { Artefact } from '../training/artefact.ts';
import type { Evaluation } from '../training/evaluation.ts';
import { areDefaultsLate } from '../training/known-defaults.ts';
import { readValidation, type Validation } from '../training/validation.ts';
import { endsTwoPeople } from '../versions/approvals.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { type Objection, objectionId, objectionText } from '../versions/objection-wording.ts';
import { isRewording } from '../versions/rewording.ts';
import { roleHistory } from '../versions/roles.ts';
import {
  loadArtefact,
  loadTrained,
  readProvenance,
  readTrainingComparison,
  type Version,
} from '../versions/versions.ts';
import { type Callers, callersOf } from './callers.ts';
import { type Pairing, readPairing } from './comparisons.ts';
import { fairnessObjections, uncheckedGroupNotices } from './fairness.ts';
import { gate, type Trial } from './gate.ts';
import type { GateNotice } from './notices.ts';
import { smallCalibrationNotices } from './small-calibration.ts';
import { variableNotices, variableObjections } from './variables.ts';

export type Candidacy = Pick<Trial, 'isAutomatic'> & {
  /** The candidate model, with the cut-off that it would use. */
  readonly artefact: Artefact;
  readonly declaration: ModelDeclaration;
  readonly evaluation: Evaluation;
  readonly validation: Validation | undefined;
  /**
   * The comparison of the champion (first) with the candidate (second). Undefined if there is no champion.
   */
  readonly pairing: Pairing | undefined;
};

const cutOffObjections = ({ approve: { from, maxProbability } }: Artefact): Objection[] =>
  maxProbability === undefined && looksLikePercentage(from) ? [{ code: 'cut-off', points: from }] : [];

/** Returns all of the promotion gate's objections to a version. An empty list means that it passes. */
export const objectionsTo = ({
  artefact,
  declaration,
  evaluation,
  validation,
  pairing,
  isAutomatic,
}: Candidacy): Objection[] => [
  ...variableObjections(artefact, declaration, evaluation),
  ...cutOffObjections(artefact),
  ...(validation ? fairnessObjections(validation, artefact.approve.from) : []),
  ...gate({
    isAutomatic,
    evaluation,
    againstChampion: pairing ? (pairing.ranking ?? undefined) : null,
    isRekeyed: pairing?.trainingRows === 'rekeyed',
    championBacktest: pairing?.backtests[0],
    candidateBacktest: pairing?.backtests[1],
  }),
];

export type Verdict = {
  readonly objections: Objection[];
  /** Objections that were overruled for the champion, of which this version is a rewording. They stay overruled. */
  readonly settled: Objection[];
  /** Findings that do not prevent a promotion. */
  readonly notices: GateNotice[];
  /** The champion that the version would replace, if there is one. */
  readonly champion: number | undefined;
  readonly pairing: Pairing | undefined;
  /** True if the version has not been compared with the champion, which is itself an objection. */
  readonly lacksComparison: boolean;
};

/** It names no counts, because a second approver must find the objection that the first one overruled. */
const callerObjections = ({ variables, features, ruleFields, isStillRefused }: Callers): Objection[] =>
  isStillRefused ? [{ code: 'callers', variables: [...variables, ...features, ...ruleFields] }] : [];

const examine = async (db: Db, version: Version, isAutomatic: boolean): Promise<Omit<Verdict, 'settled'>> => {
  const { model, number, evaluation, trainedAt } = version;
  const champions = (await roleHistory(db, model)).filter(({ role }) => role === 'champion');
  const current = champions.find(({ to }) => to === null)?.number;
  const champion = current === number ? undefined : current;
  const pairing = champion === undefined ? undefined : await readPairing(db, model, champion, number);
  const { declaration } = await readProvenance(db, version);
  const artefact = await loadWithCutOff(db, model, number);
  const validation = await readValidation(db, version);

  const notices: GateNotice[] = [
    ...variableNotices(artefact, declaration, evaluation),
    ...(evaluation.unmatched ?? []),
  ];
  const { defaultsKnownUntil = version.asOf } = evaluation;
  if (areDefaultsLate(defaultsKnownUntil, version.asOf)) {
    notices.push({ code: 'late-defaults', knownUntil: defaultsKnownUntil });
  }
  if (pairing?.trainingRows === 'absent') notices.push({ code: 'other-rows' });

  // A version that is already the champion, as after an automatic promotion, is compared with its predecessor.
  const replaced =
    champion ?? champions.find((each) => each.number !== number && each.from <= trainedAt)?.number;
  if (replaced !== undefined) {
    const earlier = await loadTrained(db, model, replaced);
    notices.push(
      ...uncheckedGroupNotices(declaration, { number: replaced, declaration: earlier.declaration }),
    );
    if (endsTwoPeople(earlier.declaration, declaration)) {
      notices.push({ code: 'one-person' });
    }
  }
  notices.push(...smallCalibrationNotices(artefact, evaluation, validation));

  const objections = objectionsTo({
    isAutomatic,
    artefact,
    declaration,
    evaluation,
    validation,
    pairing,
  });
  if (champion !== undefined) {
    objections.push(...callerObjections(await callersOf(db, model, champion, number)));
  }
  if (champion === undefined || pairing)
    return { objections, notices, champion, pairing, lacksComparison: false };

  const atTraining = await readTrainingComparison(db, version);
  const lacksComparison =
    champions.find(({ from }) => from <= trainedAt)?.number !== champion ||
    atTraining.isMissing ||
    redefinedFeatures(await loadArtefact(db, model, champion), declaration).length > 0;
  const compared: Objection[] = lacksComparison
    ? [{ code: 'not-compared', champion, command: `lastro model report ${model} ${number}` }]
    : atTraining.objections;
  return { objections: [...objections, ...compared], notices, champion, pairing, lacksComparison };
};

/** Evaluates the gate now, against the current champion. It reads only the database. */
export const judge = async (db: Db, version: Version, { isAutomatic = false } = {}): Promise<Verdict> => {
  const verdict = await examine(db, version, isAutomatic);
  const { objections, champion } = verdict;
  if (champion === undefined || objections.length === 0 || !(await isRewording(db, version, champion)))
    return { ...verdict, settled: [] };

  const overruled = (await roleHistory(db, version.model))
    .filter(({ role, number }) => role === 'champion' && number === champion)
    .flatMap((each) => each.overruled);
  // Earlier releases stored only an objection's text, to which an explanation may have been appended since.
  const isSettled = (objection: Objection): boolean =>
    overruled.some((each) =>
      each.code === 'recorded'
        ? objectionText(objection).startsWith(each.text)
        : objectionId(each) === objectionId(objection),
    );
  return {
    ...verdict,
    objections: objections.filter((each) => !isSettled(each)),
    settled: objections.filter(isSettled),
  };
};

/** The notices of a verdict in English, followed by its settled objections. */
export const noticeTexts = ({ notices, settled }: Pick<Verdict, 'notices' | 'settled'>): string[] => [
  ...notices.map(objectionText),
  ...settled.map((each) => `already overruled for the champion, which scores alike: ${objectionText(each)}`),
];

/** A verdict as the command line and the API return it. */
export const verdictJson = ({ objections, notices, settled }: Verdict) => ({
  objections: objections.map(objectionText),
  objectionIds: objections.map(objectionId),
  notices: noticeTexts({ notices, settled }),
});
