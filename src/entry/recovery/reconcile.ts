import type { ReconcileRequest } from '../../recovery/contract.ts';
import { loadReconciliation, type Reconciliation } from '../../recovery/recovery.ts';

/** Reconciles a restored database. The job queues of all modules are loaded only if it sends a message. */
export const reconcile = async (
  request: ReconcileRequest,
): Promise<{ result: Reconciliation; text: string }> =>
  (await loadReconciliation()).reconcile(request, async () => (await import('../queues.ts')).allQueues);
