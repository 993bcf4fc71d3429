/** Decides whether a SQL model may write its table, and records the owner, readers, descriptions and masks there. */
import { declareDescriptions } from '../descriptions.ts';
import { formatReaders, ownerProperty, readersProperty } from '../iceberg/governance.ts';
import type { Table } from '../iceberg/table.ts';
import { setProperties } from '../iceberg/tables.ts';
import { lineageProperty } from '../lineage/lineage.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { isModelOwner, mayTakeOver } from '../model-registry/removed-definitions.ts';
import { builtHashes } from '../model-registry/staleness.ts';
import { claimTable, ensureTable, findTableToWrite, TableOwnerError } from '../privacy/ownership.ts';
import { declareProtection, withoutFormerComments } from './declarations.ts';
import { declaredLayout } from './layout.ts';
import type { ModelColumn, ModelDeps } from './result.ts';

type Deps = Pick<ModelDeps, 'lake' | 'pool' | 'notice'>;

const otherOwner = ({ metadata }: Table, { owner }: Pick<SqlModel, 'owner'>): string | undefined => {
  const current = metadata.properties[ownerProperty];
  return current === owner ? undefined : current;
};

/** The remedy for a definition whose table another kind of definition has derived. */
export const takeoverAdvice = (table: string): string =>
  `If you removed that definition, the next pass hands the table over, unless it was kept; or run \`lastro table drop ${table} --yes --force\``;

const declare = async (deps: Deps, table: Table, model: SqlModel): Promise<Table> =>
  declareProtection(deps, await declareDescriptions(deps.lake, table, model.descriptions), model);

/**
 * Updates the owner, readers and personal columns of the model's table, and returns the table; null if it does not
 * exist yet. A table that the model takes over stays as it is, until `prepareTable` has new rows for it.
 * @throws TableOwnerError
 */
export const claimModelTable = async (deps: Deps, model: SqlModel): Promise<Table | null> => {
  const { lake, pool } = deps;
  const table = await findTableToWrite(lake, model.table);
  if (!table) {
    return null;
  }

  const other = otherOwner(table, model);
  if (await mayTakeOver(pool, model.table, other)) {
    return table;
  }
  if (other !== undefined && isModelOwner(other)) {
    throw new TableOwnerError(
      model.table,
      `it belongs to ${other}`,
      model.owner,
      takeoverAdvice(model.table),
    );
  }

  const built = (await builtHashes(pool, [model.table])).get(model.table);
  const claimed = await claimTable(lake, table, {
    ...model,
    adopts: ({ metadata }) => built !== undefined || metadata.snapshots.length === 0,
  });
  return declare(deps, claimed, built === model.hash ? withoutFormerComments(deps, claimed, model) : model);
};

/** Whether a table exists, but has nothing of this model: the model takes it over, or its first build did not commit. */
export const isNewTo = (model: SqlModel, table: Table): boolean => {
  const { snapshots, properties } = table.metadata;
  return (
    otherOwner(table, model) !== undefined || (snapshots.length === 0 && !(lineageProperty in properties))
  );
};

/**
 * Creates the model's table, or takes over the one that `claimModelTable` found. This happens before the commit, because
 * a table created in a failed transaction would leave its folder behind.
 */
export const prepareTable = async (
  deps: Deps,
  model: SqlModel,
  columns: readonly ModelColumn[],
  found: Table | null,
): Promise<Table> => {
  const { table: name, owner, readers } = model;
  if (!found) {
    const definition = { owner, readers, columns, ...declaredLayout(model) };
    return declare(deps, await ensureTable(deps.lake, name, definition, () => false), model);
  }
  if (otherOwner(found, model) === undefined) {
    return found;
  }

  const owned = { [ownerProperty]: owner, [readersProperty]: formatReaders(readers) };
  return declare(deps, await setProperties(deps.lake, name, owned), model);
};
