/** `lastro rename`: gives a pipeline or a consolidation another name, in one transaction. */
import { quarantineTable, renameConsolidation, scheduleWriting } from '../../consolidate/consolidate.ts';
import {
  commit,
  configuredPolicies,
  findTable,
  isTableName,
  requireTransactions,
  unmatchedEntries,
} from '../../lake/lake.ts';
import {
  isPipelineName,
  loadPipelines,
  pipelineTables,
  renamePipeline,
  storedPipeline,
} from '../../pipelines/pipelines.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { runLease } from '../../platform/jobs/run-lease.ts';
import { journalTableChange } from '../../platform/journal/table-changes.ts';
import type { Fence } from '../../platform/ledger/leases.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import type { DropDeps } from '../drop.ts';
import { removeFailingRows, withLeases } from '../drop-pipeline.ts';
import { requireTable, writerOf } from '../writers.ts';
import { type Moves, moveTables, withNewNames } from './move-tables.ts';

export type RenameRequest = {
  readonly from: string;
  readonly to: string;
  readonly dryRun?: boolean;
  readonly signal?: AbortSignal;
};

export type Renamed = {
  readonly tables: readonly { readonly from: string; readonly to: string }[];
  /** The publications that still list an old name. */
  readonly publications: readonly string[];
  readonly dryRun: boolean;
};

type Plan = Moves & {
  readonly leases: readonly string[];
  readonly prepare?: (fence: Fence) => Promise<void>;
  /** Moves the writer's own state, such as its windows. */
  readonly moveState: (tx: Tx) => Promise<void>;
};

const refusal = (text: string): ExpectedError => new ExpectedError(`nothing was renamed: ${text}`, 1);

const planPipeline = async (deps: DropDeps, { from, to }: RenameRequest): Promise<Plan> => {
  if (!isPipelineName(to)) {
    throw new ExpectedError(
      `expected a pipeline's name of lower-case letters, digits and _, found ${JSON.stringify(to)}`,
    );
  }

  const catalogue = await loadPipelines(deps.config.LASTRO_PIPELINES, deps.config.LASTRO_HOME);
  const [stored, taken] = [
    await storedPipeline(deps, catalogue, from),
    await storedPipeline(deps, catalogue, to),
  ];
  const declared = catalogue.listed.find(({ pipeline }) => pipeline.name === from);
  if (stored.windows === 0) {
    throw refusal(`pipeline ${from} has no windows; see lastro pipeline list`);
  }
  if (declared) {
    throw refusal(`${declared.file} still declares ${from}; change its name first`);
  }
  if (taken.windows > 0) {
    throw refusal(
      `pipeline ${to} has run already; to discard what it loaded: lastro pipeline drop ${to} --yes`,
    );
  }

  // A stream's bronze table may have the pipeline's name, and belongs to the stream.
  const tables = new Map<string, string>();
  for (const [at, table] of pipelineTables(from).entries()) {
    if (stored.tables.includes(table) || !(await findTable(deps.lake, table))) {
      tables.set(table, pipelineTables(to)[at] ?? '');
    }
  }

  return {
    tables,
    owners: new Map([[`pipeline ${from}`, `pipeline ${to}`]]),
    leases: [...new Set([...stored.leases, ...taken.leases])],
    prepare: (fence) => removeFailingRows(deps, stored, fence),
    moveState: (tx) => renamePipeline(tx, from, to, (text) => withNewNames(text, { tables })),
  };
};

const planConsolidation = async (deps: DropDeps, { from, to }: RenameRequest): Promise<Plan> => {
  if (writerOf(await requireTable(deps.lake, from)).kind !== 'consolidation') {
    throw refusal(`${from} is not a consolidation's table; for a pipeline, give its name without "silver."`);
  }
  if (!isTableName(to)) {
    throw new ExpectedError(
      `expected namespace.name as the new name of ${from}, found ${JSON.stringify(to)}`,
    );
  }

  const schedule = await scheduleWriting(deps, from);
  if (schedule) {
    const remedy = schedule.isDeclared
      ? 'change its name in consolidations.yml'
      : `run \`lastro schedules remove consolidate ${from}\``;
    throw refusal(`a schedule still writes ${from}; first ${remedy}`);
  }

  return {
    tables: new Map([
      [from, to],
      [quarantineTable(from), quarantineTable(to)],
    ]),
    owners: new Map([[`domains of ${from}`, `domains of ${to}`]]),
    leases: [...new Set([from, to])].map((table) => runLease('consolidate', table)),
    moveState: (tx) => renameConsolidation(tx, from, to),
  };
};

/** @throws ExpectedError if a new name is taken, or a table would lose some of its protection */
const checkTables = async ({ lake, config }: DropDeps, { tables }: Plan): Promise<void> => {
  const policies = await configuredPolicies(config);
  const hasEntry = (table: string): boolean =>
    unmatchedEntries(policies, [table]).length < unmatchedEntries(policies, []).length;

  for (const [from, to] of tables) {
    if (await findTable(lake, to)) {
      throw refusal(`${to} exists already`);
    }
    if (hasEntry(from) && !hasEntry(to)) {
      throw refusal(`LAKE_POLICIES has an entry for ${from}; add the same one for ${to} first`);
    }
  }
};

/**
 * Moves the tables with their snapshots, masks and held rows, and the windows, runs and erasure records.
 * @throws ExpectedError if the old name is still declared or has nothing stored, or the new one is taken
 * @throws LeaseHeldError if a run is in progress
 */
export const rename = async (deps: DropDeps, request: RenameRequest): Promise<Renamed> => {
  const { from, to, dryRun = false, signal } = request;
  requireTransactions(deps.lake, 'lastro rename');
  const inspect = async (): Promise<Plan> => {
    const plan = await (isTableName(from) ? planConsolidation : planPipeline)(deps, request);
    await checkTables(deps, plan);
    return plan;
  };

  const planned = await inspect();
  const tables: { from: string; to: string }[] = [];
  for (const [old, renamed] of planned.tables) {
    if (await findTable(deps.lake, old)) tables.push({ from: old, to: renamed });
  }
  const { rows } = await deps.pool.query<{ name: string }>(
    'SELECT name FROM publications WHERE removed_at IS NULL AND tables && $1 ORDER BY 1',
    [[...planned.tables.keys()]],
  );

  if (!dryRun) {
    await withLeases({ ...deps, signal }, planned.leases, async (fence) => {
      // A run may have ended since.
      const plan = await inspect();
      await plan.prepare?.(fence);

      await commit(deps, { fence }, [], async (tx) => {
        const [main = from] = await moveTables(deps.lake, tx, plan);
        await plan.moveState(tx);
        await journalTableChange(tx, {
          table: main,
          action: 'drop',
          text: `it was renamed; repeat that with \`lastro rename ${from} ${to}\``,
        });
      });
    });
  }
  return { tables, publications: rows.map(({ name }) => name), dryRun };
};
