/** The options of a valid pipeline that have no effect, and cannot change its rows. */
import { sourceSlice } from './definition/column-rules.ts';
import type { Pipeline } from './definition/declaration.ts';
import { slicesInRequests } from './definition/likely-mistakes.ts';
import { isIncremental } from './definition/windows.ts';

const sliceWarnings = ({ source, slices = [], silver }: Pipeline): string[] => {
  // `silver.expects` gets the whole slice.
  if (source.kind !== 'http' || silver.expects) {
    return [];
  }

  const used = new Set([...slicesInRequests(source), ...Object.values(silver.columns).map(sourceSlice)]);
  return [...new Set(slices.flatMap(Object.keys))]
    .filter((name) => !used.has(name))
    .map(
      (name) =>
        `slices: no request or column uses ${name}; put {slice.${name}} in the path or the body, or remove it`,
    );
};

const windowWarnings = (pipeline: Pipeline): string[] => {
  const { source, windows } = pipeline;
  if ('full' in windows || !(source.kind === 'stream' || isIncremental(pipeline))) {
    return [];
  }

  const stated = (['lookback', 'requestSpan'] as const).filter((field) =>
    windows.some((each) => each[field]),
  );
  return stated.map(
    (field) =>
      `windows: ${field} has no effect, because this source continues from its last position; remove it`,
  );
};

export const pipelineWarnings = (pipeline: Pipeline): string[] => [
  ...sliceWarnings(pipeline),
  ...windowWarnings(pipeline),
];
