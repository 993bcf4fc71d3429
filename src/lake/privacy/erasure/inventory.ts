import { storedCpfColumns } from '../../policies/cpf-columns.ts';
import { type GovernedTable, governedTables } from '../../policies/decide.ts';
import type { LakeDeps } from './contract.ts';

/** A table, with what is known about its personal data. */
export type InventoryTable = GovernedTable & {
  /** Whether a column looks like CPFs, declared or not. */
  readonly hasCpfs: boolean;
  /** The columns that look like CPFs, and are neither masked nor erased. */
  readonly undeclared: readonly string[];
  readonly isPersonal: boolean;
};

/**
 * Lists the lake's tables for the record of processing, the access answer, `doctor`, `publish` and `erase`.
 * @param only limits it to these tables, since each is sampled
 */
export const readLakeInventory = async (
  deps: LakeDeps,
  only?: readonly GovernedTable[],
): Promise<InventoryTable[]> => {
  const inventory: InventoryTable[] = [];

  for (const table of only ?? (await governedTables(deps.lake, deps.policies))) {
    const { personal, isRaw = false } = table.policy;
    const columns = await storedCpfColumns(deps, table);
    const hasCpfs = columns.length > 0;
    const undeclared = columns.filter((name) => !personal.has(name.toLowerCase()));
    inventory.push({ ...table, hasCpfs, undeclared, isPersonal: isRaw || hasCpfs || personal.size > 0 });
  }
  return inventory;
};
