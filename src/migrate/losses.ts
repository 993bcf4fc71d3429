import { plainCount } from '../shared/wording/counted.ts';
import { acceptanceOf, type Plan } from './plan/plan-file.ts';
import type { LossesByColumn } from './state/journal.ts';
import { targetType } from './tsql/types.ts';

type CountedLoss = {
  /** The finding id as `assess` reports it, such as `cut:dbo.Cota.VendidaEm`. */
  readonly finding: string;
  /** Number of affected values; null if all are affected because PostgreSQL has no equivalent type. */
  readonly values: number | null;
  readonly acceptedBy: string | null;
  readonly reason: string | null;
};

const isConverted = ({ read, type }: Plan['tables'][number]['columns'][number]): boolean =>
  read !== undefined && targetType(type) === undefined;

/** Lists every data loss in a plan's tables, with the name of the person who accepted it. */
export const countLosses = (
  { tables, accepted }: Plan,
  lossesOf: (table: string) => LossesByColumn,
): CountedLoss[] => {
  const counted = new Map<string, number | null>();
  for (const { source, columns } of tables) {
    for (const column of columns)
      if (isConverted(column)) counted.set(`converted:${source}.${column.source}`, null);
    const losses = lossesOf(source);
    // A source column can map to two target columns (a timestamp and its offset), so it is counted once.
    for (const column of new Set(columns.map((each) => each.source)))
      for (const kind of ['cut', 'unstorable'] as const) {
        const values = losses[column]?.[kind] ?? 0;
        if (values > 0) counted.set(`${kind}:${source}.${column}`, values);
      }
  }
  return [...counted].map(([finding, values]) => {
    const acceptance = acceptanceOf(accepted, finding);
    return { finding, values, acceptedBy: acceptance?.by ?? null, reason: acceptance?.reason ?? null };
  });
};

export const lossText = ({ finding, values, acceptedBy }: Omit<CountedLoss, 'reason'>): string =>
  `  ${finding}${values === null ? '' : `: ${plainCount(values, 'value')}`}, accepted by ${acceptedBy ?? 'nobody'}`;
