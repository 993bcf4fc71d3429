import type { Db } from '../../platform/postgres/pool.ts';
import type { Company, Content, Kind } from '../model/schema.ts';
import { companyAsKnown } from './known-at.ts';

/**
 * Returns a record at a past instant as known today, with the number of the version stored at that time.
 * Returns null if it was not stored yet. If retention has removed that version, the oldest remaining one is
 * used.
 */
export const readRecordAsOf = async <K extends Kind>(
  db: Db,
  { kind, key, at }: { kind: K; key: string; at: Date },
): Promise<{ content: Content<K>; version: number } | null> => {
  const { rows } = await db.query<{ version: number; content: Content<K>; isLater: boolean }>(
    `SELECT versao AS version, conteudo::json AS content, vigente_desde > $3 AS "isLater" FROM versoes_mandato
     WHERE tipo = $1 AND chave = $2 AND versao >= (
       SELECT coalesce(max(versao), 0) FROM versoes_mandato WHERE tipo = $1 AND chave = $2 AND vigente_desde <= $3)
     ORDER BY versao`,
    [kind, key, at],
  );
  const [base, ...later] = rows;
  if (!base || (base.isLater && base.version === 1)) return null;
  if (kind !== 'companies') return base;
  const versions = later.map(({ content }) => content as Company);
  return { version: base.version, content: companyAsKnown(base.content as Company, versions) as Content<K> };
};

/**
 * The condition that `column` is the CPF or CNPJ `document`, or a branch of it if that is a head office. It is a range,
 * so that an index serves it.
 */
export const isOrBranchOfSql = (column: string, document: string): string => {
  const end = (suffix: string): string =>
    `CASE WHEN ${document} LIKE '________0001__' THEN left(${document}, 8) || '${suffix}' ELSE ${document} END`;
  return `${column} BETWEEN ${end('000000')} AND ${end('ZZZZZZ')} AND length(${column}) = length(${document})`;
};

const representedSql = `
  WITH RECURSIVE afetados (documento) AS (
    SELECT d COLLATE "C" FROM unnest($1::text[]) d
    UNION
    SELECT p.chave FROM afetados a, LATERAL (
      SELECT chave FROM pessoas_mandato m WHERE ${isOrBranchOfSql('m.documento', 'a.documento')} OFFSET 0) p
  )`;

/** The names of the stored companies that a person or company represents, directly or through others. */
export const readRepresentedNames = async (db: Db, document: string, limit: number): Promise<string[]> => {
  const { rows } = await db.query<{ nome: string }>(
    `${representedSql}
     SELECT m.nome FROM afetados a JOIN mandatos m ON m.tipo = 'companies' AND m.chave = a.documento
     WHERE m.chave <> ALL ($1) ORDER BY m.nome LIMIT $2`,
    [[document], limit],
  );
  return rows.map(({ nome }) => nome);
};

/**
 * Expands CPFs and CNPJs with every stored company that they represent, directly or indirectly, and every
 * person who lists one of them as spouse. Spouses need this lookup because a dead or unknown spouse is not a
 * participant of the affected orders.
 */
export const withRepresented = async (db: Db, documents: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ documento: string }>(
    `${representedSql}
     SELECT documento FROM afetados
     UNION SELECT chave FROM versoes_mandato WHERE tipo = 'people' AND conteudo::json->>'spouse' = ANY ($1)`,
    [documents],
  );
  return rows.map(({ documento }) => documento);
};
