import { useEffect, useRef } from 'react';
import type { ApiProblem, Violation } from '../api/problem.ts';
import { ProblemNotice } from './problem-notice.tsx';
import { ViolationList } from './violation-list.tsx';

/**
 * The error summary above a submitted form. It takes the focus when it appears and links to each invalid
 * field. Errors that match no field are shown only here.
 */
export const FormErrors = ({
  problem,
  violations = problem?.violations ?? [],
  attempt = violations,
}: {
  problem?: ApiProblem | undefined;
  violations?: readonly Violation[];
  /** Identifies the submission, for a list that shrinks as the user types and must then leave the focus alone. */
  attempt?: unknown;
}) => {
  const box = useRef<HTMLDivElement>(null);
  const isShown = problem !== undefined || violations.length > 0;
  // biome-ignore lint/correctness/useExhaustiveDependencies: each new error must take the focus again
  useEffect(() => {
    if (isShown) box.current?.focus();
  }, [isShown, problem, attempt]);
  if (!isShown) return null;
  return (
    <div ref={box} tabIndex={-1} className="form-errors">
      {violations.length === 0 && problem ? (
        <ProblemNotice problem={problem} />
      ) : (
        <ViolationList violations={violations} />
      )}
    </div>
  );
};
