import { isDeepStrictEqual } from 'node:util';
import { allRows } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { inputsOf, type ModelDeclaration } from '../definition/declaration.ts';
import { featuresFor } from '../definition/features.ts';
import { type Algorithm, currentAlgorithm } from '../scorecard/algorithm.ts';
import { cutOffFor } from '../scorecard/calibration.ts';
import { describeVariables, type Exclusion, fitScorecard } from '../scorecard/fit-scorecard.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import { type Artefact, definitionHash, type WrittenArtefact, writeArtefact } from './artefact.ts';
import { calibrateVersion } from './calibrate-version.ts';
import { diagnose } from './diagnostics.ts';
import { type Evaluation, evaluate } from './evaluation.ts';
import { describeOnnx, type ImportedModel } from './imported-model.ts';
import { lastDueMonth } from './outcome.ts';
import { gatherPeople, maturedSql, type PeopleDeps, people, type TrainingAsOf } from './people.ts';
import { dateSql, type Periods, splitPeriods } from './periods.ts';
import { describePopulation } from './population.ts';
import { type Scores, scoresOf } from './scores.ts';
import { findStall } from './stall.ts';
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

/**
 * Counts the matured and immature outcomes.
 * @throws ExpectedError if there are no good or no bad outcomes yet
 */
const countOutcomes = async (
  { session }: PeopleDeps,
  { months, weight }: ModelDeclaration,
): Promise<Pick<Evaluation, 'people' | 'bad' | 'unripe' | 'blind' | 'weightedDefaultRate'>> => {
  const [row] = await allRows(
    session.connection,
    `SELECT count(*) FILTER (_resultado = 'bom') AS bons, count(*) FILTER (_resultado = 'mau') AS maus,
       count(*) FILTER (_resultado = 'imaturo') AS imaturos,
       sum(_amostra) FILTER (_mau)::DOUBLE / sum(_amostra) FILTER (_resultado IN ('bom', 'mau'))::DOUBLE AS taxa,
       bool_or(NOT _aprovada) AND NOT bool_or(_explorada AND _resultado IS NOT NULL) AS cego FROM ${people}`,
  );
  const [good, bad, unripe] = [row?.['bons'], row?.['maus'], row?.['imaturos']].map(Number);
  const weighted = weight === undefined ? {} : { weightedDefaultRate: Number(row?.['taxa']) };
  if (good && bad)
    return { people: good + bad, bad, unripe: unripe ?? 0, blind: row?.['cego'] === true, ...weighted };

  throw new ExpectedError(
    `expected good and bad outcomes to train on, found ${good} good, ${bad} bad and ${unripe} immature ones: an outcome matures ${plainCount(months, 'month')} after its contract`,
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
  { characteristics }: Scorecard,
  { features = [], customer }: ModelDeclaration,
): Pick<Artefact, 'features' | 'customer'> => {
  const used = featuresFor(
    features,
    characteristics.map(({ variable }) => variable),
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
  moment: TrainingAsOf,
  algorithm: Algorithm,
): Promise<{ algorithm: Algorithm; periods: Periods }> => {
  if (algorithm === 1) return { algorithm, periods: {} };

  const after = declaration.onnx?.learnedUntil;
  const ofWholeMonths = await splitPeriods(deps, declaration, { after });
  if (algorithm < 6) return { algorithm, periods: ofWholeMonths };

  const lastDue = lastDueMonth({ ...declaration, ...moment });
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
  await gatherPeople(deps, declaration, moment, { algorithm: requested, signal });
  const outcomes = await countOutcomes(deps, declaration);
  signal?.throwIfAborted();
  const { algorithm, periods } = await choosePeriods(deps, declaration, moment, requested);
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
  const left = candidates.flatMap(({ variable, excluded }) =>
    excluded ? [[variable, exclusionText[excluded]] as const] : [],
  );
  if (card.characteristics.length === 0) {
    const why = left.map(([variable, reason]) => `${variable}: ${reason}`).join('; ');
    throw new ExpectedError(`expected a variable that predicts default, found none: ${why}`, 1);
  }
  signal?.throwIfAborted();
  const scorer = imported ? { card, onnx: await describeOnnx(sample, declaration, imported) } : { card };
  const scores = await scoresOf(deps, { ...scorer, periods }, { exact: algorithm < 3 });
  if (declaration.onnx) await requireLaterOutcomes(deps, scores, declaration.onnx.learnedUntil);

  const { name, area, months, approve } = declaration;
  const { calibration, sample: calibrationSample } = await calibrateVersion(deps, scores, {
    ...periods,
    algorithm: requested,
  });
  // Algorithm 7, like 6, is recorded only where it makes a difference. From 5 on, none changes how an artefact scores.
  const recorded = calibrationSample.unusualMonth ? 7 : algorithm;
  const format = Math.min(algorithm, 4) as Artefact['format'];
  const artefact: Artefact = {
    format,
    ...(algorithm > 1 && { algorithm: recorded, periods }),
    ...(algorithm > 2 && { definition: definitionHash(declaration) }),
    model: name,
    area,
    months,
    approve: { ...approve, from: approve.from ?? cutOffFor(calibration, approve.maxProbability ?? 0) },
    ...scorer,
    ...featuresOf(card, declaration),
    variables: wordingOf(card, declaration),
    calibration,
    population: await describePopulation(deps, scores),
  };
  const evaluated = await evaluate(deps, declaration, artefact, scores);
  const diagnostics = { ...(await diagnose(deps, artefact, scores)), ...(regression && { regression }) };
  const unmatched = await findUnmatched(deps.session, declaration, periods);
  const stalledOn = await findStall(deps.session, declaration, moment.asOf);
  const evaluation = {
    ...outcomes,
    ...(unmatched.length > 0 && { unmatched }),
    ...(stalledOn && { stalledOn }),
    left: Object.fromEntries(left),
    candidates,
    diagnostics,
    calibrationSample,
    ...evaluated,
  };
  return { artefact, ...writeArtefact(artefact), evaluation };
};
