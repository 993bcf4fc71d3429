import { Counter } from 'prom-client';
import type { Metrics } from '../metrics.ts';
import { BadKeyError, ObjectExistsError, ObjectNotFoundError, type Store } from './store.ts';

/**
 * Whether an error is an expected outcome of the call, such as a missing object, and not a failure of the
 * store.
 */
const isExpectedOutcome = (error: unknown): boolean =>
  error instanceof ObjectExistsError ||
  error instanceof ObjectNotFoundError ||
  error instanceof BadKeyError ||
  error instanceof RangeError ||
  (error instanceof Error && error.name === 'AbortError');

/** Wraps a store to count its failed calls in a metric. */
export const measuredStore = (store: Store, metrics: Metrics): Store => {
  const errors = new Counter({
    name: 'lastro_store_errors_total',
    help: 'Calls to the object store that failed, by operation.',
    labelNames: ['operation'] as const,
    registers: [metrics],
  });
  // Start each series at 0, since `increase` misses errors in a series' first sample.
  for (const operation of ['put', 'get', 'remove', 'list']) errors.inc({ operation }, 0);
  const count = (operation: string) => (error: unknown) => {
    if (!isExpectedOutcome(error)) errors.inc({ operation });
    throw error;
  };
  return {
    ...store,
    put: (...given) => store.put(...given).catch(count('put')),
    get: (...given) => store.get(...given).catch(count('get')),
    remove: (...given) => store.remove(...given).catch(count('remove')),
    async *list(prefix) {
      try {
        yield* store.list(prefix);
      } catch (error) {
        count('list')(error);
      }
    },
  };
};
