/** What a pass prints, as text and as JSON. */

import type { ActiveAlert } from '../../alerts/contract.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { CommandResult } from '../../platform/jobs/conclude-run.ts';
import type { SetAside } from '../../platform/jobs/outcomes/outcome.ts';
import type { JobReport } from '../../platform/jobs/perform.ts';
import type { NoticeText } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type BehindCauses, describeBehind } from '../../transforms/transforms.ts';

export type Passed = {
  readonly runs: readonly JobReport[];
  readonly alerts: readonly ActiveAlert[];
  /** Whether `--max-minutes` ended the pass. */
  readonly stopped: boolean;
  /** The notices that belong to no run. */
  readonly notices: readonly NoticeText[];
  /** The systems for which this pass has no settings. Only the JSON names them. */
  readonly lacking: readonly string[];
  /** The tables that lack data, each with the upstream tables at fault. */
  readonly behind: readonly { readonly table: string; readonly behind: readonly string[] }[];
  readonly causes: BehindCauses;
  /** What was left undone outside the runs. */
  readonly incomplete: readonly string[];
};

const nameRun = ({ kind, subject }: JobReport): string => `${kind} ${subject}`.trim();

const leftUndone = (run: JobReport): string[] => {
  const reasons = run.outcome === 'busy' ? ['another run is in progress'] : (run.incomplete ?? []);
  return reasons.map((reason) => `${nameRun(run)}: ${reason}`);
};

/** The first line of a failed run's error, unless its command's own lines have it. */
const causeOfFailure = ({ outcome, error = '', summary = [] }: JobReport): string | undefined => {
  const [cause = ''] = error.split('\n');
  // A command may shorten the error, or add to it.
  const isShown = summary.join(' ').includes(cause.slice(0, 40));
  return outcome === 'failed' && !isShown ? cause : undefined;
};

/** A run's outcome, with its command's own lines below it. Empty for a run that had no work. */
const describeRun = (run: JobReport): string[] => {
  const {
    stopped,
    outcome,
    runId,
    busyWith,
    summary,
    notices = [],
    quarantined,
    overwritten,
    tombstones,
  } = run;
  const details = [
    busyWith && `run ${busyWith} is in progress`,
    ...(summary ?? []),
    ...notices,
    causeOfFailure(run),
    quarantined && `${plainCount(quarantined, 'document')} quarantined; see lastro quarantine list`,
    overwritten && `${plainCount(overwritten, 'file')} overwritten; the earlier rows stay`,
    tombstones && `${plainCount(tombstones, 'file')} of tombstones skipped; the deleted records stay`,
  ].filter(Boolean);

  // A command without a summary, such as a backup, does not say whether it had work.
  const isIdle = outcome === 'done' && !stopped && summary !== undefined && details.length === 0;
  if (isIdle) return [];

  const heading = `${nameRun(run)}: ${stopped ? 'stopped' : outcome}${runId ? ` (${runId})` : ''}`;
  return [heading, ...details.map((line) => `  ${line}`)];
};

const totalSetAside = (runs: readonly JobReport[]): SetAside => {
  const total = (field: keyof SetAside): number => runs.reduce((sum, run) => sum + (run[field] ?? 0), 0);
  return {
    quarantined: total('quarantined'),
    overwritten: total('overwritten'),
    tombstones: total('tombstones'),
  };
};

const noticeLines = ({ runs, notices, lacking }: Passed): string[] => [
  ...runs.flatMap((run) => (run.notices ?? []).map((text) => `${nameRun(run)}: ${text}`)),
  ...notices,
  ...(lacking.length > 0 ? [`Not configured here: ${lacking.join(', ')}.`] : []),
];

export const describePass = (passed: Passed): CommandResult => {
  const { runs, stopped, behind, incomplete } = passed;
  const failures = runs
    .filter(({ outcome }) => outcome === 'failed')
    .map((run) => `${nameRun(run)} failed: ${run.error}`);
  const alerts = passed.alerts.map(({ name, labels, annotations }) => ({
    name,
    severity: labels['severity'],
    summary: (annotations['summary'] ?? name).trim(),
  }));

  const work = runs.flatMap(describeRun);
  const lines = [
    ...work,
    ...(work.length === 0 && !stopped ? ['Nothing is due.'] : []),
    ...behind.map((each) => `${each.table} is ${describeBehind(each.behind, passed.causes)}`),
    ...alerts.map(({ name, severity, summary }) => `${severity} alert ${name}: ${summary}`),
    ...passed.notices,
  ];

  const result = {
    fields: { runs, alerts, stopped, notices: noticeLines(passed), behind, ...totalSetAside(runs) },
    error: failures.length > 0 ? new ExpectedError(failures.join('\n  '), 1) : undefined,
    incomplete: [...runs.flatMap(leftUndone), ...incomplete],
    critical: alerts
      .filter(({ severity }) => severity === 'critical')
      .map(({ name, summary }) => `${name}: ${summary}`),
  };
  return { result, text: lines.join('\n') };
};
