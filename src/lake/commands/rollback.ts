import type { CliContext } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { commit } from '../commit.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { restoredColumns } from '../iceberg/schema/restore-columns.ts';
import { restoredProperties } from '../iceberg/schema/restore-properties.ts';
import type { Field } from '../iceberg/schema/schema.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { configuredPolicies } from '../policies/policies.ts';
import { declaredPolicy, namedColumns } from '../policies/table-policy.ts';

type Rollback = { readonly name: string; readonly table: Table; readonly to: string };

/**
 * Masks and row filters find their columns by name, so a rollback must not undo the renaming of a column that
 * they use.
 */
const requireProtectedNames = async (
  context: CliContext,
  { name, table: { metadata } }: Rollback,
  restored: readonly Field[],
): Promise<void> => {
  const named = namedColumns(
    declaredPolicy(await configuredPolicies(context.config()), name, metadata.properties),
  );
  const lost = currentSchema(metadata).fields.find((column) => {
    const same =
      restored.find(({ id }) => id === column.id) ?? restored.find((one) => one.name === column.name);
    return named.has(column.name) && same?.name !== column.name;
  });
  if (lost)
    throw new ExpectedError(
      `the access rules of ${name} name the column ${lost.name}, which had another name or did not exist in that snapshot; choose a later snapshot, or load the files again with --replace`,
      1,
    );
};

/**
 * Makes an earlier snapshot current, and restores its columns and the table properties that later commits
 * replaced.
 * @throws ExpectedError if a column would lose its mask or row filter
 */
export const rollBackTable = async (context: CliContext, lake: Lake, rollback: Rollback): Promise<void> => {
  const { name, table, to } = rollback;
  const schema = restoredColumns(table, to, { dropped: true });
  for (const change of schema)
    if ('restore' in change) await requireProtectedNames(context, rollback, change.restore.fields);
  const properties = restoredProperties(table, to);
  await commit({ lake, pool: await context.postgres() }, { fence: 'none' }, [
    { table: name, rollbackTo: to, schema, ...(Object.keys(properties).length > 0 && { properties }) },
  ]);
};
