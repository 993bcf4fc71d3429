/**
 * Stops a command from using a table without the policy file (`LAKE_POLICIES`) that declares its `via` or `parties`.
 * Without that file, the command would not recognise an erased person's rows, and could store them again or miss them
 * in a search. Each erasure sets a property on the tables that need the file.
 */

import { ExpectedError } from '../../../platform/errors.ts';
import { formatTableName } from '../../iceberg/catalog.ts';
import { keepsLinkedRows } from '../../iceberg/governance.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import type { Policies } from '../../iceberg/policy-schema.ts';
import type { Lake, Table } from '../../iceberg/table.ts';
import { setProperties } from '../../iceberg/tables.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { ownPolicy } from '../../policies/table-policy.ts';
import { declaredSubjects } from '../erasure/subjects.ts';

const needsFileProperty = 'lastro.needs-policy-file';

const isMarked = ({ metadata }: Table): boolean => metadata.properties[needsFileProperty] === 'true';

const isFromFile = ({ builtIn }: Policies): boolean => builtIn !== undefined;

/** Sets `lastro.needs-policy-file` to whether the policy file configures a table's `via` or `parties` columns. */
export const markPolicyFileTables = async (
  { lake, policies }: { lake: Lake; policies: Policies },
  tables: readonly GovernedTable[],
): Promise<void> => {
  if (!isFromFile(policies)) return;

  const hasLinks = tables.some(({ policy }) => policy.personal.values().some(({ via }) => via));
  for (const { name, table, policy } of tables) {
    const inFile = ownPolicy(policies, name).personal;
    const needsFile = declaredSubjects(policy, currentSchema(table.metadata)).some(
      ({ column, target, parts }) => {
        const stated = inFile.get(column);
        return (
          (target ?? parts ?? (hasLinks && keepsLinkedRows(stated?.retain))) &&
          (stated?.via ?? stated?.parties ?? stated?.with ?? stated?.erase ?? stated?.retain)
        );
      },
    );
    if (needsFile !== isMarked(table))
      await setProperties(lake, name, { [needsFileProperty]: String(needsFile) });
  }
};

/** @throws ExpectedError if the last erasure read this table's links or parties from a policy file, and none is set */
export const requirePolicyFile = (policies: Policies, table: Table | null): void => {
  if (!table || isFromFile(policies) || !isMarked(table)) return;

  throw new ExpectedError(
    `a policy file says whose the rows of ${formatTableName(table.name)} are, but this command has none: set LAKE_POLICIES or LASTRO_CONFIG, as for the last erasure`,
  );
};
