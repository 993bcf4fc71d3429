import type { UseQueryResult } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { ApiProblem } from '../api/problem.ts';
import { ProblemNotice } from './problem-notice.tsx';
import { Waiting } from './waiting.tsx';

/** Renders an API response, a placeholder while it loads, or its error with a retry button. */
export const QueryResult = <Data,>({
  to: { data, error, isLoading, refetch },
  waiting,
  children,
}: {
  to: Pick<UseQueryResult<Data, ApiProblem>, 'data' | 'error' | 'isLoading' | 'refetch'>;
  /** The loading text for screen readers. If omitted, no placeholder is shown. */
  waiting?: string;
  children: (data: Data) => ReactNode;
}) => (
  <>
    {error && <ProblemNotice problem={error} retry={refetch} />}
    {waiting && <Waiting for={waiting} while={isLoading} />}
    {data !== undefined && children(data)}
  </>
);
