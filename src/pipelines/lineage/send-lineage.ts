import { appendFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { Config } from '../../platform/config.ts';
import { messageOf } from '../../shared/errors.ts';
import type { GoldOutcome } from '../gold/refresh.ts';
import type { WindowOutcome } from '../load-window.ts';
import type { PipelineRun } from '../run.ts';
import { withSession } from '../session.ts';
import type { PipelineDeps } from '../types.ts';
import { type Locations, locationsOf, type RunEvent, runEvent, type StepRun } from './openlineage.ts';
import { type Dataset, pipelineLineage } from './pipeline-lineage.ts';

/**
 * Sends the runs' lineage events to OPENLINEAGE_URL, if set. Returns messages about undelivered events: an
 * unavailable receiver or unparsable SQL never fails a run.
 */
export const sendLineage = async (
  deps: PipelineDeps,
  {
    OPENLINEAGE_URL: url,
    OPENLINEAGE_API_KEY: apiKey,
  }: Pick<Config, 'OPENLINEAGE_URL' | 'OPENLINEAGE_API_KEY'>,
  runs: readonly PipelineRun[],
): Promise<string[]> => {
  if (url === undefined) return [];
  try {
    const datasets = await withSession(deps, ({ connection }) => pipelineLineage(connection, deps.pipelines));
    const places = locationsOf(deps.lake.warehouse, deps.pipelines, deps.env);
    const at = deps.clock();
    return await lineageReceiver({ url, apiKey })(
      runs.flatMap((run) => runEvents(run, datasets, places, at)),
    );
  } catch (error) {
    return [`lineage could not be sent: ${messageOf(error)}`];
  }
};

/** A step of a run, identified by the name of its output dataset. */
type Step = Omit<StepRun, 'eventType' | 'at' | 'output'> & {
  readonly table: string;
  readonly seconds: number;
};

const windowSteps = (
  { runId, cadence, state, report, error = 'the run failed' }: WindowOutcome,
  pipeline: string,
): Step[] => {
  const step = { runId, seconds: report.seconds ?? 0, error: state === 'failed' ? error : undefined };
  const silver = { ...step, table: `silver.${pipeline}`, rows: report.added };
  // A rebuild only reads bronze, so it has no bronze step.
  return cadence === 'silver' ? [silver] : [{ ...step, table: `bronze.${pipeline}` }, silver];
};

const goldSteps = ({ gold, state, rows }: GoldOutcome, runId: string): Step[] =>
  state === 'done' || state === 'unchanged' ? [{ runId, table: `gold.${gold}`, rows, seconds: 0 }] : [];

/**
 * Returns the events of a run that ended at `at`: START, and COMPLETE or FAIL, for each step that did work.
 */
export const runEvents = (
  run: PipelineRun,
  datasets: readonly Dataset[],
  places: Locations,
  at: Date,
): RunEvent[] => {
  const last = run.windows.at(-1)?.runId ?? `gold ${run.pipeline} ${at.toISOString()}`;
  const steps = [
    ...run.windows.flatMap((window) => windowSteps(window, run.pipeline)),
    ...run.gold.flatMap((gold) => goldSteps(gold, last)),
  ];
  return steps.flatMap(({ table, runId, seconds, rows, error }) => {
    const output = datasets.find(({ name }) => name === table);
    if (!output) return [];
    const begun = new Date(at.getTime() - Math.round(seconds * 1000));
    const ended = error === undefined ? 'COMPLETE' : 'FAIL';
    return [
      runEvent({ runId, output, eventType: 'START', at: begun }, datasets, places),
      runEvent({ runId, output, rows, error, eventType: ended, at }, datasets, places),
    ];
  });
};

type ReceiverOptions = {
  /** `OPENLINEAGE_URL`: a server (`http://marquez:5000`), or a file to append to (`file:///var/lastro/lineage.ndjson`). */
  readonly url: string;
  /** `OPENLINEAGE_API_KEY`: sent as a bearer token. */
  readonly apiKey?: string | undefined;
  /** Request timeout. Default 5,000 ms. */
  readonly timeoutMs?: number;
};

const post = async ({ url, apiKey, timeoutMs = 5_000 }: ReceiverOptions, event: RunEvent): Promise<void> => {
  const address = new URL('api/v1/lineage', url.endsWith('/') ? url : `${url}/`);
  const { request } = await import('undici');
  const response = await request(address, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      ...(apiKey === undefined ? {} : { authorization: `Bearer ${apiKey}` }),
    },
    body: JSON.stringify(event),
    signal: AbortSignal.timeout(timeoutMs),
  });
  // Drain the body to release the connection.
  await response.body.dump();
  if (response.statusCode >= 300) throw new Error(`expected 2xx, found ${response.statusCode}`);
};

/**
 * Creates a sender of OpenLineage events. It never throws, and returns a message for each undelivered event.
 * It stops at the first failure, so that a dead server costs only one timeout.
 */
export const lineageReceiver =
  (options: ReceiverOptions) =>
  async (events: readonly RunEvent[]): Promise<string[]> => {
    let sent = 0;
    try {
      if (options.url.startsWith('file:')) {
        const lines = events.map((event) => `${JSON.stringify(event)}\n`).join('');
        await appendFile(fileURLToPath(options.url), lines);
        return [];
      }
      for (const event of events) {
        await post(options, event);
        sent++;
      }
      return [];
    } catch (error) {
      return events
        .slice(sent)
        .map(
          ({ eventType, job }) =>
            `could not deliver the lineage event ${eventType} of ${job.name}: ${messageOf(error)}`,
        );
    }
  };
