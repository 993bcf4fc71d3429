// The public interface of the recovery module.

export { openBackupStore } from './backup-store.ts';
export { readLastDrill } from './drill/results.ts';
export {
  findEarlierDatabase,
  hasEmbeddedDatabase,
  hasTables,
  markDatabaseCreated,
  requireDatabaseOrFirstStart,
} from './first-start.ts';
export { backupPace, maxBackupAgeDays } from './jobs.ts';
export { findServerPrograms } from './programs.ts';
export { type EnteredRegion, enterRegion, type HandOver, openRegion } from './region/enter.ts';
export { findEmbeddedStandby, findFormerPrimary } from './region/former-primary.ts';
export { registerStandbyMetrics, setRegionActiveMetric } from './region/metrics.ts';
export { identifyServer, ifReachable, openInspectionPool, readBackupRole } from './server.ts';
export { leftoverRecoveryResets, resetRecoverySettings } from './server-settings.ts';
export { readServiceState } from './service-state.ts';
export { watchBackups } from './summary/metrics.ts';
export { type BackupSummary, readBackupSummary } from './summary/summary.ts';
export { backupLines, drillLine } from './summary/text.ts';
export { otherSystemText } from './systems.ts';
export { refuseRestoredCopy, wasRestored } from './takeover.ts';
export { registerWalMetrics } from './wal/metrics.ts';
export { grantWalRights, missingWalGrants } from './wal/rights.ts';
export { liftUnsupervisedWait, readWalState, superviseWal } from './wal/supervisor.ts';
