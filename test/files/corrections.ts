import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, vi } from 'vitest';
import type { Loading } from './loading.ts';

const delivery = fc.record({
  kind: fc.constantFrom('new', 'corrected', 'rewritten', 'redelivered'),
  day: fc.integer({ min: 1, max: 2 }),
  // With only three amounts, files often have equal content. 2.5 forces an integer column to a wider type.
  amounts: fc.array(fc.constantFrom(1, 2, 2.5), { maxLength: 2 }),
  afterwards: fc.constantFrom('load', 'load', 'kill', 'compact', 'wait'),
});

/** Generates random sequences of file deliveries to a folder that has one subfolder for each day. */
export const deliveries = fc.array(delivery, { minLength: 5, maxLength: 7 });

type Deliveries = typeof deliveries extends fc.Arbitrary<infer Value> ? Value : never;

/** Simulates a crash in the middle of a load's commit, by ending its database session after it changes the table. */
const killInCommit = async ({ database: { pool } }: Loading, load: () => Promise<unknown>): Promise<void> => {
  const holder = await pool.connect();
  await holder.query('BEGIN; LOCK loaded_files IN SHARE MODE');
  let hasEnded = false;
  void Promise.allSettled([load()]).then(() => {
    hasEnded = true;
  });

  await vi.waitUntil(
    async () => {
      await holder.query(
        `SELECT pg_terminate_backend(pid) FROM pg_locks
       WHERE NOT granted AND relation = 'loaded_files'::regclass AND pg_backend_pid() = ANY (pg_blocking_pids(pid))`,
      );
      return hasEnded;
    },
    { timeout: 120_000, interval: 20 },
  );
  await holder.query('ROLLBACK');
  holder.release();
};

/** Formats `[day, amount]` rows as sorted strings, so that results compare equal whatever numeric type they use. */
export const comparable = (rows: readonly (readonly unknown[])[]): string[] =>
  rows.map(([day, amount]) => `${day} ${Number(amount)}`).sort();

let histories = 0;

/**
 * Delivers the files of `steps` and loads them with `--replace-by`. Returns the table and its expected rows: those of
 * the files left at the end, counting identical files of one day once.
 */
export const playDeliveries = async (t: Loading, steps: Deliveries) => {
  const name = `history_${histories++}`;
  const [folder, table] = [join(t.folder, name), `corrections.${name}`];
  const delivered = new Set<string>();
  let hasRepeatedContent = false;

  // When two deliveries have the same content, the load may suspect that one is an outdated copy, and refuse it. This
  // test leaves no outdated files in the folder, so retry with `--force`.
  const load = () =>
    t.load(folder, table, '--replace-by', 'dt', '--max-shrink', '100%').catch((error: unknown) => {
      if (!hasRepeatedContent || !String(error).includes('is outdated, remove it')) throw error;
      return t.load(folder, table, '--replace-by', 'dt', '--force');
    });
  const rows = async () => comparable(await t.rows(`SELECT dt, n FROM ${table}`));

  const files = new Map<string, { dt: string; amounts: number[] }>();
  const put = async (path: string, dt: string, amounts: number[]): Promise<void> => {
    const content = JSON.stringify([dt, amounts]);
    hasRepeatedContent ||= delivered.has(content);
    delivered.add(content);

    files.set(path, { dt, amounts });
    await t.file(join(name, path), `conta,n\n${amounts.map((amount) => `A,${amount}\n`).join('')}`);
  };
  await put('dt=2026-12-01/first.csv', '2026-12-01', [1]);
  await load();

  for (const [at, { kind, day, amounts, afterwards }] of steps.entries()) {
    const dt = `2026-12-0${day}`;
    const newPath = `dt=${dt}/part-${at}.csv`;
    const present = [...files].filter(([, file]) => file.dt === dt);
    const [oldPath = newPath, old] = present[at % present.length] ?? [];

    for (const [path] of kind === 'rewritten' ? present : []) {
      files.delete(path);
      await rm(join(folder, path));
    }
    await put(
      kind === 'corrected' ? oldPath : newPath,
      dt,
      kind === 'redelivered' && old ? old.amounts : amounts,
    );

    if (afterwards === 'load') await load();
    if (afterwards === 'compact') await t.lastro(['table', 'compact', table]);
    if (afterwards === 'kill') {
      const before = await rows();
      await killInCommit(t, load);
      expect(await rows()).toEqual(before);
    }
  }
  await load();

  const distinct = new Map(files.values().map((file) => [JSON.stringify(file), file]));
  const expected = comparable(
    [...distinct.values()].flatMap(({ dt, amounts }) => amounts.map((n) => [dt, n])),
  );
  return { folder, table, expected };
};
