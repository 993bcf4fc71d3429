import { createHash } from 'node:crypto';
import {
  alertText,
  buildModel,
  builtHashes,
  CacheLimitError,
  type Change,
  type Comparison,
  clearGroups,
  completeAwaitedBuilds,
  evaluateAlerts,
  firingAlerts,
  isTracked,
  type ModelDeps,
  ModelError,
  type PartitionReport,
  readStaleness,
  recordAlerts,
  recordBuild,
  refreshInOrder,
  refreshModel,
  registerModel,
  TableOwnerError,
} from '../../lake/lake.ts';
import { formatWarning } from '../../platform/cli/definition-warnings.ts';
import { printable } from '../../platform/cli/table.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { runOrigin } from '../../platform/jobs/runs.ts';
import { assertFence } from '../../platform/ledger/leases.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Feedback, queueFeedback } from '../feedback/queue.ts';
import { recordFailedDomains, type TableRun } from '../runs.ts';
import { connectDecimalMacro } from './connect-decimal.ts';
import { grouping } from './events.ts';
import { describeFailure } from './failure.ts';
import { awaitedSources, checkedSources, type DomainNode, domainGraph, domainNode } from './graph.ts';
import { type Domain, zonedSuffix } from './models.ts';

export type DomainDeps = ModelDeps & { readonly feedbackTopic?: string };

/** A domain that a run computed. For one by ingestion day, `rows` counts only the recomputed days. */
export type BuiltDomain = {
  readonly table: string;
  readonly rows: number;
  readonly state: 'done' | 'unchanged';
  /** For a domain with `-- partition:`. */
  readonly partitions?: PartitionReport;
};

/** `waiting` has a notice for each domain that keeps its rows until a source is back, by table. */
type RefreshedDomains = {
  readonly built: BuiltDomain[];
  readonly waiting: ReadonlyMap<string, string>;
  /** The tables that a pass builds later, after their other sources. */
  readonly deferred: readonly string[];
};

/**
 * The run for which a domain is built. `changeId` is the prefix of the commit's id and of its Kafka feedback
 * messages' ids.
 */
type DomainRun = Pick<TableRun, 'runId' | 'table'> & { readonly changeId: string };

type FencedRun = DomainRun & Pick<TableRun, 'fence'>;

const refreshDomain = async (deps: DomainDeps, run: FencedRun, node: DomainNode): Promise<BuiltDomain[]> => {
  const { model } = node;
  await registerModel(deps.pool, model, await checkedSources(deps, node));
  const marks = await readStaleness(deps.pool, model);
  if (!marks) return [];

  // A pass prints the warnings of declared definitions, but nothing else reads the folder of a script.
  if (runOrigin(process.env).trigger === 'terminal') {
    for (const warning of node.warnings) {
      deps.notice?.(`warning: ${formatWarning({ file: node.domain.file, ...warning })}`);
    }
  }

  const built = (await builtHashes(deps.pool, [model.table])).get(model.table);
  const correction = 'an earlier release ignored its `-- zone:`, and computed its days in UTC';
  const stale = `${built}${zonedSuffix}` === model.hash ? { ...marks, correction } : marks;

  const { tag, onChange, announce } = await prepareBuild(deps, run, node);
  try {
    const request = { ...tag, fence: run.fence, stale, onChange, inCommit: announce };
    const { rows, state, partitions } = await refreshModel(
      deps,
      { ...model, isRedefined: built !== undefined && built !== model.hash },
      request,
    );
    return [{ table: model.table, rows, state, ...(isTracked(model) && { partitions }) }];
  } catch (error) {
    if (error instanceof ModelError)
      error.message = await describeFailure(deps, error, {
        table: run.table,
        filter: model.input?.filter(stale.groups),
      });
    throw error;
  }
};

/**
 * Evaluates a domain's alerts, and returns the errors of those that could not run. Every run does this, even if it did not
 * rebuild the table: an alert may depend on the time, and an earlier run may have been killed after the table's commit.
 */
