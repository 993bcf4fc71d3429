// A lender with three years of applications, who trains a scorecard and goes on lending for two more. Contracts are
// signed up to 20 days late, defaults happen from the 90th day, and they reach the lake up to 45 days later.
import { driftOf } from '../../src/models/monitoring/drift.ts';
import { figuresOf } from '../../src/models/monitoring/figures.ts';
import { countBy } from '../../src/models/monitoring/measure.ts';
import type { Drift, MonthFigures } from '../../src/models/monitoring/report.ts';
import { type Defaults, readVintages, type Vintage } from '../../src/models/monitoring/vintages/vintages.ts';
import { dayNumber } from '../../src/models/months.ts';
import { currentAlgorithm } from '../../src/models/scorecard/algorithm.ts';
import { describeVariables, fitScorecard } from '../../src/models/scorecard/fit-scorecard.ts';
import type { Artefact } from '../../src/models/training/artefact.ts';
import { calibrateVersion } from '../../src/models/training/calibrate-version.ts';
import { defaultDaySql, lastDueMonth, outcomeSql } from '../../src/models/training/outcome.ts';
import { maturedSql, people } from '../../src/models/training/people.ts';
import { dateSql, splitPeriods } from '../../src/models/training/periods.ts';
import { describePopulation } from '../../src/models/training/population.ts';
import { type Scores, scoresOf } from '../../src/models/training/scores.ts';
import { allRows, type DuckSession } from '../../src/platform/duckdb/session.ts';

export const trainedAsOf = '2023-01-01';

const months = 12;
const approvedShare = 0.75;
const signedShare = 0.85;

// The search for automatic bins would take most of the time.
const variables = ['x', 'y', 'z'].map((name) => ({ name, kind: 'number' as const, bins: [-0.8, 0, 0.8] }));

const normalSql = 'sqrt(-2 * ln(1 - random())) * cos(2 * pi() * random())';

/**
 * `odds` multiplies the odds of default of the applications after the training. With `fails`, their risk does not depend
 * on the variables, and one in ten comes from a new state.
 */
export type Scenario = { readonly loans: number; readonly odds: number; readonly fails?: boolean };

const state = { name: 'uf', kind: 'category' as const };

const drawBook = ({ connection }: DuckSession, { loans, odds, fails = false }: Scenario) =>
  connection.run(`CREATE OR REPLACE TABLE book AS
    WITH applications AS MATERIALIZED (
      SELECT DATE '2020-01-01' + floor(1827 * random())::INT AS _dia, random() < 0.3 AS _retida,
        5000 + 10000 * random() AS _valor, ${variables.map(({ name }) => `${normalSql} AS ${name}`).join(', ')}
      FROM range(${Math.round((60 * loans) / approvedShare / signedShare)})
    ), decided AS MATERIALIZED (
      SELECT *, ${fails} AND _dia > '${trainedAsOf}' AS changed, 0.8 * x + 0.6 * ${normalSql} < 0.674 AS _decidida, random() < ${signedShare} AS signs,
        _dia + floor(21 * random())::INT AS signed, 90 + floor(275 * random() ^ 1.3)::INT AS age, floor(46 * random())::INT AS delay,
        random() < 1 / (1 + exp(2.7 - if(changed, 0, 0.9 * x + 0.6 * y + 0.4 * z) - if(_dia >= '${trainedAsOf}', ln(${odds}), 0))) AS defaults
      FROM applications
    )
    SELECT *, if(changed AND _valor < 6000, 'AM', if(y > 0, 'SP', 'MG')) AS uf, date_trunc('month', _dia)::DATE AS _mes, if(_decidida AND signs, signed, NULL) AS data_contrato,
      if(defaults, data_contrato + age, NULL) AS defaulted, defaulted + delay AS reported FROM decided`);

/** Creates the applicants' table from what the lake has on a day. */
const gather = ({ connection }: DuckSession, asOf: string, score = 'NULL') =>
  connection.run(`CREATE OR REPLACE TABLE ${people} AS
    SELECT _dia, _mes, _retida, _valor, _decidida, x, y, z, uf, reported, ${score} AS points, _decidida AS _aprovada, 1 AS _amostra, 1 AS _peso,
      if(data_contrato <= '${asOf}', data_contrato, NULL) AS _dia_contrato, ${defaultDaySql({ months, asOf })} AS _dia_inadimplencia,
      if(_dia_contrato IS NULL, NULL, ${outcomeSql({ months, asOf })}) AS _resultado, _resultado = 'mau' AS _mau,
      _valor * (0.15 - 0.85 * _mau::INT) AS _retorno
    FROM (SELECT *, if(reported <= '${asOf}', defaulted, NULL) AS data_inadimplencia FROM book WHERE _dia <= '${asOf}')`);

