import type { SyntaxNode } from '@lezer/common';
import { sum } from '../../shared/sum.ts';
import { children, labelNames, type Source } from './syntax.ts';
import {
  type Labels,
  labelsKey,
  maxOf,
  minOf,
  only,
  type Query,
  type Sample,
  type Scalar,
  unnamed,
  type Vector,
  without,
} from './values.ts';

type Compile = (node: SyntaxNode) => Query;

const arithmetic: Readonly<Record<string, (left: number, right: number) => number>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '%': (left, right) => left % right,
  '^': (left, right) => left ** right,
};

const comparisons: Readonly<Record<string, (left: number, right: number) => boolean>> = {
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '>': (left, right) => left > right,
  '<': (left, right) => left < right,
  '>=': (left, right) => left >= right,
  '<=': (left, right) => left <= right,
};

/** Applies a binary operator. Returns undefined if a comparison is false, which drops the sample. */
type Combine = (left: number, right: number, kept: number) => number | undefined;

/** A vector matching clause: `on (…)`, `ignoring (…)`, `group_left (…)`. */
type Matching = {
  /** Returns the matching key. Series with the same key are paired. */
  readonly signature: (labels: Labels) => string;
  /**
   * Which operand may have several series per match: the left for `group_left`, the right for `group_right`.
   * Undefined for one-to-one matching.
   */
  readonly many: 'left' | 'right' | undefined;
  /** Builds a result's labels from those of the "many" side and the "one" side. */
  readonly result: (labels: Labels, one: Labels) => Labels;
};

const matchingOf = (source: Source, clause: SyntaxNode | null): Matching => {
  const [first, second] = clause?.getChildren('GroupingLabels') ?? [];
  const on = clause?.getChild('On') !== null && clause !== null;
  const names = on || clause?.getChild('Ignoring') ? labelNames(source, first) : [];
  const many = clause?.getChild('GroupLeft') ? 'left' : clause?.getChild('GroupRight') ? 'right' : undefined;
  const included = labelNames(source, second);
  return {
    many,
    signature: (labels) => labelsKey(on ? only(labels, names) : without(unnamed(labels), names)),
    result: (labels, one) => {
      if (many) return { ...without(labels, included), ...only(one, included) };
      return on ? only(labels, names) : without(labels, names);
    },
  };
};

const combineSets = (
  operator: 'and' | 'or' | 'unless',
  { signature }: Matching,
  [left, right]: readonly [Vector, Vector],
): Vector => {
  const signatures = (samples: readonly Sample[]): ReadonlySet<string> =>
    new Set(samples.map(({ labels }) => signature(labels)));
  return {
    kind: 'vector',
    at: (moment) => {
      const [ours, theirs] = [left.at(moment), right.at(moment)];
      if (operator === 'or') {
        const known = signatures(ours);
        return [...ours, ...theirs.filter(({ labels }) => !known.has(signature(labels)))];
      }
      const known = signatures(theirs);
      return ours.filter(({ labels }) => known.has(signature(labels)) === (operator === 'and'));
    },
  };
};

const combineVectors = (
  source: Source,
  node: SyntaxNode,
  { signature, many, result }: Matching,
  { combine, labelsOf }: { combine: Combine; labelsOf: (labels: Labels) => Labels },
  [left, right]: readonly [Vector, Vector],
): Vector => ({
  kind: 'vector',
  at: (moment) => {
    const [ours, theirs] = [left.at(moment), right.at(moment)];
    const [several, single] = many === 'right' ? [theirs, ours] : [ours, theirs];
    const bySignature = new Map<string, Sample>();
    for (const sample of single) {
      const key = signature(sample.labels);
      if (bySignature.has(key)) return source.refuse(node, `has several series for ${key} on one side`);
      bySignature.set(key, sample);
    }
    const matched = new Set<string>();
    return several.flatMap((sample) => {
      const key = signature(sample.labels);
      const one = bySignature.get(key);
      if (!one) return [];
      const [first, second] = many === 'right' ? [one.value, sample.value] : [sample.value, one.value];
      const value = combine(first, second, first);
      if (value === undefined) return [];
      if (!many && matched.has(key)) return source.refuse(node, `needs group_left for ${key}`);
      matched.add(key);
      return [{ labels: result(labelsOf(sample.labels), one.labels), value }];
    });
  },
});

