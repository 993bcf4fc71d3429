// A commit cannot change who may read a table atomically with its rows. A load therefore revokes read access
// before its commit and grants it afterwards, so a crash at any point never exposes rows to the wrong people.

import { isDeepStrictEqual } from 'node:util';
import { claimTable, commit, declaredReaders, loadTable, type Readers, type Table } from '../../lake/lake.ts';
import type { Fence } from '../../platform/ledger/leases.ts';
import { loadKind } from '../journal.ts';
import type { LoadDeps, LoadRequest } from '../request.ts';

/**
 * Returns who may read a table, as declared in its properties. Undefined if it declares nothing, so that the
 * installation's access policies decide.
 */
export const readersOf = ({ metadata }: Table): Readers | undefined => {
  const declared = declaredReaders(metadata.properties);
  return declared === 'undeclared' || declared === 'legacy' ? undefined : declared;
};

/**
 * Returns the read permission that admits only those whom both the table's current permission and the
 * requested one admit.
 */
const commonReaders = (current: Readers | undefined, requested: Readers): Readers | undefined => {
  if (requested === 'lake') return current;
  if (current === 'lake') return requested;
  if (current === undefined || current === 'admin' || requested === 'admin') return 'admin';
  const areas = requested.areas.filter((area) => current.areas.includes(area));
  return areas.length > 0 ? { areas } : 'admin';
};

const changeReaders = async (
  deps: LoadDeps,
  name: string,
  fence: Fence,
  choose: (current: Readers | undefined) => Readers | undefined,
): Promise<boolean> => {
  const table = await loadTable(deps.lake, name);
  const current = readersOf(table);
  const readers = choose(current);
  if (isDeepStrictEqual(readers, current)) return false;
  // The empty commit checks the fencing token, so that a run that lost its lease cannot overwrite the read
  // permissions set by a later run.
  await commit(deps, { fence }, [], () =>
    claimTable(deps.lake, table, { owner: loadKind, readers, adopts: () => false }),
  );
  return true;
};

/**
 * Before a load's commit: revokes read access to the table from anyone whom the request's `readers` does not
 * include.
 * @throws FenceLostError
 */
export const narrowReaders = async (
  deps: LoadDeps,
  { table, readers }: LoadRequest,
  fence: Fence,
): Promise<void> => {
  if (readers) await changeReaders(deps, table, fence, (current) => commonReaders(current, readers));
};

/**
 * Once a load has succeeded: sets who may read the table to the request's `readers`, and returns whether that
 * changed anything.
 * @throws FenceLostError
 */
export const applyReaders = async (
  deps: LoadDeps,
  { table, readers }: LoadRequest,
  fence: Fence,
): Promise<boolean> => readers !== undefined && changeReaders(deps, table, fence, () => readers);

/** Formats a table's read permission in the syntax of the `--readers` option. */
export const readersText = (readers: Readers): string =>
  typeof readers === 'string' ? readers : `areas:${readers.areas.join(',')}`;
