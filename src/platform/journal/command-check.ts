import { type CliContext, withOpened } from '../cli/context.ts';
import { ExpectedError } from '../errors.ts';
import { openConfiguredStore } from '../store/configured-store.ts';
import { isBehind } from './state.ts';

/**
 * Detects a database restore: the object store's recovery journal has changes that the database lacks.
 * Commands check for themselves, since an API or worker process may not have done so yet.
 */
export const detectRestore = async (context: CliContext): Promise<boolean> => {
  const db = await context.postgres();
  return withOpened(openConfiguredStore(context.config()), ({ store }) => isBehind({ db, store }));
};

/**
 * Stops a command whose output would be wrong if a database restore had lost recent changes.
 * @throws ExpectedError if the database was restored and `lastro database restored` has not yet run
 */
export const requireReconciled = async (context: CliContext, what = 'mandates'): Promise<void> => {
  if (await detectRestore(context))
    throw new ExpectedError(
      `the database is older than the object store, so it may lack changes to ${what}. Run \`lastro database restored --reason TEXT\` first; see docs/runbooks/database-behind.md`,
      1,
    );
};
