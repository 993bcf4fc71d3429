import { hash } from 'node:crypto';
import type { Pool } from 'pg';
import type { Config } from '../../../platform/config.ts';
import { type Db, transaction } from '../../../platform/postgres/pool.ts';
import { type Hold, readHolds } from '../../../platform/privacy/holds.ts';
import { counted } from '../../../shared/wording/counted.ts';
import { formatTableName } from '../../iceberg/catalog.ts';
import { heldNamespace, heldSourceProperty } from '../../iceberg/governance.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import type { Policies } from '../../iceberg/policy-schema.ts';
import type { HeldCopy, Lake, Table } from '../../iceberg/table.ts';
import { findTable, listTables } from '../../iceberg/tables.ts';
import { findReadableTable } from '../../iceberg/unreadable.ts';
import { rawKindOf, sideTableOf } from '../../layouts/side-tables.ts';
import { recordedLineages, savedAtProperty } from '../../lineage/lineage.ts';
import { requireCurrentCatalog } from '../../maintenance/expired-files.ts';
import { type Removal, removalsOf } from '../../maintenance/removed-rows.ts';
import { policyOfTable } from '../../policies/decide.ts';
import { builtInTables, configuredPolicies } from '../../policies/policies.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { withLakeDeps } from '../erasure/people.ts';
import { declaredSubjects, isLink } from '../erasure/subjects.ts';
import { refreshHeldCodes } from '../links/held-codes.ts';
import { copyHeldRows, releaseRows } from './held-rows.ts';
import { describeRejecting, type RejectedBy } from './rejected-rows.ts';

type Deps = { readonly config: Config; readonly pool: Pool; readonly lake: Lake };

/** One process at a time changes the copies, so that none drops a copy on which another has just relied. */
const withCopies = <T>(deps: Deps, work: (tools: LakeDeps, holds: Hold[]) => Promise<T>): Promise<T> =>
  transaction(deps.pool, async (tx) => {
    await tx.query('SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0');
    await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('held rows', 0))");

    const holds = await readHolds(tx);
    return withLakeDeps(deps, (tools) => work(tools, holds));
  });

/** Lastro's own tables and SQL models repeat records that a hold keeps at their source. */
const isDerived = async ({
  name,
  metadata: { properties },
}: Pick<Table, 'name' | 'metadata'>): Promise<boolean> => {
  const isModel = recordedLineages(properties).length > 0 && !(savedAtProperty in properties);
  return isModel || heldSourceProperty in properties || (await builtInTables()).has(formatTableName(name));
};

/**
 * The version of the algorithm that finds rows under a legal hold. It is part of `rulesHash`, so that a search done by
 * another version is repeated instead of trusted.
 */
const searchVersion = 3;

const keyOf = ({ from, to }: Removal): string => `${from} ${to}`;

/** If a table is a quarantine, describes the table that rejected its rows. */
const findRejecting = async (
  lake: Lake,
  policies: Policies,
  quarantine: Table,
): Promise<RejectedBy | undefined> => {
  const name = sideTableOf(formatTableName(quarantine.name), quarantine.metadata.properties)?.of;
  if (!name || !rawKindOf(quarantine)?.endsWith('Quarantine')) return undefined;

  const table = await findTable(lake, name);
  if (!table) return undefined;
  return describeRejecting({ name, table, policy: await policyOfTable(lake, policies, table) }, quarantine);
};

