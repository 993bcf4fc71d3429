import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import type { DataFlow } from '../../../../src/client/openapi.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useDesk } from '../../session/session.tsx';

/** The data flows that the user may see, kept current. */
export const useFlows = () =>
  useApiQuery('GET /v1/flows', { when: useDesk().may('ops:read'), again: () => 10_000 });

/** Links to a data flow's page, and opens one of its runs there if `runId` is given. */
export const FlowLink = ({
  flow: { kind, name },
  runId,
  className,
  children = name,
}: {
  flow: Pick<DataFlow, 'kind' | 'name'>;
  runId?: string;
  className?: string;
  children?: ReactNode;
}) => (
  <Link
    to="/dados"
    search={{ tipo: kind, nome: name, execucao: runId }}
    className={className}
    activeOptions={{ exact: true }}
  >
    {children}
  </Link>
);
