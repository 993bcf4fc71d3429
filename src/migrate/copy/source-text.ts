import type { PlanTable } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { newReadProgress, type ReadOptions, type ReadProgress } from '../sqlserver/result-set.ts';
import type { Losses, Unstorable } from '../sqlserver/values.ts';
import type { LossesByColumn } from '../state/journal.ts';
import { type Span, sourceQuery } from '../state/key-position.ts';

export const unstorableRules = ({ columns }: PlanTable): Unstorable[] =>
  columns.map(({ unstorable = 'strip' }) => unstorable);

/** Streams a source table, or a span of it, as COPY text. */
export const sourceText = (
  server: SqlServer,
  table: PlanTable,
  span: Span = {},
  {
    reading = newReadProgress(),
    ...options
  }: { reading?: ReadProgress } & Pick<ReadOptions, 'blockBytes'> = {},
): AsyncGenerator<Buffer> =>
  server.read(sourceQuery(table, span), reading, { ...options, unstorable: unstorableRules(table) });

/**
 * Returns the counts of truncated or unstorable values by column name, minus the counts in `before`. The
 * query that was read must start with the table's columns, in order.
 */
export const lossesOf = (
  { columns }: PlanTable,
  { losses }: ReadProgress,
  before: readonly Losses[] = [],
): LossesByColumn =>
  Object.fromEntries(
    columns.flatMap(({ source }, at) => {
      const since = (kind: keyof Losses): number => (losses[at]?.[kind] ?? 0) - (before[at]?.[kind] ?? 0);
      const lost = { cut: since('cut'), unstorable: since('unstorable') };
      return lost.cut + lost.unstorable > 0 ? [[source, lost]] : [];
    }),
  );

export const addLosses = (...all: readonly LossesByColumn[]): LossesByColumn => {
  const sums = new Map<string, Losses>();
  for (const [column, { cut, unstorable }] of all.flatMap((losses) => Object.entries(losses))) {
    const sum = sums.get(column) ?? { cut: 0, unstorable: 0 };
    sums.set(column, { cut: sum.cut + cut, unstorable: sum.unstorable + unstorable });
  }
  return Object.fromEntries(sums);
};
