// What a promotion or a new cut-off would change. It is computed from counts by score that training and monitoring
// have stored, so the API needs no access to the lake.

import { z } from 'zod';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { sum } from '../../shared/sum.ts';
import { callersOf, callersSchema } from '../gate/callers.ts';
import { aucComparisonSchema, readAucComparison, readPairing } from '../gate/comparisons.ts';
import { objectionsAtCutOff } from '../gate/fairness.ts';
import { enoughApplications } from '../monitoring/drift.ts';
import { lastMonitoredMonth, readMonitoredSwaps, readMonitoringResult } from '../monitoring/monitor.ts';
import { rate } from '../monitoring/report.ts';
import { cutOffFor, probabilityOf } from '../scorecard/calibration.ts';
import type { Artefact } from '../training/artefact.ts';
import { type Distribution, distributionSchema, recentDistribution } from '../training/distribution.ts';
import { type SwapCounts, withSides } from '../training/swap-counts.ts';
import { applicationsOf, readValidation, type Segment } from '../training/validation.ts';
import type { ModelChange } from '../versions/approvals.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { objectionId, objectionWords } from '../versions/objection-wording.ts';
import { currentRoles } from '../versions/roles.ts';
import { listVersions } from '../versions/versions.ts';
import { NoChampionError, type WantedCutOff } from './changes.ts';
import { definitionChangeOf, definitionChangeSchema } from './definition-change.ts';
import { callerWords, comparisonWords } from './effect-words.ts';
import { swapSetOf, swapSetSchema } from './swap-set.ts';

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
    objectionIds: z
      .array(z.string())
      .optional()
      .describe('Present if a new cut-off of the champion fails the fairness check: the ids for `overrule`.'),
    objectionWords: z.array(z.string()).optional().describe('Those objections in Portuguese.'),
    swapSet: swapSetSchema
      .optional()
      .describe(
        'Absent without a champion, and until both sides have been counted by training or monitoring.',
      ),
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

/** The share of the recent applications that a cut-off should approve. */
export type ApprovalTarget = { readonly approvalRate: number };

/** Without a version, the champion stays. Without a cut-off, the version has the one that it would get. */
export type Proposed = {
  readonly version?: number | undefined;
  readonly cutOff?: WantedCutOff | ApprovalTarget | undefined;
};

/** The same recent applications before and after a change. */
type Scored = {
  readonly before: Distribution;
  readonly after: Distribution;
  readonly swaps?: SwapCounts | undefined;
};

const onBothSides = (scored: Distribution, swaps: SwapCounts | undefined): Scored => ({
  before: scored,
  after: scored,
  swaps,
});

const monthsAtTraining = async (db: Db, model: string, number: number): Promise<readonly Segment[]> =>
  (await readValidation(db, { model, number }))?.months ?? [];

/** The recent applications of a version's comparisons with later versions, which may have replaced it for a while. */
const scoredInComparisons = async (db: Db, model: string, number: number): Promise<Scored[]> => {
  const later = (await listVersions(db, model)).filter((each) => each.number > number);
  const pairings = await Array.fromAsync(later, (each) => readPairing(db, model, number, each.number));
  return pairings.flatMap((pairing) =>
    pairing?.recent ? onBothSides(pairing.recent[0], pairing.swaps && withSides(pairing.swaps, [0, 0])) : [],
  );
};

/** A version's recent applications: those of its last monitoring or else comparison, unless they are older or too few. */
const scoredByOne = async (db: Db, model: string, number: number): Promise<Scored> => {
  const validation = await readValidation(db, { model, number });
  const trained = onBothSides(recentDistribution(validation?.months ?? []), validation?.swaps);
  const needed = Math.min(enoughApplications, applicationsOf(trained.after.scores) / 2);
  const hasEnough = ({ after }: Scored): boolean => applicationsOf(after.scores) >= needed;
  const lastMonth = ({ after }: Scored): string => after.to ?? '';

  const result = await readMonitoringResult(db, model);
  if (result?.number === number && result.report.scores) {
    const monitored = onBothSides(result.report.scores.recent, await readMonitoredSwaps(db, model));
    return lastMonth(monitored) >= lastMonth(trained) && hasEnough(monitored) ? monitored : trained;
  }

  const compared = await scoredInComparisons(db, model, number);
  return compared.find((each) => lastMonth(each) > lastMonth(trained) && hasEnough(each)) ?? trained;
};

/** The newest applications that a version has scored. */
export const recentApplications = async (db: Db, model: string, number: number): Promise<Distribution> =>
  (await scoredByOne(db, model, number)).after;

