import { expect, it } from 'vitest';
import { openMemoryStore } from '../../../test/services/servers/memory-store.ts';
import { historyKey, listWal, putPart, type WalArchive } from './archive.ts';
import { chooseTimeline, claimTimeline, type Stored } from './timelines.ts';

const history = '1\t0/3000148\tno recovery target specified\n';

const newArchive = (): WalArchive => {
  let now = 0;
  return { store: openMemoryStore(() => new Date(++now)).store, system: '4711', segmentBytes: 1024 ** 2 };
};
const listStored = async (archive: WalArchive, backups: Stored['backups'] = []): Promise<Stored> => ({
  ...(await listWal(archive)),
  backups,
});
const write = (archive: WalArchive, timeline: number, to: number): Promise<void> =>
  putPart(archive, { timeline, number: 48n }, { from: 0, to, bytes: Buffer.alloc(to) });

it('a timeline belongs to the first server that claims it, also after that server restarts', async () => {
  const archive = newArchive();
  await write(archive, 1, 400);
  await claimTimeline(archive, 2, { history, began: new Date(1) });
  await claimTimeline(archive, 2, { history, began: new Date(1) });
  await expect(claimTimeline(archive, 2, { history, began: new Date(2) })).rejects.toThrow(
    'belongs to another server',
  );
});

it('a restore follows the timeline that had started at the requested time', async () => {
  const archive = newArchive();
  await write(archive, 1, 400);
  await claimTimeline(archive, 2, { history, began: new Date(5_000) });
  await write(archive, 2, 500);
  const wal = await listStored(archive);
  expect(
    [{}, { at: new Date(4_999) }, { at: new Date(5_000) }].map((target) => chooseTimeline(wal, target)),
  ).toEqual([2, 1, 2]);
});

it("refuses to choose between two WAL timelines whose objects' write times overlap, even if the history file is from release 0.2.0", async () => {
  const archive = newArchive();
  await write(archive, 1, 400);
  await archive.store.put(historyKey(archive, 2), `${history}# ${new Date(5_000).toISOString()}\n`);
  expect(chooseTimeline(await listStored(archive), {})).toBe(2);
  await write(archive, 1, 800);
  const wal = await listStored(archive);
  expect(() => chooseTimeline(wal, {})).toThrow('--timeline');
  expect(chooseTimeline(wal, { timeline: 1 })).toBe(1);
});

it("a timeline has its own start time, although PostgreSQL copies the comments of its parent's history", async () => {
  const archive = newArchive();
  await claimTimeline(archive, 2, { history, began: new Date(5_000) });
  const inherited = (await listWal(archive)).histories.get(2)?.text;
  await claimTimeline(archive, 3, {
    history: `${inherited}\n2\t0/4000148\trestored\n`,
    began: new Date(9_000),
  });

  const wal = await listStored(archive);
  expect([8_999, 9_000].map((ms) => chooseTimeline(wal, { at: new Date(ms) }))).toEqual([2, 3]);
});

it('a timeline that has only base backups is restored, unless an older one was backed up after it', async () => {
  const backups = [1, 2, 1].map((timeline, at) => ({ timeline, startedAt: new Date(at).toISOString() }));

  expect(chooseTimeline(await listStored(newArchive(), backups.slice(0, 2)), {})).toBe(2);
  const competing = await listStored(newArchive(), backups);
  expect(() => chooseTimeline(competing, {})).toThrow('--timeline');
});
