import { hash } from 'node:crypto';
import { yieldAfter } from '../../platform/event-loop.ts';
import { openFairThreads } from '../../platform/fair-threads.ts';
import { Problem } from '../../platform/http/problem.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { namesIn } from '../../quorum/quorum.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { openBudget } from '../model/acts.ts';
import { runTask, type Task, type TaskInput, type TaskResult } from './tasks.ts';
import type { Analysis } from './worker.ts';

/** Budgets of processor time. The inline one allows for a process's first analysis, which also compiles the engine. */
const inlineMs = 200;
const threadMs = 8_000;
const timeoutMs = 20_000;

/**
 * Whether a company is small enough to analyse inline. With up to twelve people, a quorum decision takes well
 * under a millisecond.
 */
const isSmall = (input: QuorumInput): boolean =>
  input.people.length <= 12 &&
  input.rules.length <= 12 &&
  namesIn(input, ['channels', 'products', 'powers']).length <= 6;

/**
 * Whether the budget of processor time is enough to bound a task, so that its result need not depend on the machine's
 * load. The budget is checked between decisions, which are short with few people. The linter does not check it.
 */
const needsNoTimeout = (task: Task, cases: readonly QuorumInput[]): boolean =>
  task !== 'lint' && cases.every(({ people }) => people.length <= 30);

const inThread = openFairThreads<Analysis, unknown>(new URL('./worker.ts', import.meta.url));

let shutdown = new AbortController();

/**
 * Refuses running and further analyses in threads after a grace period, so that a server can close in time.
 * @returns a function that admits them again
 */
export const endAnalyses = (graceMs: number): (() => void) => {
  const refusal = new Problem('unavailable', 'The server is shutting down. Send the request again.', {
    headers: { 'retry-after': '1' },
  });
  const timer = setTimeout(() => shutdown.abort(refusal), graceMs).unref();

  return () => {
    clearTimeout(timer);
    if (shutdown.signal.aborted) shutdown = new AbortController();
  };
};

const kept = { results: 100, ms: 600_000 };
/** Cache of finished and running analyses, keyed by input hash, oldest first. */
const results = new Map<string, { readonly until: number; readonly result: Promise<unknown> }>();

/**
 * Returns an analysis's cache key. It changes at the end of the day, or earlier if a revocation takes effect.
 */
const keyOf = (task: Task, given: { input: QuorumInput }): string => {
  const now = Date.parse(given.input.at);
  const passed = namesIn(given, ['from', 'to']).filter((bound) => Date.parse(bound) <= now).length;
  return hash(
    'sha256',
    JSON.stringify([task, passed, given], (name, value) =>
      name === 'at' ? dayInBrazil(new Date(value)) : value,
    ),
  );
};

/**
 * Runs an analysis: inline for a small company, otherwise in a thread pool shared fairly between callers,
 * cached by input and day. Returns null if it has a timeout and does not finish in 20 seconds.
 * @throws Problem `unavailable` if the server is shutting down
 */
export const analyse = async <T extends Task>(
  caller: string,
  task: T,
  given: TaskInput<T>,
): Promise<TaskResult<T> | null> => {
  const cases = 'before' in given ? [given.input, given.before] : [given.input];
  if (cases.every(isSmall)) {
    const budget = openBudget(inlineMs);
    const result = await yieldAfter(() => runTask(task, given, budget));
    if (!budget.isSpent()) return result;
  }

  const key = keyOf(task, given);
  const { signal } = shutdown;
  let entry = results.get(key);
  if (!entry || entry.until < performance.now()) {
    const options = needsNoTimeout(task, cases) ? {} : { timeoutMs };
    const result = inThread(caller, { task, given, budgetMs: threadMs }, { ...options, signal });
    entry = { until: performance.now() + kept.ms, result };
    results.set(key, entry);
    for (const old of [...results.keys()].slice(0, -kept.results)) results.delete(old);
  }

  try {
    return (await entry.result) as TaskResult<T>;
  } catch (error) {
    results.delete(key);
    signal.throwIfAborted();
    if (error instanceof Error && error.name === 'AbortError') return null;
    throw error;
  }
};