/** The same recent applications, as each of two versions scores them. */
const scoredByBoth = async (db: Db, model: string, first: number, second: number): Promise<Scored> => {
  if (first === second) {
    return scoredByOne(db, model, first);
  }

  const { recent, swaps } = (await readPairing(db, model, first, second)) ?? {};
  if (recent) {
    return { before: recent[0], after: recent[1], swaps };
  }

  // Without a comparison that has them, use the months in which both trainings counted as many applications.
  const one = await monthsAtTraining(db, model, first);
  const other = await monthsAtTraining(db, model, second);
  const keyOf = ({ name, scores }: Segment): string => `${name} ${Math.round(applicationsOf(scores))}`;
  const isShared = (month: Segment): boolean =>
    [one, other].every((months) => months.some((each) => keyOf(each) === keyOf(month)));
  return {
    before: recentDistribution(one.filter(isShared)),
    after: recentDistribution(other.filter(isShared)),
  };
};

/** The applications that a cut-off approves. The counts of earlier releases do not show referrals. */
const approvedAt = ({ scores, approvable }: Distribution, cutOff: number): Distribution['scores'] =>
  approvable?.filter(({ upTo }) => upTo >= cutOff) ?? scores.filter(({ score }) => score >= cutOff);

export const approvalRateAt = (applications: Distribution, cutOff: number): number =>
  applicationsOf(approvedAt(applications, cutOff)) / applicationsOf(applications.scores);

export class UnreachableApprovalError extends ExpectedError {
  constructor(highest: number) {
    super(
      `No cut-off approves more than ${(100 * highest).toFixed(1)} % of the recent applications, because the others are referred or knocked out. Choose a lower rate.`,
    );
  }
}

/**
 * The highest cut-off that approves at least a share of the applications.
 * @throws UnreachableApprovalError
 */
const cutOffApproving = (applications: Distribution, { approvalRate }: ApprovalTarget): number => {
  for (let cutOff = applications.scores.at(-1)?.score ?? -1; cutOff >= 0; cutOff--) {
    if (approvalRateAt(applications, cutOff) >= approvalRate) {
      return cutOff;
    }
  }
  throw new UnreachableApprovalError(approvalRateAt(applications, 0) || 0);
};

const pointsOf = (
  { approve, calibration }: Artefact,
  applications: Distribution,
  wanted: Proposed['cutOff'],
): number => {
  if (typeof wanted !== 'object') {
    return wanted ?? approve.from;
  }
  return 'probability' in wanted
    ? cutOffFor(calibration, wanted.probability)
    : cutOffApproving(applications, wanted);
};

/** Whether the monitoring of a former champion has seen later applications than these. */
const lacksNewerMonths = async (db: Db, model: string, { to }: Distribution): Promise<boolean> =>
  !(await readMonitoringResult(db, model)) && ((await lastMonitoredMonth(db, model)) ?? '') > (to ?? '');

/**
 * Returns the cut-off, approval rate and predicted defaults before and after a change. For another version, it also
 * compares the AUC and the definitions, and says what callers must add.
 * @throws NoChampionError if there is neither a champion nor a proposed version
 * @throws UnreachableApprovalError
 */
export const effectOf = async (db: Db, model: string, proposed: Proposed): Promise<Effect> => {
  const { champion } = await currentRoles(db, model);
  const next = proposed.version ?? champion;
  if (next === undefined) {
    throw new NoChampionError(model);
  }

  const policyOf = async (version: number, applications: Distribution, wanted?: Proposed['cutOff']) => {
    const artefact = await loadWithCutOff(db, model, version);
    const { calibration } = artefact;
    const cutOff = pointsOf(artefact, applications, wanted);
    const approved = approvedAt(applications, cutOff);
    const defaults = sum(approved.map((each) => each.applications * probabilityOf(calibration, each.score)));

    return {
      version,
      cutOff,
      approvalRate: applications.scores.length > 0 ? approvalRateAt(applications, cutOff) : null,
      defaultRate: approved.length > 0 ? defaults / applicationsOf(approved) : null,
    };
  };

  const { before, after, swaps } = await scoredByBoth(db, model, champion ?? next, next);
  const former = champion === undefined ? null : await policyOf(champion, before);
  const later = await policyOf(next, after, proposed.cutOff);
  const comparison = await readAucComparison(db, { model, number: next }, champion);
  const awaitsMonitoring = champion === next && (await lacksNewerMonths(db, model, after));
  const replaces = champion !== undefined && champion !== next;
  const callers = replaces && (await callersOf(db, model, champion, next));
  const changesCutOff = champion === next && proposed.cutOff !== undefined;
  const objections = changesCutOff ? await objectionsAtCutOff(db, { model, number: next }, later.cutOff) : [];

  return {
    applications: Math.round(applicationsOf(after.scores)),
    from: after.from,
    to: after.to,
    ...(awaitsMonitoring && { awaitsMonitoring }),
    before: former,
    after: later,
    ...(objections.length > 0 && {
      objectionIds: objections.map(objectionId),
      objectionWords: objections.map(objectionWords),
    }),
    ...(former && swaps && { swapSet: swapSetOf(swaps, { before: former.cutOff, after: later.cutOff }) }),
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
