import type { RegisterCommands } from '../platform/cli/context.ts';
import { addBackupCommands } from './commands/backup.ts';
import { addDrillCommand } from './commands/drill.ts';
import { addRegionCommands } from './commands/region.ts';
import { addRestoreCommand } from './commands/restore.ts';
import type { Reconcile } from './contract.ts';

/** Registers `lastro backup`, `restore`, `region` and `drill`. */
export const registerWith =
  (reconcile: Reconcile): RegisterCommands =>
  (program, context) => {
    addBackupCommands(program, context);
    addRestoreCommand(program, context, reconcile);
    addRegionCommands(program, context);
    addDrillCommand(program, context, reconcile);
  };

/** Loads the reconciliation of a restored database. It is loaded on demand, because it imports most modules. */
export const loadReconciliation = (): Promise<typeof import('./reconcile/reconcile.ts')> =>
  import('./reconcile/reconcile.ts');

export const loadReconciliationHistory = (): Promise<typeof import('./reconcile/history.ts')> =>
  import('./reconcile/history.ts');
