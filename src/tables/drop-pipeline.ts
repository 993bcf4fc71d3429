import {
  commit,
  expireSnapshots,
  findTable,
  forgetModel,
  type HeldCopy,
  planFiles,
  requireTransactions,
  retryConflicts,
  stageRemoval,
} from '../lake/lake.ts';
import {
  failingRowsTable,
  forgetPipeline,
  goldTable,
  loadPipelines,
  type Slot,
  type StoredPipeline,
  slotsOf,
  storedPipeline,
} from '../pipelines/pipelines.ts';
import { quoteText } from '../platform/duckdb/session.ts';
import { ExpectedError } from '../platform/errors.ts';
import { runLeaseTtlMs } from '../platform/jobs/run-lease.ts';
import { type Fence, holderName, withLease } from '../platform/ledger/leases.ts';
import { counted } from '../shared/wording/counted.ts';
import { type DropDeps, dropTables, waitingModels } from './drop.ts';

export type PipelineDropRequest = {
  readonly name: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  /** See `DropRequest.keepModels`. */
  readonly keepModels?: boolean;
  readonly signal?: AbortSignal;
};

export type DroppedPipeline = {
  readonly pipeline: string;
  readonly dryRun: boolean;
  readonly tables: readonly string[];
  /** The number of windows in the ledger. */
  readonly windows: number;
  /** The SQL models that wait for new tables of these names. */
  readonly waiting: readonly string[];
  /** The rows that stay under a legal hold. A dry run does not search for them. */
  readonly held: readonly HeldCopy[];
  /** The time until which the files are kept for a restore. Null in a dry run, or if there is no recovery window. */
  readonly filesKeptUntil: string | null;
  /** The replication slots that only the source's owner can drop. */
  readonly slots: readonly Slot[];
  /** The file that still declares the pipeline, so that its next run starts from nothing. */
  readonly declaredIn: string | null;
};

export const withLeases = <T>(
  deps: DropDeps & { readonly signal: AbortSignal | undefined },
  [name = '', ...others]: readonly string[],
  work: (fence: Fence) => Promise<T>,
): Promise<T> =>
  withLease({ ...deps, name, holder: holderName('drop'), ttlMs: runLeaseTtlMs }, ({ fence }) =>
    others.length > 0 ? withLeases(deps, others, () => work(fence)) : work(fence),
  );

/**
 * Removes the pipeline's rows from the table of failing rows, and from its earlier snapshots. They are copies of
 * silver's rows, and only silver's rules mask them and let an erasure find them.
 */
export const removeFailingRows = async (
  deps: DropDeps,
  { name }: StoredPipeline,
  fence: Fence,
): Promise<void> => {
  const removed = await retryConflicts(async () => {
    const table = await findTable(deps.lake, failingRowsTable);
    if (!table) {
      return 0;
    }

    const plan = await planFiles(deps.lake, table, {
      filter: [{ column: 'pipeline', op: '=', value: name }],
    });
    const { rows, ...files } = await stageRemoval(deps, plan, `pipeline = ${quoteText(name)}`);
    if (rows > 0) {
      await commit(deps, { fence }, [{ table, ...files }]);
    }
    return rows;
  });

  if (removed > 0) {
    await expireSnapshots(deps.lake, failingRowsTable, { olderThan: deps.lake.clock() });
  }
};

/**
 * Drops a pipeline's tables and forgets its windows, in one transaction. Rows under a legal hold are copied first, and
 * erasures still apply to new tables of these names.
 * @throws ExpectedError if nothing is stored, a SQL model reads one of its tables, or the drop is unconfirmed
 * @throws LeaseHeldError if one of its runs is in progress
 */
export const dropPipeline = async (
  deps: DropDeps,
  request: PipelineDropRequest,
): Promise<DroppedPipeline> => {
  const { name, dryRun = false, signal } = request;
  requireTransactions(deps.lake, 'lastro pipeline drop');

  const catalogue = await loadPipelines(deps.config.LASTRO_PIPELINES, deps.config.LASTRO_HOME);
  const declaredIn = catalogue.listed.find(({ pipeline }) => pipeline.name === name)?.file ?? null;
  const inspect = async (): Promise<{ stored: StoredPipeline; preview: DroppedPipeline }> => {
    const stored = await storedPipeline(deps, catalogue, name);
    const { tables, windows } = stored;
    if (tables.length + windows === 0) {
      throw new ExpectedError(`pipeline ${name} has no tables or windows; see lastro tables`, 1);
    }

    const waiting = await waitingModels(deps, tables, request);
    const found = { tables, windows, waiting, slots: await slotsOf(deps, name), declaredIn };
    return { stored, preview: { pipeline: name, dryRun, held: [], filesKeptUntil: null, ...found } };
  };

  const first = await inspect();
  if (dryRun) {
    return first.preview;
  }
  if (!request.yes) {
    const { tables, windows } = first.stored;
    throw new ExpectedError(
      `this drops ${[...tables, counted(windows, 'window')].join(', ')}, with all rows, history and stored responses; pass --yes to confirm. Only a restore of the whole database undoes a drop`,
    );
  }

  return withLeases({ ...deps, signal }, first.stored.leases, async (fence) => {
    // A run may have ended since.
    const { stored, preview } = await inspect();
    await removeFailingRows(deps, stored, fence);

    const dropped = await dropTables(deps, fence, {
      tables: stored.tables,
      waiting: preview.waiting,
      command: `lastro pipeline drop ${name}`,
      forget: async (tx) => {
        await forgetPipeline(tx, stored);
        for (const gold of stored.gold) {
          await forgetModel(tx, goldTable(gold));
        }
      },
    });
    return { ...preview, ...dropped };
  });
};
