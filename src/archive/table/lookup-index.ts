import { createHash } from 'node:crypto';
import { mkdtempDisposable } from 'node:fs/promises';
import { join } from 'node:path';
import type { DuckDBConnection } from '@duckdb/node-api';
import {
  type Condition,
  commit,
  compactTable,
  copyOptions,
  type DataFile,
  ensureTable,
  type FencedDeps,
  fileColumn,
  findTable,
  importDataFile,
  inGroups,
  planFiles,
  projectToTable,
  type RewriteDeps,
  type ScanFile,
  type ScanPlan,
  scanLocations,
  scanSql,
  type Table,
  type TableDefinition,
} from '../../lake/lake.ts';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import { deskKeySql } from '../mapping/desk-key.ts';
import { recordOutdated } from './outdated-versions.ts';
import { archivedOrdersTable } from './schema.ts';

/** The index table that maps order, contract and client ids to the archive's data files. */
export const orderLookupTable = 'ordens.ordens_arquivadas_busca';

/**
 * The lookup table has one row per key (an order, contract or client id) and data file, plus one row of
 * `tipo` `arquivo` for each fully indexed file. Data files are immutable, so rows never become wrong, and a
 * file without an `arquivo` row is simply searched. The table may therefore be missing or stale without
 * affecting a report's results. (An index from keys to month and area could not distinguish "absent" from
 * "not indexed".)
 * `chave` is a 32-bit hash of the key. A collision only costs searching one more file, and rows of about five
 * bytes keep the table small.
 */
const orderLookupDefinition: TableDefinition = {
  columns: [
    { name: 'tipo', type: 'string', required: true },
    { name: 'chave', type: 'int', doc: 'Hash of the key; null for `arquivo`' },
    { name: 'arquivo', type: 'string', required: true, doc: 'Location of the data file' },
  ],
  partitionBy: [{ column: 'tipo', transform: 'identity' }],
  sortBy: [{ column: 'chave' }],
};

const orderKeyKinds = ['ordem', 'contrato', 'requisitante', 'participante'] as const;
type OrderKeyKind = (typeof orderKeyKinds)[number];
export type OrderKey = { readonly kind: OrderKeyKind; readonly value: string };

const keyColumns: { readonly [Kind in OrderKeyKind]: string } = {
  // An order is also found by the key of the desk order that it names.
  ordem: 'unnest([ordem_id, desk_key])',
  contrato: 'contrato_id',
  requisitante: 'cliente_requisitante_id',
  participante: 'unnest(cliente_participante_id)',
};

// MD5, because every engine has it and DuckDB's own hash may change between versions. It has no security role
// here.
const hashSql = (key: string): string => `CAST((md5_number(${key}) >> 96)::BIGINT - 2147483648 AS INTEGER)`;

const hashOf = (key: string): number => createHash('md5').update(key).digest().readUInt32LE(12) - 2147483648;

/** With more keys, the collisions of the hashes select most files anyway. */
export const maxLookupKeys = 20_000;

/** Number of data files that one statement indexes. */
const filesAtOnce = 32;

/**
 * The lookup table's partitions: one for the list of indexed files, and one for each kind of id (order,
 * contract, requester, participant).
 */
const fileKinds = ['arquivo', ...orderKeyKinds];

/**
 * Writes the lookup rows for the data files in `plan`, as one output file per lookup partition. Only nine
 * bytes per row are held and sorted: the kind of id, its hash, and a file number instead of the file's path.
 */
const writeRows = async (deps: RewriteDeps, lookup: Table, plan: ScanPlan): Promise<DataFile[]> => {
  const connection = await deps.session.connect();
  await using folder = await mkdtempDisposable(join(deps.session.folder, 'lookup-'));
  try {
    const types = `ENUM (${fileKinds.map(quoteText).join(', ')})`;
    await connection.run(`CREATE TEMP TABLE lookup_keys (tipo ${types}, chave INTEGER, arquivo INTEGER)`);
    let first = 0;
    for (const files of inGroups(deps, plan.files, filesAtOnce)) {
      await collectKeys({ ...deps, connection }, { ...plan, files }, first);
      first += files.length;
    }

    const paths = `[${plan.files.map(({ file }) => quoteText(file.path)).join(', ')}]`;
    const written: DataFile[] = [];
    for (const tipo of fileKinds) {
      const path = join(folder.path, `${tipo}.parquet`);
      const rows = `(SELECT chave, arquivo FROM lookup_keys WHERE tipo = ${quoteText(tipo)} ORDER BY chave, arquivo)`;
      const copied = await connection.run(
        `COPY (${await projectToTable(connection, lookup, `(SELECT ${quoteText(tipo)} AS tipo, chave, (${paths})[arquivo + 1] AS arquivo FROM ${rows})`)})
           TO ${quoteText(path)} (${copyOptions(lookup)})`,
      );
      if (Number((await copied.getRows())[0]?.[0]) === 0) continue;
      const session = { ...deps.session, connection };
      written.push(await importDataFile({ ...deps, session }, lookup, path, { partition: [tipo] }));
    }
    return written;
  } finally {
    connection.closeSync();
  }
};

