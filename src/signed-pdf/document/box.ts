import type { Matrix } from '@libpdf/core';

export type Box = {
  readonly left: number;
  readonly bottom: number;
  readonly right: number;
  readonly top: number;
};
export type Point = { readonly x: number; readonly y: number };

export const areaOf = ({ left, bottom, right, top }: Box): number => (right - left) * (top - bottom);

export const overlap = (one: Box, other: Box): boolean =>
  one.left < other.right && other.left < one.right && one.bottom < other.top && other.bottom < one.top;

export const boundsOf = (points: readonly Point[]): Box =>
  points.reduce<Box>(
    (box, { x, y }) => ({
      left: Math.min(box.left, x),
      bottom: Math.min(box.bottom, y),
      right: Math.max(box.right, x),
      top: Math.max(box.top, y),
    }),
    { left: Infinity, bottom: Infinity, right: -Infinity, top: -Infinity },
  );

export const cornersOf = ({ left, bottom, right, top }: Box, matrix: Matrix): Point[] => [
  matrix.transformPoint(left, bottom),
  matrix.transformPoint(right, bottom),
  matrix.transformPoint(right, top),
  matrix.transformPoint(left, top),
];

export const transformed = (box: Box, matrix: Matrix): Box => boundsOf(cornersOf(box, matrix));
