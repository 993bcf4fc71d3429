import { isDeepStrictEqual } from 'node:util';
import { allRows } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { inputsOf, knockOutsOf, type ModelDeclaration } from '../definition/declaration.ts';
import { featuresFor } from '../definition/features.ts';
import { allInputs, type Ruled } from '../knock-outs/rules.ts';
import { type Algorithm, currentAlgorithm } from '../scorecard/algorithm.ts';
import { cutOffFor } from '../scorecard/calibration.ts';
import {
  type Candidate,
  describeVariables,
  type Exclusion,
  fitScorecard,
} from '../scorecard/fit-scorecard.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import {
  type Artefact,
  definitionHash,
  type WrittenArtefact,
  withExplainedGaps,
  writeArtefact,
} from './artefact.ts';
import { calibrateVersion } from './calibrate-version.ts';
import { diagnose } from './diagnostics.ts';
import { type Evaluation, evaluate } from './evaluation.ts';
import { findClosedGaps, findFilledLater } from './gaps.ts';
import { describeOnnx, type ImportedModel } from './imported-model.ts';
import { lastDueMonth } from './outcome.ts';
import { gatherPeople, maturedSql, type PeopleDeps, people, type TrainingAsOf } from './people.ts';
import { dateSql, type Periods, splitPeriods } from './periods.ts';
import { describePopulation } from './population.ts';
import { type Scores, scoresOf } from './scores.ts';
import { findUnmatched } from './unmatched.ts';

export type FittedVersion = WrittenArtefact & {
  readonly artefact: Artefact;
  readonly evaluation: Evaluation;
};

const exclusionText: Record<Exclusion, string> = {
  empty: 'it is empty in every row',
  constant: 'it has one value only',
  noise: 'it predicts no better than chance',
  redundant: 'the other variables carry its information',
};

/** Each variable that training left out, with the reason. */
const leftOut = (candidates: readonly Candidate[], filledLater: readonly string[]): [string, string][] =>
  candidates.flatMap(({ variable, excluded }): [string, string][] => {
    if (filledLater.includes(variable)) {
      return [[variable, 'it is empty in the training months']];
    }
    return excluded ? [[variable, exclusionText[excluded]]] : [];
  });

/**
 * Counts the matured and immature outcomes.
 * @throws ExpectedError if there are no good or no bad outcomes yet
 */
const countOutcomes = async (
  { session }: PeopleDeps,
  { months, weight, contracts }: ModelDeclaration,
  knownUntil: string,
): Promise<
  Pick<Evaluation, 'people' | 'bad' | 'unripe' | 'blind' | 'weightedDefaultRate' | 'refusedAsRepaid'>
> => {
  const [row] = await allRows(
    session.connection,
    `SELECT count(*) FILTER (_resultado = 'bom') AS bons, count(*) FILTER (_resultado = 'mau') AS maus,
       count(*) FILTER (_resultado = 'imaturo') AS imaturos,
       sum(_amostra) FILTER (_mau)::DOUBLE / sum(_amostra) FILTER (_resultado IN ('bom', 'mau'))::DOUBLE AS taxa,
       if(bool_or(_mau AND NOT _decidida), 0, count(*) FILTER (_resultado = 'bom' AND NOT _decidida)) AS recusadas,
       bool_or(NOT _aprovada) AND NOT bool_or(_explorada AND _resultado IS NOT NULL) AS cego FROM ${people}`,
  );
  const [good, bad, unripe] = [row?.['bons'], row?.['maus'], row?.['imaturos']].map(Number);
  const weighted = weight === undefined ? {} : { weightedDefaultRate: Number(row?.['taxa']) };
  if (good && bad) {
    const counts = {
      people: good + bad,
      bad,
      unripe: unripe ?? 0,
      refusedAsRepaid: Number(row?.['recusadas']),
    };
    return { ...counts, blind: row?.['cego'] === true, ...weighted };
  }

  const limit = contracts === undefined ? '' : `, and defaults are known until ${knownUntil}`;
  throw new ExpectedError(
    `expected good and bad outcomes to train on, found ${good} good, ${bad} bad and ${unripe} immature ones: an outcome matures ${plainCount(months, 'month')} after its contract${limit}`,
    1,
  );
};

/** An imported model can be evaluated only on outcomes that it has not learned from. */
const requireLaterOutcomes = async (
  { session }: PeopleDeps,
  { isFresh }: Scores,
  learnedUntil: string,
): Promise<void> => {
  const rows = await allRows(session.connection, `SELECT 1 FROM ${maturedSql} WHERE ${isFresh} LIMIT 1`);
  if (rows.length > 0) return;

  throw new ExpectedError(
    `No application with an outcome is from a month after \`learnedUntil\` (${learnedUntil}), so the model cannot be evaluated. Load later applications.`,
    1,
  );
};

const withPolicies = (card: Scorecard, { variables }: ModelDeclaration, algorithm: Algorithm): Scorecard => ({
  ...card,
  characteristics: card.characteristics.map((each) => ({
    ...each,
    unknown: variables[each.variable]?.unknown ?? 'refer',
    ...(algorithm > 3 && { algorithm }),
    ...(variables[each.variable]?.outOfRange === 'refer' && { refersOutOfRange: true }),
  })),
});

const wordingOf = ({ characteristics }: Scorecard, { variables }: ModelDeclaration): Artefact['variables'] =>
  Object.fromEntries(
    characteristics.map(({ variable }) => {
      const { reason = variable, source = '', reasons } = variables[variable] ?? {};
      return [variable, { reason, source, ...(reasons && { reasons }) }];
    }),
  );

