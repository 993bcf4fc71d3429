import type { Progress } from '../platform/jobs/runs.ts';

export type Steps = {
  /**
   * Reports the current step and its progress. With `'statement'`, progress comes from DuckDB's estimate
   * through `onPercent`.
   */
  readonly step: (name: string, progress?: Progress | 'statement') => void;
  /** Receives DuckDB's progress estimate for the running statement. */
  readonly onPercent: (percent: number) => void;
};

/** Reports a load's steps. Within a step, progress is a whole number that never decreases. */
export const openSteps = (report: (name: string, progress: Progress) => void): Steps => {
  let current: { name: string; done: number; isStatement: boolean } | undefined;
  const advance = (progress: Progress): void => {
    if (!current || progress.done <= current.done) return;
    current.done = progress.done;
    report(current.name, progress);
  };
  return {
    step: (name, progress) => {
      if (name !== current?.name) current = { name, done: -1, isStatement: progress === 'statement' };
      advance(typeof progress === 'object' ? progress : { done: 0, unit: 'rows' });
    },
    onPercent: (percent) => {
      if (current?.isStatement) advance({ done: Math.floor(percent), total: 100, unit: 'percent' });
    },
  };
};
