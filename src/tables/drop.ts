import {
  commit,
  configuredPolicies,
  countAll,
  deletionAfter,
  dependentModels,
  findTable,
  forgetDismissals,
  formatTableName,
  type HeldCopy,
  inspectTable,
  isUnreadable,
  type LakeDeps,
  markModel,
  modelsReading,
  periodOf,
  periodText,
  planFiles,
  policyOfTable,
  requireTransactions,
  restrictsRows,
  saveProtection,
  type Table,
} from '../lake/lake.ts';
import type { Config } from '../platform/config.ts';
import { ExpectedError } from '../platform/errors.ts';
import { retireTableFailures } from '../platform/jobs/latest-runs.ts';
import { runLeaseTtlMs } from '../platform/jobs/run-lease.ts';
import { journalTableChange } from '../platform/journal/table-changes.ts';
import { type Fence, holderName, withLease } from '../platform/ledger/leases.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { counted } from '../shared/wording/counted.ts';
import { dropRuleOf } from './drop-rules.ts';
import { dropUnreadableTable } from './drop-unreadable.ts';
import { dropWithFiles } from './dropped-files.ts';
import { forgetPeriod } from './retention/periods.ts';
import { findQuarantine, requireTable } from './writers.ts';

export type DropDeps = LakeDeps & { readonly config: Config };

export type DropRequest = {
  readonly table: string;
  readonly yes?: boolean;
  readonly force?: boolean;
  /** Drop the table although SQL models read it. They keep their rows until it exists again. */
  readonly keepModels?: boolean;
  readonly signal?: AbortSignal;
};

export type Dropped = {
  /** The table, and its quarantine if it has one. */
  readonly tables: readonly string[];
  /** The time until which the files are kept for a restore. Null if there is no recovery window. */
  readonly filesKeptUntil: string | null;
  /** The SQL models that wait for a new table of this name. Absent if there are none. */
  readonly waiting?: readonly string[];
  /** The rows that stay under a legal hold. */
  readonly held: readonly HeldCopy[];
  /** For a table that Lastro cannot read: its last metadata file. None of its files is deleted. */
  readonly metadataLocation?: string;
};

/** Returns the SQL models that read a table. One that was never built has no rows to lose, and is left out. */
const builtReaders = async ({ lake, pool }: DropDeps, name: string): Promise<string[]> => {
  const models: string[] = [];
  for (const model of await modelsReading(pool, name)) if (await findTable(lake, model)) models.push(model);
  return models;
};

/** A model's masks, row filter and erasure all depend on its source, so a protected source must outlive its models. */
const requireModelsMayWait = async (
  { lake, pool, config }: DropDeps,
  { table, keepModels }: Pick<DropRequest, 'table' | 'keepModels'>,
  models: readonly string[],
): Promise<void> => {
  const policy = await policyOfTable(lake, await configuredPolicies(config), await requireTable(lake, table));
  const isProtected = policy.personal.size > 0 || restrictsRows(policy);
  if (keepModels && !isProtected) return;

  const toRebuild = isProtected
    ? '--keep-models does not apply, because the table has personal columns or a row filter, on which they depend. To rebuild a loaded table, load it with --replace'
    : 'To rebuild the table, pass --keep-models: they keep their rows until it is back';
  const dependants = (await dependentModels(pool, table)).join(', ');
  throw new ExpectedError(
    `the SQL models ${models.join(', ')} read ${table}; change or remove them first. ${toRebuild}. To remove it for good, remove the definitions of ${dependants}, and drop their tables with --yes --force, each before those that it reads`,
    1,
  );
};

/**
 * Returns the other SQL models that read these tables, and so would wait for new ones.
 * @throws ExpectedError if one of them may not
 */
export const waitingModels = async (
  deps: DropDeps,
  tables: readonly string[],
  { keepModels }: Pick<DropRequest, 'keepModels'>,
): Promise<string[]> => {
  const waiting = new Set<string>();
  for (const table of tables) {
    const models = (await builtReaders(deps, table)).filter((model) => !tables.includes(model));
    if (models.length > 0) {
      await requireModelsMayWait(deps, { table, keepModels }, models);
    }
    for (const model of models) {
      waiting.add(model);
    }
  }
  return [...waiting];
};

type Removal = {
  /** The main table first, which is the one that the journal names. */
  readonly tables: readonly string[];
  readonly waiting: readonly string[];
  /** The command with which to repeat the drop after a restore. */
  readonly command: string;
  /** Deletes the state of the tables' writer. */
  readonly forget: (tx: Tx) => Promise<void>;
};

