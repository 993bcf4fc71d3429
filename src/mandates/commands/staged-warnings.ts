import type { Db } from '../../platform/postgres/pool.ts';
import { keptPowerFields, keptPowerFindings } from '../changes/kept-powers.ts';
import { stagedMisspeltProducts } from '../changes/misspelt-products.ts';
import type { FileIssue } from '../file/read.ts';
import type { Entry } from '../model/schema.ts';

const batchSize = 500;

const changedSql = `
  FROM staged s JOIN mandatos m USING (tipo, chave) JOIN versoes_mandato v USING (tipo, chave, versao)
  WHERE m.hash_sha256 <> s.hash_sha256 AND tipo = 'people'`;

/**
 * Warns about imported records that keep signing powers that were probably meant to end. This checks
 * the whole file, because the preview covers only its first few records.
 */
export const stagedKeptPowers = async (db: Db, now: Date): Promise<FileIssue[]> => {
  const { rows: candidates } = await db.query<{ key: string }>(
    `SELECT chave AS key ${changedSql} AND v.conteudo || s.conteudo ~ $1 ORDER BY linha`,
    [keptPowerFields.join('|')],
  );

  const warnings: FileIssue[] = [];
  for (let start = 0; start < candidates.length; start += batchSize) {
    const { rows } = await db.query<Entry & { before: object; line: number }>(
      `SELECT tipo AS kind, s.conteudo::json AS content, v.conteudo::json AS before, linha AS line
       ${changedSql} AND chave = ANY ($1) ORDER BY linha`,
      [candidates.slice(start, start + batchSize).map(({ key }) => key)],
    );
    for (const row of rows)
      for (const { field, message } of keptPowerFindings(row.before, row, now))
        warnings.push({ line: row.line, field, message });
  }
  return warnings;
};

/** Warns about the products in the whole file that seem misspelt. */
export const stagedProductWarnings = async (db: Db): Promise<FileIssue[]> =>
  (await stagedMisspeltProducts(db)).map(({ line, finding: { field, message } }) => ({
    line,
    field,
    message,
  }));
