import type { Job, JobResult, PgBoss } from 'pg-boss';
import type { Histogram } from 'prom-client';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import type { Log } from '../log.ts';
import { traced } from '../telemetry.ts';
import { type JobContext, PermanentJobError, type Queue } from './jobs.ts';

const errorOutput = (error: unknown): { message: string; name: string } => ({
  name: error instanceof Error ? error.name : 'Error',
  // Personal data is masked, because the message stays in the dead-letter queue for a year and operators read
  // it.
  message: maskText(messageOf(error)),
});

/** Runs `handler` on the jobs of a queue, at most `concurrency` at a time, and traces, times and logs each one. */
export const workOn = async <Data extends object>(
  { boss, log, duration }: { boss: PgBoss; log: Log; duration: Histogram<'queue' | 'outcome'> | undefined },
  queue: Queue<Data>,
  concurrency: number,
  handler: (data: Data, context: JobContext) => Promise<void>,
): Promise<void> => {
  // Use few pg-boss polling loops (fetchers) with large batches, since fetching or completing a batch takes
  // one statement whatever its size. With a concurrency of 4 or more use at least two, because a fetcher
  // fetches again only when its whole batch is done.
  const few = concurrency < 4 ? 1 : Math.max(2, Math.ceil(concurrency / 32));
  // In a queue with `maxPerGroup`, each slow job blocks a pg-boss polling loop (fetcher), so such queues get
  // more fetchers. Each fetches two jobs, because pg-boss fetches again immediately only if the batch size is
  // above one.
  const fetchers = queue.maxPerGroup ? Math.ceil(concurrency / 2) : few;
  const options = {
    batchSize: Math.max(1, Math.floor(concurrency / fetchers)),
    localConcurrency: fetchers,
    localGroupConcurrency: queue.maxPerGroup,
    // Polling can be rare, because `wakeFetchers` wakes pg-boss's polling loops when jobs are ready.
    pollingIntervalSeconds: 60,
    notifyPollingIntervalSeconds: 60,
    burstWhenBatchFull: true,
    perJobResults: true,
  } as const;
  const run = async (job: Job<unknown>): Promise<JobResult> => {
    const end = duration?.startTimer({ queue: queue.name });
    try {
      await traced(`job ${queue.name}`, { 'job.id': job.id, 'job.attempt': job.retryCount }, () =>
        handler(job.data as Data, {
          id: job.id,
          attempt: job.retryCount,
          signal: job.signal,
        }),
      );
      end?.({ outcome: 'done' });
      return { id: job.id, status: 'completed' };
    } catch (error) {
      end?.({ outcome: 'failed' });
      const about = { err: error, queue: queue.name, jobId: job.id, attempt: job.retryCount };
      const givesUp = error instanceof PermanentJobError;
      if (givesUp || job.retryCount >= queue.retryLimit) log.error(about, 'job failed');
      else log.warn(about, 'job failed; will retry');
      return { id: job.id, status: givesUp ? 'deadletter' : 'failed', output: errorOutput(error) };
    }
  };
  await boss.work(queue.name, options, (jobs) => Promise.all(jobs.map(run)));
};
