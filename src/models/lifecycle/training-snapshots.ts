/** Tags keep a version's training snapshots from expiring, so that it can be reproduced, until someone unpins them. */
import { createTag, dropTag, findTable, type Lake } from '../../lake/lake.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { type KeysDeps, storeTrainingKeys } from '../monitoring/training-keys.ts';
import type { TrainingAsOf } from '../training/people.ts';
import { readProvenance, type Version } from '../versions/versions.ts';

const tagOf = ({ model, number }: Version): string => `modelo-${model}-${number}`;

export const pinSnapshots = async (
  lake: Lake,
  tx: Tx,
  version: Version,
  { snapshots }: TrainingAsOf,
): Promise<void> => {
  for (const [table, snapshotId] of Object.entries(snapshots)) {
    await createTag(lake, table, { tag: tagOf(version), snapshotId, tx });
  }
};

/** Lets a version's snapshots expire, and returns the tables in which it still pinned one. */
export const unpinSnapshots = async (
  deps: KeysDeps,
  version: Version,
  { by, reason, at }: { by: string; reason: string; at: Date },
): Promise<string[]> => {
  const { lake, pool } = deps;
  await storeTrainingKeys(deps, version);

  const { moment } = await readProvenance(pool, version);
  const tables: string[] = [];
  for (const table of Object.keys(moment.snapshots)) {
    if ((await findTable(lake, table))?.metadata.refs[tagOf(version)]) tables.push(table);
  }
  if (tables.length === 0) return [];

  // The audit entry comes first, so that an interruption leaves no unrecorded removal.
  const { model, number, areaId } = version;
  const resource = `${model} ${number}`;
  await recordAudit(pool, { at, by, areaId, action: 'model.unpin', resource, detail: { reason, tables } });

  for (const table of tables) await dropTag(lake, table, tagOf(version));
  return tables;
};
