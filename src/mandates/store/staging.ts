import type { Pool } from 'pg';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { Instructions } from '../model/incoming.ts';
import type { KeptNotice } from '../model/kept-restrictions.ts';
import type { Entry, Kind } from '../model/schema.ts';
import type { DocumentFacts } from './documents.ts';
import { everRestrictedSql, keepingRestrictions } from './kept-restrictions.ts';
import { lockMandates, type Provenance, type RecordRow, recordColumns, rowOf } from './records.ts';
import { activateKeepingPowers } from './usual-powers.ts';

export type Counts = { created: number; changed: number; unchanged: number };

/**
 * A document cited by a record that is being imported. If `file` is null, the document must already be
 * stored.
 */
export type StagedDocument = {
  party: string;
  line: number;
  sha256: string;
  file: (DocumentFacts & { path: string }) | null;
};

const batchRows = 200;

/**
 * Collects the records of an imported file in temporary tables, outside any transaction. A transaction that
 * stayed open while the file is parsed would delay `GET /v1/messages` and the sealing of the audit log.
 */
export const openStaging = async (pool: Pool) => {
  const client = await pool.connect();
  const db: Db = client;
  let rows: object[] = [];
  let documents: object[] = [];
  const flush = async (): Promise<void> => {
    const [records, files] = [JSON.stringify(rows), JSON.stringify(documents)];
    [rows, documents] = [[], []];
    await db.query(
      `WITH registros AS (INSERT INTO staged SELECT * FROM json_populate_recordset(NULL::staged, $1))
       INSERT INTO staged_documents SELECT * FROM json_populate_recordset(NULL::staged_documents, $2)`,
      [records, files],
    );
  };
  await db
    .query(
      `SET statement_timeout = 0;
       CREATE TEMP TABLE staged (${recordColumns}, linha int, given_version int, lifted json, compared_version int);
       CREATE TEMP TABLE staged_documents (party text COLLATE "C", line int, sha256 text, file json)`,
    )
    .catch((error: unknown) => {
      client.release(true);
      throw error;
    });
  return {
    db,
    add: async (
      row: RecordRow,
      line: number,
      named: readonly StagedDocument[],
      { version, lifted }: Instructions,
    ): Promise<void> => {
      documents.push(...named);
      if (rows.push({ ...row, linha: line, given_version: version, lifted }) >= batchRows) await flush();
    },
    finish: async (): Promise<void> => {
      await flush();
      await db.query('ANALYZE staged; ANALYZE staged_documents');
    },
    // Closing the connection drops the temporary tables.
    [Symbol.dispose]: () => client.release(true),
  };
};

/** Mandate records that the imported file lists more than once. */
export const stagedDuplicates = async (db: Db): Promise<{ line: number; first: number }[]> =>
  (
    await db.query<{ line: number; first: number }>(
      `SELECT line, first FROM (SELECT linha AS line, min(linha) OVER w AS first, row_number() OVER w AS n
         FROM staged WINDOW w AS (PARTITION BY tipo, chave ORDER BY linha)) s WHERE n > 1 ORDER BY line LIMIT 10000`,
    )
  ).rows;

/**
 * Returns the line numbers of imported records that cite a document hash found neither in the import nor in
 * the database.
 */
export const stagedUnknownDocuments = async (db: Db): Promise<number[]> =>
  (
    await db.query<{ line: number }>(
      `SELECT line FROM staged_documents s WHERE file IS NULL
         AND NOT EXISTS (SELECT FROM documentos_mandato d WHERE d.hash_sha256 = s.sha256)
         AND NOT EXISTS (SELECT FROM staged_documents f WHERE f.sha256 = s.sha256 AND f.file IS NOT NULL)
       ORDER BY line LIMIT 10000`,
    )
  ).rows.map(({ line }) => line);

/**
 * Adds to the staged records the stored restrictions that they omit, and notes the version that each was compared
 * with. Returns what was kept, by line.
 */
export const keepStagedRestrictions = async (db: Db): Promise<(KeptNotice & { line: number })[]> => {
  const { rows: candidates } = await db.query<{ key: string }>(
    `WITH compared AS (
       UPDATE staged s SET compared_version = m.versao FROM mandatos m WHERE (m.tipo, m.chave) = (s.tipo, s.chave)
       RETURNING s.tipo, s.chave, s.linha, m.hash_sha256 <> s.hash_sha256 AS differs
     )
     SELECT chave AS key FROM compared c
     WHERE differs AND tipo IN ('companies', 'people') AND ${everRestrictedSql('c.tipo', 'c.chave')} ORDER BY linha`,
  );

  const notices: (KeptNotice & { line: number })[] = [];
  for (let start = 0; start < candidates.length; start += batchRows) {
    const { rows } = await db.query<Entry & { line: number; lifted: string[] }>(
      `SELECT tipo AS kind, conteudo::json AS content, linha AS line, lifted FROM staged
       WHERE tipo IN ('companies', 'people') AND chave = ANY ($1) ORDER BY linha`,
      [candidates.slice(start, start + batchRows).map(({ key }) => key)],
    );

    const changed: object[] = [];
    for (const { line, lifted, ...given } of rows) {
      const kept = await keepingRestrictions(db, given, lifted);
      if (kept.notices.length > 0) changed.push(rowOf(kept.entry));
      notices.push(...kept.notices.map((notice) => ({ ...notice, line })));
    }
    await db.query(
      `UPDATE staged s SET conteudo = k.conteudo, hash_sha256 = k.hash_sha256, pessoas = k.pessoas
       FROM json_populate_recordset(NULL::staged, $1) k WHERE (k.tipo, k.chave) = (s.tipo, s.chave)`,
      [JSON.stringify(changed)],
    );
  }
  return notices;
};

