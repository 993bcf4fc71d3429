import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { runLease } from '../../platform/jobs/run-lease.ts';
import { listLeases } from '../../platform/ledger/leases.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { migrateRun } from '../jobs.ts';
import { lossText } from '../losses.ts';
import { readJournal } from '../state/journal.ts';
import {
  failureOf,
  latestRunOf,
  leftObjectsOf,
  leftText,
  listMigrations,
  type MigrationSummary,
  type MigrationView,
  readMigration,
} from '../view.ts';

/** When the command that is working on the migration began, if there is one. */
const busySince = async (db: Db, id: string): Promise<Date | undefined> => {
  const leases = await listLeases(db);
  return leases.find(({ name, expired }) => name === runLease(migrateRun.name, id) && !expired)?.since;
};

/** How the latest command ended, if it did not succeed. A killed one is recorded as running, but loses its lease. */
const setbackOf = async (
  db: Db,
  migration: MigrationSummary,
): Promise<{ word: string; reason: string } | undefined> => {
  const run = await latestRunOf(db, migration);
  if (!run || run.state === 'done' || (await busySince(db, migration.id))) return undefined;

  return {
    word: run.state === 'failed' ? 'failed' : 'interrupted',
    reason: `${run.runId}: ${run.error ?? 'the process exited unexpectedly. Run the command again'}`,
  };
};

const summaryText = async (db: Db, migration: MigrationSummary): Promise<string> => {
  const { id, source, target, phase, tables, rows, certifiedAt } = migration;
  const facts = `${plainCount(rows, 'row')} of ${plainCount(tables, 'table')} from ${source} to ${target}${certifiedAt ? `, last certified ${certifiedAt}` : ''}`;

  const setback = await setbackOf(db, migration);
  const left = await leftObjectsOf(db, migration);
  const lines = setback
    ? [`${id}: ${setback.word} (phase ${phase}), ${facts}`, setback.reason]
    : [`${id}: ${phase}, ${facts}`];
  return [...lines, ...(left.length > 0 ? [leftText(left)] : [])].join('\n  ');
};

/** Adds what only some migrations have: their last failure, and the transformed objects that a rollback left. */
const withDetails = async <Migration extends MigrationSummary | MigrationView>(
  db: Db,
  migration: Migration,
): Promise<Migration & { failure?: MigrationView['failure']; left?: string[] }> => {
  const left = await leftObjectsOf(db, migration);
  return { ...migration, failure: await failureOf(db, migration), ...(left.length > 0 && { left }) };
};

const periodText = ({ from, to }: MigrationView['stages'][number], since: Date | undefined): string => {
  if (!from) return 'not yet';
  if (to) return `${from} to ${to}`;

  const isRunning = since !== undefined && new Date(from) >= since;
  return isRunning ? `${from} to now` : `${from}, not finished`;
};

const viewText = async (db: Db, { tables, losses, stages, ...view }: MigrationView): Promise<string> => {
  const since = await busySince(db, view.id);
  const journal = await readJournal(db, view.id);

  const copyText = ({ source, rows, columns, identicalColumns }: MigrationView['tables'][number]): string => {
    if (journal.get(source)?.complete) {
      return `${plainCount(rows, 'row')}, ${identicalColumns} of ${plainCount(columns, 'column')} identical`;
    }
    return rows === 0 ? 'not copied yet' : `partly copied, ${plainCount(rows, 'row')} so far`;
  };

  return [
    await summaryText(db, { ...view, tables: tables.length }),
    ...stages.map((each) => `  ${each.stage.padEnd(9)} ${periodText(each, since)}`),
    ...tables.map((table) => `  ${table.source} → ${table.target}: ${copyText(table)}`),
    ...losses.map(lossText),
  ].join('\n');
};

/** `lastro migrate status` */
export const statusCommand = async (
  context: CliContext,
  name: string | undefined,
  { json }: { json?: boolean },
): Promise<void> => {
  const db = await context.postgres();
  if (name === undefined) {
    const migrations = await listMigrations(db);
    const summaries = await Array.fromAsync(migrations, (each) => summaryText(db, each));
    const text = summaries.join('\n') || 'No migrations.';
    return writeOutput(
      context,
      json,
      await Array.fromAsync(migrations, (each) => withDetails(db, each)),
      text,
    );
  }
  const found = await readMigration(db, name);
  if (!found) throw new ExpectedError(`Migration ${name} not found. See \`lastro migrate status\``, 1);
  await writeOutput(context, json, await withDetails(db, found), await viewText(db, found));
};
