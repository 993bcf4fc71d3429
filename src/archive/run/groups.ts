import type { Limits } from '../writing/dependencies.ts';

const maxMembers = 64;

/** Beyond this many orders, what batches can share is a small part of their cost. */
const maxOrders = 5_000;

/**
 * Groups consecutive small batches, so that they can share commits and transactions. An area with few orders would
 * otherwise pay for these in each of its months. A large batch is a group of its own.
 */
export const groupSmall = <Member>(
  members: readonly Member[],
  ordersOf: (member: Member) => number,
  { batchOrders }: Limits,
): Member[][] => {
  const limit = Math.min(maxOrders, batchOrders);
  const groups: Member[][] = [];
  let orders = 0;

  for (const member of members) {
    const last = groups.at(-1);
    orders += ordersOf(member);

    if (last && last.length < maxMembers && orders <= limit) {
      last.push(member);
    } else {
      groups.push([member]);
      orders = ordersOf(member);
    }
  }
  return groups;
};
