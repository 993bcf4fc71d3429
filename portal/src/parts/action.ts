import { useQueryClient } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { ApiProblem } from '../api/problem.ts';
import { isStoredData } from './api-query.ts';

const asProblem = (error: unknown): ApiProblem =>
  error instanceof ApiProblem
    ? error
    : new ApiProblem({ type: 'page', status: 0, title: 'page', detail: String(error) });

/**
 * Wraps an async user action and tracks its state. Calls made while it is running are ignored. If it edited an outdated
 * version, the page fetches the current one.
 */
export const useAction = <Arguments extends unknown[]>(
  act: (...parts: Arguments) => Promise<void>,
): {
  run: (...parts: Arguments) => Promise<void>;
  busy: boolean;
  /** True if the action succeeded the last time that it ran. */
  done: boolean;
  problem: ApiProblem | undefined;
  clear: () => void;
} => {
  const queries = useQueryClient();
  const running = useRef(false);
  const [state, setState] = useState<{ busy: boolean; done: boolean; problem?: ApiProblem }>({
    busy: false,
    done: false,
  });
  const run = async (...parts: Arguments): Promise<void> => {
    // Use a ref, because state updates only on the next render and a double click would run the action twice.
    if (running.current) return;
    running.current = true;
    setState({ busy: true, done: false });
    try {
      await act(...parts);
      setState({ busy: false, done: true });
    } catch (error) {
      const problem = asProblem(error);
      if (problem.reason === 'outdated_version') await queries.invalidateQueries({ predicate: isStoredData });
      setState({ busy: false, done: false, problem });
    } finally {
      running.current = false;
    }
  };
  const { busy, done, problem } = state;
  return { run, busy, done, problem, clear: () => setState({ busy: false, done: false }) };
};

/**
 * Like `useAction`, for mutations: on success it invalidates all queries, so that the page refetches its
 * data.
 */
export const useChange: typeof useAction = (change) => {
  const queries = useQueryClient();
  return useAction(async (...parts) => {
    await change(...parts);
    await queries.invalidateQueries();
  });
};
