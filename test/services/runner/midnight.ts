import { setTimeout as sleep } from 'node:timers/promises';

const dayMs = 86_400_000;
/** Midnight in UTC and in São Paulo, as times of the UTC day. */
const midnights = [0, 3 * 3_600_000];
/** The safety margin before midnight, which is longer than a test file usually takes. */
const marginMs = 90_000;

/** Waits for the next day if it is about to begin, so that "today" stays the same during the tests that follow. */
export const avoidMidnight = async (): Promise<void> => {
  const leftMs = Math.min(...midnights.map((at) => dayMs - ((Date.now() - at) % dayMs)));
  if (leftMs < marginMs) await sleep(leftMs + 1_000);
};
