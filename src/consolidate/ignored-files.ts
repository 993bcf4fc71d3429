import type { IgnoredKind } from './listing/object-name.ts';
import type { Plan } from './plan.ts';

const remedies: Record<IgnoredKind, string> = {
  bin: "to load Kafka Connect's .bin files into this table from now on, run once with --read-bin",
  parquet: 'load Parquet files with `lastro load`',
  other:
    "only .json, .jsonl, .ndjson and Kafka Connect's .avro and .bin files are read; for others, see `lastro load`",
};

/** Says what to do if a run ignored every data file, or files that it could have read. */
export const ignoredNotices = ({ files, skipped, deferred, ignoredKinds }: Plan): string[] => {
  if (files + skipped + deferred === 0)
    return ignoredKinds.map((kind) => `every file was ignored: ${remedies[kind]}`);
  return ignoredKinds.includes('bin') ? [`some files were ignored: ${remedies.bin}`] : [];
};