const updateAlerts = async (
  deps: DomainDeps,
  run: FencedRun,
  { domain, model }: DomainNode,
): Promise<string[]> => {
  if (domain.alerts.length === 0 && (await firingAlerts(deps.pool, model.table)).length === 0) {
    return [];
  }

  await deps.session.connection.run(connectDecimalMacro);
  const { firing, errors } = await evaluateAlerts(deps, { model, alerts: domain.alerts });
  await transaction(deps.pool, async (tx) => {
    await assertFence(tx, run.fence);
    await recordAlerts(tx, model.table, firing, [...errors.keys()]);
  });

  for (const alert of firing) {
    deps.notice?.(printable(`${model.table}: ${alertText(alert)}`));
  }
  return [...errors.values()];
};

/** The message of a domain that reads a failed one ends with that domain's message, which is already in the list. */
const withoutEarlierCause = (message: string, _: number, all: readonly string[]): string => {
  const cause = all.findLast((other) => message.endsWith(`: ${other}`));
  return cause === undefined ? message : message.slice(0, -`: ${cause}`.length);
};

/** Refreshes domains in dependency order. Each has its own commit, and stays marked stale until that commit. */
export const refreshEach = async (
  deps: DomainDeps,
  run: FencedRun,
  domains: readonly Domain[],
): Promise<RefreshedDomains & { failures: string[] }> => {
  const waiting = new Map<string, string>();
  const refresh = async (node: DomainNode): Promise<BuiltDomain[]> => {
    const { table, reads } = node.model;
    const awaited = [...(await awaitedSources(deps, node)), ...reads.filter((name) => waiting.has(name))];
    if (awaited.length === 0) return refreshDomain(deps, run, node);

    waiting.set(table, `${table} waits for ${awaited.join(', ')}, and keeps its rows`);
    return [];
  };

  const { outcomes, failed, skipped } = await refreshInOrder(await domainGraph(deps, run.table, domains), {
    signal: deps.signal,
    refresh,
    isModelFailure: (error) =>
      [ModelError, CacheLimitError, TableOwnerError].some((kind) => error instanceof kind),
  });

  if (failed.size > 0) {
    await recordFailedDomains(
      deps.pool,
      run.runId,
      [...failed.keys()].map(({ model }) => model.table),
    );
  }

  const failures = [...failed.values()].map(({ message }) => message).map(withoutEarlierCause);
  for (const node of outcomes.keys().filter(({ model }) => !waiting.has(model.table))) {
    failures.push(...(await updateAlerts(deps, run, node)));
  }

  return {
    built: [...outcomes.values()].flat(),
    waiting,
    deferred: [...skipped],
    failures,
  };
};

/**
 * Brings every domain's table up to date after a run, recomputing only the changed days where that is possible.
 * `rows` is the number of events that the run has committed.
 * @throws ExpectedError if a domain failed, after the others have been refreshed
 */
export const refreshDomains = async (
  deps: DomainDeps,
  {
    run,
    rows,
    domains,
    signal,
  }: { run: TableRun; rows: number; domains: readonly Domain[]; signal?: AbortSignal },
): Promise<RefreshedDomains> => {
  const { built, waiting, deferred, failures } = await refreshEach(
    { ...deps, signal },
    { ...run, changeId: run.runId },
    domains,
  );
  if (failures.length === 0) return { built, waiting, deferred };

  const current = `${domains.length - failures.length - waiting.size - deferred.length} of ${plainCount(domains.length, 'domain is', 'domains are')} up to date`;
  throw new ExpectedError(
    `${failures.join('; ')}. Run ${run.runId} committed ${plainCount(rows, 'new event')} to ${run.table}, and ${current}`,
    1,
  );
};

