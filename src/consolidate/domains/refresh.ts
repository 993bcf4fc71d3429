/** What a consolidation's own commands do about its domains. Workers also refresh them like any other transform. */

import {
  alertText,
  isTracked,
  type PartitionReport,
  refreshTransforms,
  SourceFailedError,
  type TransformDeps,
  transformGraph,
} from '../../lake/lake.ts';
import { printable } from '../../platform/cli/table.ts';
import { runOrigin } from '../../platform/jobs/runs.ts';
import type { Notice } from '../../shared/notice.ts';
import { changeFeedback } from '../feedback/changes.ts';
import { domainDefinition } from './definition.ts';
import type { Domain } from './models.ts';
import { domainAlertNotice, domainWaitsNotice } from './notices.ts';

export type DomainDeps = TransformDeps & {
  readonly domains?: readonly Domain[];
  readonly feedbackTopic?: string;
};

/** A domain that a run computed. For one by ingestion day, `rows` counts only the recomputed days. */
export type BuiltDomain = {
  readonly table: string;
  readonly rows: number;
  readonly state: 'done' | 'unchanged';
  /** For a domain with `-- partition:`. */
  readonly partitions?: PartitionReport;
};

export type RefreshedDomains = {
  readonly built: BuiltDomain[];
  /** A notice for each domain that keeps its rows for now, by table. */
  readonly waiting: ReadonlyMap<string, Notice>;
  readonly failures: string[];
};

/** @param runId the run that changed the events, if any */
export const refreshDomains = async (
  deps: DomainDeps,
  {
    table: events,
    runId,
    signal = new AbortController().signal,
  }: { table: string; runId?: string; signal?: AbortSignal | undefined },
): Promise<RefreshedDomains> => {
  const definitions = (deps.domains ?? []).map((domain) => domainDefinition(events, domain));
  const graph =
    definitions.length > 0
      ? await transformGraph(deps, definitions, { declared: new Map([[events, 'it has the events']]) })
      : [];

  // A worker leaves the failed ones to the retry policy of transforms.
  const isByWorker = runOrigin().jobId !== undefined;
  const outcomes = await refreshTransforms(
    { ...deps, openFeedback: changeFeedback(deps.feedbackTopic, runId) },
    graph,
    {
      signal,
      isTarget: () => !isByWorker,
      mayRepeat: () => !isByWorker,
    },
  );

  const refreshed = { built: [] as BuiltDomain[], waiting: new Map<string, Notice>() };
  for (const { node, table, state, rows, partitions, waitingFor = [], alerts } of outcomes) {
    if (state === 'done' || state === 'unchanged') {
      refreshed.built.push({
        table,
        rows,
        state,
        ...(node.transform && isTracked(node.transform.model) && { partitions }),
      });
    }
    if (state === 'waiting') {
      refreshed.waiting.set(table, domainWaitsNotice({ table, waitingFor }));
    }
    for (const alert of alerts) {
      deps.notice?.(domainAlertNotice({ alert: printable(`${table}: ${alertText(alert)}`) }));
    }
  }

  // The error of a failed source is already in the list.
  const failures = outcomes.flatMap(({ error, cause }) =>
    cause instanceof SourceFailedError ? cause.summary : (error ?? []),
  );
  return { ...refreshed, failures };
};
