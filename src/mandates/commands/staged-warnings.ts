import type { Db } from '../../platform/postgres/pool.ts';
import { keptPowerFields, keptPowerFindings } from '../changes/kept-powers.ts';
import { stagedMisspeltProducts } from '../changes/misspelt-products.ts';
import type { FileIssue } from '../file/read.ts';
import type { Entry } from '../model/schema.ts';
import { stagedOmittedAreas } from '../store/staging.ts';

const batchSize = 500;

const changedSql = `
  FROM staged s JOIN mandatos m USING (tipo, chave) JOIN versoes_mandato v USING (tipo, chave, versao)
  WHERE m.hash_sha256 <> s.hash_sha256 AND tipo IN ('companies', 'people')`;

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

const maxAreasNamed = 10;

/**
 * Returns a note that names the active areas that a file with areas leaves out, since removing or renaming an area in
 * the file does not close it. It is no warning, because a file may well hold only some areas.
 */
export const omittedAreasNote = async (db: Db): Promise<string> => {
  const ids = await stagedOmittedAreas(db);
  if (ids.length === 0) {
    return '';
  }

  const named = ids.slice(0, maxAreasNamed);
  const more = ids.length > named.length ? ` and ${ids.length - named.length} more` : '';
  return `note: stored areas that are not in this file stay active: ${named.join(', ')}${more}. To close one, list it with "active: false"\n`;
};
