import { reportOutcome, type ServiceNow } from '../platform/jobs/incidents.ts';
import { incidentOf } from '../platform/jobs/run-kinds.ts';
import { failedEnd, runOrigin } from '../platform/jobs/runs.ts';
import { LeaseHeldError } from '../platform/ledger/leases.ts';
import { messageOf } from '../shared/errors.ts';
import { plainCount } from '../shared/wording/counted.ts';
import {
  type ConsolidateDeps,
  type Consolidated,
  type ConsolidateRequest,
  consolidate,
} from './consolidate.ts';
import type { Delivered } from './feedback/deliver.ts';
import { consolidateRun } from './jobs.ts';

export type UnattendedDeps = ConsolidateDeps & {
  /** Where to report incidents. Absent if a worker supervises the run and reports its outcome. */
  readonly serviceNow?: ServiceNow | undefined;
  /**
   * Sends the queued Kafka feedback messages, which announce commits and rollbacks. If absent, none is sent.
   */
  readonly deliver?: () => Promise<Delivered>;
};

/**
 * Runs a consolidation with incident reporting: a failure opens a ServiceNow incident, and a success resolves
 * it and sends the queued Kafka messages that announce commits. ServiceNow and Kafka errors become notices
 * and never fail the run.
 * @throws any error of `consolidate`
 */
export const consolidateUnattended = async (
  deps: UnattendedDeps,
  request: ConsolidateRequest,
): Promise<Consolidated> => {
  const { serviceNow, deliver, report } = deps;
  const notice = (message: string): void => report?.notice?.(message);
  const reportIncident = (error?: string): Promise<void> =>
    reportOutcome({ serviceNow, notice }, incidentOf(consolidateRun, request.table), {
      error,
      docs: consolidateRun.docs,
    });
  let done: Consolidated;
  try {
    done = await consolidate(deps, request);
  } catch (error) {
    // Open no incident if another run holds the table's lease (that run reports its own failures), or if a
    // person stopped this run or sees its error.
    const { state, error: words } = failedEnd(error);
    const isKnown = error instanceof LeaseHeldError || state === 'cancelled' || request.signal?.aborted;
    if (!isKnown && !runOrigin().isInteractive) await reportIncident(words);
    throw error;
  }
  await reportIncident();
  if (deliver) await deliverAndReport(deliver, notice);
  return done;
};

const deliverAndReport = async (
  deliver: () => Promise<Delivered>,
  notice: (message: string) => void,
): Promise<void> => {
  try {
    const { dead, pending, error } = await deliver();
    if (error !== undefined)
      notice(
        `${plainCount(pending, 'feedback message is', 'feedback messages are')} waiting for Kafka: ${error}`,
      );
    else if (dead > 0)
      notice(
        `${plainCount(dead, 'feedback message is invalid and was', 'feedback messages are invalid and were')} sent to the dead-letter topic`,
      );
  } catch (error) {
    notice(messageOf(error));
  }
};
