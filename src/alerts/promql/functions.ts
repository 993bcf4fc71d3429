import type { SyntaxNode } from '@lezer/common';
import { plainCount } from '../../shared/wording/counted.ts';
import { histogramQuantile } from './histogram-quantile.ts';
import { overTime, valuePoints } from './over-time.ts';
import type { Selector } from './selector.ts';
import { children, type Source } from './syntax.ts';
import { type Query, type Sample, type Scalar, unnamed, type Vector } from './values.ts';

type Parts = {
  readonly compile: (node: SyntaxNode) => Query;
  readonly select: (node: SyntaxNode) => Selector;
};

/** Rounds to the nearest multiple, with ties upwards, as Prometheus does. */
const roundTo = (value: number, nearest: number): number => {
  const inverse = 1 / nearest;
  return Math.floor(value * inverse + 0.5) / inverse;
};

/** Functions applied to each sample's value, some with a second, scalar argument. */
const ofEach: Readonly<Record<string, (value: number, argument: number) => number>> = {
  abs: Math.abs,
  ceil: Math.ceil,
  floor: Math.floor,
  clamp_min: Math.max,
  clamp_max: Math.min,
  round: roundTo,
};

const overRange = (name: string, { rangeMs, offsetMs, select }: Selector): Vector => {
  const labelsOf = name === 'last_over_time' ? (labels: Sample['labels']) => labels : unnamed;
  return {
    kind: 'vector',
    at: (moment) => {
      const to = moment.ms - offsetMs;
      const range = { from: to - (rangeMs ?? 0), to };
      return select(moment).flatMap(({ labels, points }) => {
        const values = valuePoints(points);
        const value = values.length > 0 ? overTime[name]?.(values, range) : undefined;
        return value === undefined ? [] : [{ labels: labelsOf(labels), value }];
      });
    },
  };
};

/** Compiles a function call. @throws ExpectedError for an unsupported function or wrong arguments */
export const callOf = (source: Source, node: SyntaxNode, { compile, select }: Parts): Query => {
  const identifier = node.getChild('FunctionIdentifier') ?? node;
  const name = source.of(identifier);
  const body = node.getChild('FunctionCallBody');
  const given = body ? children(body) : [];
  const argument = (index: number): SyntaxNode =>
    given[index] ?? source.refuse(node, `needs more than ${plainCount(given.length, 'argument')}`);
  const scalar = (index: number): Scalar => {
    const found = compile(argument(index));
    return found.kind === 'scalar' ? found : source.refuse(argument(index), 'is a vector, expected a scalar');
  };
  const vector = (index: number): Vector => {
    const found = compile(argument(index));
    return found.kind === 'vector' ? found : source.refuse(argument(index), 'is a scalar, expected a vector');
  };
  const takes = (least: number, most = least): void => {
    if (given.length < least || given.length > most)
      source.refuse(
        node,
        `has ${plainCount(given.length, 'argument')}, expected ${given.length < least ? `at least ${least}` : `at most ${most}`}`,
      );
  };

  if (overTime[name]) {
    takes(1);
    const selector = select(argument(0));
    if (selector.rangeMs === null) return source.refuse(argument(0), 'needs a range such as [5m]');
    return overRange(name, selector);
  }
  const change = ofEach[name];
  if (change) {
    const [least, most] = change.length === 1 ? [1, 1] : name === 'round' ? [1, 2] : [2, 2];
    takes(least, most);
    const samples = vector(0);
    const by: Scalar = given.length === 2 ? scalar(1) : { kind: 'scalar', at: () => 1 };
    return {
      kind: 'vector',
      at: (moment) => {
        const number = by.at(moment);
        return samples
          .at(moment)
          .map(({ labels, value }) => ({ labels: unnamed(labels), value: change(value, number) }));
      },
    };
  }
  switch (name) {
    case 'absent': {
      takes(1);
      const samples = vector(0);
      const labels = /^(VectorSelector|OffsetExpr)$/.test(argument(0).name) ? select(argument(0)).given : {};
      return {
        kind: 'vector',
        at: (moment) => (samples.at(moment).length > 0 ? [] : [{ labels, value: 1 }]),
      };
    }
    case 'histogram_quantile': {
      takes(2);
      const [quantile, buckets] = [scalar(0), vector(1)];
      return {
        kind: 'vector',
        at: (moment) => histogramQuantile(quantile.at(moment), buckets.at(moment)),
      };
    }
    case 'time':
      takes(0);
      return { kind: 'scalar', at: ({ ms }) => ms / 1_000 };
    case 'vector': {
      takes(1);
      const number = scalar(0);
      return { kind: 'vector', at: (moment) => [{ labels: {}, value: number.at(moment) }] };
    }
    case 'scalar': {
      takes(1);
      const samples = vector(0);
      return {
        kind: 'scalar',
        at: (moment) => {
          const [first, ...more] = samples.at(moment);
          return first && more.length === 0 ? first.value : Number.NaN;
        },
      };
    }
    default:
      return source.refuse(identifier, 'is not supported by the built-in evaluator');
  }
};