/**
 * Rebuilds a domain without the events that `run` ingested on `day`, for a rollback. Commit the returned `changes`
 * together with the deletion of those events, and call `record` in that transaction.
 * @returns undefined if the domain reads other tables, which the rollback may change. Refresh such a domain afterwards.
 */
export const buildWithout = async (deps: DomainDeps, run: DomainRun, domain: Domain, day: string) => {
  const node = await domainNode(deps, run.table, domain, run.runId);
  const { model } = node;
  if (node.otherTables.length > 0) return undefined;

  await registerModel(deps.pool, model, await checkedSources(deps, node));
  const stale = await readStaleness(deps.pool, model);
  const built = (await builtHashes(deps.pool, [model.table])).get(model.table);
  const isByDay = model.incremental?.grouping === grouping && stale?.groups !== null;
  const groups = isByDay ? [...new Set([...(stale?.groups ?? []), day])].sort() : null;

  const { tag, onChange, announce } = await prepareBuild(deps, run, node);
  const { changes } = await buildModel(
    deps,
    { ...model, isRedefined: built !== undefined && built !== model.hash },
    groups,
    onChange,
  );
  const record = async (tx: Tx): Promise<void> => {
    await recordBuild(tx, model, stale ?? { versions: [] });
    await clearGroups(tx, model, [day]);
    await completeAwaitedBuilds(tx);
    await announce(tx);
  };
  return { changes: changes.map((change): Change => ({ ...change, ...tag })), record };
};

/**
 * Adds the decimal macros to the session, and returns the hooks for a domain's build. `onChange` makes a
 * feedback message for each changed record. `announce` queues those messages in the transaction that commits
 * the table. `tag` gives that commit its id, and names the run.
 */
const prepareBuild = async (
  deps: DomainDeps,
  { runId, changeId }: DomainRun,
  { domain, model }: DomainNode,
) => {
  const id = `${changeId}-${domain.name}`;
  const messages: Feedback[] = [];
  const collect = async (comparison: Comparison): Promise<void> => {
    for (const { key, record } of await changedRecords(deps, domain, comparison)) {
      const messageId = `${id}-${createHash('sha256').update(key).digest('hex').slice(0, 24)}`;
      const about = {
        type: 'consolidate.domain_changed',
        id: messageId,
        runId,
        domain: domain.name,
        table: model.table,
        key,
      };
      // The changed record's JSON is spliced into the message body as text: if it were parsed, numbers above
      // 2^53 would lose digits.
      const body = `${JSON.stringify(about).slice(0, -1)},"record":${record}}`;
      messages.push({
        id: messageId,
        runId,
        topic: `${deps.feedbackTopic}.${domain.name}`,
        key,
        schema: `domain:${domain.name}`,
        body,
      });
    }
  };

  await deps.session.connection.run(connectDecimalMacro);
  return {
    tag: { id, summary: { 'lastro.run': runId } },
    onChange: domain.feedback && deps.feedbackTopic !== undefined ? collect : undefined,
    announce: async (tx: Tx): Promise<void> => {
      for (let at = 0; at < messages.length; at += 1_000)
        await queueFeedback(tx, ...messages.slice(at, at + 1_000));
    },
  };
};

/**
 * Returns the rebuilt rows that are not yet in the model's table, so that feedback messages are sent only for
 * changed records.
 */
const changedRecords = async (
  { session }: DomainDeps,
  domain: Domain,
  { columns, after, before }: Comparison,
) => {
  const list = columns.map(({ name }) => quoteName(name)).join(', ');
  const key = domain.key.map((column) => `${quoteName(column)}::VARCHAR`).join(`, '/', `);
  const except = before ? `EXCEPT SELECT ${list} FROM ${before}` : '';
  const rows = await allRows(
    session.connection,
    `SELECT concat(${key}) AS key, to_json(r)::VARCHAR AS record FROM (SELECT ${list} FROM ${after} ${except}) r ORDER BY key`,
  );
  return rows.map((row) => ({ key: String(row.key), record: String(row.record) }));
};
