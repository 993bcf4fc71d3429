/** What `lastro pipeline drop` must know about a pipeline. All of it works after the pipeline's file is gone. */
import { basename } from 'node:path';
import { findTable, type LakeDeps, ownerProperty, owningPipeline, transformOwner } from '../lake/lake.ts';
import { type IncidentDeps, reportOutcome } from '../platform/jobs/incidents.ts';
import { runLease } from '../platform/jobs/run-lease.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';
import { cadenceNames } from './definition/windows.ts';
import { showCapture } from './extract/bronze.ts';
import { goldTable } from './gold/gold.ts';
import { goldName } from './gold/refresh.ts';
import { pipelineTables } from './pipeline-tables.ts';
import type { Catalogue } from './registry.ts';
import { checksKind, pipelineKind } from './runs.ts';

export type StoredPipeline = {
  readonly name: string;
  /** The names of its gold models. */
  readonly gold: readonly string[];
  /** The tables that exist, silver first. */
  readonly tables: readonly string[];
  readonly windows: number;
  /** The leases of the runs that write its tables. */
  readonly leases: readonly string[];
};

/** The gold models that the pipeline declares, and those that its file built and that no other pipeline has taken. */
const goldOf = async (db: Db, { listed }: Catalogue, name: string): Promise<string[]> => {
  const { rows } = await db.query<{ kind: string; subject: string; file: string }>(
    `SELECT DISTINCT ON (kind, subject) kind, subject, details ->> 'file' AS file FROM runs
     WHERE (kind = $1 AND subject = $2 OR kind = $3) AND details ->> 'file' IS NOT NULL AND NOT details ? 'isDropped'
     ORDER BY kind, subject, seq DESC`,
    [pipelineKind, name, transformOwner],
  );
  const owners = new Map(
    listed.flatMap(({ pipeline }) =>
      (pipeline.gold ?? []).map((gold) => [gold.name, pipeline.name] as const),
    ),
  );

  // Files match by name, since a deployment may move their folder.
  const ownFile = rows.find(({ kind }) => kind === pipelineKind)?.file;
  const built = rows.filter(
    ({ kind, file }) => kind === transformOwner && ownFile && basename(file) === basename(ownFile),
  );
  const candidates = new Set([...owners.keys(), ...built.map(({ subject }) => goldName(subject))]);
  return [...candidates].filter((gold) => (owners.get(gold) ?? name) === name).sort();
};

/** Finds what is stored for a pipeline. A table of the same name that something else writes is left out. */
export const storedPipeline = async (
  { pool, lake }: Pick<LakeDeps, 'pool' | 'lake'>,
  catalogue: Catalogue,
  name: string,
): Promise<StoredPipeline> => {
  const tables: string[] = [];
  for (const each of pipelineTables(name)) {
    const table = await findTable(lake, each);
    if (table && owningPipeline(table) === name) {
      tables.push(each);
    }
  }

  const gold: string[] = [];
  for (const each of await goldOf(pool, catalogue, name)) {
    const table = await findTable(lake, goldTable(each));
    const owner = table?.metadata.properties[ownerProperty];
    if (!table || owner === 'pipelines') {
      gold.push(each);
    }
    if (owner === 'pipelines') {
      tables.push(goldTable(each));
    }
  }

  const { rows } = await pool.query<{ windows: number }>(
    'SELECT count(*)::int AS windows FROM intervals WHERE pipeline = $1 AND source = ANY ($2)',
    [name, cadenceNames],
  );
  const leases = [
    runLease(pipelineKind, name),
    runLease('checks', name),
    ...gold.map((each) => runLease(transformOwner, goldTable(each))),
  ];
  return { name, gold, tables, windows: rows[0]?.windows ?? 0, leases };
};

/** A replication slot on a source database, which is named without credentials. */
export type Slot = { readonly slot: string; readonly source: string };

/** Returns the replication slots that a pipeline last read, from the addresses in bronze. */
export const slotsOf = async (deps: LakeDeps, name: string): Promise<Slot[]> => {
  // Only a log's layout lists partitions. A read begins or ends with a page of the log, whose address has the slot.
  const { rows } = await deps.pool.query<{ id: string; file: string }>(
    `SELECT DISTINCT ON (page = 0) capture_id AS id, file FROM pipeline_sets s JOIN pipeline_captures USING (set_id)
     WHERE s.pipeline = $1 AND progress -> 'layout' ? 'partitions' AND file IS NOT NULL AND refused IS NULL
     ORDER BY page = 0, fetched_at DESC`,
    [name],
  );

  const slots = new Map<string, Slot>();
  for (const { id, file } of rows) {
    const address = String((await showCapture(deps, file, id))?.['endereco']);
    const [, source, slot] = /^(.*) slot (\w+) from /.exec(address) ?? [];
    if (source && slot) {
      slots.set(slot, { slot, source });
    }
  }
  return [...slots.values()];
};

/** The tables of the database that have a column `pipeline`, besides the ledger. */
export const pipelineRecords = [
  'pipeline_captures',
  'pipeline_sets',
  'pipeline_silver',
  'pipeline_checks',
  'pipeline_refills',
  'pipeline_replays',
  'kept_out_windows',
];

/** Deletes a pipeline's windows, responses' index and checks, and ends its alerts. Its runs stay, marked as dropped. */
export const forgetPipeline = async (tx: Tx, { name, gold, tables }: StoredPipeline): Promise<void> => {
  for (const table of pipelineRecords) {
    await tx.query(`DELETE FROM ${table} WHERE pipeline = $1`, [name]);
  }
  await tx.query('DELETE FROM pipeline_freshness WHERE table_name = ANY ($1)', [tables]);

  // Loads and consolidations use the ledger too, under names that a pipeline may also have.
  await tx.query(
    `WITH gone AS (DELETE FROM intervals WHERE pipeline = $1 AND source = ANY ($2) RETURNING id)
     DELETE FROM interval_history WHERE interval_id IN (SELECT id FROM gone)`,
    [name, cadenceNames],
  );
  await tx.query(
    `UPDATE runs SET details = details || '{"isDropped": true, "isRetired": true}'
     WHERE (kind = ANY ($1) AND subject = $2 OR kind = $3 AND subject = ANY ($4)) AND NOT details ? 'isDropped'`,
    [[pipelineKind, checksKind], name, transformOwner, gold.map(goldTable)],
  );
};

/** Resolves a dropped pipeline's incidents in ServiceNow, since no later run would. */
export const resolvePipelineIncidents = async (deps: IncidentDeps, name: string): Promise<void> => {
  const states = ['stale', 'stale_tables', 'source_log'].map((state) => `${pipelineKind}:${name}:${state}`);

  for (const id of [`${pipelineKind}:${name}`, `${checksKind}:${name}`, ...states]) {
    const subject = { id: `lastro:${id}`, title: `Pipeline ${name} was dropped`, part: 'Lastro pipelines' };
    await reportOutcome(deps, subject, { docs: 'docs/data/pipelines.md' });
  }
};
