import type { OrderGroup } from '../../../../src/client/openapi.ts';

/**
 * Returns the counts of every day in the period, with zeros for days without orders so that the chart shows
 * the gap.
 */
export const everyDay = (
  { from, to }: { from: string; to: string },
  found: readonly Pick<OrderGroup, 'key' | 'quorum' | 'noQuorum'>[],
): { day: string; quorum: number; noQuorum: number }[] => {
  const known = new Map(found.map((one) => [one.key, one]));
  const days = (Date.parse(to) - Date.parse(from)) / 86_400_000;
  return Array.from({ length: days + 1 }, (_, index) => {
    const day = new Date(Date.parse(from) + index * 86_400_000).toISOString().slice(0, 10);
    return { day, quorum: known.get(day)?.quorum ?? 0, noQuorum: known.get(day)?.noQuorum ?? 0 };
  });
};
