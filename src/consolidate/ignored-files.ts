import type { Db } from '../platform/postgres/pool.ts';
import type { Notice } from '../shared/notice.ts';
import { logsAdvice } from './input-format.ts';
import type { IgnoredKind } from './listing/object-name.ts';
import { allFilesIgnoredNotice, someFilesIgnoredNotice, sourceEmptyNotice } from './notices.ts';
import type { Plan } from './plan.ts';
import { pipeline, type TableRun } from './runs.ts';

const otherFiles =
  "only .json, .jsonl, .ndjson and Kafka Connect's .avro and .bin files are read; for others, see `lastro load`";

const remedies: Record<IgnoredKind, string> = {
  bin: "to load Kafka Connect's .bin files into this table from now on, run once with --read-bin",
  parquet: 'load Parquet files with `lastro load`',
  firehose: `${otherFiles}. These have Firehose's names: ${logsAdvice}`,
  firehoseErrors:
    "the folders whose names end in -failed have records that Firehose could not process; see the stream's error log",
  other: otherFiles,
};

/** Says what to do if a run ignored every data file, or files that it could have read. */
export const ignoredNotices = ({ files, skipped, deferred, ignoredKinds }: Plan): Notice[] => {
  if (files + skipped + deferred === 0)
    return ignoredKinds.map((kind) => allFilesIgnoredNotice({ remedy: remedies[kind] }));

  const withEvents = ignoredKinds.filter((kind) => kind !== 'parquet' && kind !== 'other');
  return withEvents.map((kind) => someFilesIgnoredNotice({ remedy: remedies[kind] }));
};

/** A source may be empty because its files have expired. If no run has ever seen one, its name is probably mistyped. */
export const emptySourceNotices = async (
  db: Db,
  { table, source }: TableRun,
  { files, skipped, deferred, ignoredKinds }: Plan,
): Promise<Notice[]> => {
  if (files + skipped + deferred + ignoredKinds.length > 0) return [];

  const earlier = await db.query(
    `SELECT FROM runs WHERE kind = $1 AND subject = $2 AND source = $3 AND counts ->> 'files' <> '0' LIMIT 1`,
    [pipeline, table, source],
  );
  return earlier.rowCount === 0 ? [sourceEmptyNotice({ source, table })] : [];
};
