// @module-tag slow
import { expect, it } from 'vitest';
import { type ConsolidateFixture, eachTestConsolidates } from '../../test/services/builders/consolidate.ts';
import type { TestDatabase } from '../../test/services/servers/postgres.ts';
import { openRootedFiles } from '../platform/store/rooted-files.ts';
import type { ConsolidateDeps } from './consolidate.ts';
import { openFolderLister } from './listing/folder.ts';
import { textAt } from './listing/packed-strings.ts';
import { openSpool } from './listing/spool.ts';
import { assistRun } from './shared-batches.ts';

let database: TestDatabase;
let fixture: ConsolidateFixture;

eachTestConsolidates((made) => {
  ({ database, fixture } = made);
});

/** Twelve offsets of one partition in six files, and a seventh file that repeats two of them. */
const putFiles = async (): Promise<void> => {
  const put = (folder: string, offset: number) =>
    fixture.put(
      `${folder}/t+0+${String(offset).padStart(10, '0')}.json`,
      `{"n":${offset}}\n{"n":${offset + 1}}\n`,
    );
  for (const offset of [0, 2, 4, 6, 8, 10]) await put('a', offset);
  await put('a', 1);
};

const assist = (runId: string, deps: Partial<ConsolidateDeps> = {}): Promise<number> =>
  assistRun(
    { ...fixture.deps, ...deps },
    { runId, signal: new AbortController().signal, openSource: fixture.source, ttlMs: 300 },
  );

const oneFileEach = () => ({ ...fixture.deps.limits, batchFiles: 1 });

const expectEachOnce = async (): Promise<void> => {
  const numbers = (await fixture.rows()).map((row) => JSON.parse(String(row['document'])).n as number);
  expect(numbers.sort((a, b) => a - b)).toEqual(Array.from({ length: 12 }, (_, n) => n));
  expect((await database.pool.query('SELECT FROM run_tasks')).rowCount).toBe(0);
  expect((await fixture.run()).summary).toMatchObject({ skipped: 7, rows: 0 });
};

it('ingests each document once when two processes concurrently write batches with the same offsets', async () => {
  await putFiles();
  const [written, mayCommit] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let assistant: Promise<number> | undefined;
  const request = async (runId: string): Promise<void> => {
    // The second process writes offsets 0 and 1, but commits only after the main process has committed 1 and
    // 2.
    const failpoint = async (point: string): Promise<void> => {
      if (point !== 'after-parquet') return;
      written.resolve();
      await mayCommit.promise;
    };
    assistant = assist(runId, { failpoint });
    await written.promise;
  };
  const failpoint = (point: string): void => (point === 'after-commit' ? mayCommit.resolve() : undefined);
  const { summary } = await fixture.run({
    limits: oneFileEach(),
    assistance: { max: 1, request },
    failpoint,
  });
  expect(await assistant).toBeGreaterThan(0);
  expect(summary).toMatchObject({ files: 7, documents: 14, rows: 12, duplicates: 2, gaps: 0 });
  await expectEachOnce();
});

it('the main process takes over the batch of an assisting process that fails or stalls, and rejects its late commit', async () => {
  await putFiles();
  const [written, resume] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let stalled: Promise<unknown> | undefined;
  let isStalled = true;
  // Drop the heartbeats of the stalled assisting process too.
  const pool = Object.assign(Object.create(database.pool), {
    query: (text: string, values: unknown[]) =>
      isStalled && text.startsWith('UPDATE run_tasks SET claimed_until')
        ? Promise.resolve()
        : database.pool.query(text, values),
  });
  const request = async (runId: string): Promise<void> => {
    await expect(assist(runId, { failpoint: () => Promise.reject(new Error('disk full')) })).rejects.toThrow(
      'disk full',
    );
    const failpoint = async (point: string): Promise<void> => {
      if (point !== 'after-parquet') return;
      written.resolve();
      await resume.promise;
    };
    stalled = assist(runId, { pool, failpoint }).catch((error: unknown) => error);
    await written.promise;
  };
  const { summary } = await fixture.run({ limits: oneFileEach(), assistance: { max: 2, request } });
  isStalled = false;
  resume.resolve();
  expect(await stalled).toBeInstanceOf(Error);
  expect(summary.rows).toBe(12);
  await expectEachOnce();
});

it("a folder's files are listed in pages, and all pages are read back after the listing spills to disk", async () => {
  await putFiles();
  const files = openRootedFiles(fixture.inbox);
  const [list, spool] = [openFolderLister(files, 2), openSpool(30)];
  for (let more = true; more; ) {
    const page = list('a/');
    spool.add(page.folder);
    more = page.more === true;
  }
  const pages = [...spool.folders()];
  spool.close();
  files.close();
  expect(pages.map(({ sizes }) => sizes.length)).toEqual([2, 2, 2, 1]);
  expect(
    new Set(pages.flatMap(({ names, sizes }) => Array.from(sizes, (_, at) => textAt(names, at)))).size,
  ).toBe(7);
});
