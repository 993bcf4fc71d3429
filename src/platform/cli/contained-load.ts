/** Keeps a user's definition file from ending or stalling the process that loads it. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { hash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { messageOf } from '../../shared/errors.ts';
import { ExpectedError } from '../errors.ts';
import { faults } from './definition-imports.ts';

/** The address of the module on whose behalf the current code runs, also in its timers and promises. */
const loading = new AsyncLocalStorage<string>();

/** Lists the modules that hung, so that the commands which this process starts do not wait for them again. */
const hungVariable = 'LASTRO_RUN_HUNG_FILES';

const blame = (address: string, what: string): Error => {
  const fault = faults.get(address) ?? new ExpectedError(`could not be loaded: ${what}`);
  faults.set(address, fault);
  return fault;
};

const onRejection = (reason: unknown): void => {
  const address = loading.getStore();
  if (address !== undefined) {
    blame(address, `it left a promise rejected: ${messageOf(reason)}`);
  } else if (process.listenerCount('unhandledRejection') === 1) {
    // This is what Node does without a listener.
    throw reason;
  }
};

const watchProcess = (): void => {
  if (process.listeners('unhandledRejection').includes(onRejection)) {
    return;
  }
  process.on('unhandledRejection', onRejection);

  const exit = process.exit.bind(process);
  process.exit = (...args) => {
    const address = loading.getStore();
    if (address === undefined) {
      return exit(...args);
    }
    throw blame(address, `it called process.exit(${args[0] ?? ''}); throw an error instead`);
  };
};

/**
 * Runs `load`, which imports the module at `address`.
 * @throws ExpectedError if the module calls `process.exit`, leaves a promise rejected, or has not loaded in time
 */
export const loadContained = async <T>(address: string, load: () => Promise<T>, seconds = 30): Promise<T> => {
  const late = `it had not finished after ${seconds} s; fetch data in a source, not at the top of the file`;
  const id = hash('sha256', address).slice(0, 16);
  if (process.env[hungVariable]?.includes(id)) {
    blame(address, late);
  }

  watchProcess();
  const deadline = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    process.env[hungVariable] = `${process.env[hungVariable] ?? ''} ${id}`.trim();
    deadline.reject(blame(address, late));
  }, seconds * 1000);

  try {
    const loaded = faults.has(address)
      ? undefined
      : { value: await Promise.race([loading.run(address, load), deadline.promise]) };
    // Node reports a rejected promise only when the event loop turns.
    await setImmediate();
    if (!loaded || faults.has(address)) {
      throw faults.get(address);
    }
    return loaded.value;
  } finally {
    clearTimeout(timer);
  }
};
