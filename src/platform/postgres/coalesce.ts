import { setImmediate as nextTurn } from 'node:timers/promises';
import pg from 'pg';

/** Processes many items in one transaction, and returns one result per item, in order. */
type Work<Deps, Item, Answer> = (deps: Deps, items: readonly Item[]) => Promise<readonly Answer[]>;

type Waiting<Item, Answer> = {
  item: Item;
  resolve: (answer: Answer) => void;
  reject: (reason: unknown) => void;
};

/** Max batch size. Larger batches save little more, and delay their first item. */
const maxItems = 64;

/**
 * Turns a batch function into a single-item function. Calls made while a batch runs form the next batch, and
 * a lone call runs at once. This helps because a small transaction's cost is mostly round trips, plan
 * start-up and the commit.
 *
 * A batch commits atomically. If PostgreSQL rejects it, each item is retried alone, so that no item fails
 * because of another. If the connection is lost, all items fail: they may have committed, and only the
 * callers can find out.
 */
export const batched = <Deps extends object, Item, Answer>(
  work: Work<Deps, Item, Answer>,
): ((deps: Deps, item: Item) => Promise<Answer>) => {
  // Calls are batched per `deps` object, since a process or test may have several databases.
  const gatherers = new WeakMap<Deps, (item: Item) => Promise<Answer>>();

  return (deps, item) => {
    const gather = gatherers.get(deps) ?? openGatherer(deps, work);
    gatherers.set(deps, gather);
    return gather(item);
  };
};

const openGatherer = <Deps, Item, Answer>(deps: Deps, work: Work<Deps, Item, Answer>) => {
  const waiting: Waiting<Item, Answer>[] = [];
  let running = false;

  const run = async (): Promise<void> => {
    // Wait one event-loop tick to collect simultaneous calls, such as those of jobs that were fetched from a
    // queue together.
    await nextTurn();

    while (waiting.length > 0) await runBatch(deps, work, waiting.splice(0, maxItems));
    running = false;
  };

  return (item: Item): Promise<Answer> =>
    new Promise((resolve, reject) => {
      waiting.push({ item, resolve, reject });
      if (running) return;

      running = true;
      void run();
    });
};

const runBatch = async <Deps, Item, Answer>(
  deps: Deps,
  work: Work<Deps, Item, Answer>,
  batch: readonly Waiting<Item, Answer>[],
): Promise<void> => {
  const runAndResolve = async (part: readonly Waiting<Item, Answer>[]): Promise<void> => {
    const items = part.map(({ item }) => item);
    const answers = await work(deps, items);
    if (answers.length !== part.length) {
      throw new Error(`expected ${part.length} results for the batch, found ${answers.length}`);
    }

    for (const [index, answer] of answers.entries()) part[index]?.resolve(answer);
  };

  try {
    await runAndResolve(batch);
  } catch (error) {
    const canRetryAlone = batch.length > 1 && isRefusal(error);
    if (!canRetryAlone) {
      for (const { reject } of batch) reject(error);
      return;
    }

    // The retries are not awaited, so that an item waiting for a lock does not delay the next batch.
    for (const one of batch) runAndResolve([one]).catch(one.reject);
  }
};

/**
 * Whether PostgreSQL rejected the batch, so that nothing was committed and items can be retried. Excludes
 * class 57 (such as a shutdown), which may follow a commit, and 25006 (read-only), where retries would fail
 * too.
 */
const isRefusal = (error: unknown): boolean =>
  error instanceof pg.DatabaseError && error.code !== undefined && !/^(57|25006)/.test(error.code);

/**
 * Returns the `lock_timeout` for a batch, so that one locked row cannot stall several items. For a single
 * item it is null, and the server's setting applies.
 */
export const batchLockTimeout = (items: readonly unknown[]): string | null =>
  items.length > 1 ? '1s' : null;
