import { localUser } from '../../platform/cli/local-user.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { Notice } from '../../shared/notice.ts';
import type { CommitDeps } from '../commit.ts';
import type { Table } from '../iceberg/table.ts';
import { setProperties } from '../iceberg/tables.ts';
import {
  declassificationChanges,
  declassifiedColumnOf,
  recordedDeclassification,
} from '../lineage/declassification.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { declarePersonal } from '../privacy/ownership.ts';
import { declassifiedColumnMissingNotice, formerCommentNotice } from './notices.ts';
import type { ModelDeps } from './result.ts';

/** What a model's definition says about the protection of its table. */
export type DeclaredProtection = Pick<SqlModel, 'table' | 'personal' | 'declassify' | 'declassifiedColumns'>;

/**
 * Records a model's personal columns and its declassification (its exemption from the source tables' masks
 * and row filters, or from one column's mask). A change to the declassification is audited before it applies.
 */
export const declareProtection = async (
  { lake, pool }: CommitDeps,
  table: Table,
  model: DeclaredProtection,
): Promise<Table> => {
  const declared = await declarePersonal(lake, table, model.personal);
  const changes = declassificationChanges(declared.metadata.properties, model);
  if (Object.keys(changes).length === 0) {
    return declared;
  }

  for (const [property, reason] of Object.entries(changes)) {
    const column = declassifiedColumnOf(property);
    await recordAudit(pool, {
      at: lake.clock(),
      by: `local:${localUser()}`,
      action: reason === null ? 'lake.reclassify' : 'lake.declassify',
      resource: model.table,
      detail: { ...(reason !== null && { reason }), ...(column !== undefined && { column }) },
    });
  }
  return setProperties(lake, model.table, changes);
};

/**
 * For a model whose file is unchanged since its last build: lifts no mask that this build left in place. Releases up to
 * 0.10.0 read `-- declassify COLUMN:` as a comment, so its author may not have meant to show the column.
 */
export const withoutFormerComments = (
  { notice }: Pick<ModelDeps, 'notice'>,
  table: Table,
  model: SqlModel,
): SqlModel => {
  const { declassifiedColumns: recorded = {} } = recordedDeclassification(table.metadata.properties);
  const former = Object.keys(model.declassifiedColumns ?? {}).filter(
    (name) => !Object.hasOwn(recorded, name),
  );
  if (former.length === 0) {
    return model;
  }

  for (const column of former) {
    notice?.(formerCommentNotice({ label: model.label, column }));
  }
  return { ...model, declassifiedColumns: recorded };
};

/** Returns a notice for each declassified column that the model's result lacks. */
export const unknownDeclassified = (
  { label, declassifiedColumns = {} }: SqlModel,
  columns: readonly { readonly name: string }[],
): Notice[] =>
  Object.keys(declassifiedColumns)
    .filter((column) => !columns.some(({ name }) => name.toLowerCase() === column))
    .map((column) => declassifiedColumnMissingNotice({ label, column }));
