import type { EvaluationContext, Series } from '../../../src/alerts/promql/values.ts';

/** An input series in promtool's test format: `name{label="value"}`, with values such as `0+10x20 _x4 3`. */
export type InputSeries = { readonly series: string; readonly values: string };

const labelsOf = (series: string): Record<string, string> => ({
  __name__: /^\w+/.exec(series)?.[0] ?? '',
  ...Object.fromEntries(
    [...series.matchAll(/(\w+)="([^"]*)"/g)].map(([, name = '', value = '']) => [name, value]),
  ),
});

/** Expands promtool's value notation: `a+bxn` and `axn` give n+1 values, and `_xn` gives n gaps. */
const valuesOf = (text: string): (number | undefined)[] =>
  text.split(/\s+/).flatMap((part) => {
    const [, start = '', step = '0', count] = /^(_|[-\d.e]+?)([+-][\d.]+)?(?:x(\d+))?$/.exec(part) ?? [];
    if (start === '_') return Array.from({ length: Number(count ?? 1) }, () => undefined);
    return Array.from({ length: Number(count ?? 0) + 1 }, (_, index) => Number(start) + index * Number(step));
  });

/** The evaluation context of a rule or expression, as promtool simulates it: time starts in 1970. */
export const promtoolContext = (
  input: readonly InputSeries[],
  intervalMs: number,
): ((ms: number) => EvaluationContext) => {
  const all = input.map(
    ({ series, values }): Series => ({
      labels: labelsOf(series),
      points: valuesOf(values).flatMap((value, index) =>
        value === undefined ? [] : [[index * intervalMs, value] as const],
      ),
    }),
  );
  const byName = Map.groupBy(all, ({ labels }) => labels['__name__'] ?? '');
  // Prometheus 2 includes a sample that lies exactly at the start of the range.
  return (ms) => ({ ms, series: (name) => byName.get(name) ?? [], closed: true });
};