/** Implements `LakeHolds.keep`. */
export const keepHeldRows = async (deps: Deps, name: string, isDropped = false): Promise<HeldCopy[]> => {
  const { config, pool, lake } = deps;
  const inForce = await readHolds(pool);
  const table = inForce.length > 0 ? await findReadableTable(lake, name) : null;
  if (!table || (await isDerived(table))) return [];

  const { 'table-uuid': uuid, 'current-snapshot-id': current } = table.metadata;
  const policies = await configuredPolicies(config, pool);
  const policy = await policyOfTable(lake, policies, table, 'all');
  const history = removalsOf(table.metadata);
  if (history.length === 0 && !isDropped) return [];

  const rejectedBy = await findRejecting(lake, policies, table);
  const isLinked =
    Boolean(rejectedBy?.targets.length) ||
    declaredSubjects(policy, currentSchema(table.metadata)).some(isLink);
  const heldCodes = isLinked ? await withLakeDeps(deps, (tools) => refreshHeldCodes(tools, inForce)) : [];
  const rulesHash = hash(
    'sha256',
    JSON.stringify([
      searchVersion,
      inForce,
      heldCodes,
      policy.readers,
      policy.area,
      [...policy.personal],
      rejectedBy,
    ]),
  );
  const { rows } = await pool.query<{ changes: string[] }>(
    'SELECT changes FROM held_row_searches WHERE table_uuid = $1 AND rules_hash = $2',
    [uuid, rulesHash],
  );

  const pending = history.filter((removal) => !rows[0]?.changes.includes(keyOf(removal)));
  if (isDropped && current) pending.push({ from: current, to: null });
  if (pending.length === 0) return [];

  return withCopies(deps, async (tools, holds) => {
    const copies: HeldCopy[] = [];
    for (const removal of pending) {
      const copy = await copyHeldRows(
        tools,
        { holds, heldCodes },
        { name, table, policy, rejectedBy },
        removal,
      );
      if (copy) copies.push(copy);
    }

    await pool.query(
      `INSERT INTO held_row_searches (table_uuid, rules_hash, changes) VALUES ($1, $2, $3)
       ON CONFLICT (table_uuid) DO UPDATE SET rules_hash = $2, changes = $3`,
      [uuid, rulesHash, history.map(keyOf)],
    );
    return copies;
  });
};

/** Implements `LakeHolds.mayShorten`. It runs inside a commit, so it leaves the copying to the next maintenance. */
export const mayShorten = async (
  db: Db,
  table: Pick<Table, 'name' | 'metadata'>,
  shortened: Table['metadata'],
): Promise<boolean> => {
  const { 'table-uuid': uuid, 'current-snapshot-id': current } = table.metadata;
  const kept = new Set(shortened.snapshots.map((snapshot) => snapshot['snapshot-id']));
  const lost = removalsOf(table.metadata).filter(({ from }) => !kept.has(from));
  if (lost.length === 0 || (await isDerived(table)) || (await readHolds(db)).length === 0) return true;

  const { rows } = await db.query<{ changes: string[] }>(
    'SELECT changes FROM held_row_searches WHERE table_uuid = $1',
    [uuid],
  );
  const searched = new Set(rows[0]?.changes);
  // A snapshot that was rolled back was compared with whichever was current then.
  return lost.every((removal) =>
    removal.to === current
      ? searched.values().some((key) => key.startsWith(`${removal.from} `))
      : searched.has(keyOf(removal)),
  );
};

/** Implements `LakeHolds.release`. */
export const releaseHeldRows = async (deps: Deps): Promise<void> => {
  const { lake } = deps;
  const names = (await listTables(lake, heldNamespace)).map(formatTableName);
  if (names.length === 0) return;
  await requireCurrentCatalog(lake);

  await withCopies(deps, async (tools, holds) => {
    const heldCodes = await refreshHeldCodes(tools, holds);
    for (const name of names) {
      const table = await findTable(lake, name);
      if (!table || !(heldSourceProperty in table.metadata.properties)) continue;

      await releaseRows(
        tools,
        { holds, heldCodes },
        {
          name,
          table,
          policy: await policyOfTable(lake, tools.policies, table),
        },
      );
    }
  });
};

export const heldCopyText = ({ table, rows, holds }: HeldCopy): string =>
  `the legal hold ${holds.join(', ')} keeps ${counted(rows, 'removed row')} in ${table} until it is lifted`;
