// Monitors simulated lenders weekly, each with its own model. Counts the false findings of a year at a steady risk, and
// the months until doubled odds of default are critical, and until a model that has failed is retrained.

import { parseArgs } from 'node:util';
import { alertsOf } from '../../src/models/monitoring/alerts.ts';
import { oncePerFinding } from '../../src/models/monitoring/findings.ts';
import type { ModelAlert } from '../../src/models/monitoring/report.ts';
import { decideRetraining } from '../../src/models/monitoring/retraining.ts';
import { defaultAlerts } from '../../src/models/monitoring/vintages/default-alerts.ts';
import { portfolioAlerts } from '../../src/models/monitoring/vintages/portfolio-alerts.ts';
import { monthNumber, monthStart } from '../../src/models/months.ts';
import { openDuckDb } from '../../src/platform/duckdb/session.ts';
import { type Scenario, simulateLender, trainedAsOf } from './simulated-lender.ts';

const { values: options } = parseArgs({
  options: {
    steady: { type: 'string', default: '100' },
    doubled: { type: 'string', default: '20' },
    failed: { type: 'string', default: '20' },
    loans: { type: 'string', default: '100,2000' },
    seed: { type: 'string', default: '1' },
  },
});

await using session = await openDuckDb({ threads: 1 });

/** `monthly` has only the alerts on single matured months. */
type Week = { readonly all: ModelAlert[]; readonly monthly: ModelAlert[] };

const monitorLender = async (scenario: Scenario, weeks: number): Promise<Week[]> => {
  const { calibration, errors, knownOn } = await simulateLender(session, scenario);

  const found: Week[] = [];
  for (let week = 1; week <= weeks; week++) {
    const asOf = new Date(Date.parse(trainedAsOf) + week * 7 * 86_400_000).toISOString().slice(0, 10);
    const { vintages, figures, knownUntil } = knownOn(asOf);
    const context = {
      asOf,
      knownUntil,
      calibration,
      errors,
      hasContracts: true,
      open: found.at(-1)?.all ?? [],
    };

    const monthly = alertsOf(figures, []);
    const all = oncePerFinding([
      ...monthly,
      ...defaultAlerts(vintages, context),
      ...portfolioAlerts(vintages, context),
    ]);
    found.push({ all, monthly });
  }
  return found;
};

const monitorLenders = async (count: number, scenario: Scenario, weeks: number): Promise<Week[][]> => {
  await session.connection.run(`SELECT setseed(${1 / (scenario.odds + 2 * Number(options.seed))})`);

  const lenders: Week[][] = [];
  while (lenders.length < count) {
    lenders.push(await monitorLender(scenario, weeks));
  }
  return lenders;
};

/**
 * Monitors a lender whose score stops predicting while applicants from a new state arrive. Returns the months until a
 * worker retrains because of the outcomes, if it does so within two years.
 */
const monthsUntilRetraining = async (loans: number): Promise<number | undefined> => {
  const { calibration, errors, knownOn, driftIn } = await simulateLender(session, {
    loans,
    odds: 1,
    fails: true,
  });

  let open: ModelAlert[] = [];
  for (let months = 1; months <= 24; months++) {
    const asOf = monthStart(monthNumber(trainedAsOf) + months);
    const { vintages, figures, knownUntil } = knownOn(asOf);
    const drift = await driftIn(monthStart(monthNumber(asOf) - 1));
    open = oncePerFinding([
      ...alertsOf(figures, drift, { open }),
      ...defaultAlerts(vintages, { knownUntil, calibration, errors, open }),
    ]);

    // The champion is taken to be new, or its age alone would be a reason.
    const champion = { model: 'simulated', isImported: false, versions: [], trainedAsOf: asOf, asOf };
    const hasNewStates = open.some(({ name, subject }) => name === 'quality' && subject === 'uf');
    if (hasNewStates && decideRetraining(open, champion).retrain !== null) {
      return months;
    }
  }
  return undefined;
};

const reportSteady = (lenders: readonly Week[][]): void => {
  const alerts = lenders.map((weeks) => weeks.flatMap(({ all }) => all));
  const share = (test: (alert: ModelAlert) => boolean): string =>
    `${((100 * alerts.filter((some) => some.some(test)).length) / lenders.length).toFixed(1)}%`;
  const kindOf = ({ severity, name, subject }: ModelAlert): string => `${severity} ${name} ${subject}`;

  console.log(`  of ${lenders.length} steady lenders, in a year:`);
  for (const level of ['critical', 'warning']) {
    const withoutAuc = share(({ severity, name }) => severity === level && name !== 'auc');
    console.log(
      `    ${level}: ${withoutAuc}; with the rule on AUC, ${share(({ severity }) => severity === level)}`,
    );
  }
  for (const kind of new Set(alerts.flat().map(kindOf).sort())) {
    console.log(`      ${kind}: ${share((alert) => kindOf(alert) === kind)}`);
  }
};

const medianMonths = (lenders: readonly Week[][], rules: keyof Week): string => {
  const isExcess = ({ severity, name }: ModelAlert): boolean =>
    severity === 'critical' && (name === 'default_rate' || name === 'early_defaults');
  const weeks = lenders
    .map((each) => 1 + each.findIndex((week) => week[rules].some(isExcess)))
    .filter((week) => week > 0)
    .sort((one, next) => one - next);

  const median = weeks[Math.floor(lenders.length / 2)];
  return `${median ? ((median * 7 * 12) / 365.25).toFixed(1) : 'over 24'} months (${weeks.length} within 24)`;
};

for (const loans of options.loans.split(',').map(Number)) {
  console.log(`${loans} loans a month`);
  reportSteady(await monitorLenders(Number(options.steady), { loans, odds: 1 }, 52));

  const doubled = await monitorLenders(Number(options.doubled), { loans, odds: 2 }, 104);
  console.log(`  of ${doubled.length} lenders with doubled odds, the median is critical after:`);
  console.log(
    `    ${medianMonths(doubled, 'all')}; by single matured months, ${medianMonths(doubled, 'monthly')}`,
  );

  const failed = await Array.fromAsync({ length: Number(options.failed) }, () =>
    monthsUntilRetraining(loans),
  );
  const retrained = failed.filter((months) => months !== undefined).sort((one, next) => one - next);
  console.log(`  of ${failed.length} lenders whose model fails while a new state arrives:`);
  console.log(
    `    a worker retrains ${retrained.length} within 24 months, the median after ${retrained[Math.floor(failed.length / 2)] ?? 'over 24'}`,
  );
}
