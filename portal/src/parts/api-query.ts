import { keepPreviousData, type UseQueryResult, useQuery } from '@tanstack/react-query';
import type { Api } from '../../../src/client/openapi.ts';
import type { CallOptions, ResponseOf } from '../api/client.ts';
import type { ApiProblem } from '../api/problem.ts';
import { useDesk } from '../session/session.tsx';

type ApiQueryOptions<O extends keyof Api> = Pick<CallOptions<O>, 'path' | 'query' | 'body'> & {
  /** If false, the request is not sent. */
  when?: boolean;
  /** Whether to keep the previous response while a new request is loading. */
  keep?: boolean;
  /** How long a costly response is not fetched again when the user returns to the page or the tab. */
  freshMs?: number;
  /** Whether to ignore what earlier pages fetched. A form needs this, because it copies the first response. */
  uncached?: boolean;
  /**
   * Returns the polling interval in milliseconds, given the last response or error, or false to stop polling.
   */
  again?: (answer: ResponseOf<O> | undefined, problem: ApiProblem | null) => number | false;
};

/** Whether a cached response only reads stored data. Fetching any other again may run a costly query. */
export const isStoredData = ({ queryKey: [operation] }: { queryKey: readonly unknown[] }): boolean =>
  String(operation).startsWith('GET ');

/** Fetches the response to an API request. Identical requests on a page are sent once. */
export const useApiQuery = <O extends keyof Api>(
  operation: O,
  { path, query, body, when = true, keep = false, freshMs, uncached = false, again }: ApiQueryOptions<O> = {},
): UseQueryResult<ResponseOf<O>, ApiProblem> => {
  const { call } = useDesk();
  return useQuery<ResponseOf<O>, ApiProblem>({
    queryKey: [operation, path, query, body, ...(uncached ? ['uncached'] : [])],
    ...(uncached && { gcTime: 0 }),
    queryFn: ({ signal }) => call(operation, { path, query, body, signal }),
    enabled: when,
    ...(freshMs !== undefined && { staleTime: freshMs }),
    placeholderData: keep ? keepPreviousData : undefined,
    refetchInterval: again && (({ state }) => again(state.data, state.error)),
  });
};
