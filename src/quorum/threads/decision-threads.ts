import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { Problem } from '../../platform/http/problem.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { messageOf } from '../../shared/errors.ts';
import type { QuorumInput, QuorumOutput } from '../contract.ts';
import type { Explained } from '../explain/explain.ts';
import type { Presentation } from '../explain/presentation-schema.ts';
import {
  type BodyResponse,
  type Decided,
  type DecisionToExplain,
  decideInput,
  explainDecision,
  presentDecision,
} from './decision-responses.ts';

export type Decisions = {
  /**
   * Decides a request body: one quorum input or a batch. Clients are served round-robin by `client`, and one
   * client can never occupy all threads.
   * @param signal aborted when the caller stops waiting
   * @throws Problem `too-much-work` if the processing limit is exceeded; `rate-limited` if the client has too
   * much queued
   */
  readonly answer: (client: string, body: Uint8Array, signal?: AbortSignal) => Promise<BodyResponse>;
  /**
   * Decides an input that Lastro assembled itself, with the same scheduling and limits. Returns null if the
   * input is invalid.
   */
  readonly decide: (client: string, input: QuorumInput, signal?: AbortSignal) => Promise<Decided | null>;
  /**
   * Explains a decision, with the same scheduling and limits. For a large company this can take longer than
   * deciding.
   */
  readonly explain: (client: string, decision: DecisionToExplain, signal?: AbortSignal) => Promise<Explained>;
  /** The presentation alone, which is cheaper than the explanation that includes it. */
  readonly present: (
    client: string,
    decision: DecisionToExplain,
    signal?: AbortSignal,
  ) => Promise<Presentation>;
  readonly close: () => Promise<void>;
};

/** The decision itself failed because of a bug in Lastro. The same input would fail again. */
export class DecisionFailure extends Error {
  constructor(cause: unknown) {
    super(`a quorum decision failed: ${messageOf(cause)}`, { cause });
    this.name = 'DecisionFailure';
  }
}

/**
 * A message to a worker thread: bodies to decide, the canonical JSON of assembled inputs, and decisions to
 * explain. The thread replies to each, in order.
 */
export type ThreadRequest = readonly (Uint8Array | string | DecisionToExplain)[];
/** A thread's reply to one request. */
export type ThreadReply = { answer: BodyResponse | Explained } | { failure: string };

type Task = PromiseWithResolvers<unknown> & { readonly asked: ThreadRequest[number]; readonly size: number };

type Thread = {
  readonly worker: Worker;
  client: string;
  tasks: Task[];
  /** The thread's CPU time, in microseconds, when the watchdog first saw the current task running. */
  since: number | undefined;
};

/**
 * Heap limit of a worker thread. A 16 MiB body needs about 500 MB at worst. Above the limit the thread ends,
 * and the process continues.
 */
const maxMegabytes = 1024;
const maxWaitingBytes = 64 * 1_048_576;

/**
 * Limits for batching one client's small bodies into one message, since the round trip to a thread costs more
 * than their work.
 */
const batchLimits = { bodies: 32, bytes: 65_536 };

/**
 * Whether a case is small enough for the main thread: explaining it takes about 50 ms at worst, and deciding
 * it less. Most companies are this small, and a round trip to a worker would take longer than the work.
 */
const isQuick = (people: readonly unknown[], input: string): boolean =>
  people.length <= 12 && input.length <= 16_384;

/**
 * CPU time that decisions on the main thread may use per event-loop tick, since an order can have a hundred
 * parties. Further decisions go to worker threads. The limit is not in wall-clock time, because on a busy
 * machine that would offload more decisions, which only adds work.
 */
const maxMicrosPerTick = 50_000;

const watchMs = 500;

const tooMuchWork = (): Problem =>
  new Problem(
    'too-much-work',
    'The request exceeded the processing limit, and nothing was stored. Send fewer cases, or simplify the rules.',
  );

const tooMuchWaiting = (): Problem =>
  new Problem('rate-limited', 'This client has too many queued decisions. Retry in 5 s.', {
    headers: { 'retry-after': '5' },
  });

/**
 * Opens a pool of worker threads that parse bodies and decide their cases. A hostile case may take a second,
 * and a batch a thousand times that, which must not block the event loop. Threads start on demand.
 * @param most maximum number of threads; one client can use all but one
 * @param cpuSeconds CPU time limit per body, which does not depend on the machine's load
 */
