import { setTimeout as sleep } from 'node:timers/promises';
import {
  buildModel,
  builtHashes,
  commit,
  type ModelDeps,
  readStaleness,
  recordBuild,
  registerModel,
  type SqlModel,
  sourceTables,
  staleModels,
} from '../../lake/lake.ts';
import { runLease, runLeaseTtlMs, trackRun } from '../../platform/jobs/runs.ts';
import { holderName, LeaseHeldError, type WithLease, withLease } from '../../platform/ledger/leases.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { goldHash, goldQueryHash } from '../definition/code-hash.ts';
import type { Gold, Pipeline } from '../definition/declaration.ts';
import { goldKind } from '../runs.ts';
import type { PipelineDeps } from '../types.ts';
import { isLeftToUser } from './refusals.ts';

export type GoldDeps = ModelDeps & Pick<PipelineDeps, 'clock' | 'failpoint' | 'fileOf'>;

export const goldTable = (name: string): string => `gold.${name}`;

/**
 * The result of refreshing a gold table. The state `waiting` means that one of its input tables does not
 * exist yet.
 */
export type GoldOutcome = {
  readonly gold: string;
  readonly state: 'unchanged' | 'done' | 'current' | 'waiting';
  readonly rows: number;
};

/** Converts a pipeline's gold table to a lake SQL model. `reads` lists the tables that its SQL names. */
export const goldModel = (pipeline: Pipeline, gold: Gold, reads: readonly string[]): SqlModel => {
  const table = goldTable(gold.name);
  return {
    table,
    label: table,
    // The gold tables of all pipelines record the same owner name, so that a table can move to another
    // pipeline. `goldGraph` rejects duplicate table names.
    owner: 'pipelines',
    readers: gold.readers ?? pipeline.readers,
    personal: gold.personal,
    declassify: gold.declassify,
    descriptions: { about: gold.about, columns: gold.columns },
    sql: gold.sql,
    zone: gold.zone,
    dialect: gold.dialect,
    hash: goldHash(gold),
    reads,
    key: gold.key,
    allowNullKey: true,
    tests: gold.tests ?? [],
    incremental: gold.incremental && { column: gold.incremental.column, grouping: table },
  };
};

/**
 * Whether any gold table may need a refresh, decided without parsing SQL: some gold table is stale, or a
 * model that belongs to or mentions this pipeline is new or changed.
 */
export const isGoldStale = async (
  db: Db,
  pipelines: readonly Pipeline[],
  { name, gold: own = [] }: Pipeline,
): Promise<boolean> => {
  const all = pipelines.flatMap(({ gold = [] }) => gold);
  if (all.length + own.length === 0) return false;
  const stale = await staleModels(db);
  if (all.some((gold) => stale.has(goldTable(gold.name)))) return true;
  const concerned = [...own, ...all.filter(({ sql }) => sql.includes(name))];
  const built = await builtHashes(
    db,
    concerned.map((gold) => goldTable(gold.name)),
  );
  return concerned.some((gold) => built.get(goldTable(gold.name)) !== goldHash(gold));
};

/**
 * Refreshes one gold table, or only the groups of its rows whose input changed, as a separate run. An
 * unchanged result commits no snapshot. `follows` is the pipeline that triggered the refresh.
 * @throws ModelError
 * @throws TableOwnerError
 */
export const refreshGold = async (
  deps: GoldDeps,
  { name, owner, model, gold }: { name: string; owner: string; model: SqlModel; gold: Gold },
  { follows, signal, rebuild }: { follows: string; signal: AbortSignal; rebuild: boolean },
): Promise<GoldOutcome> => {
  const { pool } = deps;
  const current = { gold: name, state: 'current', rows: 0 } as const;
  if (!rebuild && !(await readStaleness(pool, model))) return current;
  const sources = await sourceTables(deps, model);
  if (!sources) {
    // Register the model, so that the first commit to its missing input table triggers the build.
    await registerModel(pool, model, model.reads);
    return { ...current, state: 'waiting' };
  }
  const lease = {
    pool,
    name: runLease(goldKind, name),
    holder: holderName('gold'),
    ttlMs: runLeaseTtlMs,
    signal,
  };
  return whenFree(lease, async (held) => {
    // The lease may have been held by a command that then failed.
    if (await isLeftToUser(deps, { name, owner, model })) return { ...current, state: 'waiting' };

    await registerModel(pool, model, sources);
    const marks = await readStaleness(pool, model);
    const stale = rebuild ? { groups: null, versions: marks?.versions ?? [] } : marks;
    if (!stale) return current;
    const built = (await builtHashes(pool, [model.table])).get(model.table);
    const isRedefined = rebuild || built?.startsWith(goldQueryHash(gold)) === false;
    const record = {
      kind: goldKind,
      subject: name,
      source: model.reads.join(', '),
      input: { pipeline: follows },
      details: { codeHash: model.hash, file: deps.fileOf?.(owner) },
    };
    return trackRun({ ...deps, ...held }, record, async ({ runId, fence, signal: stop, finish, note }) => {
      const begun = performance.now();
      const notice = (message: string): void => {
        note(message);
        deps.notice?.(message);
      };
      const { changes, rows } = await buildModel(
        { ...deps, signal: stop, notice },
        { ...model, isRedefined },
        stale.groups,
      );
      await commit(deps, { fence, id: runId, runId }, changes, async (tx) => {
        await recordBuild(tx, model, stale);
        await finish(tx, {
          counts: { records: rows, seconds: Math.round(performance.now() - begun) / 1000 },
        });
        await deps.failpoint?.('at-gold-commit');
      });
      await deps.failpoint?.('after-gold');
      return { gold: name, state: changes.length === 0 ? 'unchanged' : 'done', rows };
    });
  });
};

/**
 * Runs `work` under a lease, waiting if it is held. Several pipelines may refresh the same gold table at
 * once.
 */
export const whenFree = async <T>(lease: WithLease, work: Parameters<typeof withLease<T>>[1]): Promise<T> => {
  const deadline = performance.now() + 4 * runLeaseTtlMs;
  for (;;) {
    try {
      return await withLease(lease, work);
    } catch (error) {
      if (!(error instanceof LeaseHeldError) || performance.now() > deadline) throw error;
      await sleep(100, undefined, { signal: lease.signal });
    }
  }
};