/**
 * Adds the order, contract and client ids of the next group of data files, starting at index `first`, to
 * `lookup_keys`. Column `arquivo` is the file's index among all groups.
 */
const collectKeys = async (
  { files, connection }: RewriteDeps & { connection: DuckDBConnection },
  plan: ScanPlan,
  first: number,
): Promise<void> => {
  const batch = plan.files;
  using held = await files.holdScan(batch);
  const orders = `SELECT ${fileColumn} AS arquivo, ordem_id, contrato_id, cliente_requisitante_id, cliente_participante_id,
      ${deskKeySql} AS desk_key
    FROM ${scanSql(plan, held.localPath, { positions: true, firstFile: first })}`;
  const keys = orderKeyKinds.map(
    (kind) =>
      `SELECT ${quoteText(kind)} AS tipo, ${hashSql('k')} AS chave, arquivo
         FROM (SELECT ${keyColumns[kind]} AS k, arquivo FROM orders) WHERE k IS NOT NULL`,
  );
  await connection.run(
    `INSERT INTO lookup_keys
       WITH orders AS MATERIALIZED (${orders})
       SELECT DISTINCT tipo, chave, arquivo FROM (${keys.join(' UNION ALL ')})
       UNION ALL
       SELECT 'arquivo', NULL, unnest(range(${first}, ${first + batch.length}))`,
  );
};

/**
 * Whether a data file of the archive may hold an order with the queried ids. Always true for files that are
 * not indexed.
 */
type MayHold = (path: string) => boolean;

/** Lists of order, contract or client ids. A matching order has at least one from each list. */
type Search = readonly (readonly OrderKey[])[];

/**
 * Queries the lookup table for the data files that may answer each of several searches. Requires at least one key.
 * Returns null if there is no lookup table.
 */
export const searchOrderFiles = async (
  { lake, files, session }: RewriteDeps,
  searches: readonly Search[],
  signal?: AbortSignal,
): Promise<MayHold[] | null> => {
  const table = await findTable(lake, orderLookupTable);
  if (!table) return null;

  const hashed = searches.map((search) =>
    search.map((keys) => keys.map(({ kind, value }) => ({ kind, hash: hashOf(value) }))),
  );
  const wanted = hashed.flat(2);
  const hashes = [...new Set(wanted.map(({ hash }) => hash))];
  const keyFilter: Condition[] = [
    { column: 'tipo', op: 'in', values: [...new Set(wanted.map(({ kind }) => kind))] },
    { column: 'chave', op: 'in', values: hashes },
  ];
  const [known, keyed] = await Promise.all([
    planFiles(lake, table, { filter: [{ column: 'tipo', op: '=', value: 'arquivo' }] }),
    planFiles(lake, table, { filter: keyFilter }),
  ]);
  using held = await files.hold([...scanLocations(known), ...scanLocations(keyed)], signal);
  const rows = await allRows(
    session.connection,
    `SELECT tipo, NULL AS chave, arquivo FROM ${scanSql(known, held.localPath)} WHERE tipo = 'arquivo'
     UNION ALL
     SELECT tipo, chave, arquivo FROM ${scanSql(keyed, held.localPath)} WHERE chave IN (${hashes.join(', ')})`,
  );
  const covered = new Set(rows.flatMap((row) => (row.tipo === 'arquivo' ? [String(row.arquivo)] : [])));
  const rowsByKey = Map.groupBy(rows, (row) => `${row.tipo} ${row.chave}`);
  const filesOf = ({ kind, hash }: (typeof wanted)[number]): string[] =>
    rowsByKey.get(`${kind} ${hash}`)?.map((row) => String(row.arquivo)) ?? [];

  return hashed.map((search) => {
    const found = search.map((keys) => new Set(keys.flatMap(filesOf)));
    return (path) => !covered.has(path) || found.every((paths) => paths.has(path));
  });
};

