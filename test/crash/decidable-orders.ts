import { sandboxCases } from '../../sandbox/cases.ts';
import type { Desk } from '../services/builders/desk.ts';
import type { Ends } from './invariants.ts';

/** The sandbox cases that reach a verdict without review, with their expected outcomes. */
export const decidable = sandboxCases().flatMap(({ request, expect: ends }) =>
  'verdict' in ends ? [{ request, ends }] : [],
);

/**
 * A callback URL whose host does not exist. Deciding an order with a callback also queues jobs, so these orders let the
 * crash tests cover outcomes that are stored in a multi-statement transaction.
 */
export const callbackUrl = 'https://cliente.example/hook';

/**
 * Places `count` orders, cycling through the cases, every third with a callback. Adds their outcomes to
 * `expected`.
 */
export const placeMany = async (
  desk: Pick<Desk, 'place'>,
  count: number,
  expected: Map<string, Ends>,
): Promise<void> => {
  for (let index = 0; index < count; index++) {
    const chosen = decidable[index % decidable.length];
    if (!chosen) throw new Error('no case');
    const change = index % 3 === 0 ? { callbackUrl } : {};
    const { orderKey } = await desk.place({ ...chosen.request, ...change });
    const { verdict, failureReason = null } = chosen.ends;
    expected.set(orderKey, { verdict, failureReason });
  }
};
