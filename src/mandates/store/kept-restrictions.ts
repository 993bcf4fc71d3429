import type { Db } from '../../platform/postgres/pool.ts';
import { type KeptNotice, restrictedPattern, withKeptRestrictions } from '../model/kept-restrictions.ts';
import { type Entry, keyOf } from '../model/schema.ts';

/** SQL condition: some version of a record has a restriction to keep. */
export const everRestrictedSql = (kind: string, key: string): string =>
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
