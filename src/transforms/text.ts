/** What the `lastro transform` commands print. */
import {
  alertText,
  describePartitions,
  describePlacement,
  describeWays,
  exampleLines,
  type Preview,
  sumText,
} from '../lake/lake.ts';
import { printable, printableTable } from '../platform/cli/table.ts';
import { counted } from '../shared/wording/counted.ts';
import { type BehindCauses, describeBehind } from './behind.ts';
import type { TablePlan } from './plan.ts';
import type { TableOutcome } from './run.ts';
import type { ListedTransform } from './status.ts';

const block = (title: string, details: readonly (string | undefined)[]): string =>
  [title, ...details.flatMap((line) => (line ? `  ${line}` : []))].map(printable).join('\n');

/** Formats one table's outcome. Errors are omitted, because the command prints them at the end. */
export const outcomeText = ({ table, state, rows, partitions, waitingFor, alerts }: TableOutcome): string => {
  const summary = {
    done: counted(rows, 'row'),
    unchanged: `${counted(rows, 'row')}, unchanged`,
    current: 'up to date',
    waiting: `waiting for ${waitingFor?.join(', ') || 'its pipeline'}`,
    failed: 'failed, and was not changed',
  }[state];

  return block(`${table}: ${summary}`, [
    partitions && describePartitions(partitions),
    ...alerts.map(alertText),
  ]);
};

const changeLines = ({
  isNew,
  rows,
  added,
  removed,
  addedColumns,
  removedColumns,
  partitions,
  values,
}: Preview): string[] => {
  if (isNew) return [`a new table with ${counted(rows, 'row')}`];

  return [
    `${counted(rows, 'row')}: ${added} added, ${removed} removed`,
    ...(addedColumns.length > 0 ? [`added columns: ${addedColumns.join(', ')}`] : []),
    ...(removedColumns.length > 0 ? [`removed columns: ${removedColumns.join(', ')}`] : []),
    ...(partitions ? [`would write ${partitions.written} of ${counted(partitions.total, 'partition')}`] : []),
    ...values.sums.map(sumText),
    ...exampleLines(values),
  ];
};

export const planText = ({
  table,
  state,
  reason,
  change,
  computesAll,
  alerts = [],
  runsOn,
  engines,
}: TablePlan): string => {
  const summary = {
    current: 'up to date',
    stale: `would be computed, because ${reason}`,
    waiting: reason,
    failed: 'would fail',
  }[state];

  return block(`${table}: ${summary}`, [
    ...(change ? changeLines(change) : []),
    computesAll && `would compute all partitions, because ${computesAll}`,
    ...alerts.map((alert) => `would fire ${alertText(alert)}`),
    runsOn && describePlacement(runsOn),
    ...describeWays(runsOn?.ways ?? []),
    engines,
  ]);
};

export const listText = (listed: readonly ListedTransform[], causes: BehindCauses): string => {
  const hasEngines = listed.some(({ runsOn }) => runsOn);
  const rows = listed.map(({ table, state, refreshedAt, every, sources, runsOn }) => ({
    table,
    state,
    'refreshed (UTC)': refreshedAt?.slice(0, 16).replace('T', ' ') ?? 'never',
    every: every ?? '-',
    sources: sources.join(', '),
    ...(hasEngines && { 'next build on': runsOn?.engine ?? '-' }),
  }));
  const notes = listed
    .filter(
      ({ reason, behind, runsOn, alerts }) =>
        reason !== null || behind.length > 0 || runsOn?.reason || alerts.length > 0,
    )
    .map(({ table, reason, behind, runsOn, alerts }) =>
      block(table, [
        reason ?? undefined,
        behind.length > 0 ? describeBehind(behind, causes) : undefined,
        runsOn?.reason && describePlacement(runsOn),
        ...alerts.map(alertText),
      ]),
    );

  return [printableTable(rows), ...notes].join('\n\n');
};
