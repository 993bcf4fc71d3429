import { familyOf, type OutputColumn, type Volatility } from '../tsql/typed.ts';
import type { Decision } from './decisions.ts';
import { differs, type Finding } from './finding.ts';
import type { PlanColumn, ViewColumn } from './plan-file.ts';

// How much of a translated view can be compared with the source's, and what `assess` says about the rest.

/** Marks a column whose values may rightly differ between the databases. */
export const withComparison = (
  column: PlanColumn,
  { inexact = [] }: Partial<OutputColumn> = {},
): ViewColumn => {
  if (inexact.includes('float') || inexact.includes('order')) return { ...column, compare: false };
  return inexact.includes('spelling') && familyOf(column.type) === 'text'
    ? { ...column, compare: 'ignoring-case' }
    : column;
};

/** Whether a plan's exemption of a whole view stays. Older plans exempted every view with a sum of floats. */
export const staysExempt = (decision: Decision | undefined, columns: readonly ViewColumn[]): boolean =>
  decision?.exemptedBy === 'person' ||
  (decision?.exemptedBy === 'unknown' && columns.every(({ compare }) => compare !== false));

const reasons: Readonly<Record<Volatility, string>> = {
  clock: 'the clock',
  generates: 'random values',
  order: 'the order of rows that tie',
  float: 'the last digits of a sum, average, EXP or LOG of floats',
  spelling: 'the spelling that a group returns',
};

export const comparisonFinding = (
  view: string,
  columns: readonly ViewColumn[],
  volatility: ReadonlySet<Volatility>,
): Finding | undefined => {
  const finding = (words: string): Finding =>
    differs(
      `view:${view}`,
      words,
      'Review its translation in views/. If `validate` finds a difference, accept this finding in plan.json',
    );
  if (volatility.size > 0) {
    return finding(
      `Its rows may differ between the databases: they depend on ${[...volatility].map((each) => reasons[each]).join(' and on ')}`,
    );
  }

  const exempt = columns.filter(({ compare }) => compare === false).map(({ source }) => source);
  if (exempt.length === 0) return undefined;
  return finding(
    `The values of ${exempt.join(', ')} may differ between the databases: they depend on ${reasons.float}, or on ${reasons.order}`,
  );
};
