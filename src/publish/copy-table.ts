import { existsSync } from 'node:fs';
import { mkdtempDisposable, open } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { escapeIdentifier } from 'pg';
import { guardTables, recordPersonalRead } from '../lake/lake.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import { ExpectedError } from '../platform/errors.ts';
import { copyInto } from '../platform/postgres/copy.ts';
import { type ColumnDeps, columnsOf, selectSql } from './columns.ts';
import type { Plan, PlanDeps, PlannedTable } from './plan.ts';
import { qualified, register, type Target } from './target.ts';
import { prepareTable } from './target-table.ts';

export type CopyDeps = PlanDeps & ColumnDeps & { readonly signal: AbortSignal };

const blockBytes = 256 * 1024;

/** Yields a file's bytes as they are written, so that PostgreSQL loads rows while DuckDB still formats others. */
async function* followFile(
  file: string,
  writing: Promise<unknown>,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  let hasEnded = false;
  const end = (): void => {
    hasEnded = true;
  };
  writing.then(end, end);

  while (!hasEnded && !existsSync(file)) await sleep(5);
  if (hasEnded) await writing;

  await using handle = await open(file);
  for (;;) {
    signal.throwIfAborted();
    const wasWhole = hasEnded;
    const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(blockBytes), 0, blockBytes, null);

    if (bytesRead > 0) yield buffer.subarray(0, bytesRead);
    else if (wasWhole) break;
    else await sleep(5);
  }
  await writing;
}

/** Replaces a table's rows, columns and descriptions with those that the publication's area sees in the lake. */
export const copyTable = async (
  deps: CopyDeps,
  target: Target,
  plan: Plan,
  table: PlannedTable,
): Promise<{ rows: number; notices: string[] }> => {
  const { db, lake, config, engine, signal } = deps;
  const { columns, leftOut } = await columnsOf(deps, plan, table);
  const audit = recordPersonalRead({ db, clock: lake.clock }, { by: plan.reader.subject });
  const guard = guardTables(plan.policies, { ...plan.reader, granted: new Set() }, audit);

  await using cleanup = new AsyncDisposableStack();
  const folder = cleanup.use(await mkdtempDisposable(join(await workFolder(config.LASTRO_HOME), 'publish-')));
  const file = join(folder.path, 'rows.csv');
  const stop = new AbortController();
  const options = { guard, signal: AbortSignal.any([signal, stop.signal]) };
  const writing = engine.copyTo(selectSql(table, columns), { file, format: 'csv' }, options);
  const ended = Promise.allSettled([writing]);
  cleanup.defer(async () => {
    stop.abort();
    await ended;
  });

  const kept = await prepareTable(target, table, columns);
  const names = columns.map(({ name }) => escapeIdentifier(name)).join(', ');
  const statement = `COPY ${qualified(target, table.name)} (${names}) FROM STDIN (FORMAT csv, HEADER)`;
  const rows = await copyInto(target.tx, statement, followFile(file, writing, signal));

  const { rows: read } = await writing;
  if (rows !== read)
    throw new ExpectedError(
      `${table.source}: PostgreSQL took ${rows} of ${read} rows; the copy is unchanged`,
      1,
    );
  await register(target, table.name, { ...table, rows });

  const notices = [
    ...(leftOut.length > 0 ? [`${table.source}: personal columns left out: ${leftOut.join(', ')}`] : []),
    ...kept.map(
      (column) => `${table.name}.${column} is no longer published; it stays null for a view that uses it`,
    ),
  ];
  return { rows, notices };
};
