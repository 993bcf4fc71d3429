import type { SyntaxNode } from '@lezer/common';
import { parser } from '@prometheus-io/lezer-promql';
import { callOf } from './functions.ts';
import { aggregateOf, binaryOf } from './operators.ts';
import { lookbackMs, newest, type Selector, selectorOf } from './selector.ts';
import { numberOf, sourceOf } from './syntax.ts';
import { type Query, unnamed } from './values.ts';

/** How far back each metric is read, in milliseconds, by metric name. */
export type Lookbacks = ReadonlyMap<string, number>;

/** A compiled expression, with the metric history that it needs. */
export type CompiledQuery = { readonly query: Query; readonly reach: Lookbacks };

/** The longest lookback of each metric over several expressions. */
export const maxLookbacks = (all: readonly Lookbacks[]): Lookbacks => {
  const longest = new Map<string, number>();
  for (const [name, ms] of all.flatMap((reach) => [...reach]))
    longest.set(name, Math.max(longest.get(name) ?? 0, ms));
  return longest;
};

/**
 * Compiles a PromQL expression with Prometheus' own grammar. Supports the subset that alerts need, with the
 * same results as Prometheus. Unsupported features fail at compile time, never during evaluation.
 * @throws ExpectedError naming the invalid or unsupported part
 */
export const compileQuery = (text: string): CompiledQuery => {
  const source = sourceOf(text);
  const tree = parser.parse(text);
  tree.iterate({
    enter: ({ type, node }) => void (type.isError && source.refuse(node, 'is not valid PromQL')),
  });
  const reaches: Lookbacks[] = [];
  const select = (node: SyntaxNode): Selector => {
    const selector = selectorOf(source, node);
    reaches.push(new Map([[selector.name, (selector.rangeMs ?? lookbackMs) + selector.offsetMs]]));
    return selector;
  };
  const compile = (node: SyntaxNode): Query => {
    switch (node.name) {
      case 'NumberDurationLiteral': {
        const value = numberOf(source.of(node));
        return { kind: 'scalar', at: () => value };
      }
      case 'ParenExpr':
        return compile(node.firstChild ?? node);
      case 'UnaryExpr': {
        const inner = compile(node.lastChild ?? node);
        const sign = source.of(node).startsWith('-') ? -1 : 1;
        if (inner.kind === 'scalar') return { kind: 'scalar', at: (moment) => sign * inner.at(moment) };
        if (sign === 1) return inner;
        return {
          kind: 'vector',
          at: (moment) =>
            inner.at(moment).map(({ labels, value }) => ({ labels: unnamed(labels), value: -value })),
        };
      }
      case 'VectorSelector':
      case 'OffsetExpr': {
        const selector = select(node);
        if (selector.rangeMs !== null)
          return source.refuse(node, 'is a range vector, expected an instant vector');
        return { kind: 'vector', at: (moment) => newest(selector.select(moment)) };
      }
      case 'FunctionCall':
        return callOf(source, node, { compile, select });
      case 'AggregateExpr':
        return aggregateOf(source, node, compile);
      case 'BinaryExpr':
        return binaryOf(source, node, compile);
      default:
        return source.refuse(node, 'is not supported by the built-in evaluator');
    }
  };
  const top = tree.topNode.firstChild;
  if (!top) throw source.refuse(tree.topNode, 'is empty');
  return { query: compile(top), reach: maxLookbacks(reaches) };
};
