import { crc32 } from 'node:zlib';
import { callerKey } from '../../platform/http/auth.ts';
import type { Caller } from '../callers.ts';
import type { OrderSnapshot } from '../judge/snapshot.ts';

// How many requests that report signatures one API client may run at once. Most are cheap, as their SQL is batched.
// Costly ones, such as those for a large or archived order, have a much lower limit.

export const reportLanes = { all: 64, costly: 4 };

const ordinary = { people: 30, signatures: 30, characters: 32_768 };

/** Whether an order is small and has no limit per period, whose check would hold a lock. */
export const isOrdinary = (
  { inputs, participants, signatures }: OrderSnapshot,
  reported: number,
): boolean => {
  const input = inputs.join();
  const isSmall =
    participants.length <= ordinary.people &&
    signatures.length + reported <= ordinary.signatures &&
    input.length <= ordinary.characters;

  return isSmall && !input.includes('"period_limit"');
};

/** The last report of each lane that is in use. */
const lastInLane = new Map<string, Promise<unknown>>();

/** Runs a costly report after the caller's earlier ones in the same lane. */
export const inCostlyLane = async <Result>(
  { principal }: Caller,
  orderKey: string,
  work: () => Promise<Result>,
): Promise<Result> => {
  const lane = `${crc32(orderKey) % reportLanes.costly} ${callerKey(principal)}`;
  const result = Promise.resolve(lastInLane.get(lane)).then(work, work);
  lastInLane.set(lane, result);

  try {
    return await result;
  } finally {
    if (lastInLane.get(lane) === result) lastInLane.delete(lane);
  }
};
