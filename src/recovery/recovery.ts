// The public interface of the recovery module.
export {
  findEarlierDatabase,
  hasEmbeddedDatabase,
  hasTables,
  markDatabaseCreated,
  requireDatabaseOrFirstStart,
} from './first-start.ts';
export type { Reconciliation } from './reconcile/reconciliation.ts';
export { enterRegion, openRegion } from './region/enter.ts';
export { registerStandbyMetrics, setRegionActiveMetric } from './region/metrics.ts';
export { isWalCopied, registerWalMetrics } from './wal/copy.ts';
export { receiverName } from './wal/receiver.ts';
export { superviseWal } from './wal/supervisor.ts';

/** Loads the reconciliation of a restored database. It is loaded on demand, because it imports most modules. */
export const loadReconciliation = (): Promise<typeof import('./reconcile/reconcile.ts')> =>
  import('./reconcile/reconcile.ts');

/** Publishes and replays the recovery journal in an API or worker. It is loaded on demand for the same reason. */
export const keepJournal: typeof import('./reconcile/desk.ts').keepJournal = async (...args) =>
  (await import('./reconcile/desk.ts')).keepJournal(...args);
