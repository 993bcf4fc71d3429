/**
 * Files with the hashes of a data file's keys, from which a merge learns that a random key is new. They take about four
 * bytes a row. Data files never change, so a hash file is never stale, and a missing one only costs time.
 */
import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { literalPath, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { rowsIn } from '../iceberg/deletes.ts';
import { declaredPersonal } from '../iceberg/governance.ts';
import { keyOf } from '../iceberg/io.ts';
import { hashFileKey } from '../iceberg/key-hash-files.ts';
import type { ScanFile, ScanPlan } from '../iceberg/scan/scan.ts';
import type { Table } from '../iceberg/table.ts';
import type { RewriteDeps } from '../maintenance/compact.ts';
import { inFewestGroups } from '../maintenance/matching-files.ts';
import { scanRanges } from '../scan.ts';
import { joinToKeys } from './join-to-keys.ts';

/** A smaller file's key column is read as fast as its hashes. */
const minFileRows = 10_000;

/** Hashes are written once the files without them have this many rows together. */
const minUnhashedRows = 500_000;

/** For each type that a hashed key may have, the type whose text is hashed. Widening a column keeps that text. */
const hashedTypes: Readonly<Record<string, string>> = {
  string: 'VARCHAR',
  uuid: 'UUID',
  int: 'BIGINT',
  long: 'BIGINT',
  date: 'DATE',
};

export type KeyHashes = {
  /** Leaves out the files whose hashes show that they have none of the keys in the relation `keys`. */
  readonly mayHold: (files: readonly ScanFile[], keys: string) => Promise<ScanFile[]>;
  /** Writes the hashes that `mayHold` lacked for these files. */
  readonly complete: (files: readonly ScanFile[]) => Promise<void>;
};

const noHashes: KeyHashes = { mayHold: async (files) => [...files], complete: async () => {} };

/** Only a key with text has hashes, since numbers are as quick to read. A personal key has none: they would reveal it. */
export const openKeyHashes = async (
  deps: RewriteDeps,
  { metadata }: Table,
  plan: ScanPlan,
  key: readonly string[],
): Promise<KeyHashes> => {
  const { store } = deps.lake;
  const fields = key.flatMap((column) => plan.schema.fields.find(({ name }) => name === column) ?? []);
  const types = fields.map(({ type }) => String(type));
  const isPersonal = declaredPersonal(metadata.properties).some(([column]) => key.includes(column));
  const isHashable =
    fields.length === key.length &&
    types.every((type) => type in hashedTypes) &&
    types.some((type) => type === 'string' || type === 'uuid');
  const tableKey = keyOf(store, metadata.location);
  if (isPersonal || !isHashable || !tableKey) {
    return noHashes;
  }

  // MD5's text is the same in every version of DuckDB, which its `hash` is not.
  const texts = fields.map(({ name, type }) => `${quoteName(name)}::${hashedTypes[String(type)]}`);
  const hashSql = `('0x' || left(md5(concat_ws(chr(31), ${texts.join(', ')})), 12))::BIGINT`;

  const folder = `${tableKey.replace(/\/+$/, '')}/`;
  const fieldIds = fields.map(({ id }) => id);
  const hashKeyOf = ({ file }: ScanFile): string | undefined => {
    const dataKey = keyOf(store, file.path);
    return dataKey?.startsWith(folder) ? hashFileKey(folder, fieldIds, dataKey) : undefined;
  };

  const listed = await Array.fromAsync(store.list(hashFileKey(folder, fieldIds, folder)), (each) => each.key);
  const stored = new Set<string | undefined>(listed);
  const isHashed = (file: ScanFile): boolean => stored.has(hashKeyOf(file));

  const mayHold: KeyHashes['mayHold'] = async (files, keys) => {
    const possible = files.filter((file) => !isHashed(file));

    for (const group of inFewestGroups(deps, files.filter(isHashed))) {
      const locations = group.map((file) => `${store.url}/${hashKeyOf(file)}`);
      using held = await deps.files.hold(locations);
      const paths = locations.map((location) => literalPath(held.localPath(location)));
      const found = await joinToKeys(
        deps,
        `SELECT DISTINCT file_index::INT AS at FROM read_parquet([${paths.join(', ')}], hive_partitioning = false)
         SEMI JOIN (SELECT ${hashSql} AS hash FROM ${keys}) USING (hash)`,
      );
      possible.push(...found.flatMap(({ at }) => group[Number(at)] ?? []));
    }
    return possible;
  };

  const complete: KeyHashes['complete'] = async (files) => {
    const lacking = files.filter((each) => each.file.records >= minFileRows && !isHashed(each));
    if (rowsIn(lacking.map(({ file }) => file)) < minUnhashedRows) {
      return;
    }

    for (const each of lacking) {
      const hashKey = hashKeyOf(each);
      if (hashKey === undefined) continue;

      // Sorted hashes are stored as their differences.
      const local = join(deps.session.folder, `${randomUUID()}.parquet`);
      using rows = await scanRanges(deps, { ...plan, files: [{ file: each.file, deletes: [] }] });
      await deps.session.connection.run(
        `COPY (SELECT ${hashSql} AS hash FROM ${rows.relation} ORDER BY hash) TO ${quoteText(local)}
         (FORMAT parquet, PARQUET_VERSION v2, COMPRESSION uncompressed, PRESERVE_ORDER true)`,
      );
      await store.put(hashKey, createReadStream(local));
      await rm(local);
    }
  };

  return { mayHold, complete };
};