/** Copies the rows under a legal hold, and then drops the tables with their state in one transaction. */
export const dropTables = async (
  deps: DropDeps,
  fence: Fence,
  { tables, waiting, command, forget }: Removal,
): Promise<Pick<Dropped, 'held' | 'filesKeptUntil'>> => {
  const { lake } = deps;
  const held: HeldCopy[] = [];
  for (const table of tables) {
    held.push(...((await lake.holds?.keep(table, { isDropped: true })) ?? []));
    await saveProtection(deps.pool, await requireTable(lake, table));
  }

  const deleteFiles = await commit(deps, { fence }, [], async (tx) => {
    const afterCommit = await dropWithFiles(lake, tx, tables);
    await forget(tx);
    for (const table of tables) {
      await forgetPeriod(tx, table);
      await forgetDismissals(tx, table);
      await retireTableFailures(tx, table);
    }
    for (const model of waiting) {
      await markModel(tx, model);
    }

    const [main] = tables;
    if (main !== undefined) {
      const text = `it was dropped; unless it was then built again, repeat that with \`${command}\``;
      await journalTableChange(tx, { table: main, action: 'drop', text });
    }
    return afterCommit;
  });
  await deleteFiles();

  const { recovery } = lake;
  const filesKeptUntil = recovery ? new Date(lake.clock().getTime() + recovery.windowMs).toISOString() : null;
  return { held, filesKeptUntil };
};

/** Describes what dropping the table would lose, for the message that asks for confirmation. */
const lossText = async (deps: DropDeps, table: Table): Promise<string> => {
  const rows = await countAll(deps, await planFiles(deps.lake, table));
  const period = await periodOf(deps.pool, table);
  const hasDeletions = await deletionAfter(deps.pool, formatTableName(table.name));

  return [
    `The table has ${counted(rows, 'row')}, and only a restore of the whole database undoes a drop`,
    ...(period ? [`Its retention period (${periodText(period)}) is removed too`] : []),
    ...(hasDeletions
      ? ['Loading its files again brings back any rows that were deleted or had expired']
      : []),
  ].join('. ');
};

const dropUnderLease = async (deps: DropDeps, request: DropRequest, fence: Fence): Promise<Dropped> => {
  const { lake } = deps;
  const { table: name } = request;
  const table = await requireTable(lake, name);
  const rule = dropRuleOf(deps, table);

  const activeWriter = await rule.activeWriter?.();
  if (activeWriter) throw new ExpectedError(`${name} was not dropped: ${activeWriter}`, 1);

  const waiting = await waitingModels(deps, [name], request);

  const quarantine = await findQuarantine(lake, name);
  const tables = quarantine ? [name, formatTableName(quarantine.name)] : [name];
  const effect = `this drops ${tables.join(' and ')} with all rows and snapshots`;
  if (rule.needsForce && !request.force)
    throw new ExpectedError(`${effect}; pass --yes --force to confirm. ${await lossText(deps, table)}`, 1);
  if (!request.yes)
    throw new ExpectedError(`${effect}; pass --yes to confirm. ${await lossText(deps, table)}`);

  const dropped = await dropTables(deps, fence, {
    tables,
    waiting,
    command: 'lastro table drop',
    forget: rule.forget,
  });
  return { tables, ...dropped, ...(waiting.length > 0 && { waiting }) };
};

/**
 * Drops a user's table, its rejected rows and state such as its list of loaded files. Privacy erasures still apply to a
 * new table of this name. Data files stay until the recovery window ends, because a restored backup may need them.
 * @throws ExpectedError if the table is built in, still written or read by a SQL model, or the drop is unconfirmed
 */
export const dropUserTable = async (deps: DropDeps, request: DropRequest): Promise<Dropped> => {
  requireTransactions(deps.lake, 'lastro table drop');
  const found = await inspectTable(deps.lake, request.table);
  if (isUnreadable(found))
    return { ...(await dropUnreadableTable(deps, found, request)), filesKeptUntil: null };

  const { lease } = dropRuleOf(deps, await requireTable(deps.lake, request.table));

  return withLease(
    {
      pool: deps.pool,
      name: lease,
      holder: holderName('drop'),
      ttlMs: runLeaseTtlMs,
      signal: request.signal,
    },
    ({ fence }) => dropUnderLease(deps, request, fence),
  );
};
