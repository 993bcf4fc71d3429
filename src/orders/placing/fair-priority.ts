/** An area's priority in the job queue drops by one for each this many orders that it placed recently. */
const ordersPerStep = 100;

/**
 * Decay time constant: after this long, an order has about a third of its initial weight. With a larger
 * constant, a bank department (area) with steady traffic would rank behind one that has just begun to flood
 * the queue.
 */
const decayMs = 10_000;

/**
 * Returns the priority of an area's next order: the more orders it has placed recently, the lower. If orders queue up,
 * areas therefore alternate, and a flood from one delays another's few orders only briefly.
 */
export const openFairPriority = (
  now: () => number = () => performance.now(),
): ((areaId: string) => number) => {
  const areas = new Map<string, { orders: number; at: number }>();
  return (areaId) => {
    const at = now();
    const before = areas.get(areaId) ?? { orders: 0, at };
    const orders = before.orders * Math.exp((before.at - at) / decayMs);
    areas.set(areaId, { orders: orders + 1, at });
    return -Math.floor(orders / ordersPerStep);
  };
};
