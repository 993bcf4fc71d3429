import { createHash } from 'node:crypto';
import {
  buildModel,
  type Change,
  type Comparison,
  clearGroups,
  commit,
  type Groups,
  type ModelDeps,
  ModelError,
  readStaleness,
  recordBuild,
  registerModel,
  type SqlModel,
} from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Feedback, queueFeedback } from '../feedback/queue.ts';
import type { TableRun } from '../runs.ts';
import { connectDecimalMacro } from './connect-decimal.ts';
import { eventsInput, grouping, isByIngestionDay } from './events.ts';
import { describeFailure } from './failure.ts';
import type { Domain } from './models.ts';

export type DomainDeps = ModelDeps & { readonly feedbackTopic?: string };

/** A domain that a run computed. For an incremental one, `rows` counts only the recomputed days. */
export type BuiltDomain = {
  readonly table: string;
  readonly rows: number;
  readonly state: 'done' | 'unchanged';
};

/**
 * Converts a `<domain>.sql` definition to a lake SQL model. For example, `pull_requests` over
 * `kconnect.events` becomes the table `kconnect.pull_requests`.
 */
const modelOf = async (
  deps: DomainDeps,
  eventsTable: string,
  domain: Domain,
  exceptRun?: string,
): Promise<SqlModel> => ({
  ...domain,
  table: `${eventsTable.slice(0, eventsTable.lastIndexOf('.'))}.${domain.name}`,
  label: `domain ${domain.name}`,
  owner: `domains of ${eventsTable}`,
  reads: [eventsTable],
  allowNullKey: false,
  incremental: (await isByIngestionDay(deps, eventsTable, domain)) ? { column: 'day', grouping } : undefined,
  input: eventsInput(eventsTable, domain, exceptRun),
});

/**
 * Brings every SQL model's table up to date, recomputing only the changed days where that is possible.
 * Each model has its own commit, and stays marked stale until that commit.
 * `rows` is the number of events that the run has committed.
 * @throws ExpectedError if a model failed, after the other models have been refreshed
 */
export const refreshDomains = async (
  deps: DomainDeps,
  {
    run,
    rows,
    domains,
    signal,
  }: { run: TableRun; rows: number; domains: readonly Domain[]; signal?: AbortSignal },
): Promise<BuiltDomain[]> => {
  const built: BuiltDomain[] = [];
  const failures: string[] = [];
  for (const domain of domains) {
    signal?.throwIfAborted();
    const model = await modelOf(deps, run.table, domain);
    await registerModel(deps.pool, model, model.reads);
    const stale = await readStaleness(deps.pool, model);
    if (!stale) continue;
    try {
      const { changes, computed, announce } = await build(
        { ...deps, signal },
        { ...run, changeId: run.runId },
        domain,
        model,
        stale.groups,
      );
      await commit(deps, { fence: run.fence }, changes, async (tx) => {
        await recordBuild(tx, model, stale);
        await announce(tx);
      });
      built.push({ table: model.table, rows: computed, state: changes.length > 0 ? 'done' : 'unchanged' });
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      const filter = model.input?.filter(stale.groups);
      failures.push(await describeFailure(deps, error, { table: run.table, filter }));
    }
  }
  if (failures.length === 0) return built;

  const current = `${domains.length - failures.length} of ${plainCount(domains.length, 'domain is', 'domains are')} up to date`;
  throw new ExpectedError(
    `${failures.join('; ')}. Run ${run.runId} committed ${plainCount(rows, 'new event')} to ${run.table}, and ${current}`,
    1,
  );
};

/**
 * The run for which a SQL model is built. `changeId` is the prefix of the commit's id and of its Kafka
 * feedback messages' ids.
 */
type DomainRun = Pick<TableRun, 'runId' | 'table'> & { readonly changeId: string };

/**
 * Rebuilds a SQL model without the events that `run` ingested on `day`, for a rollback. Commit the returned
 * `changes` together with the deletion of those events, and call `record` in that transaction.
 */
export const buildWithout = async (deps: DomainDeps, run: DomainRun, domain: Domain, day: string) => {
  const model = await modelOf(deps, run.table, domain, run.runId);
  await registerModel(deps.pool, model, model.reads);
  const stale = await readStaleness(deps.pool, model);
  const groups = stale?.groups === null ? null : [...new Set([...(stale?.groups ?? []), day])].sort();
  const { changes, announce } = await build(deps, run, domain, model, groups);
  const record = async (tx: Tx): Promise<void> => {
    await recordBuild(tx, model, stale ?? { versions: [] });
    await clearGroups(tx, model, [day]);
    await announce(tx);
  };
  return { changes, record };
};

const build = async (
  deps: DomainDeps,
  { runId, changeId }: DomainRun,
  domain: Domain,
  model: SqlModel,
  groups: Groups,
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
  const { changes, rows } = await buildModel(
    deps,
    model,
    groups,
    domain.feedback && deps.feedbackTopic !== undefined ? collect : undefined,
  );
  return {
    computed: rows,
    changes: changes.map((change): Change => ({ ...change, id, summary: { 'lastro.run': runId } })),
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
