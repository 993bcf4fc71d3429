// Checks that a form makes before it sends anything. A mistake that they find is shown like one that the API reports.

import { isLocalDate } from '../../../src/shared/local-days.ts';
import { violationText } from '../../../src/shared/wording/violations/violations.ts';
import { ApiProblem, type Violation } from '../api/problem.ts';
import { centsOf } from '../format.ts';

export const invalid = (violations: Violation[]): ApiProblem =>
  new ApiProblem({ type: 'validation-failed', status: 422, title: 'invalid form', violations });

/** Ends an action if its form has mistakes. @throws ApiProblem `validation-failed` */
export const refuse = (...found: (readonly Violation[])[]): void => {
  const violations = found.flat();
  if (violations.length > 0) {
    throw invalid(violations);
  }
};

export const mistakeIf = (isWrong: boolean, pointer: string, text: string): Violation[] =>
  isWrong ? [{ pointer, text }] : [];

export const blank = (pointer: string, value: string): Violation[] =>
  mistakeIf(value.trim() === '', pointer, violationText('required'));

/** An empty amount passes. */
export const badAmount = (pointer: string, value = ''): Violation[] =>
  mistakeIf(value.trim() !== '' && centsOf(value) === null, pointer, violationText('amount'));

type Day = readonly [pointer: string, value: string | undefined];

/** Checks the first and the last day of a period. Either may be empty. */
export const badPeriod = (first: Day, last: Day): Violation[] => {
  const unread = [first, last].flatMap(([pointer, value]) =>
    mistakeIf(Boolean(value) && !isLocalDate(value ?? ''), pointer, 'Escreva uma data, como 31/12/2026.'),
  );
  const isReversed = Boolean(first[1] && last[1] && last[1] < first[1]);
  return unread.length > 0 ? unread : mistakeIf(isReversed, last[0], violationText('end_before_start'));
};

/** Returns a handler of errors for a form whose fields lie elsewhere in the request than their pointers say. */
export const repointing =
  (pointerOf: (pointer: string) => string) =>
  (error: unknown): never => {
    if (error instanceof ApiProblem) {
      refuse(error.violations.map(({ pointer, text }) => ({ pointer: pointerOf(pointer), text })));
    }
    throw error;
  };

/** The API's least length of a proposal's reason. */
const minReason = 5;

export const shortReason = (reason: string): Violation[] =>
  mistakeIf(reason.trim().length < minReason, '/reason', violationText('too_short', { min: minReason }));