/** Compiles `left operator right`. */
export const binaryOf = (source: Source, node: SyntaxNode, compile: Compile): Query => {
  const [first, sign, ...rest] = children(node);
  const last = rest.at(-1);
  if (!first || !sign || !last) return source.refuse(node, 'is incomplete');
  const [left, right] = [compile(first), compile(last)];
  const operator = source.of(sign).toLowerCase();
  const matching = matchingOf(source, node.getChild('MatchingModifierClause'));
  if (operator === 'and' || operator === 'or' || operator === 'unless') {
    if (left.kind === 'scalar' || right.kind === 'scalar')
      return source.refuse(node, 'needs a vector on both sides');
    return combineSets(operator, matching, [left, right]);
  }
  const compare = comparisons[operator];
  const compute = arithmetic[operator] ?? ((a, b) => Number(compare?.(a, b)));
  if (!compare && !arithmetic[operator])
    return source.refuse(sign, 'is not supported by the built-in evaluator');
  const filters = compare !== undefined && node.getChild('BoolModifier') === null;
  const combine: Combine = (a, b, kept) => (filters ? (compare(a, b) ? kept : undefined) : compute(a, b));
  const labelsOf = filters ? (labels: Labels) => labels : unnamed;
  if (left.kind === 'vector' && right.kind === 'vector')
    return combineVectors(source, node, matching, { combine, labelsOf }, [left, right]);
  if (left.kind === 'scalar' && right.kind === 'scalar') {
    if (filters) return source.refuse(sign, 'compares two scalars and needs the bool modifier');
    return { kind: 'scalar', at: (moment) => compute(left.at(moment), right.at(moment)) };
  }
  const [vector, scalar] = left.kind === 'vector' ? [left, right as Scalar] : [right as Vector, left];
  return {
    kind: 'vector',
    at: (moment) => {
      const number = scalar.at(moment);
      return vector.at(moment).flatMap(({ labels, value }) => {
        const found = vector === left ? combine(value, number, value) : combine(number, value, value);
        return found === undefined ? [] : [{ labels: labelsOf(labels), value: found }];
      });
    },
  };
};

const joins: Readonly<Record<string, (values: readonly number[]) => number>> = {
  sum,
  count: (values) => values.length,
  group: () => 1,
  avg: (values) => sum(values) / values.length,
  min: minOf,
  max: maxOf,
};

/** Compiles an aggregation, such as `sum by (label) (…)`. */
export const aggregateOf = (source: Source, node: SyntaxNode, compile: Compile): Query => {
  const operator = node.getChild('AggregateOp') ?? node;
  const join = joins[source.of(operator).toLowerCase()];
  const [of, ...more] = children(node.getChild('FunctionCallBody') ?? node);
  if (!join || !of || more.length > 0)
    return source.refuse(operator, 'is not supported by the built-in evaluator');
  const inner = compile(of);
  if (inner.kind === 'scalar') return source.refuse(of, 'is a scalar, expected a vector');
  const modifier = node.getChild('AggregateModifier');
  const names = labelNames(source, modifier?.getChild('GroupingLabels'));
  const kept = modifier?.getChild('Without')
    ? (labels: Labels) => without(unnamed(labels), names)
    : (labels: Labels) => only(labels, names);
  return {
    kind: 'vector',
    at: (moment) => {
      const groups = new Map<string, { labels: Labels; values: number[] }>();
      for (const { labels, value } of inner.at(moment)) {
        const groupLabels = kept(labels);
        const key = labelsKey(groupLabels);
        const group = groups.get(key) ?? { labels: groupLabels, values: [] };
        group.values.push(value);
        groups.set(key, group);
      }
      return [...groups.values()].map(({ labels, values }) => ({ labels, value: join(values) }));
    },
  };
};
