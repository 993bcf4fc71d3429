// Rows under a legal hold that leave a table are copied to a table in `heldNamespace` before their snapshot goes.
// Pinning the snapshot instead would also keep everybody else's rows from erasure.

import { hash } from 'node:crypto';
import { allRows, quoteText } from '../../../platform/duckdb/session.ts';
import { type Hold, type RowHolds, rowHolds } from '../../../platform/privacy/holds.ts';
import type { OpenCode } from '../../../platform/privacy/person-codes.ts';
import { commit } from '../../commit.ts';
import { formatTableName } from '../../iceberg/catalog.ts';
import {
  descriptionProperty,
  heldGround,
  heldNamespace,
  heldSourceProperty,
  personalProperty,
  rawRowsProperty,
} from '../../iceberg/governance.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import { planFiles, type ScanPlan } from '../../iceberg/scan/scan.ts';
import { type Schema, withoutIds } from '../../iceberg/schema/schema.ts';
import type { HeldCopy, Table } from '../../iceberg/table.ts';
import { dropTable } from '../../iceberg/tables.ts';
import { expireSnapshots, listUnreferenced, purgeDroppedTable } from '../../maintenance/expire.ts';
import { countRows, stageRows } from '../../maintenance/matching-files.ts';
import { changedFiles, type Removal } from '../../maintenance/removed-rows.ts';
import { writeDataFiles } from '../../parquet/writer.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { mergePersonal, personalColumns, type TablePolicy } from '../../policies/table-policy.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { candidatesSql } from '../erasure/mentions.ts';
import { rowHoldSql } from '../erasure/rules.ts';
import { declaredSubjects } from '../erasure/subjects.ts';
import { ensureTable } from '../ownership.ts';
import { findHeldPseudonyms } from './held-pseudonyms.ts';
import { type RejectedBy, rejectedByProperty, rejectHoldSql } from './rejected-rows.ts';

/** The active legal holds, and the codes (such as customer numbers) of the people and companies that they cover. */
export type HoldsInForce = { readonly holds: readonly Hold[]; readonly heldCodes: readonly OpenCode[] };

/**
 * A table whose rows are copied for a legal hold. For a quarantine, `rejectedBy` describes the table that rejected the
 * rows.
 */
type Source = GovernedTable & { readonly rejectedBy?: RejectedBy | undefined };

/** SQL for the id of a hold that keeps a row from an erasure, or of one on a person whom any of its values names. */
export const holdSql = (
  { holds, heldCodes, heldPseudonyms }: HoldsInForce & Required<Pick<RowHolds, 'heldPseudonyms'>>,
  policy: TablePolicy,
  schema: Schema,
  rejectedBy?: RejectedBy,
): string => {
  const { broadHold, ...narrow } = { ...rowHolds(holds), heldCodes, heldPseudonyms };
  const isAboutPeople = declaredSubjects(policy, schema).length > 0;
  const asRow = rowHoldSql(policy, schema.fields, isAboutPeople ? { ...narrow, broadHold } : narrow);
  const byRule = rejectedBy
    ? `coalesce(${asRow}, ${rejectHoldSql(rejectedBy, { ...narrow, broadHold })})`
    : asRow;

  const people = holds.filter(({ kind }) => kind === 'person');
  if (people.length === 0) return byRule;

  const cpfs = `[${people.map(({ subject }) => Number(subject))}]::BIGINT[]`;
  const ids = `[${people.map(({ id }) => quoteText(id))}]`;
  const named = candidatesSql(schema.fields);
  return `coalesce(${byRule}, ${ids}[list_position(${cpfs}, list_intersect(${named}, ${cpfs})[1])])`;
};