const changesStoredSql = 'staged s JOIN mandatos m USING (tipo, chave) WHERE m.hash_sha256 <> s.hash_sha256';

/** The imported records that would overwrite a later version than the one that they were edited from. */
export const stagedStale = async (db: Db): Promise<{ line: number; given: number; stored: number }[]> =>
  (
    await db.query<{ line: number; given: number; stored: number }>(
      `SELECT linha AS line, given_version AS given, versao AS stored FROM ${changesStoredSql} AND given_version < versao
       ORDER BY linha LIMIT 10000`,
    )
  ).rows;

/** Whether a record that the import would change has been stored anew since the two were compared. */
export const isStagedOutdated = async (db: Db): Promise<boolean> => {
  const { rows } = await db.query(
    `SELECT FROM ${changesStoredSql} AND compared_version IS DISTINCT FROM versao LIMIT 1`,
  );
  return rows.length > 0;
};

/** Counts the imported records that are new, changed or unchanged, by record type (companies, people, …). */
export const stagedCounts = async (db: Db): Promise<Partial<Record<Kind, Counts>>> => {
  const { rows } = await db.query<Counts & { tipo: Kind }>(
    `SELECT tipo, count(*) FILTER (WHERE m.versao IS NULL)::int AS created,
       count(*) FILTER (WHERE m.hash_sha256 <> s.hash_sha256)::int AS changed,
       count(*) FILTER (WHERE m.hash_sha256 = s.hash_sha256)::int AS unchanged
     FROM staged s LEFT JOIN mandatos m USING (tipo, chave) GROUP BY tipo ORDER BY tipo`,
  );
  return Object.fromEntries(rows.map(({ tipo, ...counts }) => [tipo, counts]));
};

/** Yields the staged document files whose content may not be in the object store yet. */
export async function* stagedFiles(db: Db): AsyncGenerator<{ sha256: string; path: string }> {
  await db.query('CREATE INDEX ON staged_documents (sha256)');
  for (let after = ''; ; ) {
    const { rows } = await db.query<{ sha256: string; path: string }>(
      `SELECT DISTINCT ON (sha256) sha256, file->>'path' AS path FROM staged_documents s
       WHERE file IS NOT NULL AND sha256 > $1 AND NOT EXISTS (SELECT FROM documentos_mandato d WHERE d.hash_sha256 = s.sha256)
       ORDER BY sha256 LIMIT 500`,
      [after],
    );
    yield* rows;
    if (rows.length < 500) return;
    after = rows.at(-1)?.sha256 ?? '';
  }
}

/**
 * Commits all staged records and documents atomically. `check` runs under the lock and can abort by throwing.
 * @param provenance called under the lock, so that versions are dated as close to their commit as possible
 */
export const commitStaged = async (
  db: Db,
  provenance: () => Provenance,
  check?: (tx: Tx) => Promise<void>,
): Promise<Partial<Record<Kind, Counts>>> => {
  const tx = db as Tx;
  // After an error the caller closes the connection, which rolls back.
  await tx.query('BEGIN');
  await lockMandates(tx);
  await check?.(tx);
  const counts = await stagedCounts(tx);
  const change = provenance();
  const stored = await activateKeepingPowers(tx, { table: 'staged' }, change);
  await tx.query(
    `INSERT INTO documentos_mandato (parte, hash_sha256, nome, tipo_midia, tamanho, enviado_por, enviado_em)
     SELECT s.party, s.sha256, coalesce(s.file->>'name', d.nome), coalesce(s.file->>'mediaType', d.tipo_midia),
       coalesce((s.file->>'size')::int, d.tamanho), $1, $2
     FROM (SELECT party, sha256, first_value(file) OVER (PARTITION BY sha256 ORDER BY file IS NULL) AS file FROM staged_documents) s
       LEFT JOIN LATERAL (SELECT * FROM documentos_mandato WHERE hash_sha256 = s.sha256 LIMIT 1) d ON true
     ON CONFLICT DO NOTHING`,
    [change.author, change.at],
  );
  await tx.query('COMMIT');
  if (stored > 1_000) await db.query('ANALYZE mandatos, versoes_mandato, pessoas_mandato');
  return counts;
};
