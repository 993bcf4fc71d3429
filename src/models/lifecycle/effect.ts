// What a promotion or a new cut-off would change. It is computed from counts by score that training and monitoring
// have stored, so the API needs no access to the lake.

import { z } from 'zod';
import type { Db } from '../../platform/postgres/pool.ts';
import { sum } from '../../shared/sum.ts';
import { aucComparisonSchema, readAucComparison, readPairing } from '../gate/comparisons.ts';
import { enoughApplications } from '../monitoring/drift.ts';
import { lastMonitoredMonth, readMonitoringResult } from '../monitoring/monitor.ts';
import { rate } from '../monitoring/report.ts';
import { cutOffFor, probabilityOf } from '../scorecard/calibration.ts';
import { type Distribution, distributionSchema, recentDistribution } from '../training/distribution.ts';
import { applicationsOf, readValidation, type Segment } from '../training/validation.ts';
import type { ModelChange } from '../versions/approvals.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { objectionWords } from '../versions/objection-wording.ts';
import { currentRoles } from '../versions/roles.ts';
import { listVersions } from '../versions/versions.ts';
import { callersOf, callersSchema } from './callers.ts';
import { NoChampionError, type WantedCutOff } from './changes.ts';
import { definitionChangeOf, definitionChangeSchema } from './definition-change.ts';
import { callerWords, comparisonWords } from './effect-words.ts';

const policy = z.object({
  version: z.int(),
  cutOff: z.int(),
  approvalRate: rate
    .nullable()
    .describe('The share of the applications that are approved without a referral.'),
  defaultRate: rate.nullable().describe('Predicted for those by this version; null if there are none.'),
});

export const effectSchema = z
  .object({
    applications: z
      .int()
      .describe(
        'The recent applications behind both sides. If the versions scored none in common, it is 0 and the rates are null.',
      ),
    ...distributionSchema.pick({ from: true, to: true }).shape,
    awaitsMonitoring: z
      .literal(true)
      .optional()
      .describe('Present if there are newer applications, which the champion scores at its next monitoring.'),
    before: policy.nullable().describe('Null if there is no champion.'),
    after: policy,
    comparison: aucComparisonSchema
      .optional()
      .describe('Both versions on loans that neither was trained on. Absent if they were not compared.'),
    callers: callersSchema
      .extend({
        words: z.array(z.string()).describe('The same in Portuguese; empty if callers need change nothing.'),
      })
      .optional()
      .describe('Present if the version would replace another.'),
    definition: definitionChangeSchema.optional().describe('Present if the version would replace another.'),
  })
  .meta({
    title: 'CreditModelEffect',
    examples: [
      {
        applications: 3_630,
        from: '2026-10-01',
        to: '2026-12-01',
        before: { version: 7, cutOff: 560, approvalRate: 0.63, defaultRate: 0.039 },
        after: { version: 8, cutOff: 574, approvalRate: 0.48, defaultRate: 0.046 },
      },
    ],
  });

export type Effect = z.output<typeof effectSchema>;

/** Without a version, the champion stays. Without a cut-off, the version has the one that it would get. */
export type Proposed = { readonly version?: number | undefined; readonly cutOff?: WantedCutOff | undefined };

const monthsAtTraining = async (db: Db, model: string, number: number): Promise<readonly Segment[]> =>
  (await readValidation(db, { model, number }))?.months ?? [];

/** The recent applications of a version's comparisons with later versions, which may have replaced it for a while. */
const scoredInComparisons = async (db: Db, model: string, number: number): Promise<Distribution[]> => {
  const later = (await listVersions(db, model)).filter((each) => each.number > number);
  const pairings = await Array.fromAsync(later, (each) => readPairing(db, model, number, each.number));
  return pairings.flatMap((pairing) => pairing?.recent?.[0] ?? []);
};

/** A version's recent applications: those of its last monitoring or else comparison, unless they are older or too few. */
const scoredByOne = async (db: Db, model: string, number: number): Promise<Distribution> => {
  const trained = recentDistribution(await monthsAtTraining(db, model, number));
  const needed = Math.min(enoughApplications, applicationsOf(trained.scores) / 2);
  const hasEnough = ({ scores }: Distribution): boolean => applicationsOf(scores) >= needed;
  const lastMonth = ({ to }: Distribution): string => to ?? '';

  const monitored = (await readMonitoringResult(db, model))?.report.scores?.recent;
  if (monitored) {
    return lastMonth(monitored) >= lastMonth(trained) && hasEnough(monitored) ? monitored : trained;
  }

  const compared = await scoredInComparisons(db, model, number);
  return compared.find((each) => lastMonth(each) > lastMonth(trained) && hasEnough(each)) ?? trained;
};

