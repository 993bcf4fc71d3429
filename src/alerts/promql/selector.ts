import type { SyntaxNode } from '@lezer/common';
import { children, durationMs, type Source, unquoted } from './syntax.ts';
import type { EvaluationContext, Labels, Sample, Series } from './values.ts';

/** How long a series' last point remains current (Prometheus' lookback delta). */
export const lookbackMs = 300_000;

/** A compiled selector: `name{label="value"}[range] offset …`. */
export type Selector = {
  readonly name: string;
  /** Labels of the equality matchers, which `absent` puts on its result. */
  readonly given: Labels;
  /** Length of the range; null for an instant selector, which uses each series' newest point. */
  readonly rangeMs: number | null;
  readonly offsetMs: number;
  /**
   * Returns the matching series, each with only its points in the range. Series without such points are
   * omitted.
   */
  readonly select: (moment: EvaluationContext) => Series[];
};

type Matcher = { readonly label: string; readonly operator: string; readonly value: string };

const matchersOf = (source: Source, node: SyntaxNode): Matcher[] =>
  (node.getChild('LabelMatchers') ? children(node.getChild('LabelMatchers') as SyntaxNode) : []).map(
    (matcher) => {
      if (matcher.name !== 'UnquotedLabelMatcher')
        return source.refuse(matcher, 'is not supported by the built-in evaluator');
      const [label = '', operator = '', value = ''] = children(matcher).map(source.of);
      return { label, operator, value: unquoted(value) };
    },
  );

const testOf = ({ label, operator, value }: Matcher): ((labels: Labels) => boolean) => {
  const pattern = operator.endsWith('~') ? new RegExp(`^(?:${value})$`, 's') : undefined;
  const wanted = !operator.startsWith('!');
  return (labels) => {
    const found = labels[label] ?? '';
    return (pattern ? pattern.test(found) : found === value) === wanted;
  };
};

const givenBy = (matchers: readonly Matcher[]): Labels => {
  const given: Record<string, string> = {};
  for (const { label, operator, value } of matchers) {
    if (operator === '=' && !(label in given)) given[label] = value;
    else delete given[label];
  }
  return given;
};

const inner = (node: SyntaxNode): SyntaxNode => node.firstChild ?? node;

const msOf = (source: Source, node: SyntaxNode | null): number => {
  const ms = node ? durationMs(source.of(node).trim()) : Number.NaN;
  return Number.isNaN(ms) ? source.refuse(node as SyntaxNode, 'is not a duration such as 5m') : ms;
};

/** Compiles a selector. @throws ExpectedError if the node is not a selector or has no metric name */
export const selectorOf = (source: Source, node: SyntaxNode): Selector => {
  const shifted = node.name === 'OffsetExpr';
  const offsetMs = shifted ? msOf(source, node.lastChild) : 0;
  const range = shifted ? inner(node) : node;
  const rangeMs = range.name === 'MatrixSelector' ? msOf(source, range.lastChild) : null;
  const vector = rangeMs === null ? range : inner(range);
  if (vector.name !== 'VectorSelector') return source.refuse(node, 'is not a metric selector');
  const identifier = vector.getChild('Identifier');
  if (!identifier) return source.refuse(vector, 'has no metric name');
  const name = source.of(identifier);
  const matchers = matchersOf(source, vector);
  const tests = matchers.map(testOf);
  return {
    name,
    rangeMs,
    offsetMs,
    given: givenBy(matchers),
    select: ({ ms, series, closed }) => {
      const to = ms - offsetMs;
      const from = to - (rangeMs ?? lookbackMs) - (closed ? 1 : 0);
      const found: Series[] = [];
      for (const { labels, points } of series(name)) {
        if (!tests.every((test) => test(labels))) continue;
        const inRange = points.filter(([at]) => at > from && at <= to);
        if (inRange.length > 0) found.push({ labels, points: inRange });
      }
      return found;
    },
  };
};

/** Returns the newest value of each series, omitting series that end in a staleness marker. */
export const newest = (series: readonly Series[]): Sample[] =>
  series.flatMap(({ labels, points }) => {
    const value = points.at(-1)?.[1] ?? null;
    return value === null ? [] : [{ labels, value }];
  });
