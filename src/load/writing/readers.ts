// A commit cannot change a table's readers atomically with its rows. A load therefore removes readers before
// its commit and adds them afterwards, so a crash at any point never exposes rows to the wrong readers.

import { isDeepStrictEqual } from 'node:util';
import { claimTable, commit, declaredReaders, loadTable, type Readers, type Table } from '../../lake/lake.ts';
import type { Fence } from '../../platform/ledger/leases.ts';
import { loadKind } from '../journal.ts';
import type { LoadDeps, LoadRequest } from '../request.ts';

/**
 * Returns a table's declared readers. Undefined if it declares none, so that the installation's policies
 * decide.
 */
export const readersOf = ({ metadata }: Table): Readers | undefined => {
  const declared = declaredReaders(metadata.properties);
  return declared === 'undeclared' || declared === 'legacy' ? undefined : declared;
};

/** Returns the intersection of the current and requested readers. */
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
  // The empty commit checks the fencing token, so that a run that lost its lease cannot overwrite the readers
  // set by a later run.
  await commit(deps, { fence }, [], () =>
    claimTable(deps.lake, table, { owner: loadKind, readers, adopts: () => false }),
  );
  return true;
};

/** Before a load's commit: removes the readers that the request does not name. @throws FenceLostError */
export const narrowReaders = async (
  deps: LoadDeps,
  { table, readers }: LoadRequest,
  fence: Fence,
): Promise<void> => {
  if (readers) await changeReaders(deps, table, fence, (current) => commonReaders(current, readers));
};

/** Once a load has succeeded: sets the requested readers, and returns whether they changed. @throws FenceLostError */
export const applyReaders = async (
  deps: LoadDeps,
  { table, readers }: LoadRequest,
  fence: Fence,
): Promise<boolean> => readers !== undefined && changeReaders(deps, table, fence, () => readers);

/** Formats readers in the syntax of `--readers`. */
export const readersText = (readers: Readers): string =>
  typeof readers === 'string' ? readers : `areas:${readers.areas.join(',')}`;
