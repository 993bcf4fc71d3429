import { loadReconciliation } from '../../recovery/cli.ts';
import type { ReconcileRequest } from '../../recovery/contract.ts';

type Reconcile = Awaited<ReturnType<typeof loadReconciliation>>['reconcile'];

/** Reconciles a restored database. The job queues of all modules are loaded only if it sends a message. */
export const reconcile = async (request: ReconcileRequest): Promise<Awaited<ReturnType<Reconcile>>> =>
  (await loadReconciliation()).reconcile(request, async () => (await import('../queues.ts')).allQueues);
