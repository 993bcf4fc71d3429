import { Button } from '@mantine/core';
import type { ReactNode } from 'react';
import type { ApiProblem } from '../api/problem.ts';
import { problemWords } from '../words/problems.ts';
import { Notice } from './notice.tsx';
import { TechnicalMessage } from './technical-message.tsx';
import { ViolationList } from './violation-list.tsx';

/** Shows an API error: each of its mistakes, or advice and, for a server error, the request id for support. */
export const ProblemNotice = ({
  problem,
  retry,
  children,
}: {
  problem: ApiProblem;
  retry?: (() => unknown) | undefined;
  children?: ReactNode;
}) => {
  // The page layout (`Frame`) already shows a dialog for an expired session.
  if (problem.type === 'unauthenticated') return null;
  if (problem.violations.length > 0 && !children) return <ViolationList violations={problem.violations} />;

  const { title, advice } = problemWords(problem);
  return (
    <Notice tone="bad" title={title}>
      {advice && <p>{advice}</p>}
      {children ??
        (problem.type === 'validation-failed' && <TechnicalMessage text={problem.detail} isOpen />)}
      {problem.requestId && problem.status >= 500 && (
        <p>
          Código para o suporte: <code>{problem.requestId}</code>
        </p>
      )}
      {retry && (
        <Button variant="default" size="xs" onClick={() => void retry()}>
          Tentar de novo
        </Button>
      )}
    </Notice>
  );
};
