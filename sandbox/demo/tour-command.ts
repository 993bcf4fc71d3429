import { once } from 'node:events';
import { type CliContext, write, writeOutput } from '../../src/platform/cli/context.ts';
import { openProgressLine } from '../../src/platform/cli/progress-line.ts';
import { startInstallation } from './installation.ts';
import { choosePorts } from './ports.ts';
import type { Demo } from './run-command.ts';
import { linkOf } from './session.ts';
import { monitorCreditModel, steps } from './steps.ts';
import { type System, systems } from './systems.ts';

export type TourOptions = { serve?: boolean; json?: boolean };

type Outcome = Omit<System, 'run'> & { results: string[] };

const elapsedSeconds = (): number => Math.round(process.uptime());

const outcomeText = ({ title, results, command, guide }: Outcome, number: number): string =>
  [`${number}. ${title}`, ...results, `Your data: ${command}  (${guide})`].join('\n   ');

/** Shows what the demo is waiting for, until `work` settles. */
const withProgress = async <Result>(
  { stderr }: CliContext,
  label: string,
  work: Promise<Result>,
): Promise<Result> => {
  const progress = openProgressLine(stderr);
  const timer = setInterval(() => progress.show(() => `${label} … ${elapsedSeconds()} s`), 250);
  try {
    return await work;
  } finally {
    clearInterval(timer);
    progress.end();
  }
};

/** Starts the systems one after another, except for the last, which runs beside them on a second core. */
const startSystems = (demo: Demo): { title: string; outcome: Promise<Outcome> }[] => {
  let previous: Promise<unknown> = Promise.resolve();

  return systems.map(({ run, ...system }, index) => {
    const results = index === systems.length - 1 ? run(demo) : previous.then(() => run(demo));
    previous = results;
    return { title: system.title, outcome: results.then((lines) => ({ ...system, results: lines })) };
  });
};

/** Fills the pages that the systems' samples leave nearly empty. */
const fillPortal = async (demo: Demo): Promise<void> => {
  for (const step of [steps.orders, steps.reports, steps.data, monitorCreditModel]) await step(demo);
};

/** Runs every system in a temporary installation, prints the results, and removes the installation. */
export const runTour = async (context: CliContext, { serve, json }: TourOptions): Promise<void> => {
  const stopping = new AbortController();
  const signal = AbortSignal.any([context.signal, stopping.signal]);
  const ports = await choosePorts(serve ? process.env : {}, (notice) =>
    context.stderr.write(`${notice}\n\n`),
  );
  await using stack = new AsyncDisposableStack();
  const demo = await withProgress(
    context,
    'Starting PostgreSQL and Lastro',
    startInstallation(stack, ports, signal),
  );

  // Other commands exit at once if their output is closed (`| head`). Here that would leave a database running.
  for (const stream of [context.stdout, context.stderr])
    stream.removeAllListeners('error').on('error', () => stopping.abort());

  const started = startSystems(demo);
  const settled = Promise.allSettled(started.map(({ outcome }) => outcome));
  stack.defer(async () => {
    stopping.abort();
    await settled;
  });

  const outcomes: Outcome[] = [];
  for (const [index, { title, outcome }] of started.entries()) {
    const done = await withProgress(context, `[${index + 1}/${started.length}] ${title}`, outcome);
    outcomes.push(done);
    if (!json) await write(context.stdout, `${outcomeText(done, index + 1)}\n\n`);
  }
  if (serve) await withProgress(context, 'Filling the portal', fillPortal(demo));

  const [seconds, portal] = [elapsedSeconds(), serve ? await linkOf(demo) : null];
  const next = serve
    ? `Open ${portal} and sign in as Clara Nogueira, or as Iara Campos for pipelines, the lake and the credit dashboard.\nCtrl-C stops the demo and deletes its data.`
    : 'To explore the results in the portal: npx lastro demo --serve';
  await writeOutput(context, json, { systems: outcomes, seconds, portal }, `Done in ${seconds} s. ${next}`);

  if (serve && !signal.aborted) await once(signal, 'abort');
};
