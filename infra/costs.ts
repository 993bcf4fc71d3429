import { type Size, sizes, type TaskSize } from './description/sizes.ts';

/**
 * AWS list prices in US dollars per hour: us-east-1, on demand, as of March 2026. São Paulo costs more (Fargate by 72%).
 * `aws pricing get-products` has the current ones.
 */
const prices = {
  processor: 0.03238,
  memoryGiB: 0.00356,
  capacityUnit: 0.12,
  natGateway: 0.045,
  balancer: 0.0225,
  endpoint: 0.01,
};
const hours = 730;
const endpoints = 8 * 3;

const ofTasks = ({ min_tasks, cpu, memory }: Omit<TaskSize, 'max_tasks'>): number =>
  min_tasks * ((cpu / 1024) * prices.processor + (memory / 1024) * prices.memoryGiB);

/** The monthly cost when idle: at minimum capacity, without storage, traffic, logs and metrics. */
const monthly = ({ api, worker, database, nat_gateways }: Size): Record<string, number> => {
  const parts = {
    processes: ofTasks(api) + ofTasks(worker),
    database: 2 * database.min_acu * prices.capacityUnit,
    network: nat_gateways * prices.natGateway + endpoints * prices.endpoint + prices.balancer,
  };
  const whole = Object.fromEntries(
    Object.entries(parts).map(([name, hour]) => [name, Math.round(hour * hours)]),
  );
  return { ...whole, total: Object.values(whole).reduce((sum, part) => sum + part, 0) };
};

for (const [name, size] of Object.entries(sizes))
  process.stdout.write(`${name}: ${JSON.stringify(monthly(size))}\n`);

// The example scheduled-task at its default size, for half an hour a day. The network and the database exist already.
const scheduled = ofTasks({ min_tasks: 1, cpu: 2048, memory: 8192 }) * (hours / 48);
process.stdout.write(`scheduled-task: ${scheduled.toFixed(2)}\n`);
