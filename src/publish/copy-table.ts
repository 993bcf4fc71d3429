import { createReadStream } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { join } from 'node:path';
import { escapeIdentifier } from 'pg';
import { guardTables, recordPersonalRead } from '../lake/lake.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import { ExpectedError } from '../platform/errors.ts';
import { copyInto } from '../platform/postgres/copy.ts';
import type { Notice } from '../shared/notice.ts';
import { type ColumnDeps, columnsOf, selectSql } from './columns.ts';
import { columnEmptiedNotice, personalColumnsLeftOutNotice } from './notices.ts';
import type { Plan, PlanDeps, PlannedTable } from './plan.ts';
import { qualified, register, type Target } from './target.ts';
import { prepareTable } from './target-table.ts';

export type CopyDeps = PlanDeps & ColumnDeps & { readonly signal: AbortSignal };

const blockBytes = 256 * 1024;

/** Replaces a table's rows, columns and descriptions with those that the publication's area sees in the lake. */
export const copyTable = async (
  deps: CopyDeps,
  target: Target,
  plan: Plan,
  table: PlannedTable,
): Promise<{ rows: number; notices: Notice[] }> => {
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

  // DuckDB's threads write a file's blocks in any order, so it has holes until it is whole.
  const { rows: read } = await writing;
  const rows = await copyInto(
    target.tx,
    statement,
    createReadStream(file, { signal, highWaterMark: blockBytes }),
  );
  if (rows !== read)
    throw new ExpectedError(
      `${table.source}: PostgreSQL took ${rows} of ${read} rows; the copy is unchanged`,
      1,
    );
  await register(target, table.name, { ...table, rows });

  const notices = [
    ...(leftOut.length > 0 ? [personalColumnsLeftOutNotice({ source: table.source, leftOut })] : []),
    ...kept.map((column) => columnEmptiedNotice({ name: table.name, column })),
  ];
  return { rows, notices };
};