const featuresOf = (
  version: Ruled,
  { features = [], customer }: ModelDeclaration,
): Pick<Artefact, 'features' | 'customer'> => {
  const used = featuresFor(
    features,
    allInputs(version).map(({ variable }) => variable),
  );
  return used.length === 0 || customer === undefined ? {} : { features: used, customer };
};

type FitOptions = {
  readonly moment: TrainingAsOf;
  readonly imported?: ImportedModel | undefined;
  readonly algorithm?: Algorithm | undefined;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Divides the months. Algorithm 6 differs from 5 in nothing else, so a version that gets the same periods from both
 * records 5, and its hash stays.
 */
const choosePeriods = async (
  deps: PeopleDeps,
  declaration: ModelDeclaration,
  knownUntil: string,
  algorithm: Algorithm,
): Promise<{ algorithm: Algorithm; periods: Periods }> => {
  if (algorithm === 1) return { algorithm, periods: {} };

  const after = declaration.onnx?.learnedUntil;
  const ofWholeMonths = await splitPeriods(deps, declaration, { after });
  if (algorithm < 6) return { algorithm, periods: ofWholeMonths };

  const lastDue = lastDueMonth({ months: declaration.months, asOf: knownUntil });
  const periods = await splitPeriods(deps, declaration, { after, lastDue });
  return { algorithm: isDeepStrictEqual(periods, ofWholeMonths) ? 5 : 6, periods };
};

/**
 * Trains a version. It is a function of the definition and the options alone: the same ones give the same bytes, on
 * any number of threads.
 * @throws ExpectedError there is nothing to train on, or the definition does not fit its tables
 */
export const fitVersion = async (
  deps: PeopleDeps,
  declaration: ModelDeclaration,
  { moment, imported, algorithm: requested = currentAlgorithm, signal }: FitOptions,
): Promise<FittedVersion> => {
  const { knownUntil } = await gatherPeople(deps, declaration, moment, { algorithm: requested, signal });
  const outcomes = await countOutcomes(deps, declaration, knownUntil);
  signal?.throwIfAborted();
  const { algorithm, periods } = await choosePeriods(deps, declaration, knownUntil, requested);
  const inTime = periods.trainedUntil === undefined ? '' : ` AND _mes <= ${dateSql(periods.trainedUntil)}`;
  const sample = {
    connection: deps.session.connection,
    relation: `(FROM ${maturedSql} WHERE NOT _retida${inTime})`,
    isWeighted: declaration.weight !== undefined,
  };
  // Sort the variables by name, so that their order in the definition does not affect the result.
  const variables = inputsOf(declaration).sort((one, next) => (one.name < next.name ? -1 : 1));
  const fitted = await (imported ? describeVariables : fitScorecard)(sample, variables, algorithm);
  const { candidates, regression } = fitted;
  const card = algorithm > 2 ? withPolicies(fitted.card, declaration, algorithm) : fitted.card;
  const filledLater = await findFilledLater(deps, candidates);
  const left = leftOut(candidates, filledLater);
  if (card.characteristics.length === 0) {
    const why = left.map(([variable, reason]) => `${variable}: ${reason}`).join('; ');
    throw new ExpectedError(`expected a variable that predicts default, found none: ${why}`, 1);
  }
  signal?.throwIfAborted();
  const knockOuts = knockOutsOf(declaration);
  const scorer = {
    card,
    ...(imported && { onnx: await describeOnnx(sample, declaration, imported) }),
    ...(knockOuts.length > 0 && { knockOuts }),
  };
  const scores = await scoresOf(deps, { ...scorer, periods }, { exact: algorithm < 3 });
  if (declaration.onnx) await requireLaterOutcomes(deps, scores, declaration.onnx.learnedUntil);

  const { name, area, months, approve } = declaration;
  const { calibration, sample: calibrationSample } = await calibrateVersion(deps, scores, {
    ...periods,
    algorithm: requested,
  });
  // Algorithm 7, like 6, is recorded only where it makes a difference. From 5 on, none changes how an artefact scores.
  const upToSeven = calibrationSample.unusualMonth ? 7 : algorithm;
  const recorded = requested > 7 ? requested : upToSeven;
  const format = scorer.knockOuts ? 5 : (Math.min(algorithm, 4) as Artefact['format']);
  const artefact: Artefact = {
    format,
    ...(algorithm > 1 && { algorithm: recorded, periods }),
    ...(algorithm > 2 && { definition: definitionHash(declaration) }),
    model: name,
    area,
    months,
    approve: { ...approve, from: approve.from ?? cutOffFor(calibration, approve.maxProbability ?? 0) },
    ...scorer,
    ...featuresOf(scorer, declaration),
    variables: wordingOf(card, declaration),
    calibration,
    population: await describePopulation(deps, scores, requested),
  };
  const evaluated = await evaluate(deps, declaration, artefact, scores);
  const diagnostics = { ...(await diagnose(deps, artefact, scores)), ...(regression && { regression }) };
  const unmatched = await findUnmatched(deps.session, declaration, periods);
  const evaluation = {
    ...outcomes,
    ...(unmatched.length > 0 && { unmatched }),
    ...(requested > 7 && declaration.contracts !== undefined && { defaultsKnownUntil: knownUntil }),
    closedGaps: await findClosedGaps(deps, scores.card),
    filledLater,
    left: Object.fromEntries(left),
    candidates,
    diagnostics,
    calibrationSample,
    ...evaluated,
  };
  return { artefact: withExplainedGaps(artefact, declaration), ...writeArtefact(artefact), evaluation };
};
