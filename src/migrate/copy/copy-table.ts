import { ExpectedError } from '../../platform/errors.ts';
import type { Store } from '../../platform/store/store.ts';
import { acceptanceOf, type Plan, type PlanTable } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { newReadProgress } from '../sqlserver/result-set.ts';
import type { Losses } from '../sqlserver/values.ts';
import {
  deleteRanges,
  type Journal,
  type LossesByColumn,
  markComplete,
  readTableJournal,
  recordRange,
  type StagedRange,
} from '../state/journal.ts';
import { isSeekable, keyPositionReader, type Span } from '../state/key-position.ts';
import { coalesceBlocks } from '../text/blocks.ts';
import { endsOf, spanOf, splitAt } from './range-hashes.ts';
import { lossesOf, sourceText } from './source-text.ts';
import { stagedText, stageText } from './stage.ts';
import { type LoadableRange, loadedRanges, loadRanges, type Target, trimTarget } from './target.ts';

/** Failpoints at which a test can interrupt the copy. */
export type Failpoint = 'staged' | 'noted' | 'loaded' | 'trimmed' | 'complete';

export type CopyDeps = {
  readonly journal: Journal;
  readonly target: Target;
  readonly store: Store;
  readonly plan: Plan;
  /** Approximate size of each key range into which a table is split, in bytes of COPY text. */
  readonly rangeBytes: number;
  /** Drops a table's foreign keys in the target. Called before its rows are changed. */
  readonly dropConstraints: (table: PlanTable) => Promise<unknown>;
  /** Called with the number of rows read from the source since the last call. */
  readonly progress?: ((rows: number) => void) | undefined;
  /** Called at each failpoint. If it throws, the run ends as if it had crashed. */
  readonly failpoint?: ((point: Failpoint) => Promise<void>) | undefined;
};

/**
 * Checks that the plan accepts every data loss (truncated or unstorable value) counted in a table.
 * @throws ExpectedError for a loss that has not been accepted
 */
export const requireAccepted = ({ accepted }: Plan, table: PlanTable, losses: LossesByColumn): void => {
  for (const { source, unstorable } of table.columns.filter(
    (column, at) => column.source !== table.columns[at - 1]?.source,
  ))
    for (const kind of ['cut', 'unstorable'] as const) {
      const finding = `${kind}:${table.source}.${source}`;
      const isAccepted =
        acceptanceOf(accepted, finding) !== undefined && (kind === 'cut' || unstorable !== undefined);
      if (losses[source]?.[kind] && !isAccepted)
        throw new ExpectedError(
          `${table.source}.${source} has values that PostgreSQL cannot store, and the finding ${finding} has not been ` +
            'accepted. They were not loaded. Run `lastro migrate assess` to see them and the options',
          1,
        );
    }
};

/**
 * Reads the rows of a source table between two keys. `newLosses` returns the counts of truncated or
 * unstorable values since its previous call.
 */
const readSpan = (deps: CopyDeps, server: SqlServer, table: PlanTable, span: Span) => {
  const reading = newReadProgress();
  let counted: Losses[] = [];
  let reportedRows = 0;
  return {
    text: sourceText(server, table, span, { reading, blockBytes: Math.min(deps.rangeBytes, 1 << 20) }),
    newLosses: (): LossesByColumn => {
      deps.progress?.(reading.rows - reportedRows);
      reportedRows = reading.rows;
      const losses = lossesOf(table, reading, counted);
      counted = structuredClone(reading.losses);
      requireAccepted(deps.plan, table, losses);
      return losses;
    },
  };
};

/**
 * Copies the key ranges at these indexes from the source to the object store again, with one query that spans
 * from the first to the last.
 */
const stageAgain = async (
  deps: CopyDeps,
  server: SqlServer,
  table: PlanTable,
  { ranges, positions }: { ranges: readonly StagedRange[]; positions: readonly number[] },
): Promise<void> => {
  const [first = 0, last = 0] = [positions[0], positions.at(-1)];
  const { text, newLosses } = readSpan(deps, server, table, spanOf(ranges, first, last));
  const pieces = splitAt(table, endsOf(ranges.slice(first, last + 1)), text);
  let next = await pieces.next();
  async function* partAt(at: number): AsyncGenerator<Buffer> {
    for (; !next.done && first + next.value[0] <= at; next = await pieces.next())
      if (first + next.value[0] === at) yield next.value[1];
  }
  for (const at of positions) {
    const staged = await stageText(deps, table, partAt(at));
    const [range, losses] = [ranges[at], newLosses()];
    await deps.failpoint?.('staged');
    if (range) await recordRange(deps.journal, table, { ...range, ...staged, losses });
  }
};

