// The public interface of the recovery module.
export {
  findEarlierDatabase,
  hasEmbeddedDatabase,
  hasTables,
  markDatabaseCreated,
  requireDatabaseOrFirstStart,
} from './first-start.ts';
export { enterRegion, openRegion } from './region/enter.ts';
export { registerStandbyMetrics, setRegionActiveMetric } from './region/metrics.ts';
export { isWalCopied, registerWalMetrics } from './wal/copy.ts';
export { receiverName } from './wal/receiver.ts';
export { superviseWal } from './wal/supervisor.ts';
