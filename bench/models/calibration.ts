// Simulates lenders whose true probabilities of default are known, trains a scorecard for each, and compares the
// calibrations of algorithms 5 and 7: predicted over true defaults, among the best 70% of new applicants.
import { parseArgs } from 'node:util';
import {
  type FittedCalibration,
  fitCalibration,
  minCalibrationDefaults,
} from '../../src/models/calibration/fit-calibration.ts';
import { probabilityInterval } from '../../src/models/calibration/sample.ts';
import { calibrate, probabilityOf } from '../../src/models/scorecard/calibration.ts';
import { peopleOf, type ScoredBand } from '../../src/models/scorecard/counts.ts';
import { fitScorecard } from '../../src/models/scorecard/fit-scorecard.ts';
import { type MonthBands, readMonthBands } from '../../src/models/training/calibrate-version.ts';
import { people } from '../../src/models/training/people.ts';
import { dateSql, splitPeriods } from '../../src/models/training/periods.ts';
import { scoresOf } from '../../src/models/training/scores.ts';
import { allRows, openDuckDb } from '../../src/platform/duckdb/session.ts';
import { sum } from '../../src/shared/sum.ts';

const { values: options } = parseArgs({
  options: {
    // With 60 samples, a median moves by as much as the differences between the rows.
    samples: { type: 'string', default: '1000' },
    seed: { type: 'string', default: '1' },
    'min-defaults': { type: 'string', default: String(minCalibrationDefaults) },
  },
});

type Lender = { loans: number; months: number; intercept: number };

/** At a steady risk, the first three have about 300 defaults in all. */
const lenders: Lender[] = [
  { loans: 20, months: 120, intercept: -2.4 },
  { loans: 100, months: 36, intercept: -2.95 },
  { loans: 2_000, months: 12, intercept: -5 },
  { loans: 2_000, months: 12, intercept: -3.5 },
];

/**
 * `riskier` is the number of final months in which the odds of default are doubled. `odd` multiplies the odds of one
 * month, which is `before` months before the back-test.
 */
type Risk = { name: string; riskier: number; odd?: { odds: number; before: number } };

const lastingRisks: Risk[] = [
  { name: 'steady risk', riskier: 0 },
  { name: 'odds doubled for 6 months', riskier: 6 },
  { name: 'odds doubled for 12 months', riskier: 12 },
];

const oddMonths: Risk[] = [
  { name: 'odds doubled in the month before the back-test', riskier: 0, odd: { odds: 2, before: 1 } },
  { name: 'odds halved in the month before the back-test', riskier: 0, odd: { odds: 0.5, before: 1 } },
  { name: 'odds doubled two months before the back-test', riskier: 0, odd: { odds: 2, before: 2 } },
  { name: 'odds halved two months before the back-test', riskier: 0, odd: { odds: 0.5, before: 2 } },
];

const scenarios = [
  ...lenders.flatMap((lender) =>
    lastingRisks.filter(({ riskier }) => riskier < lender.months).map((risk) => ({ lender, risk })),
  ),
  ...lenders
    .filter(({ loans }) => loans === 2_000)
    .flatMap((lender) => oddMonths.map((risk) => ({ lender, risk }))),
];

// The search for automatic bins would take most of the time.
const bins = [-0.8, 0, 0.8];
const variables = ['x', 'y', 'z'].map((name) => ({ name, kind: 'number' as const, bins }));

await using session = await openDuckDb({ threads: 1 });
const { connection } = session;

const normalSql = 'sqrt(-2 * ln(1 - random())) * cos(2 * pi() * random())';

const applicantsSql = (count: number): string =>
  `(SELECT i, ${variables.map(({ name }) => `${normalSql} AS ${name}`).join(', ')} FROM range(${count}) AS r (i))`;

const riskSql = ({ intercept }: Lender, odds: string): string =>
  `1 / (1 + exp(-(${intercept} + 0.9 * x + 0.6 * y + 0.4 * z + ln(${odds}))))`;

/** `applicants` has the expected outcomes of new applicants, and `approved` those of the best 70%. */
type Sample = MonthBands & { defaults: number; applicants: ScoredBand[]; approved: ScoredBand[] };