/** Loads from the object store the key ranges that the target lacks, or has with a different hash. */
export const loadMissing = async (deps: CopyDeps, table: PlanTable): Promise<void> => {
  const { journal, target, store } = deps;
  const { ranges } = await readTableJournal(journal, table);
  const loaded = await loadedRanges(target, table);
  const missing = ranges.flatMap((range, at): LoadableRange[] =>
    loaded.get(range.number) === range.sha256
      ? []
      : [
          {
            range,
            span: spanOf(ranges, at),
            mayHaveRows: table.key.length > 0,
            text: () => stagedText(store, range),
          },
        ],
  );
  if (missing.length === 0) return;
  await deps.dropConstraints(table);
  await loadRanges(target, deps.plan, table, missing);
  await deps.failpoint?.('loaded');
};

/**
 * Maximum number of key ranges whose rows are in memory, besides the one being read from the source. One is
 * being written to the object store and two are being loaded into the target, since loading is slower than
 * reading.
 */
const rangesAtOnce = 3;

/**
 * Stages COPY text as new ranges after `last`, to the end of the table. While one range is read, earlier ones
 * are stored, recorded in the journal in order, and loaded into the target by `load`.
 */
export const stageRest = async (
  { journal, store, rangeBytes, failpoint }: Pick<CopyDeps, 'journal' | 'store' | 'rangeBytes' | 'failpoint'>,
  table: PlanTable,
  {
    last,
    text,
    newLosses = () => ({}),
    load,
  }: {
    last: StagedRange | undefined;
    text: AsyncIterable<Buffer>;
    newLosses?: () => LossesByColumn;
    load: (loadable: LoadableRange) => Promise<unknown>;
  },
): Promise<void> => {
  const keyPositionOf = keyPositionReader(table);
  const stageAndRecord = async (
    blocks: readonly Buffer[],
    { before, losses }: { before: StagedRange | undefined; losses: LossesByColumn },
  ): Promise<LoadableRange> => {
    const { lastLine, ...staged } = await stageText({ store, journal }, table, blocks);
    await failpoint?.('staged');
    const upTo = table.key.length > 0 ? keyPositionOf(lastLine) : null;
    const range = { ...staged, losses, number: (before?.number ?? 0) + 1, upTo };
    await recordRange(journal, table, range);
    await failpoint?.('noted');
    const span = { after: before?.upTo ?? undefined, upTo: upTo ?? undefined };
    return { range, span, text: () => blocks };
  };
  let recorded: Promise<Pick<LoadableRange, 'range'> | undefined> = Promise.resolve(last && { range: last });
  const loading: Promise<unknown>[] = [];
  try {
    for await (const blocks of coalesceBlocks(text, rangeBytes)) {
      const losses = newLosses();
      // Key ranges are recorded in the journal one after another, so that if one fails, no later range is
      // recorded.
      const next = recorded.then((before) => stageAndRecord(blocks, { before: before?.range, losses }));
      recorded = next;
      const loaded = next.then(load);
      loaded.catch(() => {});
      loading.push(loaded);
      if (loading.length === rangesAtOnce) await loading.shift();
    }
    await Promise.all(loading);
  } finally {
    // Waits for pending loads, so that none continues after this function returns.
    await Promise.allSettled(loading);
  }
  await markComplete(journal, table);
  await failpoint?.('complete');
};

/**
 * Copies the source rows after the last key range already in the object store, loading them into the target
 * while reading.
 */
const copyRest = async (deps: CopyDeps, server: SqlServer, table: PlanTable): Promise<void> => {
  const last = (await readTableJournal(deps.journal, table)).ranges.at(-1);
  await stageRest(deps, table, {
    last,
    ...readSpan(deps, server, table, { after: last?.upTo ?? undefined }),
    load: async (range) => {
      await loadRanges(deps.target, deps.plan, table, [range]);
      await deps.failpoint?.('loaded');
    },
  });
};

/**
 * Copies a table again from the end of its first `keep` key ranges, after deleting the target's rows beyond
 * that point. Any of those first ranges that is listed in `changed` is read again too.
 */
export const copyFrom = async (
  deps: CopyDeps,
  server: SqlServer,
  table: PlanTable,
  {
    ranges,
    keep,
    changed = new Set(),
  }: { ranges: readonly StagedRange[]; keep: number; changed?: Set<number> },
): Promise<void> => {
  const last = ranges[keep - 1];
  await deleteRanges(deps.journal, table, (last?.number ?? 0) + 1);
  await deps.dropConstraints(table);
  await trimTarget(deps.target, table, { last: last?.number ?? 0, after: last?.upTo ?? undefined });
  await deps.failpoint?.('trimmed');
  const again = [...ranges.keys()].filter((at) => at < keep && changed.has(at));
  // If no source index matches the copy's key order, every query scans the whole table, so all ranges are
  // read in one query.
  for (const positions of isSeekable(table) ? again.map((at) => [at]) : [again])
    if (positions.length > 0) await stageAgain(deps, server, table, { ranges, positions });
  await loadMissing(deps, table);
  await copyRest(deps, server, table);
};
