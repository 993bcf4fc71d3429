import { z } from 'zod';
import { duckType, findByKey, keyProperty, loadTable } from '../../lake/lake.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { findRun } from '../../platform/jobs/runs.ts';
import { counted } from '../../shared/wording/counted.ts';
import { modeOf } from '../summary.ts';
import type { Work } from '../work.ts';
import type { Part } from '../writing/relations.ts';

/** Whether the table's last load used `--key`. Runs of release 0.7.0 have no `key`, so `mode` is checked too. */
const wasLastLoadedWithKey = async ({ deps, target }: Work): Promise<boolean> => {
  const last = target.loaded.at(-1);
  const run = last && (await findRun(deps.pool, last.runId));
  return run?.details['key'] !== undefined || run?.details['mode'] === 'upsert';
};

/**
 * Warns if an append creates duplicate keys in a table that was last loaded with `--key`. The option must be given on
 * every load, so the user may have forgotten it.
 */
export const noteDuplicateKeys = async (work: Work, parts: readonly Part[]): Promise<void> => {
  const { deps, request, target, session, runId, notices } = work;
  if (modeOf(request) !== 'append' || !(await wasLastLoadedWithKey(work))) return;

  const table = await loadTable(deps.lake, request.table);
  const key = z.array(z.string()).parse(JSON.parse(table.metadata.properties[keyProperty] ?? '[]'));
  const hasKey = (names: readonly string[]): boolean =>
    key.length > 0 && key.every((name) => names.includes(name));
  const keyed = parts.filter(({ names }) => hasKey(names));
  if (keyed.length === 0 || !hasKey(target.columns.map(({ name }) => name))) return;

  // The keys are compared as text, because the load may change their type.
  const columns = key.map(quoteName);
  const keysOf = (rows: string): string =>
    `SELECT ${columns.map((name) => `${name}::VARCHAR AS ${name}`).join(', ')} FROM ${rows}`;
  await session.connection.run(
    `CREATE OR REPLACE TABLE appended_keys AS ${keyed.map(({ rows }) => keysOf(rows)).join(' UNION ALL ')}`,
  );

  const inStoredTypes = target.columns
    .filter(({ name }) => key.includes(name))
    .map(({ name, type }) => `TRY_CAST(${quoteName(name)} AS ${duckType(type)}) AS ${quoteName(name)}`);
  const keys = `(SELECT ${inStoredTypes.join(', ')} FROM appended_keys)`;
  await using stored = await findByKey({ ...deps, session }, table, { key, keys, columns: [] });

  const [found] = await allRows(
    session.connection,
    `SELECT count(*) AS n FROM appended_keys SEMI JOIN (${keysOf(stored.matched)}) USING (${columns.join(', ')})`,
  );
  await session.connection.run('DROP TABLE appended_keys');
  const count = Number(found?.['n']);
  if (count === 0) return;

  const undo = runId ? `run lastro load rollback ${runId}, and ` : '';
  notices.push(
    `${request.table} already has the ${key.join(', ')} of ${counted(count, 'appended row')}, and --key is not remembered. To update instead, ${undo}load with --key ${key.join(',')}`,
  );
};