/** Each schema and set of rules has its own copy, so that no value is converted and no mask is lost. */
const ensureCopy = (
  { lake }: LakeDeps,
  { name, table, policy, rejectedBy }: Source,
  schema: Schema,
): Promise<Table> => {
  const masks = [...personalColumns(policy, schema, currentSchema(table.metadata))];
  const personal = mergePersonal([
    ...policy.personal,
    ...masks.map(([column, shown]) => [column, { shown }] as const),
  ]);
  for (const [column, declared] of personal) personal.set(column, { ...declared, ground: heldGround });

  const columns = withoutIds(schema.fields);
  const properties = {
    [descriptionProperty]: `Linhas sob guarda legal que saíram de ${name}`,
    [heldSourceProperty]: JSON.stringify({ readers: policy.readers, area: policy.area }),
    [personalProperty]: JSON.stringify(Object.fromEntries(personal)),
    [`${rawRowsProperty}${name}`]: 'true',
    ...(rejectedBy && { [rejectedByProperty]: JSON.stringify(rejectedBy) }),
  };

  const suffix = hash('sha256', JSON.stringify([columns, properties])).slice(0, 8);
  const copy = `${heldNamespace}.${name.replaceAll('.', '_').slice(0, 200)}_${suffix}`;
  return ensureTable(lake, copy, { columns, properties, owner: 'legal holds', readers: 'admin' });
};

/** Copies the held rows that a change removed, unless the copy has them. Returns undefined if there are none. */
export const copyHeldRows = async (
  deps: LakeDeps,
  holds: HoldsInForce,
  source: Source,
  removal: Removal,
): Promise<HeldCopy | undefined> => {
  const { before, after } = await changedFiles(deps.lake, source.table, removal);
  const heldPseudonyms = await findHeldPseudonyms(deps, holds.holds, [before]);
  const holdIn = ({ schema }: ScanPlan): string =>
    holdSql({ ...holds, heldPseudonyms }, source.policy, schema, source.rejectedBy);

  await stageRows(deps, 'held_before', before, (rows) => `FROM ${rows} WHERE ${holdIn(before)} IS NOT NULL`);
  if (after)
    await stageRows(
      deps,
      'held_after',
      after,
      (rows) => `SELECT ${after.columns} FROM ${rows} WHERE ${holdIn(after)} IS NOT NULL`,
    );

  const removed = after ? '(FROM held_before EXCEPT ALL FROM held_after)' : 'held_before';
  const counts = await allRows(
    deps.session.connection,
    `SELECT ${holdIn(before)} AS __hold, count(*) AS __rows FROM ${removed} GROUP BY 1 ORDER BY 1`,
  );
  if (counts.length === 0) return undefined;

  const table = await ensureCopy(deps, source, before.schema);
  await stageRows(deps, 'held_copied', await planFiles(deps.lake, table), (rows) => `FROM ${rows}`);
  const append = await writeDataFiles(deps, table, `(FROM ${removed} EXCEPT ALL FROM held_copied)`);
  await commit(deps, { fence: 'none' }, [{ table, append }]);

  return {
    table: formatTableName(table.name),
    rows: counts.reduce((sum, count) => sum + Number(count['__rows']), 0),
    holds: counts.map((count) => String(count['__hold'])),
  };
};

/** Removes from a copy the rows that no hold covers any more. An empty copy is dropped once its files are gone. */
export const releaseRows = async (
  deps: LakeDeps,
  holds: HoldsInForce,
  { name, table, policy }: GovernedTable,
): Promise<void> => {
  const { lake } = deps;
  const plan = await planFiles(lake, table);
  const stored = table.metadata.properties[rejectedByProperty];
  const rejectedBy: RejectedBy | undefined = stored ? JSON.parse(stored) : undefined;
  const heldPseudonyms = await findHeldPseudonyms(deps, holds.holds, [plan]);
  const isHeld = `${holdSql({ ...holds, heldPseudonyms }, policy, plan.schema, rejectedBy)} IS NOT NULL`;
  const [held, all] = await countRows(deps, plan, [isHeld, 'true']);

  if (held !== all) {
    await stageRows(deps, 'held_still', plan, (rows) => `FROM ${rows} WHERE ${isHeld}`);
    const kept = await writeDataFiles(deps, table, '(FROM held_still)');
    await commit(deps, { fence: 'none' }, [{ table, replace: 'all', with: kept, forgetBounds: true }]);
  }
  await expireSnapshots(lake, name, { olderThan: new Date(8.64e15) });
  if (held !== 0) return;

  const { files } = await listUnreferenced(lake, name);
  if (!files.some(({ key }) => key.endsWith('.parquet')))
    await purgeDroppedTable(lake, await dropTable(lake, name));
};
