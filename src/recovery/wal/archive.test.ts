import { describe, expect, it } from 'vitest';
import { openMemoryStore } from '../../../test/services/servers/memory-store.ts';
import { listWal, putPart, putSegment, readSegment, type WalArchive } from './archive.ts';

const segmentBytes = 1024 ** 2;
const segment = { timeline: 1, number: 7n };
const key = 'backup/wal/4711/000000010000000000000007';
const newArchive = (): WalArchive => ({ store: openMemoryStore().store, system: '4711', segmentBytes });

describe('stored WAL segments', () => {
  it('assembles a partial segment from its stored byte ranges, and rejects a gap between them', async () => {
    const archive = newArchive();
    const log = Buffer.alloc(segmentBytes, 'log');
    for (const [from = 0, to = 0] of [
      [0, 100],
      [50, 300],
      [300, 400],
    ])
      await putPart(archive, segment, { from, to, bytes: log.subarray(from, to) });
    const read = await readSegment(archive, segment);
    expect(read.subarray(0, 400).equals(log.subarray(0, 400))).toBe(true);
    expect(read.subarray(400).every((byte) => byte === 0)).toBe(true);
    expect((await listWal(archive)).segments).toEqual([segment]);
    await putPart(archive, segment, { from: 500, to: 600, bytes: log.subarray(500, 600) });
    await expect(readSegment(archive, segment)).rejects.toThrow('or a part of it');
  });

  it('rejects a damaged segment, which the server would mistake for the end of the WAL', async () => {
    const archive = newArchive();
    await putSegment(archive, segment, Buffer.alloc(segmentBytes, 'log'));
    const stored = await (await archive.store.get(key)).bytes();
    await archive.store.put(key, stored.fill(0, stored.length - 3));
    await expect(readSegment(archive, segment)).rejects.toThrow(`${key} in memory: is damaged`);
  });
});