const train = async (session: DuckSession) => {
  await gather(session, trainedAsOf);
  const periods = await splitPeriods(
    { session },
    {},
    { lastDue: lastDueMonth({ months, asOf: trainedAsOf }) },
  );
  const relation = `(FROM ${maturedSql} WHERE NOT _retida AND _mes <= ${dateSql(periods.trainedUntil ?? '')})`;
  const { card } = await fitScorecard({ connection: session.connection, relation }, variables);

  const scores = await scoresOf({ session }, { card, periods });
  return {
    scores,
    ...(await calibrateVersion({ session }, scores, { ...periods, algorithm: currentAlgorithm })),
  };
};

/** The bins of the applicants' states and their baseline, by which monitoring sees a new state. */
const describeStates = async (
  session: DuckSession,
  scores: Scores,
): Promise<Pick<Artefact, 'card' | 'population'>> => {
  const { card } = await describeVariables(
    { connection: session.connection, relation: maturedSql },
    [state],
    currentAlgorithm,
  );
  return { card, population: await describePopulation({ session }, { ...scores, card }, currentAlgorithm) };
};

type Reported = Defaults & { readonly month: string; readonly day: number; readonly defaultedOn: string };

/** The monthly figures cover matured months only. Those and the profit include the defaults that are reported later. */
export type Known = {
  readonly vintages: Vintage[];
  readonly figures: MonthFigures[];
  readonly knownUntil: string;
};

/** Draws a lender and trains its model. Its whole future is counted once, and `knownOn` cuts the counts off at a day. */
export const simulateLender = async (session: DuckSession, scenario: Scenario) => {
  await drawBook(session, scenario);
  const { scores: trained, calibration, sample } = await train(session);

  const states = scenario.fails && (await describeStates(session, trained));

  await gather(session, '2030-01-01', trained.score);
  const scores = { ...trained, score: 'points' };
  const final = await readVintages({ session }, { ...scores, calibration, hasContracts: true });
  const reported = (await allRows(
    session.connection,
    `SELECT _mes::VARCHAR AS month, (reported - DATE '1970-01-01')::INT AS day, _dia_inadimplencia::VARCHAR AS "defaultedOn",
       (_dia_inadimplencia - _dia_contrato)::INT AS age,
       1 AS "all", ${scores.isFresh}::INT AS "heldOut" FROM ${people} WHERE _mau`,
  )) as Reported[];
  const defaults = Map.groupBy(reported, ({ month }) => month);

  const artefact: Artefact = {
    format: 4,
    model: 'simulated',
    area: 'CRD01',
    months,
    variables: {},
    approve: { from: 0 },
    card: scores.card,
    calibration,
    population: { scores: [{ upTo: null, people: 1 }], bins: {} },
  };
  const counted = await countBy({ session }, '_mes', scores, {
    where: "_mau IS NOT NULL AND _mes BETWEEN '2021-10-01' AND '2023-12-01'",
    isApproved: '_aprovada',
  });
  const figures = [...counted].map(([month, some]) => ({ month: month ?? '', ...figuresOf(some, artefact) }));

  const knownOn = (asOf: string): Known => {
    const today = dayNumber(asOf);
    const isPast = ({ day }: { day: number }): boolean => day <= today;
    const knownUntil = reported.reduce(
      (last, each) => (isPast(each) && each.defaultedOn > last ? each.defaultedOn : last),
      '',
    );
    const vintages = final
      .filter(({ month }) => month <= asOf)
      .map((each) => ({
        ...each,
        isMatured: each.signings.every(({ day }) => day + 365 <= dayNumber(knownUntil)),
        signings: each.signings.filter(isPast),
        defaults: defaults.get(each.month)?.filter(isPast) ?? [],
      }));

    const lastMatured = vintages.findLast(({ isMatured }) => isMatured)?.month ?? '';
    return { vintages, knownUntil, figures: figures.filter(({ month }) => month <= lastMatured) };
  };

  const driftIn = (month: string): Promise<Drift[]> =>
    driftOf(
      { session },
      { artefact: { ...artefact, ...states }, trainedAsOf },
      `(FROM ${people} WHERE _mes = ${dateSql(month)})`,
    );
  return { calibration, errors: sample.errors, knownOn, driftIn };
};
