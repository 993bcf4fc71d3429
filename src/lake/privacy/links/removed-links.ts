/** Records who owned a code, such as a customer number, before the last snapshot with that information is discarded. */

import { hash } from 'node:crypto';
import type { Pool } from 'pg';
import type { Config } from '../../../platform/config.ts';
import { openStream } from '../../../platform/duckdb/stream.ts';
import { openJournal } from '../../../platform/journal/journal.ts';
import type { Db } from '../../../platform/postgres/pool.ts';
import { type CodeOwner, storeFormerCodes } from '../../../platform/privacy/former-codes.ts';
import type { Hasher } from '../../../platform/privacy/person-codes.ts';
import { personIdsFromKeys } from '../../../platform/privacy/person-ids.ts';
import { cpfsIn } from '../../../shared/cpf-mentions.ts';
import { ancestry, type TableMetadata } from '../../iceberg/metadata.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import type { Lake } from '../../iceberg/table.ts';
import { findReadableTable } from '../../iceberg/unreadable.ts';
import { type ChangedFiles, changedFiles, type Removal, removalsOf } from '../../maintenance/removed-rows.ts';
import { policyOfTable } from '../../policies/decide.ts';
import { configuredPolicies } from '../../policies/policies.ts';
import { queryPlans } from '../../scan-groups.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { hasValueSql, subjectValueSql } from '../erasure/matching.ts';
import { withLakeDeps } from '../erasure/people.ts';
import { parseTarget, type Subject } from '../erasure/subjects.ts';
import { linkGraph, ownersOf, readLinkGraph } from './graph.ts';
import { targetCodeSql } from './scans.ts';

/**
 * Returns the commits in the current snapshot's ancestry that removed rows. Rolled-back snapshots are ignored, because
 * their rows may map a code to the wrong person.
 */
const removalsInEffect = (metadata: TableMetadata): Removal[] => {
  const line = new Set(
    ancestry(metadata, metadata['current-snapshot-id']).map((each) => each['snapshot-id']),
  );
  return removalsOf(metadata).filter(({ from }) => line.has(from));
};

const ownersIn = ({ target }: Subject, value: string): CodeOwner[] => {
  if (target) return [{ target, code: value }];

  const cpfs = cpfsIn(value);
  const companyKey = `${value
    .replace(/[ ./-]/g, '')
    .padStart(14, '0')
    .slice(0, 8)}/`;
  return (cpfs.length > 0 ? cpfs : [companyKey]).map((code) => ({ code }));
};

const storeRemoved = async (
  deps: LakeDeps,
  hasher: Hasher,
  { target, owner }: { target: string; owner: Subject },
  { before, after }: ChangedFiles,
): Promise<void> => {
  const { connection } = deps.session;
  const insert = (isPresent: boolean) => (rows: string, fields: readonly Field[]) =>
    `INSERT INTO links SELECT ${targetCodeSql(target, fields)}, ${subjectValueSql(owner, fields)}, ${isPresent} FROM ${rows}`;

  await connection.run('CREATE OR REPLACE TABLE links (code VARCHAR, holder VARCHAR, is_present BOOLEAN)');
  await queryPlans(deps, [before], insert(false));
  if (after) await queryPlans(deps, [after], insert(true));

  await using removed = await openStream(
    connection,
    `SELECT code, holder FROM links WHERE ${hasValueSql('code')} AND ${hasValueSql('holder')}
     GROUP BY 1, 2 HAVING NOT bool_or(is_present)`,
  );
  for await (const batch of removed.yieldRows()) {
    const codes = (batch as [string, string][]).flatMap(([code, value]) =>
      ownersIn(owner, value).map((each) => ({ code, owner: each })),
    );
    await storeFormerCodes(deps.pool, hasher, target, codes);
  }
};

/**
 * For each row removed from a table, stores keyed hashes of its code (such as a customer number) and of the code's
 * owner. With `isDropped`, all rows count as removed. Safe to kill and to repeat.
 */
export const rememberRemovedLinks = async (
  deps: { readonly config: Config; readonly pool: Pool; readonly lake: Lake },
  name: string,
  isDropped = false,
): Promise<void> => {
  const { config, pool, lake } = deps;
  const table = await findReadableTable(lake, name);
  if (!table) return;

  const { 'table-uuid': uuid, 'current-snapshot-id': current } = table.metadata;
  const history = removalsInEffect(table.metadata);
  if (history.length === 0 && !isDropped) return;

  const policies = await configuredPolicies(config, pool);
  const isPersonal = (await policyOfTable(lake, policies, table)).personal.size > 0;
  const graph = isPersonal ? await readLinkGraph({ lake, policies }) : linkGraph(policies, []);
  const links = [...graph.targets]
    .filter((target) => parseTarget(target).table === name)
    .flatMap((target) => ownersOf(graph, target).map((owner) => ({ target, owner })));
  if (links.length === 0) {
    await pool.query('DELETE FROM former_code_searches WHERE table_uuid = $1', [uuid]);
    return;
  }

  const rulesHash = hash('sha256', JSON.stringify(links));
  const { rows } = await pool.query<{ snapshots: string[] }>(
    'SELECT snapshots FROM former_code_searches WHERE table_uuid = $1 AND rules_hash = $2',
    [uuid, rulesHash],
  );
  const pending = history.filter(({ to }) => !rows[0]?.snapshots.includes(to ?? ''));
  if (isDropped && current) pending.push({ from: current, to: null });
  if (pending.length === 0) return;

  const hasher = personIdsFromKeys(await openJournal(config, pool, lake.store).secret(), []);
  await withLakeDeps(deps, async (tools) => {
    for (const removal of pending) {
      const files = await changedFiles(lake, table, removal);
      for (const link of links) await storeRemoved(tools, hasher, link, files);
    }
  });
  await pool.query(
    `INSERT INTO former_code_searches (table_uuid, rules_hash, snapshots) VALUES ($1, $2, $3)
     ON CONFLICT (table_uuid) DO UPDATE SET rules_hash = $2, snapshots = $3`,
    [uuid, rulesHash, history.map(({ to }) => to)],
  );
};

/**
 * Whether replacing `metadata` with `shortened` would drop a snapshot too early: before `rememberRemovedLinks` has
 * recorded who owned the codes in the rows that were removed from it.
 */
export const wouldLoseLinks = async (
  db: Db,
  metadata: TableMetadata,
  shortened: TableMetadata,
): Promise<boolean> => {
  const kept = new Set(shortened.snapshots.map((snapshot) => snapshot['snapshot-id']));
  const lost = removalsInEffect(metadata).filter(({ from }) => !kept.has(from));
  if (lost.length === 0) return false;

  const { rowCount } = await db.query(
    'SELECT FROM former_code_searches WHERE table_uuid = $1 AND NOT snapshots @> $2',
    [metadata['table-uuid'], lost.map(({ to }) => to)],
  );
  return rowCount === 1;
};
