import type { LakeAnswer } from '../../../../src/client/openapi.ts';

export const isNumeric = (type: string): boolean => /int|decimal|double|float|real|numeric/i.test(type);

/** Maximum number of series that stay distinguishable in a chart. */
const maxSeries = 6;

/** One position on the x-axis, with the value of each series by name. */
type Point = { axis: string; [series: string]: number | string };

export type Chart = {
  /** The title, built from the column names: `com_quorum por mes`. */
  readonly title: string;
  readonly isTime: boolean;
  readonly series: readonly string[];
  readonly points: readonly Readonly<Point>[];
};

/**
 * Derives a chart from a query result. The x-axis is the first date column, or else the first non-numeric
 * one. If there is another non-numeric column, it splits the last numeric column into series; otherwise each
 * numeric column is a series. Returns null if there is nothing to draw.
 */
export const chartOf = ({ columns, rows }: LakeAnswer): Chart | null => {
  const all = columns.map(({ name, type }, at) => ({ name, type, at }));
  const numbers = all.filter(({ type }) => isNumeric(type));
  const others = all.filter(({ type }) => !isNumeric(type));
  const time = others.find(({ type }) => /date|timestamp/i.test(type));
  const axis = time ?? others[0];
  const last = numbers.at(-1);
  if (!axis || !last) return null;
  const group = others.find((one) => one !== axis);
  const points = new Map<string, Point>();
  const series = new Set<string>();
  for (const row of rows) {
    const place = String(row[axis.at]);
    const point: Point = points.get(place) ?? { axis: place };
    points.set(place, point);
    for (const { name, at } of group ? [last] : numbers) {
      const line = group ? String(row[group.at] ?? 'sem valor') : name;
      if (!series.has(line) && series.size === maxSeries) continue;
      series.add(line);
      if (row[at] !== null) point[line] = Number(row[at]);
    }
  }
  const places = [...points.values()];
  if (places.length < 2) return null;
  return {
    title: `${group ? last.name : numbers.map(({ name }) => name).join(', ')} por ${axis.name}`,
    isTime: time !== undefined,
    series: [...series],
    points: time ? places.toSorted((one, other) => one.axis.localeCompare(other.axis)) : places,
  };
};
