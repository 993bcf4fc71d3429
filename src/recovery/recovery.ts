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
export { registerWalMetrics } from './wal/metrics.ts';
export { grantWalRights, missingWalGrants } from './wal/rights.ts';
export { liftUnsupervisedWait, readWalState, superviseWal } from './wal/supervisor.ts';
