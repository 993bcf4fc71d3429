import { isLosslessNumber, parse, stringify } from 'lossless-json';
import { escapeIdentifier, type Pool } from 'pg';
import { cpfPattern } from '../../shared/cpf-mentions.ts';
import { type Tx, transaction } from '../postgres/pool.ts';
import { type CataloguedTable, cataloguedTables } from './catalogue.ts';
import { isHeldResourceSql } from './holds.ts';
import { replaceInJson, replaceInText, withAliasesIn } from './replace-person.ts';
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

/** What an erasure changes in free text: people's work, one by one, and the other rows by column. */
export type Redactions = {
  readonly work: { kind: string; id: string; owner: string; change: 'redacted' | 'deleted' }[];
  readonly columns: { table: string; column: string; rows: number; change: 'redacted' | 'deleted' }[];
};

type Request = Person & { readonly at: Date; readonly dryRun: boolean };

const redactColumns = async (
  tx: Tx,
  declared: CataloguedTable,
  request: Request,
): Promise<Redactions['columns']> => {
  const { table, redacted, deleted } = declared;
  const changed: Redactions['columns'] = [];

  for (const name of [...redacted, ...deleted]) {
    const column = escapeIdentifier(name);
    const change = deleted.includes(name) ? 'deleted' : 'redacted';
    const condition = erasableSql(declared, name, request);
    const { rows } = await tx.query<{ place: string; text: string; type: string }>(
      `SELECT ctid::text AS place, ${column}::text AS text, pg_typeof(${column})::text AS type FROM ${table}
       WHERE ${condition} ${change === 'redacted' ? 'FOR UPDATE' : ''}`,
    );
    if (rows.length > 0) changed.push({ table, column: name, rows: rows.length, change });
    if (rows.length === 0 || request.dryRun) continue;

    if (change === 'deleted') await tx.query(`DELETE FROM ${table} WHERE ${condition}`);
    else
      for (const { place, text, type } of rows) {
        const value = type === 'text' ? erasedText : redactJson(text, request);
        await tx.query(`UPDATE ${table} SET ${column} = $2 WHERE ctid = $1::tid`, [place, value]);
      }
  }
  return changed;
};

type WorkRow = Record<'place' | 'kind' | 'id' | 'owner' | 'json', string> & {
  texts: string[];
  isDeleted: boolean;
};

const redactWork = async (
  tx: Tx,
  declared: CataloguedTable,
  work: NonNullable<CataloguedTable['work']>,
  request: Request,
): Promise<Redactions['work']> => {
  const { table, redacted, deleted } = declared;
  const textColumns = redacted.filter((column) => column !== work.json);
  const namesPerson = (columns: readonly string[]): string =>
    columns.map((column) => erasableSql(declared, column, request)).join(' OR ') || 'false';
  const { rows } = await tx.query<WorkRow>(
    `SELECT ctid::text AS place, ${work.kind} AS kind, ${work.id} AS id, ${work.owner} AS owner, ${work.json}::text AS json,
       ARRAY[${textColumns}]::text[] AS texts, ${namesPerson(deleted)} AS "isDeleted"
     FROM ${table} WHERE ${namesPerson([...redacted, ...deleted])} ORDER BY 2, 3 FOR UPDATE`,
  );

  const assignments = ['redacted_at', work.json, ...textColumns].map(
    (column, at) => `${column} = $${at + 2}`,
  );
  for (const { place, json, texts, isDeleted } of request.dryRun ? [] : rows) {
    const person = withAliasesIn(json, request);
    const values = [
      request.at,
      replaceInJson(json, person),
      ...texts.map((text) => replaceInText(text, person)),
    ];

    if (isDeleted) await tx.query(`DELETE FROM ${table} WHERE ctid = $1::tid`, [place]);
    else await tx.query(`UPDATE ${table} SET ${assignments} WHERE ctid = $1::tid`, [place, ...values]);
  }

  return rows.map(({ kind, id, owner, isDeleted }) => ({
    kind,
    id: replaceInText(id, request),
    owner,
    change: isDeleted ? 'deleted' : 'redacted',
  }));
};

/**
 * Erases the free text that names a person from the catalogue's `redacted` and `deleted` columns. Idempotent.
 * @param except the names of activities whose records must stay as they are
 */
export const redactMentions = async (
  db: Pool,
  request: Request,
  except: readonly string[],
): Promise<Redactions> => {
  const done: Redactions = { work: [], columns: [] };

  for (const declared of cataloguedTables()) {
    const { activity, redacted, deleted, work } = declared;
    if (except.includes(activity.name) || redacted.length + deleted.length === 0) continue;

    if (work) done.work.push(...(await transaction(db, (tx) => redactWork(tx, declared, work, request))));
    else done.columns.push(...(await transaction(db, (tx) => redactColumns(tx, declared, request))));
  }
  return done;
};
