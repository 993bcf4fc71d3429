/** The options of a valid pipeline that have no effect, and cannot change its rows. */
import { defineNotice, type Notice } from '../shared/notice.ts';
import { sourceSlice } from './definition/column-rules.ts';
import type { Pipeline } from './definition/declaration.ts';
import { slicesInRequests } from './definition/likely-mistakes.ts';
import { isIncremental } from './definition/windows.ts';

const sliceUnusedNotice = defineNotice({
  code: 'pipelines.slice_unused',
  harmlessBecause: 'No request or column depends on the value, so the rows are the same without it.',
  message: ({ name }: { name: string }) =>
    `slices: no request or column uses ${name}; put {slice.${name}} in the path or the body, or remove it`,
});

const sliceWarnings = ({ source, slices = [], silver }: Pipeline): Notice[] => {
  // `silver.expects` gets the whole slice.
  if (source.kind !== 'http' || silver.expects) {
    return [];
  }

  const used = new Set([...slicesInRequests(source), ...Object.values(silver.columns).map(sourceSlice)]);
  return [...new Set(slices.flatMap(Object.keys))]
    .filter((name) => !used.has(name))
    .map((name) => sliceUnusedNotice({ name }));
};

const windowOptionUnusedNotice = defineNotice({
  code: 'pipelines.window_option_unused',
  harmlessBecause: 'The source continues from its last position, so it misses no change.',
  message: ({ field }: { field: string }) =>
    `windows: ${field} has no effect, because this source continues from its last position; remove it`,
});

const windowWarnings = (pipeline: Pipeline): Notice[] => {
  const { source, windows } = pipeline;
  if ('full' in windows || !(source.kind === 'stream' || isIncremental(pipeline))) {
    return [];
  }

  const stated = (['lookback', 'requestSpan'] as const).filter((field) =>
    windows.some((each) => each[field]),
  );
  return stated.map((field) => windowOptionUnusedNotice({ field }));
};

export const pipelineWarnings = (pipeline: Pipeline): Notice[] => [
  ...sliceWarnings(pipeline),
  ...windowWarnings(pipeline),
];
