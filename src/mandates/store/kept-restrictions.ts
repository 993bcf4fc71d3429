import type { Db } from '../../platform/postgres/pool.ts';
import { type KeptNotice, restrictedPattern, withKeptRestrictions } from '../model/kept-restrictions.ts';
import { type Entry, keyOf } from '../model/schema.ts';
import { rowOf } from './records.ts';

const everRestrictedSql = (kind: string, key: string): string =>
  `EXISTS (SELECT FROM versoes_mandato r WHERE (r.tipo, r.chave) = (${kind}, ${key}) AND r.conteudo ~ '${restrictedPattern}')`;

/** Returns an incoming record with the stored restrictions that it omits. */
export const keepingRestrictions = async (
  db: Db,
  entry: Entry,
  lifted: readonly string[],
): Promise<{ entry: Entry; notices: KeptNotice[] }> => {
  const { rows: versions } = await db.query<Entry>(
    `SELECT tipo AS kind, conteudo::json AS content FROM versoes_mandato
     WHERE tipo = $1 AND chave = $2 AND ${everRestrictedSql('$1', '$2')} ORDER BY versao DESC`,
    [entry.kind, keyOf(entry)],
  );
  return withKeptRestrictions(entry, versions, lifted);
};

const batchSize = 500;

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
  for (let start = 0; start < candidates.length; start += batchSize) {
    const { rows } = await db.query<Entry & { line: number; lifted: string[] }>(
      `SELECT tipo AS kind, conteudo::json AS content, linha AS line, lifted FROM staged
       WHERE tipo IN ('companies', 'people') AND chave = ANY ($1) ORDER BY linha`,
      [candidates.slice(start, start + batchSize).map(({ key }) => key)],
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
