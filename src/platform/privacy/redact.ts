import { isLosslessNumber, parse, stringify } from 'lossless-json';
import { escapeIdentifier, type Pool } from 'pg';
import { cpfPattern } from '../../shared/cpf-mentions.ts';
import { transaction } from '../postgres/pool.ts';
import { type CataloguedTable, cataloguedTables } from './catalogue.ts';
import { isHeldResourceSql } from './holds.ts';
import { mentionSql, type Person } from './search.ts';

/** The placeholder that replaces an erased text. */
export const erasedText = 'Texto apagado';

/**
 * Redacts a JSON document: each string or number that contains the person's CPF, name or e-mail address is
 * replaced whole by a placeholder.
 */
const redactJson = (json: string, { cpf, aliases }: Person): string => {
  const pattern = new RegExp(cpfPattern(cpf));
  const names = (text: string): boolean =>
    pattern.test(text) || aliases.some((alias) => text.toLowerCase().includes(alias));
  const redacted = parse(json, (_, value) =>
    (typeof value === 'string' || isLosslessNumber(value)) && names(String(value)) ? erasedText : value,
  );
  return stringify(redacted) ?? json;
};

/** A SQL condition for the rows whose `column` names the person, and may be changed. */
const erasableSql = (
  { table, busy = 'false', resource }: CataloguedTable,
  column: string,
  person: Person,
): string => {
  const isHeld = resource ? isHeldResourceSql(`${table}.${resource}`) : 'false';
  return `${mentionSql(column, person)} AND NOT (${busy}) AND NOT ${isHeld}`;
};

const redactColumn = (db: Pool, declared: CataloguedTable, name: string, person: Person) =>
  transaction(db, async (tx) => {
    const [{ table }, column] = [declared, escapeIdentifier(name)];
    const { rows } = await tx.query<{ place: string; text: string; type: string }>(
      `SELECT ctid::text AS place, ${column}::text AS text, pg_typeof(${column})::text AS type FROM ${table}
       WHERE ${erasableSql(declared, name, person)} FOR UPDATE`,
    );
    for (const { place, text, type } of rows) {
      const value = type === 'text' ? erasedText : redactJson(text, person);
      await tx.query(`UPDATE ${table} SET ${column} = $2 WHERE ctid = $1::tid`, [place, value]);
    }
  });

/**
 * Erases the free text that names a person from the catalogue's `redacted` and `deleted` columns. Idempotent.
 * @param except the names of activities whose records must stay as they are
 */
export const redactMentions = async (db: Pool, person: Person, except: readonly string[]): Promise<void> => {
  for (const declared of cataloguedTables().filter(({ activity }) => !except.includes(activity.name))) {
    for (const column of declared.redacted) await redactColumn(db, declared, column, person);
    for (const column of declared.deleted)
      await db.query(`DELETE FROM ${declared.table} WHERE ${erasableSql(declared, column, person)}`);
  }
};
