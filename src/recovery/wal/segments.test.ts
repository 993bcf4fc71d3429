import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseHistory, parseSegmentName, planReplay, type Segment, segmentName } from './segments.ts';

const size = 16 * 1024 ** 2;

describe('the name of a segment', () => {
  it('formats segment names as PostgreSQL does', () => {
    expect(segmentName({ timeline: 2, number: 259n }, size)).toBe('000000020000000100000003');
    expect(segmentName({ timeline: 1, number: 259n }, 64 * 1024 ** 2)).toBe('000000010000000400000003');
  });

  it('parses segment names, and rejects other file names', () => {
    const segment = fc.record({
      timeline: fc.integer({ min: 1, max: 2 ** 31 }),
      number: fc.bigInt(0n, 2n ** 38n - 1n),
    });
    fc.assert(
      fc.property(segment, fc.constantFrom(size, 64 * 1024 ** 2), (one, bytes) => {
        expect(parseSegmentName(segmentName(one, bytes), bytes)).toEqual(one);
      }),
    );
    for (const name of ['00000002.history', '000000020000000100000003.partial', ''])
      expect(parseSegmentName(name, size)).toBeUndefined();
  });
});

describe('planReplay', () => {
  const segments = (timeline: number, ...numbers: number[]): Segment[] =>
    numbers.map((number) => ({ timeline, number: BigInt(number) }));
  const names = ({ segments: planned }: { segments: readonly Segment[] }): string[] =>
    planned.map(({ timeline, number }) => `${timeline}/${number}`);
  const plain = { timeline: 1, history: [], segmentBytes: size };

  it('plans to replay every WAL segment from the start of the base backup to the last one stored', () => {
    expect(names(planReplay(segments(1, 1, 2, 3, 4), { ...plain, from: 2n }))).toEqual(['1/2', '1/3', '1/4']);
  });

  it('stops before a missing segment, and reports it', () => {
    const replay = planReplay(segments(1, 2, 3, 5), { ...plain, from: 2n });
    expect(names(replay)).toEqual(['1/2', '1/3']);
    expect(replay.missing).toEqual({ timeline: 1, number: 4n });
  });

  it("switches to the child timeline at its branch point, ignoring the parent's later segments", () => {
    // Timeline 2 branched from 1 in segment 3, and timeline 3 from 2 in segment 5.
    const history = parseHistory('1\t0/3000148\tno recovery target specified\n\n2\t0/5000000\tbefore 2026\n');
    const stored = [...segments(1, 1, 2, 3, 4, 5, 6), ...segments(2, 3, 4, 5, 6), ...segments(3, 5, 6)];
    const to = (timeline: number) =>
      names(
        planReplay(stored, {
          from: 1n,
          timeline,
          history: history.slice(0, timeline - 1),
          segmentBytes: size,
        }),
      );
    expect(to(3)).toEqual(['1/1', '1/2', '2/3', '2/4', '3/5', '3/6']);
    expect(to(2)).toEqual(['1/1', '1/2', '2/3', '2/4', '2/5', '2/6']);
    expect(to(1)).toEqual(['1/1', '1/2', '1/3', '1/4', '1/5', '1/6']);
  });

  it('replays the parent timeline up to the segment with the branch point if no WAL of the new timeline is stored yet', () => {
    const history = parseHistory('1\t0/3000148\tx\n');
    const replay = planReplay(segments(1, 1, 2, 3, 4), {
      from: 2n,
      timeline: 2,
      history,
      segmentBytes: size,
    });
    expect(names(replay)).toEqual(['1/2', '1/3']);
  });
});