/** `searchOrderFiles` for one search. */
export const findOrderFiles = async (deps: RewriteDeps, search: Search): Promise<MayHold | null> =>
  (await searchOrderFiles(deps, [search]))?.[0] ?? null;

/** Plans the files that may hold any version of these orders. */
export const planOrders = async (
  deps: RewriteDeps,
  archive: Table,
  orderIds: readonly string[],
): Promise<ScanPlan> => {
  if (orderIds.length > maxLookupKeys) return planFiles(deps.lake, archive);

  const plan = await planFiles(deps.lake, archive, {
    filter: [{ column: 'ordem_id', op: 'in', values: orderIds }],
  });
  if (orderIds.length === 0) return { ...plan, files: [] };

  const mayHold = await findOrderFiles(deps, [orderIds.map((value) => ({ kind: 'ordem', value }))]);
  return { ...plan, files: plan.files.filter(({ file }) => mayHold?.(file.path) ?? true) };
};

/** A refresh commits after this many rows, which bounds the work lost in an interruption. */
const rowsAtOnce = 5_000_000;

/** Minimum number of small files for compacting a lookup partition. */
const joinedFiles = 8;

/**
 * Makes the lookup table smaller and faster. It deletes the rows of data files that have left the archive,
 * then compacts small files. The row that marks a data file as indexed (`arquivo`) is deleted in the same
 * commit as the file's keys, so no file can appear indexed without its keys. Safe to interrupt.
 */
export const compactOrderLookup = async (deps: FencedDeps): Promise<void> => {
  const [archive, lookup] = [
    await findTable(deps.lake, archivedOrdersTable),
    await findTable(deps.lake, orderLookupTable),
  ];
  if (!archive || !lookup) return;
  const live = new Set((await planFiles(deps.lake, archive)).files.map(({ file }) => file.path));
  const gone = (await knownFiles(deps, lookup)).filter((path) => !live.has(path));
  if (gone.length > 0)
    await commit(deps, { fence: deps.fence }, [
      { table: lookup, deleteWhere: [{ column: 'arquivo', op: 'in', values: gone }], using: deps },
    ]);
  await compactTable(deps, orderLookupTable, { worth: (files) => files.length >= joinedFiles });
};

/** Returns the paths of the data files that the lookup table has indexed. */
const knownFiles = async ({ lake, files, session }: RewriteDeps, lookup: Table): Promise<string[]> => {
  const plan = await planFiles(lake, lookup, { filter: [{ column: 'tipo', op: '=', value: 'arquivo' }] });
  using held = await files.hold(scanLocations(plan));
  const sql = `SELECT arquivo FROM ${scanSql(plan, held.localPath)} WHERE tipo = 'arquivo'`;
  return (await allRows(session.connection, sql)).map((row) => String(row.arquivo));
};

/**
 * Indexes the archive files that the lookup lacks, and returns their count. Safe to interrupt and repeat;
 * reports search unindexed files in the meantime. Also lists the outdated versions.
 */
export const refreshOrderLookup = async (deps: FencedDeps, signal?: AbortSignal): Promise<number> => {
  const archive = await findTable(deps.lake, archivedOrdersTable);
  if (!archive) return 0;
  const lookup = await ensureTable(deps.lake, orderLookupTable, orderLookupDefinition);
  const known = new Set(await knownFiles(deps, lookup));
  const plan = await planFiles(deps.lake, archive);
  const missing = plan.files.filter(({ file }) => !known.has(file.path));
  for (let at = 0; at < missing.length; ) {
    signal?.throwIfAborted();
    const batch: ScanFile[] = [];
    for (let records = 0; records < rowsAtOnce && at < missing.length; at++) {
      const file = missing[at] as ScanFile;
      batch.push(file);
      records += file.file.records;
    }
    const add = await writeRows(deps, lookup, { ...plan, files: batch });
    await commit(deps, { fence: deps.fence }, [{ table: lookup, append: add }]);
  }

  await recordOutdated(deps, { archive, plan, planOrders: (ids) => planOrders(deps, archive, ids) }, signal);
  return missing.length;
};
