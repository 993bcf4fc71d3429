import type { SyntaxNode } from '@lezer/common';
import { ExpectedError } from '../../platform/errors.ts';

/** The source text of an expression, for reading syntax nodes and reporting errors in them. */
export type Source = {
  readonly of: (node: SyntaxNode) => string;
  /**
   * Reports an error at a syntax node.
   * @throws ExpectedError always
   */
  readonly refuse: (node: SyntaxNode, why: string) => never;
};

export const sourceOf = (text: string): Source => {
  const of = ({ from, to }: SyntaxNode): string => text.slice(from, to);
  return {
    of,
    refuse: (node, why) => {
      throw new ExpectedError(`${text.trim()}: "${of(node) || 'the end'}" ${why}`);
    },
  };
};

export const children = (node: SyntaxNode): SyntaxNode[] => {
  const found: SyntaxNode[] = [];
  for (let child = node.firstChild; child; child = child.nextSibling) found.push(child);
  return found;
};

/** The labels named in `by (…)`, `on (…)` and the like. */
export const labelNames = ({ of }: Source, node: SyntaxNode | null | undefined): string[] =>
  node ? node.getChildren('LabelName').map(of) : [];

/** Decodes a string literal. Backquoted strings are raw; others support JSON's escapes. */
export const unquoted = (literal: string): string => {
  const inner = literal.slice(1, -1);
  if (literal.startsWith('`')) return inner;
  return JSON.parse(`"${inner.replaceAll(/\\'/g, "'").replaceAll(/(?<!\\)"/g, '\\"')}"`) as string;
};

const unitMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
  y: 31_536_000_000,
};

/**
 * Parses a Prometheus duration, such as `90s` or `1h30m`, into milliseconds. Returns NaN if it is invalid.
 */
export const durationMs = (text: string): number => {
  const parts = [...text.matchAll(/(\d+)(ms|[smhdwy])/g)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join('') !== text) return Number.NaN;
  return parts.reduce((total, [, count, unit]) => total + Number(count) * (unitMs[unit ?? ''] ?? 0), 0);
};

/** Parses a PromQL number. A duration is converted to seconds. */
export const numberOf = (text: string): number => {
  const lower = text.toLowerCase();
  if (/^[-+]?inf$/.test(lower)) return lower.startsWith('-') ? -Infinity : Infinity;
  const seconds = durationMs(lower) / 1_000;
  return Number.isNaN(seconds) ? Number(lower) : seconds;
};
