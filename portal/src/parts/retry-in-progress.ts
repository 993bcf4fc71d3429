import { ApiProblem } from '../api/problem.ts';

const tries = 6;
const pauseMs = 1_000;

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, pauseMs));

/**
 * Retries while the API responds that the same request is still being processed. Once it has finished, the
 * API returns the first attempt's response.
 */
export const retryWhileInProgress = async <T>(send: () => Promise<T>): Promise<T> => {
  for (let left = tries; ; left--) {
    try {
      return await send();
    } catch (error) {
      const isRunning = error instanceof ApiProblem && error.type === 'request-in-progress';
      if (!isRunning || left === 0) throw error;
      await pause();
    }
  }
};
