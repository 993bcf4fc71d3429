import { counted } from '../../shared/wording/counted.ts';
import { startOf } from '../../shared/zones.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { formatInstant } from '../definition/url-template.ts';
import type { LostKeys } from '../lost-keys.ts';
import type { PipelineRun } from '../run.ts';
import { showKeys } from './compare.ts';
import { showRun } from './run.ts';

/** The command that backfills a range. A bound at the start of a day is written as a date. */
const removalCommand = (
  { name, zone }: Pipeline,
  range: { from: string; to: string },
  cadence: string | undefined,
): string => {
  const [from, to] = [range.from, range.to].map((instant) => {
    const day = formatInstant(new Date(instant), 'date', zone);
    return startOf(day, zone).toISOString() === instant ? day : instant;
  });
  return `lastro pipeline backfill ${name} --from ${from} --to ${to}${cadence ? ` --cadence ${cadence}` : ''} --remove-missing`;
};

const showLost = (pipeline: Pipeline, lost: LostKeys, cadence: string | undefined): string[] => {
  const { count, keys, isRemoved, unchecked, keptOutdated, unknownBecause } = lost;
  if (unknownBecause) return [`  cannot tell which rows the source has lost: ${unknownBecause}`];

  const lines: string[] = [];
  if (count > 0) {
    lines.push(
      `  ${counted(count, 'row')} no longer at the source${isRemoved ? ', now removed' : ''}: ${showKeys(keys, count)}`,
    );
    if (!isRemoved) lines.push('  to remove them, repeat the backfill with --remove-missing');
  }
  if (keptOutdated) {
    lines.push(
      `  ${counted(keptOutdated, 'row keeps', 'rows keep')} a value from the earlier request, because the new version is older or in quarantine; to start from nothing: lastro pipeline drop ${pipeline.name} --yes`,
    );
  }
  if (unchecked)
    lines.push(
      `  not checked for deletions: ${counted(unchecked.count, 'row')} loaded by wider requests, from ${unchecked.from} to ${unchecked.to}`,
      `    they may belong to other days. If the source deleted one of them: ${removalCommand(pipeline, unchecked, cadence)}`,
    );
  return lines;
};

/** What `lastro pipeline backfill` prints. `cadence` is the option as it was given. */
export const showBackfill = (
  pipeline: Pipeline,
  { lost, ...run }: PipelineRun,
  { lookback, cadence }: { lookback: readonly string[]; cadence?: string | undefined },
): string => {
  // The merge that removed the rows is the last one, and `showLost` reports it.
  const windows = lost?.isRemoved ? run.windows.slice(0, -1) : run.windows;
  const lines = [...lookback, ...(lost ? showLost(pipeline, lost, cadence) : [])];

  const hasOnlyCompared = windows.length + run.gold.length === 0 && lost !== undefined;
  if (hasOnlyCompared && lines.length === 0) {
    return `${run.pipeline}: its days were already fetched with the current request, and silver agrees with them`;
  }
  return [hasOnlyCompared ? run.pipeline : showRun({ ...run, windows }), ...lines].join('\n');
};
