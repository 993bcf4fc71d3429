import { parseArgs } from 'node:util';
import { measureSignedOrders } from './signed-orders.ts';

// Benchmarks signed orders, configured like a default `lastro up`. Facts are read from stored
// mandates first. The sandbox's partner systems supply the rest, such as whether a signer is alive.

const { values } = parseArgs({
  options: {
    orders: { type: 'string', default: '500' },
    rounds: { type: 'string', default: '3' },
    concurrency: { type: 'string', default: '48' },
    'latency-ms': { type: 'string', default: '20' },
  },
});

const options = {
  orders: Number(values.orders),
  companies: 100,
  concurrency: Number(values.concurrency),
  latencyMs: Number(values['latency-ms']),
};
const settings = { MANDATES_SERVE: '', MANDATES_FIRST: 'true' };

const figures = await measureSignedOrders(options, {
  rounds: Number(values.rounds),
  settings,
});
console.log(JSON.stringify(figures, null, 2));