/** The same recent applications, as each of two versions scores them. */
const scoredByBoth = async (
  db: Db,
  model: string,
  first: number,
  second: number,
): Promise<readonly [Distribution, Distribution]> => {
  if (first === second) {
    const scored = await scoredByOne(db, model, first);
    return [scored, scored];
  }

  const recent = (await readPairing(db, model, first, second))?.recent;
  if (recent) {
    return recent;
  }

  // Without a comparison that has them, use the months in which both trainings counted as many applications.
  const one = await monthsAtTraining(db, model, first);
  const other = await monthsAtTraining(db, model, second);
  const keyOf = ({ name, scores }: Segment): string => `${name} ${Math.round(applicationsOf(scores))}`;
  const isShared = (month: Segment): boolean =>
    [one, other].every((months) => months.some((each) => keyOf(each) === keyOf(month)));
  return [recentDistribution(one.filter(isShared)), recentDistribution(other.filter(isShared))];
};

/** Whether the monitoring of a former champion has seen later applications than these. */
const lacksNewerMonths = async (db: Db, model: string, { to }: Distribution): Promise<boolean> =>
  !(await readMonitoringResult(db, model)) && ((await lastMonitoredMonth(db, model)) ?? '') > (to ?? '');

/**
 * Returns the cut-off, approval rate and predicted defaults before and after a change. For another version, it also
 * compares the AUC and the definitions, and says what callers must add.
 * @throws NoChampionError if there is neither a champion nor a proposed version
 */
export const effectOf = async (db: Db, model: string, proposed: Proposed): Promise<Effect> => {
  const { champion } = await currentRoles(db, model);
  const next = proposed.version ?? champion;
  if (next === undefined) {
    throw new NoChampionError(model);
  }

  const policyOf = async (version: number, { scores, approvable }: Distribution, wanted?: WantedCutOff) => {
    const { approve, calibration } = await loadWithCutOff(db, model, version);
    const cutOff =
      typeof wanted === 'object' ? cutOffFor(calibration, wanted.probability) : (wanted ?? approve.from);
    // The counts of earlier releases do not show referrals.
    const approved =
      approvable?.filter(({ upTo }) => upTo >= cutOff) ?? scores.filter(({ score }) => score >= cutOff);
    const defaults = sum(approved.map((each) => each.applications * probabilityOf(calibration, each.score)));

    return {
      version,
      cutOff,
      approvalRate: scores.length > 0 ? applicationsOf(approved) / applicationsOf(scores) : null,
      defaultRate: approved.length > 0 ? defaults / applicationsOf(approved) : null,
    };
  };

  const [before, after] = await scoredByBoth(db, model, champion ?? next, next);
  const comparison = await readAucComparison(db, { model, number: next }, champion);
  const awaitsMonitoring = champion === next && (await lacksNewerMonths(db, model, after));
  const replaces = champion !== undefined && champion !== next;
  const callers = replaces && (await callersOf(db, model, champion, next));

  return {
    applications: Math.round(applicationsOf(after.scores)),
    from: after.from,
    to: after.to,
    ...(awaitsMonitoring && { awaitsMonitoring }),
    before: champion === undefined ? null : await policyOf(champion, before),
    after: await policyOf(next, after, proposed.cutOff),
    ...(comparison && { comparison }),
    ...(callers && { callers: { ...callers, words: callerWords(callers) } }),
    ...(replaces && { definition: await definitionChangeOf(db, model, champion, next) }),
  };
};

/** Says in Portuguese how a version compares with the champion, and what callers must add. */
export const promotionWords = async (db: Db, model: string, version: number): Promise<string[]> => {
  const { champion } = await currentRoles(db, model);
  const isStored = (await listVersions(db, model)).some(({ number }) => number === version);
  if (champion === undefined || !isStored) {
    return [];
  }

  const { comparison, callers, definition } = await effectOf(db, model, { version });
  return [
    ...(comparison ? [comparisonWords(comparison)] : []),
    ...(callers?.words ?? []),
    ...(definition?.endsTwoPeople ? [objectionWords({ code: 'one-person' })] : []),
  ];
};

/** The effect of a change that awaits a second person. */
export const effectOfRequest = (
  db: Db,
  model: string,
  { change, value, cutOff }: ModelChange,
): Promise<Effect> =>
  effectOf(
    db,
    model,
    change === 'promote' ? { version: value, cutOff: cutOff ?? undefined } : { cutOff: value },
  );