export const openDecisions = ({
  most = Math.max(3, availableParallelism()),
  cpuSeconds = 10,
} = {}): Decisions => {
  const threads = new Set<Thread>();
  /** Queued tasks by client, in round-robin order. */
  const waiting = new Map<string, Task[]>();
  let microsPerTick = 0;

  const runInline = <T>(work: () => T): T => {
    if (microsPerTick === 0)
      setImmediate(() => {
        microsPerTick = 0;
      });
    const begun = process.threadCpuUsage();
    try {
      return work();
    } catch (error) {
      throw new DecisionFailure(error);
    } finally {
      const { user, system } = process.threadCpuUsage(begun);
      microsPerTick += user + system;
    }
  };

  const start = (): Thread => {
    const worker = new Worker(new URL('./decision-worker.ts', import.meta.url), {
      // The parent's flags (an inspector, --input-type) are not meant for worker threads, and some make them
      // exit.
      execArgv: [],
      resourceLimits: { maxOldGenerationSizeMb: maxMegabytes },
    });
    const thread: Thread = { worker, client: '', tasks: [], since: undefined };
    threads.add(thread);

    let watch: NodeJS.Timeout | undefined;
    worker.on('message', (reply: ThreadReply | 'ready') => {
      // The time that a thread takes to load its modules does not count against its first task.
      if (reply === 'ready') {
        watch = setInterval(() => void checkTime(thread), watchMs).unref();
        return;
      }

      const task = thread.tasks.shift();
      thread.since = undefined;
      if ('answer' in reply) task?.resolve(reply.answer);
      else task?.reject(new DecisionFailure(reply.failure));
      if (thread.tasks.length === 0) dispatch();
    });
    worker.on('error', (error: Error & { code?: string }) =>
      end(thread, error.code === 'ERR_WORKER_OUT_OF_MEMORY' ? tooMuchWork() : error),
    );
    worker.on('exit', (code) => {
      clearInterval(watch);
      end(thread, new Error(`a decision thread exited with code ${code}`));
    });
    // An idle worker must not keep the process alive.
    worker.unref();
    return thread;
  };

  const checkTime = async (thread: Thread): Promise<void> => {
    const [task] = thread.tasks;
    if (!task) return;
    // `cpuUsage` rejects while a thread is starting or exiting; the check is then skipped.
    const used = await thread.worker.cpuUsage().catch(() => undefined);
    if (!used || thread.tasks[0] !== task) return;
    const micros = used.user + used.system;
    thread.since ??= micros;
    if (micros - thread.since > cpuSeconds * 1e6) end(thread, tooMuchWork());
  };

  /** Terminates a thread, fails its current task, and requeues the tasks that it had not started. */
  const end = (thread: Thread, reason: unknown): void => {
    if (!threads.delete(thread)) return;
    void thread.worker.terminate();
    const [failed, ...rest] = thread.tasks.splice(0);
    failed?.reject(reason);
    if (rest.length > 0) waiting.set(thread.client, [...rest, ...(waiting.get(thread.client) ?? [])]);
    dispatch();
  };

  const dispatch = (): void => {
    for (const [client, tasks] of waiting) {
      const busy = [...threads].filter((thread) => thread.tasks.length > 0);
      if (busy.length >= most) return;
      if (busy.filter((thread) => thread.client === client).length >= most - 1) continue;
      const thread = [...threads].find((one) => one.tasks.length === 0) ?? start();
      thread.client = client;
      thread.tasks = takeBatch(tasks);
      thread.worker.postMessage(thread.tasks.map(({ asked }) => asked) satisfies ThreadRequest);
      // One thread is always kept for other clients. It is started in advance, since starting a thread takes
      // longer than most decisions.
      if (busy.length + 2 === most && threads.size < most) start();
      // Moves the client to the back of the queue if it has more tasks.
      waiting.delete(client);
      if (tasks.length > 0) waiting.set(client, tasks);
    }
  };

  const enqueue = async (
    client: string,
    asked: ThreadRequest[number],
    signal?: AbortSignal,
  ): Promise<unknown> => {
    signal?.throwIfAborted();
    const tasks = waiting.get(client) ?? [];
    const size = typeof asked !== 'string' && 'input' in asked ? asked.input.length : asked.length;
    const before = tasks.reduce((sum, one) => sum + one.size, 0);
    if (before > 0 && before + size > maxWaitingBytes) throw tooMuchWaiting();
    const task: Task = { ...Promise.withResolvers<unknown>(), asked, size };
    waiting.set(client, [...tasks, task]);
    const leave = (): void => {
      const others = (waiting.get(client) ?? []).filter((one) => one !== task);
      if (others.length > 0) waiting.set(client, others);
      else waiting.delete(client);
      task.reject(signal?.reason);
      const thread = [...threads].find((one) => one.tasks[0] === task);
      if (thread) end(thread, signal?.reason);
    };
    signal?.addEventListener('abort', leave, { once: true });
    dispatch();
    try {
      return await task.promise;
    } finally {
      signal?.removeEventListener('abort', leave);
    }
  };

  return {
    answer: (client, body, signal) => enqueue(client, body, signal) as Promise<BodyResponse>,
    decide: async (client, input, signal) => {
      const text = canonicalJson(input);
      if (isQuick(input.people, text) && microsPerTick < maxMicrosPerTick)
        return runInline(() => decideInput(input, text));
      const answer = (await enqueue(client, text, signal)) as BodyResponse;
      return 'text' in answer ? { input: text, output: JSON.parse(answer.text) as QuorumOutput } : null;
    },
    explain: async (client, decision, signal) =>
      isQuick(decision.output.people, decision.input) && microsPerTick < maxMicrosPerTick
        ? runInline(() => explainDecision(decision))
        : (enqueue(client, decision, signal) as Promise<Explained>),
    present: async (client, decision, signal) =>
      isQuick(decision.output.people, decision.input) && microsPerTick < maxMicrosPerTick
        ? runInline(() => presentDecision(decision))
        : ((await enqueue(client, decision, signal)) as Explained).presentation,
    close: async () => {
      const left = [...waiting.values(), ...[...threads].map((thread) => thread.tasks.splice(0))].flat();
      waiting.clear();
      for (const task of left) task.reject(new Error('the decision threads are closed'));
      await Promise.all([...threads].map(({ worker }) => worker.terminate()));
    },
  };
};

/** Removes the first task from a list, with as many following ones as fit into the same batch. */
const takeBatch = (tasks: Task[]): Task[] => {
  let bytes = 0;
  const beyond = tasks.findIndex(({ size }, index) => {
    bytes += size;
    return index > 0 && (index >= batchLimits.bodies || bytes > batchLimits.bytes);
  });
  return tasks.splice(0, beyond < 0 ? tasks.length : beyond);
};
