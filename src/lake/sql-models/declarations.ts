import { localUser } from '../../platform/cli/local-user.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { CommitDeps } from '../commit.ts';
import type { Table } from '../iceberg/table.ts';
import { setProperties } from '../iceberg/tables.ts';
import { declassifiedProperty } from '../lineage/lineage.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { declarePersonal } from '../privacy/ownership.ts';

/**
 * Records a model's personal columns and its declassification (its exemption from the source tables' masks
 * and row filters). A change to the declassification is audited before it applies.
 */
export const declareProtection = async (
  { lake, pool }: CommitDeps,
  table: Table,
  { table: name, personal, declassify }: Pick<SqlModel, 'table' | 'personal' | 'declassify'>,
): Promise<Table> => {
  const declared = await declarePersonal(lake, table, personal);
  if (declared.metadata.properties[declassifiedProperty] === declassify) return declared;
  await recordAudit(pool, {
    at: lake.clock(),
    by: `local:${localUser()}`,
    action: declassify === undefined ? 'lake.reclassify' : 'lake.declassify',
    resource: name,
    detail: declassify === undefined ? {} : { reason: declassify },
  });
  return setProperties(lake, name, { [declassifiedProperty]: declassify ?? null });
};
