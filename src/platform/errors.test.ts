import { expect, it } from 'vitest';
import { messageOf } from '../shared/errors.ts';
import { ExpectedError, expectedError } from './errors.ts';

it('reports the original error, not a later error from cleanup', async () => {
  const error = new ExpectedError('the port is in use');
  const failing = async (): Promise<void> => {
    await using opened = new AsyncDisposableStack();
    opened.defer(() => Promise.reject(new Error('the database is away')));
    throw error;
  };
  const failure = await failing().catch((cause: unknown) => cause);
  expect(expectedError(failure)).toBe(error);
  expect(messageOf(failure)).toBe('the port is in use');
});