const simulate = async (lender: Lender, { riskier, odd }: Risk): Promise<Sample> => {
  const { loans, months } = lender;
  await connection.run(`CREATE OR REPLACE TABLE ${people} AS SELECT *, if(_mau, 'mau', 'bom') AS _resultado FROM (
    SELECT *, (DATE '2010-01-01' + to_months((i // ${loans})::INT))::DATE AS _mes, 1 AS _peso, random() < 0.3 AS _retida,
      random() < ${riskSql(lender, `if(i >= ${(months - riskier) * loans}, 2, 1)`)} AS _mau FROM ${applicantsSql(loans * months)})`);
  const periods = await splitPeriods({ session }, {});

  if (odd) {
    const isOdd = `_mes = ${dateSql(periods.backtestFrom ?? '')} - to_months(${odd.before})`;
    await connection.run(`UPDATE ${people} SET _mau = random() < ${riskSql(lender, String(odd.odds))} WHERE ${isOdd};
      UPDATE ${people} SET _resultado = if(_mau, 'mau', 'bom') WHERE ${isOdd}`);
  }
  const [counted] = await allRows(connection, `SELECT count(*) AS defaults FROM ${people} WHERE _mau`);

  const relation = `(FROM ${people} WHERE NOT _retida AND _mes <= ${dateSql(periods.trainedUntil ?? '')})`;
  const { card } = await fitScorecard({ connection, relation }, variables);
  const scores = await scoresOf({ session }, { card, periods });

  const applicants = (await allRows(
    connection,
    `SELECT score, tenth <= 7 AS "isApproved", sum(1 - risk) AS good, sum(risk) AS bad FROM (
       SELECT (${scores.score})::DOUBLE AS score, ntile(10) OVER (ORDER BY score DESC, i) AS tenth,
         ${riskSql(lender, riskier > 0 ? '2' : '1')} AS risk FROM newcomers) GROUP BY ALL ORDER BY ALL`,
  )) as (ScoredBand & { isApproved: boolean })[];

  return {
    ...(await readMonthBands({ session }, scores, periods)),
    defaults: Number(counted?.['defaults']),
    applicants,
    approved: applicants.filter(({ isApproved }) => isApproved),
  };
};

/** The factor by which the predicted defaults are too high or too low. A failed calibration counts as infinitely wrong. */
const errorFactor = ({ approved }: Sample, fitted: FittedCalibration | undefined): number => {
  if (!fitted) return Number.POSITIVE_INFINITY;

  const predicted = sum(
    approved.map((band) => peopleOf(band) * probabilityOf(fitted.calibration, band.score)),
  );
  const ratio = predicted / sum(approved.map(({ bad }) => bad));
  return Math.max(ratio, 1 / ratio);
};

/** Whether the interval at the cut-off contains the probability that an unlimited sample would give. */
const isCovered = ({ applicants, approved }: Sample, fitted: FittedCalibration | undefined): boolean => {
  const exact = calibrate(applicants, 0);
  if (!fitted || !exact) return false;

  const cutOff = approved[0]?.score ?? 0;
  const { low, high } = probabilityInterval(fitted.calibration, fitted.sample, cutOff);
  const probability = probabilityOf(exact, cutOff);
  return low <= probability && probability <= high;
};

const share = (flags: boolean[]): string =>
  `${Math.round((100 * flags.filter(Boolean).length) / flags.length)}%`;

const summarise = (
  samples: Sample[],
  calibrateOn: (sample: Sample) => FittedCalibration | undefined,
): string => {
  const fits = samples.map(calibrateOn);
  const errors = samples.map((sample, at) => errorFactor(sample, fits[at])).sort((one, next) => one - next);

  return [
    `median error ${errors[Math.floor(errors.length / 2)]?.toFixed(3)}×`,
    `within 1.5× ${share(errors.map((error) => error <= 1.5))}`,
    `change found ${share(fits.map((fitted) => fitted?.sample.afterChange !== undefined))}`,
    `month left out ${share(fits.map((fitted) => fitted?.sample.unusualMonth !== undefined))}`,
    `interval covers ${share(samples.map((sample, at) => isCovered(sample, fits[at])))}`,
  ].join(', ');
};

await connection.run(`SELECT setseed(${1 / (1 + Number(options.seed))})`);
await connection.run(`CREATE TABLE newcomers AS FROM ${applicantsSql(4_000)}`);

for (const { lender, risk } of scenarios) {
  const samples: Sample[] = [];
  while (samples.length < Number(options.samples)) {
    samples.push(await simulate(lender, risk));
  }

  const defaults = Math.round(sum(samples.map((sample) => sample.defaults)) / samples.length);
  console.log(
    `${lender.loans} loans a month for ${lender.months} months, ${risk.name}, ${defaults} defaults`,
  );
  console.log(`  algorithm 5: ${summarise(samples, ({ bands }) => fitCalibration(bands, 5))}`);
  for (const minDefaults of options['min-defaults'].split(',').map(Number)) {
    const summary = summarise(samples, ({ bands, backtest }) =>
      fitCalibration(bands, 7, { backtest, minDefaults }),
    );
    console.log(`  algorithm 7, ${minDefaults} defaults: ${summary}`);
  }
}
